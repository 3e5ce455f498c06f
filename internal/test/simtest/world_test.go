package simtest

import (
	"bytes"
	"context"
	"fmt"
	"hash"
	"hash/fnv"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/cryptotest"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/function"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/test/simtest/simnet"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// options say what a simulated cluster is like.
type options struct {
	seed    uint64
	nodes   int
	profile gossip.Profile
	// workerNodes is how many of the nodes are worker nodes. They are the last ones, and imply keys.
	workerNodes int
	// snapshots makes raft take a snapshot every so many entries; 0 = as usual.
	snapshots uint64
	// drift gives each machine a clock of its own; repeats is the probability that
	// a message of a session is said again; fsync is how long a write may take.
	drift   bool
	repeats float64
	fsync   time.Duration
	// function, if set, is what the nodes have instead of processes: all of them are
	// embedded, and have registered it as "f". It must end with the process.
	function func(p *process, ctx context.Context, life function.Life) error
	// lacks, if set, names a program that has not registered it.
	lacks func(machine string) bool
	// shared: the children of each supervisor spend one window (scope: supervisor).
	shared bool
	// upgrade is Plan.Upgrade.
	upgrade bool
	// stores gives each machine a real store in a temporary folder.
	stores bool
	// mirrors gives each machine modelled DRBD devices. It needs stores, which create the volumes and commit their moves.
	mirrors bool
	// keys gives the cluster keys. Its connections are then encrypted, so no fault can tell raft from sessions.
	keys bool
	// verbose prints the trace and the nodes' log.
	verbose bool
}

// sim is one cluster in a bubble. The bubble's main goroutine drives it.
type sim struct {
	isMemoryFull atomic.Bool // no machine has free memory

	t        *testing.T
	opt      options
	began    time.Time
	net      *simnet.Net
	procs    *simproc.World
	machines []*machine
	nextIP   int
	list     listWatch
	log      *slog.Logger
	wg       sync.WaitGroup // all that processes run
	oracle   *oracle
	client   *client
	traffic  *traffic
	shipped  *shipped // nil unless the machines have stores
	devices  *devices // nil unless the machines keep mirrors
	flaps    []func() // each ends a fault that would go on cutting
	// hasBeenPatient is true if a node has started with the profile patient. Some scenes change the profile.
	hasBeenPatient bool

	mu      sync.Mutex
	lines   []string
	failed  bool
	hash    hash.Hash64 // of all that was noted, to the nanosecond
	faults  faultCounts
	winner  time.Duration             // how long the next winner of an election is paused; 0: not
	retired map[string]*raftstore.Mem // the last disks that nodes lost, by id
	bites   map[string]int            // how often each kind of fault did something
	todo    agenda
}

// faultCounts shows that faults were there.
type faultCounts struct {
	agents, disks, stalled, torn, wiped, repeated, resets, winners int
}

// countEffectiveFault notes that a fault of this kind had an effect.
func (s *sim) countEffectiveFault(kind string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bites[kind]++
}

func (s *sim) count(add func(*faultCounts)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	add(&s.faults)
}

var clusterKey = bytes.Repeat([]byte{7}, 32)

const clusterID = "sim"

// bubble runs f on a fresh cluster, none of whose machines runs yet, and ends
// all of it after f.
func bubble(t *testing.T, opt options, f func(s *sim)) {
	t.Helper()
	if isExact() {
		cryptotest.SetGlobalRandom(t, opt.seed)
	}
	synctest.Test(t, func(t *testing.T) {
		s := newSim(t, opt)
		defer s.end()
		f(s)
	})
}

func newSim(t *testing.T, opt options) *sim {
	opt.keys = opt.keys || opt.workerNodes > 0
	s := &sim{
		t: t, opt: opt, began: time.Now(), net: simnet.New(opt.seed), procs: simproc.NewWorld(),
		log: slog.New(slog.DiscardHandler), retired: make(map[string]*raftstore.Mem),
		hash: fnv.New64a(), bites: make(map[string]int),
	}
	s.net.Classify(classes)
	if opt.verbose && testing.Verbose() {
		s.log = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelInfo}))
	}
	s.procs.Otherwise(simproc.Script{Latency: 3 * time.Millisecond, UpAfter: 10 * time.Millisecond, StopTime: 20 * time.Millisecond})
	s.oracle = newOracle(s)
	s.client = newClient(s)
	s.traffic = &traffic{s: s, first: make(map[hearer]time.Duration)}
	if opt.stores {
		s.shipped = newShipped(s)
	}
	for i := range opt.nodes {
		s.machines = append(s.machines, newMachine(s, i))
	}
	if opt.mirrors {
		s.devices = newDevices(s)
	}
	return s
}

