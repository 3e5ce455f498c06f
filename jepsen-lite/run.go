package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/jepsen-lite/check"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
	"github.com/selfware/selfware/jepsen-lite/witness"
	"github.com/selfware/selfware/jepsen-lite/workload"
)

const (
	startTimeout = 90 * time.Second
	// buildTimeout is added to startTimeout if the lab may have to build the binary, possibly with an
	// empty Go cache.
	buildTimeout = 5 * time.Minute
	// warmUpTime passes before the first fault, and coolDownTime after the cluster has settled.
	warmUpTime   = 5 * time.Second
	coolDownTime = 4 * time.Second
)

// tester holds the state of one run.
type tester struct {
	options
	lab             lab.Lab
	run             history.Run
	ops             *history.Stream[history.Op]
	faults          *history.Stream[history.Fault]
	seen            *history.Stream[history.Seen]
	samples         *history.Stream[history.Sample]
	probes          *history.Stream[history.Probe]
	ports           *history.Stream[history.Exchange]
	witness         *witness.Collector
	clients         *workload.Clients
	initialNodes    int    // the number of nodes at the start
	stopSampling    func() // stops sampling the agents' resource usage
	restorePriority func() // undoes raisePriority
}

func runCommand(ctx context.Context, args []string) (valid bool, err error) {
	o, err := parseRunOptions(args)
	if err != nil {
		return false, err
	}
	if err := o.checkClockBuildPossible(); err != nil {
		return false, err
	}
	if err := o.makeOutputDir(); err != nil {
		return false, err
	}
	t := &tester{options: o}
	if err := t.runInNewLab(ctx); err != nil {
		return false, err
	}
	return checkAndReportRun(o.dir, o.keep)
}

// makeOutputDir creates the output folder. It replaces a folder that holds an older run.
func (o *options) makeOutputDir() (err error) {
	if o.dir, err = filepath.Abs(o.dir); err != nil {
		return err
	}
	old, err := os.ReadDir(o.dir)
	if err == nil && len(old) > 0 {
		if _, err := os.Stat(filepath.Join(o.dir, history.FileOps)); err != nil {
			return fmt.Errorf("cannot put a run into %s: it holds something else", o.dir)
		}
		if err := os.RemoveAll(o.dir); err != nil {
			return fmt.Errorf("cannot remove the older run in %s: %w", o.dir, err)
		}
	}
	if err := os.MkdirAll(o.dir, 0o755); err != nil {
		return fmt.Errorf("cannot put a run into %s: %w", o.dir, err)
	}
	return nil
}

// runInNewLab creates a lab, does the run in it, and closes it.
func (t *tester) runInNewLab(ctx context.Context) (err error) {
	if t.lab, err = lab.New(t.labConfig()); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, t.lab.Close()) }()
	for _, n := range t.nemeses {
		if !t.lab.Can().Has(n.requiredCaps()) {
			return fmt.Errorf("cannot do %s on %s: it needs %v, there is %v", n.name, t.backend, n.requiredCaps(), t.lab.Can())
		}
	}
	extent := t.length.String()
	if t.repeat > 0 {
		extent = fmt.Sprintf("each fault %d times", t.repeat)
	}
	t.logf("seed %d: %s under %s on %s, %s", t.seed, t.work.Name, t.requestedNemesisNames(), t.backend, extent)
	if t.binary != "" && t.labConfig().Clocks {
		t.logf("nodes run a build of this module whose clocks can be set, not %s", t.binary)
	}
	t.stopSampling, t.restorePriority = func() {}, func() {}
	defer func() { t.stopSampling(); t.restorePriority() }()
	if err := t.startClusterAndTrees(ctx); err != nil {
		return err
	}
	trial := t.runTrial
	if t.checkProblems {
		trial = t.runTrialWithProblemLists
	}
	if err := trial(ctx); err != nil {
		return err
	}
	return t.collectResults(ctx)
}

func (t *tester) logf(format string, args ...any) {
	fmt.Fprintf(os.Stderr, time.Now().Format("15:04:05 ")+format+"\n", args...)
}

