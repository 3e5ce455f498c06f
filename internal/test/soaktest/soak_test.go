package soaktest

import (
	"context"
	"errors"
	"fmt"
	"log"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

const (
	// lengthVariable has the length of the run. Without it the test is skipped.
	lengthVariable = "SELFWARE_GROWTH_TIME"
	// fullLength is the length from which the first third must fill everything that fills slowly.
	fullLength = 30 * time.Minute
)

func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == serverArgument {
		if err := serveVersion(); err != nil {
			log.Fatal(err)
		}
		return
	}
	lab.Main(m)
}

// soak is one run.
type soak struct {
	t       *testing.T
	cluster *lab.Cluster
	nodes   []*node
	source  string // the folder with the tree file and the files of the updates
	length  time.Duration
	began   time.Time
	third   atomic.Int32 // the current third, from 0
	loads   []*load
	crashes int // as last counted; only countCrashes uses it

	evidenceDir string

	samples map[string]map[string]thirds // by figure and node
	// unfilled says, by figure, what the figure depends on that the first third has not filled.
	unfilled map[string]string
}

func TestNothingGrows(t *testing.T) {
	if os.Getenv(lengthVariable) == "" {
		t.Skip("needs make soak-growth")
	}
	length, err := time.ParseDuration(os.Getenv(lengthVariable))
	if err != nil || length < time.Minute {
		t.Fatalf("%s must be a duration of at least 1m, such as 30m", lengthVariable)
	}
	s := startSoak(t, length)
	before := s.cluster.Status().Cluster
	usedBefore := s.processorSeconds()
	s.sampleUnderLoad()
	s.logProcessorUse(usedBefore)
	after := s.cluster.Status().Cluster
	t.Logf("%d entries in the raft log and %d elections", after.Index-before.Index, after.Term-before.Term)
	s.judgeLoads()
	s.judgeFigures()
}

// startSoak starts the cluster and its trees.
func startSoak(t *testing.T, length time.Duration) *soak {
	s := &soak{
		t: t, source: t.TempDir(), length: length,
		samples: make(map[string]map[string]thirds), unfilled: make(map[string]string),
	}
	s.createEvidenceDir()
	c := lab.StartCluster(t, lab.Config{Nodes: 3, Logs: s.evidenceDir})
	s.cluster = c
	for _, n := range c.Nodes {
		// Run the node as a user does: without debug logging, and with its own settings for garbage collection.
		c.Stop(n)
		n.Env = []string{"GOGC=", "GOMEMLIMIT="}
		c.StartCommand(n, exec.Command(c.Bin, "run", "--data", n.Dir))
		c.Settled()
		cl, err := client.New(client.Config{Socket: filepath.Join(n.Dir, "api.sock")})
		s.check(err)
		t.Cleanup(cl.Close)
		s.nodes = append(s.nodes, &node{Node: n, client: cl})
	}
	_, err := s.update(t.Context(), 0)
	s.check(err)
	c.Submit(withSmallLogs(steadyTree))
	c.Wait("the child with the volume", func(status apitype.Status) string {
		if db := lab.Workers(status)["steady/db"]; db.Status != "running" {
			return fmt.Sprintf("it is %q (%s)", db.Status, db.Reason)
		}
		return ""
	})
	for _, n := range s.nodes {
		poll.NoError(t, "the processes of "+n.Name, func() error { return n.findProcesses(c.AgentPID(n.Node)) })
	}
	s.loads = s.newLoads()
	return s
}

// sampleUnderLoad runs the loads and takes samples until the last third has ended.
func (s *soak) sampleUnderLoad() {
	s.began = time.Now()
	ctx, cancel := context.WithCancel(s.t.Context())
	var loads sync.WaitGroup
	defer loads.Wait()
	defer cancel()
	for _, l := range s.loads {
		loads.Go(func() { l.run(ctx, &s.third) })
	}
	// The interval is no multiple of a load's interval, so the samples meet each load in all its phases.
	ticker := time.NewTicker(min(3710*time.Millisecond, s.length/29))
	defer ticker.Stop()
	for third := range 3 {
		s.third.Store(int32(third))
		began := time.Now()
		for time.Since(began) < s.length/3 || third == 0 && s.needsLongerToFill() {
			<-ticker.C
			for _, n := range s.nodes {
				s.record(n, third, s.sample(n))
			}
		}
		for _, n := range s.nodes {
			s.saveInventory(n, third)
		}
		s.t.Logf("third %d took %v", third+1, time.Since(began).Round(time.Second))
	}
}

// needsLongerToFill updates unfilled, and reports whether the first third must go on. On a busy machine the load is
// slower, so in a full run the first third may take up to three times as long as the others.
func (s *soak) needsLongerToFill() bool {
	s.findUnfilled()
	return len(s.unfilled) > 0 && s.length >= fullLength && time.Since(s.began) < s.length
}

// logProcessorUse prints the share of a core that each kind of process has used since the run began.
func (s *soak) logProcessorUse(before map[string]float64) {
	after, total, parts := s.processorSeconds(), 0.0, ""
	for _, role := range slices.Sorted(maps.Keys(after)) {
		percent := 100 * (after[role] - before[role]) / time.Since(s.began).Seconds()
		total += percent
		parts += fmt.Sprintf(", %s %.1f", role, percent)
	}
	s.t.Logf("percent of a core: total %.1f%s", total, parts)
}

func (s *soak) record(n *node, third int, figures map[string]float64) {
	s.saveSample(n, third, figures)
	for name, value := range figures {
		if s.samples[name] == nil {
			s.samples[name] = make(map[string]thirds)
		}
		samples := s.samples[name][n.Name]
		samples[third] = append(samples[third], value)
		s.samples[name][n.Name] = samples
	}
}