// end stops everything and waits: time stands still once the bubble's main
// goroutine has returned.
func (s *sim) end() {
	s.client.close()
	s.net.HealAll()
	for _, m := range s.machines {
		m.resume()
		m.mendDisk()
		m.store.hang.open()
		m.crash()
		m.procs.KillAll()
		m.relays.Thaw(0)
		m.relays.Close()
	}
	s.wg.Wait()
	time.Sleep(2 * time.Minute) // memberlist.Shutdown does not wait for its goroutines
	if s.t.Failed() && !s.opt.verbose {
		s.t.Logf("trace of seed %d:\n%s", s.opt.seed, s.trace())
	}
}

// notef adds a line to the trace.
func (s *sim) notef(format string, args ...any) {
	line := fmt.Sprintf("%9.3fs ", time.Since(s.began).Seconds()) + fmt.Sprintf(format, args...)
	s.addToTraceHash(line)
	s.mu.Lock()
	s.lines = append(s.lines, line)
	s.mu.Unlock()
	if s.opt.verbose {
		fmt.Fprintln(os.Stderr, line)
	}
}

// addToTraceHash adds values to the hash of the trace.
func (s *sim) addToTraceHash(what ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fmt.Fprint(s.hash, time.Since(s.began).Nanoseconds(), what)
}

// maxTrace bounds the lines that a failure prints.
const maxTrace = 400

func (s *sim) trace() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(s.lines[max(0, len(s.lines)-maxTrace):], "\n")
}

// failf fails the test once per sim; further findings go into the trace only.
func (s *sim) failf(format string, args ...any) {
	s.notef("FAILED: "+format, args...)
	s.mu.Lock()
	again := s.failed
	s.failed = true
	s.mu.Unlock()
	if !again {
		s.t.Errorf(format, args...)
	}
}

// bootAll starts all machines that are down.
func (s *sim) bootAll() {
	for _, m := range s.machines {
		m.reap()
		if m.p == nil {
			m.boot()
		}
	}
}

// runningMachines returns the machines that run, and reaps those that have ended by themselves.
func (s *sim) runningMachines() []*machine {
	for _, m := range s.machines {
		m.reap()
	}
	return slices.DeleteFunc(slices.Clone(s.machines), func(m *machine) bool { return m.p == nil })
}

// leader gives the machine that leads and serves, in the highest term; nil if
// none does.
func (s *sim) leader() *machine {
	var best *machine
	for _, m := range s.runningMachines() {
		if m.p.node.Leads() && (best == nil || m.p.node.Term() > best.p.node.Term()) {
			best = m
		}
	}
	return best
}

// followers lists the running machines that do not lead.
func (s *sim) followers() []*machine {
	l := s.leader()
	return slices.DeleteFunc(s.runningMachines(), func(m *machine) bool { return m == l })
}

// machineNamed returns the machine with this name or id.
func (s *sim) machineNamed(name string) *machine {
	for _, m := range s.machines {
		if m.name == name || m.id == name {
			return m
		}
	}
	s.t.Fatalf("no machine %s", name)
	return nil
}

// view reads the state of the leader, or of the most advanced machine.
func (s *sim) view(look func(fsm.View)) {
	m := s.leader()
	if m == nil {
		for _, x := range s.runningMachines() {
			if m == nil || x.index() > m.index() {
				m = x
			}
		}
	}
	if m != nil {
		m.p.node.Machine().View(look)
	}
}

// waitUntil waits for a condition, and returns how long that took. After the limit the test ends.
func (s *sim) waitUntil(limit time.Duration, what string, cond func() bool) time.Duration {
	s.t.Helper()
	start := time.Now()
	for !cond() {
		if time.Since(start) > limit {
			s.notef("not within %v: %s", limit, what)
			s.t.Fatalf("not within %v: %s\n%s", limit, what, s.describeCluster())
		}
		time.Sleep(20 * time.Millisecond)
	}
	return time.Since(start)
}

