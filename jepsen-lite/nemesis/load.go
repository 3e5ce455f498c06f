package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
	"github.com/selfware/selfware/jepsen-lite/witness"
)

// loadFaults are made by children of the cluster. The nodes share one machine, so each size is a total that is divided
// among the affected nodes.
var loadFaults = []faultKind{
	{name: "cpu-hog", line: "load: 400 busy processes, in one child on each node", needs: lab.CanLoad, target: All, inject: hogProcessors},
	{name: "start-storm", line: "load: 300 children start at once, and each computes for 150 ms before it is ready", needs: lab.CanLoad, target: All, inject: startManyChildren},
	{name: "fork-storm", line: "load: 100 processes fork and reap without a pause, in one child on each node", needs: lab.CanLoad, target: All, inject: forkRapidly},
	{name: "disk-flood", line: "load: a child on each node, and at least three, rewrite and sync 1 GiB each on the nodes' disk", needs: lab.CanLoad | lab.CanDiskFlood, target: All, inject: floodDisk},
}

// The full sizes of the loads.
const (
	busyProcesses    = 400
	forkingProcesses = 100
	stormChildren    = 300
	stormStartMillis = 150
	floodChildren    = 3
	floodFileMiB     = 1024
)

const (
	// stormStartTimeout is ample for one start, but too short for a storm whose children all compete for two cores.
	stormStartTimeout = 10 * time.Second
	// loadStartLimit is how long all children of a load may take to start. The wait also ends if none has started for
	// loadProgressLimit.
	loadStartLimit    = 2 * time.Minute
	loadProgressLimit = 3 * stormStartTimeout
	// loadRemovalLimit is how long a load lasts beyond its planned end if nobody removes it.
	loadRemovalLimit = 30 * time.Second
	loadPollInterval = 100 * time.Millisecond
)

// LoadOptions configure the faults for which IsLoad is true.
type LoadOptions struct {
	Program string        // the name of the witness in the lab's shared folder
	Percent int           // scales the numbers of processes and children, and the size of files
	Hold    time.Duration // the longest time between Inject and Heal
}

// IsLoad reports whether a nemesis is a load from children (P26).
func IsLoad(name string) bool {
	return slices.ContainsFunc(loadFaults, func(k faultKind) bool { return k.name == name })
}

// WithLoadOptions returns n with the options that a load needs. Other nemeses ignore them.
func WithLoadOptions(n Nemesis, o LoadOptions) Nemesis {
	k, ok := n.(faultKind)
	if !ok {
		return n
	}
	k.load = o
	return k
}

// scale returns the share of a full size that the options ask for, divided into parts and rounded up.
func (o LoadOptions) scale(full, parts int) int {
	return max(1, (full*o.Percent+100*parts-1)/(100*parts))
}

func hogProcessors(ctx context.Context, s *injection) error {
	each := s.load.scale(busyProcesses, len(s.nodes))
	s.setDescription("%d busy processes on %s", each*len(s.nodes), formatNodeNames(s.nodes))
	return s.runLoad(ctx, len(s.nodes), witness.Load{Kind: witness.Spin, Size: each})
}

func forkRapidly(ctx context.Context, s *injection) error {
	each := s.load.scale(forkingProcesses, len(s.nodes))
	s.setDescription("%d processes fork on %s", each*len(s.nodes), formatNodeNames(s.nodes))
	return s.runLoad(ctx, len(s.nodes), witness.Load{Kind: witness.Fork, Size: each})
}

func startManyChildren(ctx context.Context, s *injection) error {
	children := max(len(s.nodes), s.load.scale(stormChildren, 1))
	s.setDescription("%d children start on %s", children, formatNodeNames(s.nodes))
	return s.runLoad(ctx, children, witness.Load{Kind: witness.SlowStart, Size: stormStartMillis})
}

func floodDisk(ctx context.Context, s *injection) error {
	children, size := max(len(s.nodes), floodChildren), s.load.scale(floodFileMiB, 1)
	s.setDescription("%d children on %s rewrite %d MiB each", children, formatNodeNames(s.nodes), size)
	return s.runLoad(ctx, children, witness.Load{Kind: witness.Flood, Size: size})
}