// findUnfilled records what has not reached its limit yet.
func (s *soak) findUnfilled() {
	clear(s.unfilled)
	for _, l := range s.loads {
		// A keeper reaches its full size at its second garbage collection, after about 1,900 starts. Most are crashes.
		if l.name == crashesLoad && l.done[0].Load() < int64(1700*len(s.nodes)) {
			s.markUnfilled("the heap", "keeper: "+memory)
		}
		if l.name == requestsLoad && l.done[0].Load() < fsm.MaxRequests {
			s.markUnfilled("the request ids", agentMemory, snapshots)
		}
		if l.name == volumeMovesLoad && l.done[0].Load() < int64(2*len(s.nodes)) {
			s.markUnfilled("the retired copies", volumes)
		}
	}
	// These processes allocate so little that their first garbage collection can take minutes.
	if s.length < fullLength/2 {
		s.markUnfilled("the heap", "keeper: "+memory, "relay: "+memory, "store: "+memory)
	}
	for _, n := range s.nodes {
		_, err := n.client.Events(s.t.Context(), "1", 1)
		var problem *apitype.Problem
		if !errors.As(err, &problem) || problem.Status != http.StatusGone {
			s.check(err)
			s.markUnfilled("the events", agentMemory, snapshots)
		}
		taken, _ := filepath.Glob(filepath.Join(n.Dir, "raft", "snapshots", "*[0-9]")) // the pattern is valid
		if len(taken) < 2 {
			s.markUnfilled("the raft log", agentMemory, raftPages, snapshots)
		}
		for _, child := range []string{"job", "mover", "db"} { // these write least
			rotated, _ := filepath.Glob(filepath.Join(n.Dir, "logs", "steady", child, "stdout.log.1*"))
			_, err := os.Stat(filepath.Join(n.Dir, "logs", "steady", child))
			if len(rotated) == 0 && err == nil {
				s.markUnfilled("the logs", childOutput)
			}
		}
	}
}

func (s *soak) markUnfilled(what string, figures ...string) {
	for _, name := range figures {
		s.unfilled[name] = what
	}
}

// judgeLoads fails the test unless each kind of work has gone on at about the same rate, and has mostly succeeded.
func (s *soak) judgeLoads() {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "load\tfirst\tmiddle\tlast\tfailed\tlast error")
	for _, l := range s.loads {
		first, middle, last := l.done[0].Load(), l.done[1].Load(), l.done[2].Load()
		fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%d\t%v\n", l.name, first, middle, last, l.failed, l.lastError)
		if min(first, middle, last) == 0 || min(middle, last) < max(middle, last)/2 {
			s.t.Errorf("%s: the load was not constant: %d, %d and %d in the thirds", l.name, first, middle, last)
		}
		if l.failed > int(s.length/l.interval)/10 {
			s.t.Errorf("%s: more than a tenth failed, the last with: %v", l.name, l.lastError)
		}
	}
	s.check(table.Flush())
	s.t.Logf("the load in each third:\n%s", &text)
}

// ruleFor returns the rule for a figure. The package comment has the reasons for the exceptions.
func (s *soak) ruleFor(figure string) rule {
	switch {
	case strings.HasSuffix(figure, threads):
		return rule{step: 8}
	case figure == raftFile:
		const beforeSnapshot, afterSnapshot, reserved = 64 << 10, 64 << 10, 16 << 10
		return rule{limit: beforeSnapshot + afterSnapshot + reserved}
	case figure == runMarks:
		// There are the current file and one rotated file. Each has an index of less than twice its size.
		return rule{limit: 2 * (256 + 2*256)}
	case figure == processRecord:
		const lines, lineBytes = 4096, 24
		return rule{limit: lines * lineBytes / 1024}
	case figure == shippedFiles:
		// A folder has the payload, and a block each for itself, its version and its manifest. The folders of the
		// current and the ten previous revisions are still needed. One more allows for the folders above them.
		const blockKiB, needed = 4, 11
		folders := min(time.Since(s.began), store.KeepTime)/updateInterval + needed + 1
		return rule{limit: float64(folders) * (payloadBytes/1024 + 3*blockKiB)}
	}
	return rule{}
}

// judgeFigures prints the table of the thirds, and fails the test for each figure that grows.
func (s *soak) judgeFigures() {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "figure\tnode\tfirst\tmiddle\tlast\tchange\tresult")
	for _, name := range slices.Sorted(maps.Keys(s.samples)) {
		unfilled := s.unfilled[name]
		if unfilled != "" && s.length >= fullLength {
			s.t.Errorf("%s: the first third did not fill %s", name, unfilled)
		}
		for _, n := range s.nodes {
			samples := s.samples[name][n.Name]
			verdict, ok := s.ruleFor(name).judge(samples)
			if unfilled != "" {
				verdict = "NOT JUDGED: the first third did not fill " + unfilled
			} else if !ok {
				s.t.Errorf("%s on %s: %s", name, n.Name, verdict)
			}
			middle, last, change := mean(samples[1]), mean(samples[2]), ""
			if middle > 0 {
				change = fmt.Sprintf("%+.1f %%", 100*(last/middle-1))
			}
			fmt.Fprintf(table, "%s\t%s\t%.1f\t%.1f\t%.1f\t%s\t%s\n", name, n.Name, mean(samples[0]), middle, last, change, verdict)
		}
	}
	s.check(table.Flush())
	s.t.Logf("the mean of each third:\n%s", &text)
}