// formCluster boots all machines and waits until they are a cluster with all its voters.
func (s *sim) formCluster() {
	s.t.Helper()
	if s.opt.workerNodes > 0 {
		s.enrollWorkerNodes()
	}
	s.bootAll()
	s.waitUntil(60*time.Second, "all nodes joined and all voters chosen", s.isWhole)
}

// isWhole reports whether there is one leader, every machine is alive and has a session, and there are as
// many voters as there should be, none of which has lost its disk.
func (s *sim) isWhole() bool {
	l := s.leader()
	if l == nil || len(s.runningMachines()) != len(s.machines) || len(l.voters()) != wantVoters(len(s.fullNodes())) {
		return false
	}
	for _, id := range l.voters() {
		if !slices.ContainsFunc(s.machines, func(m *machine) bool { return m.id == id }) {
			return false
		}
	}
	alive := 0
	l.p.node.Machine().View(func(v fsm.View) {
		for _, m := range s.machines {
			if n, err := v.Node(m.id); err == nil && n.State == fsm.NodeAlive && n.Boot == m.p.boot {
				alive++
			}
		}
	})
	return alive == len(s.machines)
}

func wantVoters(nodes int) int {
	switch {
	case nodes >= 5:
		return 5
	case nodes >= 3:
		return 3
	}
	return 1
}

// describeCluster describes the cluster for people.
func (s *sim) describeCluster() string {
	var b strings.Builder
	for _, m := range s.machines {
		fmt.Fprintf(&b, "%s\n", m)
	}
	s.view(func(v fsm.View) {
		fmt.Fprintf(&b, "state at %d, cluster time %v\n", v.Index(), v.Clock())
		for _, n := range v.Nodes() {
			fmt.Fprintf(&b, "  node %s %s draining=%v boot=%s %s\n", n.Name, n.State, n.Draining, n.Boot, n.Reason)
		}
		for _, name := range v.TreeNames() {
			t := v.Tree(name)
			fmt.Fprintf(&b, "  tree %s %s\n", name, t.Status())
			for _, c := range t.Children() {
				fmt.Fprintf(&b, "    %s %s on %s epoch %v: %s\n", c.Path, c.Phase, c.Node, c.Epoch, c.Reason)
				if r, ok := decide.Explain(v, c.Path); ok {
					fmt.Fprintf(&b, "      waits: %s\n", r.Why)
				}
			}
		}
	})
	for _, l := range s.procs.Running() {
		fmt.Fprintf(&b, "  life %s@%v on %s\n", l.Path, l.Epoch, l.Node)
	}
	return b.String()
}

// status gives a child's status as the leader sees it.
func (s *sim) status(path string) (st tree.Status, ok bool) {
	s.view(func(v fsm.View) {
		if t := v.Tree(tree.TreeName(path)); t != nil {
			st, ok = t.Child(path)
		}
	})
	return st, ok
}

// everyWorker is the status of all workers of all trees, by path.
func (s *sim) everyWorker() map[string]tree.Status {
	all := make(map[string]tree.Status)
	s.view(func(v fsm.View) {
		for _, name := range v.TreeNames() {
			for _, c := range v.Tree(name).Children() {
				if !c.Supervisor {
					all[c.Path] = c
				}
			}
		}
	})
	return all
}

// liveOn counts the workers of before that run as they did. All must that are not excused.
func (s *sim) liveOn(before map[string]tree.Status, excused func(tree.Status) bool) (kept int) {
	s.t.Helper()
	now := s.everyWorker()
	for path, was := range before {
		switch is := now[path]; {
		case is.Epoch == was.Epoch && is.Phase == tree.PhaseRunning:
			kept++
		case !excused(was):
			s.failf("nothing concerned %s@%v on %s, and it is %s@%v: %s", path, was.Epoch, was.Node, is.Phase, is.Epoch, is.Reason)
		}
	}
	return kept
}

// viewTree reads a tree, if there is one of that name.
func (s *sim) viewTree(name string, look func(*core.Tree)) {
	s.view(func(v fsm.View) {
		if t := v.Tree(name); t != nil {
			look(t)
		}
	})
}

// treeStatus is empty if there is no such tree.
func (s *sim) treeStatus(name string) (st tree.TreeStatus) {
	s.view(func(v fsm.View) {
		if t := v.Tree(name); t != nil {
			st = t.Status()
		}
	})
	return st
}