// runLoad applies a new tree with so many children, and waits until they are at work. Children that do not start are no
// error, because the fault must then be recorded for the checker.
func (s *injection) runLoad(ctx context.Context, children int, load witness.Load) error {
	if s.load.Program == "" {
		return errors.New("a load needs WithLoadOptions")
	}
	s.updateTraits(func(t *Traits) { t.Load, t.Benign, t.Quorum = true, true, false })
	c, err := client.New(client.Config{API: lab.URL(s.all[0]), HTTP: s.all[0].HTTP(), By: "jepsen-lite"})
	if err != nil {
		return err
	}
	name := fmt.Sprintf("%s%08x", history.LoadTreePrefix, s.rng.Uint32())
	markers := filepath.Join(s.lab.Witness().Here, name)
	if err := os.Mkdir(markers, 0o755); err != nil {
		return err
	}
	s.onHeal(func(ctx context.Context) error { return removeLoad(ctx, c, name, markers) })
	load.Until = history.Now().Add(loadStartLimit + s.load.Hold + loadRemovalLimit)
	if _, err := c.Apply(ctx, name, s.loadTreeFile(name, children, load), "jepsen-lite"); err != nil {
		return err
	}
	started := waitForMarkers(ctx, markers, children)
	s.addEvidence("children at work", uint64(started))
	s.mu.Lock()
	defer s.mu.Unlock()
	s.record.NotStarted = children - started
	return nil
}

// loadTreeFile returns a tree whose children are placed on the affected nodes in turn, and are never restarted.
func (s *injection) loadTreeFile(name string, children int, load witness.Load) string {
	shared := s.lab.Witness().There
	var text strings.Builder
	fmt.Fprintf(&text, "name: %s\nchildren:\n", name)
	for i := range children {
		id, node := "c"+strconv.Itoa(i), s.nodes[i%len(s.nodes)]
		load.Marker, load.Dir = filepath.Join(shared, name, id), filepath.Dir(node.DataDir())
		fmt.Fprintf(&text, "  - id: %s\n    nodes: [%s]\n    restart_type: temporary\n    env: {GOMAXPROCS: \"1\"}\n", id, node.Name())
		fmt.Fprintf(&text, "    run: [%q", filepath.Join(shared, s.load.Program))
		for _, arg := range load.Args() {
			fmt.Fprintf(&text, ", %q", arg)
		}
		text.WriteString("]\n")
		if load.Kind == witness.SlowStart {
			fmt.Fprintf(&text, "    probe: {notify: true, start_timeout: %v}\n", stormStartTimeout)
		}
	}
	return text.String()
}

// waitForMarkers waits until dir has want files, and returns how many it has.
func waitForMarkers(ctx context.Context, dir string, want int) (found int) {
	ctx, cancel := context.WithTimeout(ctx, loadStartLimit)
	defer cancel()
	progress := time.Now()
	for found < want && time.Since(progress) < loadProgressLimit && !sleepOrQuit(ctx.Done(), loadPollInterval) {
		files, _ := os.ReadDir(dir) // after an error, the children count as not started
		if len(files) > found {
			found, progress = len(files), time.Now()
		}
	}
	return found
}

// removeLoad deletes the tree of a load, and waits until all its processes have exited. Then it removes the
// markers. That ends the load even if the cluster does not answer, and also a child that starts late.
func removeLoad(ctx context.Context, c *client.Client, name, markers string) (err error) {
	defer func() { err = cmp.Or(err, os.RemoveAll(markers)) }()
	ctx, cancel := context.WithTimeout(ctx, loadStartLimit)
	defer cancel()
	for {
		_, err := c.Delete(ctx, name)
		var problem *apitype.Problem
		if err == nil || errors.As(err, &problem) && problem.Code == apitype.CodeNotFound {
			break
		}
		if sleepOrQuit(ctx.Done(), loadPollInterval) {
			return fmt.Errorf("cannot delete the tree %s: %w", name, err)
		}
	}
	for !witness.LoadHasEnded(markers) {
		if sleepOrQuit(ctx.Done(), loadPollInterval) {
			return fmt.Errorf("processes of the deleted tree %s still run", name)
		}
	}
	return nil
}
