package agent

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

var sleeperRef = tree.Ref{Path: "shop/web", Epoch: 7}

// sleepRig plays the leader, the process table and the relay for one child with idle.
type sleepRig struct {
	*notes
	noPorts
	t     *testing.T
	a     *Agent
	index uint64

	launches         []Launch
	isMarked         bool
	keepsStoredFiles bool
	portsAreMissing  bool
	idleAfter        time.Duration
	skipsFirstPeriod bool
	idle, wanted     []tree.Ref
}

func newSleepRig(t *testing.T) *sleepRig {
	a, n := still(t)
	r := &sleepRig{notes: n, t: t, a: a}
	a.cfg.Runner, a.cfg.Ports = r, r
	return r
}

func (r *sleepRig) Hold(time.Duration)                   {}
func (r *sleepRig) Start(l Launch) error                 { r.launches = append(r.launches, l); return nil }
func (r *sleepRig) MarkAsleep(_ tree.Ref, isAsleep bool) { r.isMarked = isAsleep }
func (r *sleepRig) Sleep(tree.Ref, fence.Token)          {}
func (r *sleepRig) MayStart(*tree.Program) bool          { return !r.portsAreMissing }

func (r *sleepRig) Retain(wanted func(string) bool) { r.keepsStoredFiles = wanted(sleeperRef.Path) }

func (r *sleepRig) SetIdle(_ tree.Ref, after time.Duration, skipsFirstPeriod bool) {
	r.idleAfter, r.skipsFirstPeriod = after, skipsFirstPeriod
}

func (r *sleepRig) TakeSleepNews() (idle, wanted []tree.Ref) {
	idle, wanted, r.idle, r.wanted = r.idle, r.wanted, nil, nil
	return idle, wanted
}

// order sends the order of the child, after change has edited it.
func (r *sleepRig) order(change func(*tree.Order)) {
	o := tree.Order{Ref: sleeperRef, Action: tree.Run, StartReason: "initial", Idle: time.Minute, Program: &tree.Program{Argv: []string{"v1"}, Idle: time.Minute}}
	change(&o)
	r.index++
	r.a.applyOrders(&link.Down{Full: true, Orders: []link.Order{{Order: o}}}, logPosition{1, r.index})
	r.a.reconcile()
}

func (r *sleepRig) event(e Event) {
	e.Key = Key(sleeperRef)
	r.a.onEvent(e)
	r.a.reconcile()
}

func (r *sleepRig) news(list *[]tree.Ref) {
	*list = []tree.Ref{sleeperRef}
	r.a.onPortsChanged()
	r.a.reconcile()
}

// takeReports returns the events for the leader since the last call.
func (r *sleepRig) takeReports() []tree.ChildEvent {
	events, _ := r.a.out.takeUnsent(link.MaxEvents, time.Now())
	return events
}

func (r *sleepRig) startAndFallAsleep() {
	r.order(func(*tree.Order) {})
	r.event(Event{Kind: runner.Up, PID: 10})
	r.takeReports()
	r.news(&r.idle)
	r.event(Event{Kind: runner.Exited, PID: 10, Signal: "SIGTERM", Requested: true})
}

func (r *sleepRig) expect(when string, launches int, reports ...tree.EventType) {
	r.t.Helper()
	var got []tree.EventType
	for _, e := range r.takeReports() {
		got = append(got, e.Type)
	}
	if len(r.launches) != launches || !slices.Equal(got, reports) {
		r.t.Fatalf("%s: %d starts and the reports %v, want %d and %v", when, len(r.launches), got, launches, reports)
	}
}

func TestLeaderLearnsNothingOfSleep(t *testing.T) {
	r := newSleepRig(t)
	r.startAndFallAsleep()
	r.expect("asleep", 1)
	r.a.ses = nil
	r.news(&r.wanted)
	if wake := r.launches[1]; !r.isMarked || !wake.IsWake || !slices.Contains(wake.Env, EnvStartReason+"=wake") {
		t.Errorf("marked: %v; started %+v", r.isMarked, wake)
	}
	r.event(Event{Kind: runner.Spawned, PID: 11})
	r.event(Event{Kind: runner.Up, PID: 11})
	r.expect("after a wake without a leader", 2)
	if r.isMarked || r.idleAfter != time.Minute {
		t.Errorf("marked: %v; idle after %v", r.isMarked, r.idleAfter)
	}
	r.event(Event{Kind: runner.Exited, PID: 11, Code: 1})
	r.expect("after a crash", 2, tree.EventExited)
}

func TestClientDuringTheStopGetsTheNextProcess(t *testing.T) {
	r := newSleepRig(t)
	r.order(func(*tree.Order) {})
	r.event(Event{Kind: runner.Up, PID: 10})
	r.a.freeUnneededResources()
	keptWhileAwake := r.keepsStoredFiles
	r.news(&r.idle)
	if !keptWhileAwake || r.keepsStoredFiles {
		t.Errorf("stored descriptors are kept while it is awake: %v; when it stops: %v", keptWhileAwake, r.keepsStoredFiles)
	}
	r.news(&r.wanted)
	r.expect("while it stops", 1, tree.EventStarted)
	r.event(Event{Kind: runner.Exited, PID: 10, Requested: true})
	r.expect("after its exit", 2)
}

