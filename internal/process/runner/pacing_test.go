package runner

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/process/waitlist"
	"github.com/selfware/selfware/internal/test/poll"
)

// pacedRig is a runner on an overloaded machine. Each supervisor may have two busy starts.
type pacedRig struct {
	*rig
	overloaded, busy atomic.Bool
	checked          chan struct{} // signals that the runner has checked whether a start is busy
	dir              string
}

func newPacedRig(t *testing.T) *pacedRig {
	r, err := newRunner(t, Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	return startPacedRig(t, r)
}

func startPacedRig(t *testing.T, r *Runner) *pacedRig {
	p := &pacedRig{checked: make(chan struct{}, 1), dir: t.TempDir()}
	p.overloaded.Store(true)
	p.busy.Store(true)
	r.pacing.groupLimit, r.pacing.isOverloaded = 2, p.overloaded.Load
	r.pacing.isBusy = func(int) bool { wait.Wake(p.checked); return p.busy.Load() }
	p.rig = startRig(t, r)
	return p
}

// startReplicas starts web0 to web4, whose startup checks wait for a file, and returns when two of them run.
func (p *pacedRig) startReplicas() {
	p.Helper()
	for i := range 5 {
		key := fmt.Sprint("web", i)
		probe := &Probe{Exec: []string{"test", "-e", filepath.Join(p.dir, key)}, Interval: 20 * time.Millisecond, StartTimeout: patience}
		p.start(Spec{Key: key, Name: "shop/web/" + key, Argv: []string{"sleep", "100"}, Probe: probe})
	}
	p.expectForked("web0", "web1")
}

func (p *pacedRig) expectForked(want ...string) {
	p.Helper()
	forked := func() (keys []string) {
		for _, c := range p.Live() {
			if c.PID != 0 {
				keys = append(keys, c.Key)
			}
		}
		return keys
	}
	poll.Until(p.TB, fmt.Sprint(want, " are forked"), func() bool { return len(forked()) >= len(want) })
	if got := forked(); !slices.Equal(got, want) {
		p.Fatalf("%v are forked, want %v", got, want)
	}
}

func TestStartsWaitForBusyStarts(t *testing.T) {
	p := newPacedRig(t)
	p.startReplicas()
	<-p.checked
	p.start(Spec{Key: "db", Name: "shop/db", Argv: []string{"sleep", "100"}})
	p.expectForked("db", "web0", "web1")
	p.Stop("web2", "test")
	p.wait("web2", Failed)
	p.Kill("web0")
	p.wait("web0", Exited)
	p.expectForked("db", "web1", "web3")
	if err := os.WriteFile(filepath.Join(p.dir, "web1"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	p.expectForked("db", "web1", "web3", "web4")
}

func TestStartsDoNotWaitWithoutReason(t *testing.T) {
	for name, change := range map[string]func(*pacedRig){
		"the machine has room":  func(p *pacedRig) { p.overloaded.Store(false) },
		"the starts are asleep": func(p *pacedRig) { p.busy.Store(false) },
	} {
		t.Run(name, func(t *testing.T) {
			p := newPacedRig(t)
			p.startReplicas()
			change(p)
			p.expectForked("web0", "web1", "web2", "web3", "web4")
		})
	}
}

// startMany starts n children of one supervisor whose startup checks never pass. Their keys are prefix0, prefix1 and so on.
func (g *rig) startMany(prefix string, n int, argv ...string) {
	g.Helper()
	for i := range n {
		key := fmt.Sprint(prefix, i)
		g.start(Spec{Key: key, Name: "shop/" + key, Argv: argv, Probe: &Probe{Notify: true}})
	}
}

// TestQuickStartsAreNotAllChecked also shows that quick starts do not let another program skip its turn.
func TestQuickStartsAreNotAllChecked(t *testing.T) {
	const quick = 80
	r, err := newRunner(t, Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	var allWait atomic.Bool
	var quickChecks, heavyChecks atomic.Int32
	r.pacing.groupLimit, r.pacing.isOverloaded = 2, func() bool { return true }
	r.pacing.quickStart = time.Hour
	r.pacing.isBusy = func(pid int) bool {
		if slices.ContainsFunc(r.Live(), func(c Process) bool { return c.PID == pid && strings.HasPrefix(c.Key, "heavy") }) {
			heavyChecks.Add(1)
			return true
		}
		if !allWait.Load() {
			return true
		}
		quickChecks.Add(1)
		return false
	}
	g := startRig(t, r)
	g.startMany("quick", quick, "sleep", "100")
	g.startMany("heavy", 5, "sh", "-c", "exec sleep 100")
	g.waitUntilInLine("heavy4")
	allWait.Store(true)
	g.wait("heavy1", Spawned)
	heavyChecks.Store(0)
	poll.Until(t, "the heavy starts were checked several times", func() bool { return heavyChecks.Load() > 6 })
	g.waitUntilInLine("heavy2")
	if n := quickChecks.Load(); n > quick/4 {
		t.Errorf("%d of %d quick starts were checked", n, quick)
	}
}

func TestSlowStartEndsBatching(t *testing.T) {
	q := &startQueue{program: "app", quick: 100}
	for range 3 * maxBatch {
		q.procs = append(q.procs, &proc{phase: phaseWaiting, start: startState{spec: &Spec{Argv: []string{"app"}}}})
	}
	pace := pacing{quickStart: time.Minute, waiting: []*startQueue{q}}
	for _, check := range []struct {
		age  time.Duration
		idle bool
		want int
	}{{0, false, maxBatch}, {time.Hour, false, 1}, {time.Hour, true, 1}, {0, true, 2}} {
		checked := &proc{start: startState{forkedAt: time.Now().Add(-check.age)}}
		pace.adjustBatchSize(admittedStart{proc: checked, program: "app"}, check.idle)
		if got := len(q.takeBatch()); got != check.want {
			t.Errorf("after the check %+v, a batch has %d starts", check, got)
		}
	}
}

// waitUntilInLine waits until the start of key waits for its turn.
func (g *rig) waitUntilInLine(key string) {
	g.Helper()
	poll.Until(g.TB, key+" waits for its turn", func() bool {
		g.mu.Lock()
		defer g.mu.Unlock()
		return slices.ContainsFunc(g.pacing.waiting, func(q *startQueue) bool { return slices.Contains(q.procs, g.byKey[key]) })
	})
}

// startSlow starts a child that counts as starting until it is killed.
func (p *pacedRig) startSlow(supervisor, key, reason string) {
	p.Helper()
	p.start(Spec{
		Key: key, Name: supervisor + "/" + key, Argv: []string{"sleep", "100"}, Probe: &Probe{Notify: true},
		Env: []string{"SELFWARE_START_REASON=" + reason},
	})
}

// fillAllTurns starts a0, a1, b0 and b1, and leaves a2 and b2 waiting.
func (p *pacedRig) fillAllTurns() {
	p.Helper()
	for _, key := range []string{"a0", "a1", "b0", "b1", "a2", "b2"} {
		p.startSlow(key[:1], key, "failover:n2")
	}
	p.waitUntilInLine("b2")
	p.expectForked("a0", "a1", "b0", "b1")
}

func TestUpdateWaitsOnlyForOtherUpdates(t *testing.T) {
	p := newPacedRig(t)
	p.fillAllTurns()
	for _, key := range []string{"u0", "u1", "u2"} {
		p.startSlow("a", key, "update")
	}
	p.waitUntilInLine("u2")
	p.expectForked("a0", "a1", "b0", "b1", "u0", "u1")
	p.Kill("u0")
	p.wait("u0", Exited)
	p.expectForked("a0", "a1", "b0", "b1", "u1", "u2")
}

// TestStoppedStartCostsNoTurn stops a waiting start, as a drain does.
func TestStoppedStartCostsNoTurn(t *testing.T) {
	p := newPacedRig(t)
	p.fillAllTurns()
	p.startSlow("a", "a3", "failover")
	p.startSlow("c", "c0", "failover")
	p.waitUntilInLine("c0")
	p.Stop("a2", "test")
	if e := p.wait("a2", Failed); !e.Requested || e.PID != 0 {
		t.Errorf("got %+v", e)
	}
	p.Kill("a0")
	p.wait("a0", Exited)
	p.expectForked("a1", "a3", "b0", "b1")
}

func TestLeaseEndsBeforeTurn(t *testing.T) {
	p := newPacedRig(t)
	p.startSlow("a", "a0", "crash")
	p.startSlow("a", "a1", "crash")
	p.Hold(BootTime() + time.Hour)
	p.start(Spec{Key: "solo", Name: "a/solo", Argv: []string{"sleep", "100"}, Exclusive: true})
	p.waitUntilInLine("solo")
	p.Hold(BootTime())
	p.overloaded.Store(false)
	if e := p.wait("solo", Failed); !e.Fenced || e.PID != 0 {
		t.Errorf("got %+v", e)
	}
}

func TestWaitingStartsOutliveTheRunner(t *testing.T) {
	for name, end := range map[string]func(*heirs, *rig){
		"crash":   (*heirs).crash,
		"upgrade": func(_ *heirs, g *rig) { g.Detach(); _ = g.stop() },
	} {
		t.Run(name, func(t *testing.T) {
			h, s := newHeirs(t, 2), newStage(t)
			p := startPacedRig(t, h.attach())
			p.fillAllTurns()
			p.startSlow("a", "stopped", "initial")
			for _, key := range []string{"local0", "local1", "local2"} { // the last one waits
				p.startSlow("a", key, "autonomy")
			}
			p.start(s.child(Hooks{BeforeStart: shellHooks(mark("before"))}))
			p.waitUntilInLine("c")
			p.Stop("stopped", "test")
			p.Kill("a0")
			p.wait("a2", Spawned)
			end(h, p.rig)

			next := h.attach()
			if got := waitlist.Take(next.keeper.Stored(waitlist.Name)); !slices.Equal(got, []string{"b2", "c"}) {
				t.Errorf("the list has %q, want b2 and c", got)
			}
			startRig(t, next).wait("c", Up)
			s.expect("before run")
		})
	}
}

func TestBusyProcessBehindAShell(t *testing.T) {
	for script, want := range map[string]bool{"read line": false, "(while kill -0 $$; do :; done) 2>/dev/null & read line": true} {
		cmd := exec.Command("sh", "-c", script)
		stdin, err := cmd.StdinPipe()
		if err != nil || cmd.Start() != nil {
			t.Fatal("cannot start a shell")
		}
		status := fmt.Sprintf("/proc/%d/status", cmd.Process.Pid)
		poll.Until(t, "the shell sleeps, and "+script+" has the expected state", func() bool {
			text, _ := os.ReadFile(status)
			return strings.Contains(string(text), "State:\tS") && isProcessTreeBusy(cmd.Process.Pid) == want
		})
		stdin.Close()
		_ = cmd.Wait() // read fails
	}
}

func TestRestartAfterACrashDoesNotWaitForAStorm(t *testing.T) {
	p := newPacedRig(t)
	p.fillAllTurns()
	for _, key := range []string{"c0", "c1", "c2"} {
		p.startSlow("a", key, "crash")
	}
	p.waitUntilInLine("c2")
	p.startSlow("a", "u0", "update")
	p.expectForked("a0", "a1", "b0", "b1", "c0", "c1", "u0")
}

// A runtime has several processes with many threads, so each check would cost a large part of its work.
func TestContainerCountsAsBusyWhileItsRuntimeRuns(t *testing.T) {
	r := &Runner{pacing: newPacing()}
	checks := 0
	r.pacing.isBusy = func(int) bool { checks++; return false }
	p := &proc{pid: 10, container: containerState{runtimeRuns: true}}
	r.pacing.admitted = []admittedStart{{proc: p}}
	r.forgetIdleStarts()
	if checks != 0 || len(r.pacing.admitted) != 1 {
		t.Errorf("while the runtime runs, there are %d checks and %d busy starts", checks, len(r.pacing.admitted))
	}
	p.container.runtimeRuns = false
	r.forgetIdleStarts()
	if checks != 1 || len(r.pacing.admitted) != 0 {
		t.Errorf("when the program runs, there are %d checks and %d busy starts", checks, len(r.pacing.admitted))
	}
}
