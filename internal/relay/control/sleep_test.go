package control

import (
	"testing"
	"time"

	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/tree"
)

// idleRun is a run that is up on a node with an active and a retired relay.
type idleRun struct {
	*run
	c               *Controller
	active, retired *session
}

func newIdleRun(isWatched bool) idleRun {
	r := idleRun{run: &run{Ref: tree.Ref{Path: "shop/web", Epoch: 7}, Up: true, sleep: runSleep{IsWatched: isWatched}}}
	r.active, r.retired = &session{number: 2, current: true}, &session{number: 1, retired: true, report: relay.Report{Retired: true}}
	r.c = &Controller{runs: map[string]*run{r.Path: r.run}, sessions: map[int]*session{1: r.retired, 2: r.active}}
	r.c.sleep.sleepers = make(map[string]*sleeper)
	r.c.SetIdle(r.Ref, time.Minute, false)
	return r
}

// report plays a relay that finds the run idle or not, and has closed the gate in a round.
func (r idleRun) report(s *session, isIdle bool, closedIn uint64) (mustStop bool) {
	previous := s.report
	s.report = relay.Report{Retired: s.retired, ReportsIdle: true}
	if isIdle {
		s.report.Idle = map[string]relay.IdleRun{r.Path: {Epoch: r.Epoch, ClosedIn: closedIn}}
	}
	r.c.noteSleepReport(&s.report, &previous)
	idle, _ := r.c.TakeSleepNews()
	return len(idle) > 0
}

func TestRunStopsOnlyWhenAllRelaysHaveClosedInOneRound(t *testing.T) {
	r := newIdleRun(true)
	r.report(r.retired, false, 0)
	if r.report(r.active, true, 0) || r.IdleRound != 0 {
		t.Fatal("the gate closes while the retired relay has a client")
	}
	r.report(r.retired, true, 0)
	first := r.IdleRound
	if r.report(r.active, true, first) || r.report(r.retired, false, 0) || r.IdleRound != 0 {
		t.Fatal("a client of the retired relay does not end the round")
	}
	r.report(r.retired, true, 0)
	if r.report(r.retired, true, r.IdleRound) {
		t.Fatal("an answer from an earlier round counts")
	}
	if !r.report(r.active, true, r.IdleRound) || !r.Shut {
		t.Error("the run is not stopped")
	}
}

func TestRelayOfVersion09KeepsOnlyOlderProcessesAwake(t *testing.T) {
	for _, isWatched := range []bool{false, true} {
		r := newIdleRun(isWatched)
		r.report(r.active, true, 0)
		if stops := r.report(r.active, true, r.IdleRound); stops != isWatched {
			t.Errorf("started after the relay was retired: %v; stopped: %v", isWatched, stops)
		}
	}
}