func TestOrdersForASleeper(t *testing.T) {
	nextProgram := &tree.Program{Argv: []string{"v2"}}
	tests := map[string]struct {
		change     func(*tree.Order)
		withClient bool
		launches   int
		reports    []tree.EventType
	}{
		"stop":                  {func(o *tree.Order) { o.Action = tree.Halt }, true, 1, []tree.EventType{tree.EventExited}},
		"pause":                 {func(o *tree.Order) { o.Paused = true }, false, 1, nil},
		"trial":                 {func(o *tree.Order) { o.Idle = 0 }, false, 2, nil},
		"no lease":              {func(o *tree.Order) { o.Exclusive = true }, true, 1, nil},
		"outgoing":              {func(o *tree.Order) { o.Outgoing, o.Idle, o.Program = true, 0, nextProgram }, false, 1, nil},
		"outgoing, with client": {func(o *tree.Order) { o.Outgoing, o.Idle, o.Program = true, 0, nextProgram }, true, 2, nil},
	}
	for name, tt := range tests {
		r := newSleepRig(t)
		r.startAndFallAsleep()
		r.order(tt.change)
		if tt.withClient {
			r.news(&r.wanted)
		}
		r.expect(name, tt.launches, tt.reports...)
		if program := r.launches[tt.launches-1].Program.Argv[0]; program != "v1" {
			t.Errorf("%s: it wakes with %s", name, program)
		}
	}
}

func TestWhatKeepsAProcessAwake(t *testing.T) {
	r := newSleepRig(t)
	expectIdle := func(when string, after time.Duration, skipsFirstPeriod bool) {
		t.Helper()
		if r.idleAfter != after || after > 0 && r.skipsFirstPeriod != skipsFirstPeriod {
			t.Errorf("%s: idle after %v, at once %v", when, r.idleAfter, r.skipsFirstPeriod)
		}
	}
	r.order(func(o *tree.Order) { o.StartReason, o.Idle = "update", 0 })
	r.event(Event{Kind: runner.Up, PID: 10})
	expectIdle("on trial", 0, false)
	r.order(func(o *tree.Order) { o.StartReason = "update" })
	expectIdle("after the trial", time.Minute, true)
	r.order(func(o *tree.Order) { o.Paused = true })
	expectIdle("paused", 0, false)
	r.order(func(*tree.Order) {})
	r.a.addCommand(sleeperRef)
	expectIdle("with a command", 0, false)
	r.a.removeCommand(sleeperRef)
	r.a.reconcile()
	expectIdle("after the command", time.Minute, false)
}

func TestCommandWakesASleeper(t *testing.T) {
	r := newSleepRig(t)
	r.startAndFallAsleep()
	awaited, _ := r.a.addCommand(sleeperRef)
	r.a.reconcile()
	r.expect("with a command", 2)
	r.event(Event{Kind: runner.Up, PID: 11})
	select {
	case <-awaited:
	default:
		t.Error("the command still waits")
	}
}

func TestLogGetsThePIDWhenIdleIsRemoved(t *testing.T) {
	r := newSleepRig(t)
	r.startAndFallAsleep()
	r.order(func(o *tree.Order) { o.Idle, o.Program.Idle = 0, 0 })
	r.event(Event{Kind: runner.Up, PID: 11})
	if events := r.takeReports(); len(events) != 1 || !events[0].NewPID || events[0].PID != 11 {
		t.Errorf("reported %+v", events)
	}
}

func TestWakeThatHangsIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newSleepRig(t)
		r.startAndFallAsleep()
		r.news(&r.wanted)
		(<-r.a.calls)()
		late := r.takeReports()
		r.event(Event{Kind: runner.Up, PID: 11})
		if ready := r.takeReports(); len(late) != 1 || late[0].NotReady == "" || len(ready) != 1 || ready[0].NotReady != "" {
			t.Errorf("reported %+v, and then %+v", late, ready)
		}
	})
}

func TestMovedLifeBeginsAsleepUnlessItsNodeIsUnfit(t *testing.T) {
	hang := func() error { <-time.After(time.Hour); return nil }
	tests := map[string]struct {
		check    func() error
		launches int
		reports  []tree.EventType
	}{
		"fit":   {func() error { return nil }, 0, []tree.EventType{tree.EventStarted}},
		"hangs": {hang, 0, []tree.EventType{tree.EventStarted}},
		"unfit": {func() error { return errors.New("no such file") }, 1, nil},
	}
	for name, tt := range tests {
		synctest.Test(t, func(t *testing.T) {
			r := newSleepRig(t)
			r.a.cfg.CheckProgram = func(*tree.Program) error { return tt.check() }
			r.order(func(o *tree.Order) { o.StartReason = "failover:n2" })
			(<-r.a.calls)()
			r.expect(name, tt.launches, tt.reports...)
			<-time.After(2 * time.Hour)
		})
	}
}

func TestNextAgentAdoptsSleepers(t *testing.T) {
	for _, isStopping := range []bool{false, true} {
		r := newSleepRig(t)
		if isStopping {
			r.a.table.getOrAddLife(r.a.table.getOrAddEntry(sleeperRef.Path), sleeperRef.Epoch)
		}
		r.a.cfg.WaitingStarts = []string{Key(sleeperRef) + " asleep"}
		r.a.adoptSleepers()
		r.order(func(*tree.Order) {})
		if isStopping {
			r.event(Event{Kind: runner.Exited, PID: 10, Requested: true})
		}
		r.expect("adopted", 0, tree.EventStarted)
		r.news(&r.wanted)
		r.expect("with a client", 1)
	}
}

func TestWakeThatWaitsForPortsPlansNoOtherChild(t *testing.T) {
	r := newSleepRig(t)
	r.startAndFallAsleep()
	r.a.table.getOrAddEntry("shop/other")
	r.portsAreMissing = true
	r.news(&r.wanted)
	r.expect("without its ports", 1)
	r.portsAreMissing = false
	r.a.onPortsChanged()
	if planned := len(r.a.table.dirty); planned != 1 {
		t.Errorf("%d children are planned", planned)
	}
	r.a.reconcile()
	r.expect("with its ports", 2)
}