func (t *tester) requestedNemesisNames() (names []string) {
	for _, n := range t.nemeses {
		names = append(names, n.name)
	}
	return names
}

// startClusterAndTrees starts the nodes, opens the streams, and applies the trees.
func (t *tester) startClusterAndTrees(whole context.Context) (err error) {
	limit := startTimeout
	if cfg := t.labConfig(); cfg.Clocks || cfg.Binary == "" {
		limit += buildTimeout
	}
	ctx, cancel := context.WithTimeout(whole, limit)
	defer cancel()
	if err := t.lab.Start(ctx); err != nil {
		return fmt.Errorf("cannot bring up the cluster: %w", err)
	}
	t.useSleepersForIdleChildren()
	restore, err := t.raisePriority()
	if err != nil {
		return err
	}
	t.restorePriority = restore
	t.initialNodes = len(t.lab.Nodes())
	if err := t.openStreams(); err != nil {
		return err
	}
	t.stopSampling = t.startSampling(whole)
	t.run = history.Run{
		Workload: t.work.Name, Backend: t.backend, Profile: t.profile, Seed: t.seed, Length: t.length,
		Nemeses: t.requestedNemesisNames(), Checkers: t.checkerNames(), Children: t.work.Expect(), MaxNames: t.work.MaxNames(),
	}
	if t.work.Churn {
		t.run.Nemeses = append(t.run.Nemeses, workload.Churn)
	}
	if t.work.Crowd > 0 {
		t.run.Nemeses = append(t.run.Nemeses, workload.Crowded)
	}
	if err := t.deployWitnesses(ctx); err != nil {
		return err
	}
	if missing := t.waitForChildrenToStart(ctx); missing != "" {
		return fmt.Errorf("cannot test: the trees do not run at the beginning: %s", missing)
	}
	return nil
}

// openStreams opens the streams and the witnesses' socket.
func (t *tester) openStreams() (err error) {
	if t.ops, err = history.Create[history.Op](t.dir, history.FileOps); err != nil {
		return err
	}
	if t.faults, err = history.Create[history.Fault](t.dir, history.FileFaults); err != nil {
		return err
	}
	if t.seen, err = history.Create[history.Seen](t.dir, history.FileSeen); err != nil {
		return err
	}
	if t.samples, err = history.Create[history.Sample](t.dir, history.FileResources); err != nil {
		return err
	}
	if t.probes, err = history.Create[history.Probe](t.dir, history.FileProbes); err != nil {
		return err
	}
	if t.ports, err = history.Create[history.Exchange](t.dir, history.FileExchanges); err != nil {
		return err
	}
	t.clients = workload.NewClients(t.work, t.lab, t.seed, t.ops)
	t.witness, err = witness.Collect(t.lab.Witness().Here, socketName, t.dir)
	return err
}

// Names in the folder that nodes share with the tester.
const (
	socketName  = "tester"
	witnessName = "witness"
)

// deployWitnesses copies the witness program to the shared folder, and applies the trees.
func (t *tester) deployWitnesses(ctx context.Context) error {
	place := t.lab.Witness()
	me, err := os.ReadFile(t.program)
	if err == nil {
		err = os.WriteFile(filepath.Join(place.Here, witnessName), me, 0o755)
	}
	if err != nil {
		return fmt.Errorf("cannot place the witness: %w", err)
	}
	first := t.lab.Nodes()[0]
	c, err := client.New(client.Config{API: lab.URL(first), HTTP: first.HTTP()})
	if err != nil {
		return err
	}
	if v, err := c.Version(ctx); err == nil {
		t.run.Binary = v.Version
	}
	rng := rand.New(rand.NewPCG(t.seed, 0))
	for _, tree := range t.work.Trees {
		if err := t.deployer().Apply(ctx, first, tree, rng); err != nil {
			return fmt.Errorf("cannot apply the tree %s: %w", tree.Name, err)
		}
	}
	return nil
}

func (t *tester) deployer() workload.Deployer {
	there := t.lab.Witness().There
	return workload.Deployer{Witness: t.program, Program: filepath.Join(there, witnessName), Socket: filepath.Join(there, socketName)}
}

// startOperator moves volumes and deploys files until stop is called, if the workload has any. stop also ends the last drain.
func (t *tester) startOperator(ctx context.Context) (stop func()) {
	operating, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	var drained string
	var deployed int
	all.Go(func() { drained = t.clients.MoveVolumes(operating) })
	all.Go(func() { deployed = t.clients.Redeploy(operating, t.deployer()) })
	return func() {
		cancel()
		all.Wait()
		if deployed > 0 {
			t.logf("new files were deployed %d times", deployed)
		}
		if drained == "" {
			return
		}
		ctx, cancel := context.WithTimeout(ctx, healTimeout)
		defer cancel()
		if err := t.clients.Undrain(ctx, drained); err != nil {
			t.logf("%v", err) // the children can run on the other nodes
		}
	}
}

// runTrial is the main phase: clients send requests while faults are injected and healed, and then the
// cluster settles.
func (t *tester) runTrial(ctx context.Context) error {
	asking, quiet := context.WithCancel(ctx)
	defer quiet()
	var all sync.WaitGroup
	t.run.Began = history.Now()
	all.Go(func() { t.clients.Run(asking) })
	all.Go(func() { t.clients.UsePorts(asking, t.ports) })
	all.Go(func() { t.probeHealthLoop(asking) })
	all.Go(func() { workload.Subscribe(asking, t.work.Subscribers, t.lab, t.seen) })
	all.Go(func() { t.runCrowd(asking) })
	stopOperator := t.startOperator(ctx)
	err := t.injectFaults(ctx)
	t.run.Healed = history.Now()
	stopOperator()
	t.witness.Calm()
	for _, n := range t.lab.Nodes() {
		n.HTTP().CloseIdleConnections() // left by the crowd; they count as open files of the nodes
	}
	if err == nil || errors.Is(err, errLoadFailed) {
		err = t.waitForRecovery(ctx)
	}
	t.run.Ended = history.Now()
	t.stopSampling()
	quiet()
	all.Wait()
	return err
}

// runCrowd sends bursts of requests during the middle third of the run. They are recorded as a fault,
// whose evidence is the number of refused requests.
func (t *tester) runCrowd(ctx context.Context) {
	if t.work.Crowd == 0 || sleepOrCancel(ctx, warmUpTime+t.length/3) != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, t.length/3)
	defer cancel()
	f := history.Fault{Nemesis: workload.Crowded, What: "a crowd asks", Start: history.Now()}
	f.Evidence = map[string]uint64{"requests refused": t.clients.Crowd(ctx)}
	f.End = history.Now()
	t.faults.Put(f)
}

// waitForRecovery waits until all children run and all nodes are alive, and then for coolDownTime.
func (t *tester) waitForRecovery(ctx context.Context) error {
	late, cancel := context.WithTimeout(ctx, 3*check.BoundsOf(t.profile).Final)
	defer cancel()
	if err := t.clients.Awaken(late); err != nil {
		t.logf("%v", err) // the child will be reported as missing
	}
	missing := t.waitForStableChildren(late)
	if missing == "" {
		missing = t.waitForAgents(late)
	}
	if missing == "" {
		if err := t.waitForAliveNodes(late, len(t.memberNodes())); err != nil {
			missing = err.Error()
		}
	}
	if missing == "" {
		t.run.Settled = history.Now()
		t.logf("all runs again %v after the last fault", t.run.Settled.Sub(t.run.Healed).Round(time.Millisecond))
	} else {
		t.logf("not all runs again: %s", missing)
	}
	return sleepOrCancel(ctx, coolDownTime)
}

// sleepOrCancel sleeps for d. It returns the error of ctx if ctx ends first.
func sleepOrCancel(ctx context.Context, d time.Duration) error {
	if !wait.Sleep(ctx, d) {
		return ctx.Err()
	}
	return nil
}
