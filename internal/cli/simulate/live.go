package simulate

import (
	"errors"
	"sync"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/problems"
)

// Live is a simulation that runs as far as its caller says, even beyond Config.For, and accepts commands
// on the way. Its methods may be called from any goroutine.
type Live struct {
	mu sync.Mutex
	w  *world
}

// Start returns a simulation at its beginning.
func Start(cfg Config) (*Live, error) {
	w, err := startWorld(cfg)
	return &Live{w: w}, err
}

// RunUntil simulates everything up to the time at, counted from the beginning. Time never goes back.
func (l *Live) RunUntil(at time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.w.runUntil(max(at, l.w.now))
}

// State returns the state, the cluster time, and what the leader or a voter would report.
func (l *Live) State() (m *fsm.Machine, now time.Duration, r problems.Reports) {
	l.mu.Lock()
	defer l.mu.Unlock()
	w := l.w
	w.machine.View(func(v fsm.View) { now = v.Clock() + w.wallClock().Sub(time.UnixMilli(v.Wall())) })
	asked := w.voters[0]
	for _, h := range w.voters {
		r.Voters = append(r.Voters, h.id)
		if !asked.hasPower() {
			asked = h
		}
	}
	if w.lead != nil {
		asked, r.Leader = w.lead.host, w.lead.host.id
	} else {
		r.NoLeader, r.Age = true, w.now-w.leaderLostAt
	}
	r.Silent = make(map[string]bool)
	for _, h := range w.hosts {
		r.Silent[h.id] = !w.canReach(asked, h)
	}
	return w.machine, now, r
}

// Submit makes the leader commit a command, which takes a moment of simulated time.
func (l *Live) Submit(cmd fsm.Command) (err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	lead, done := l.w.lead, false
	if lead != nil {
		lead.waiting = append(lead.waiting, proposal{cmd: cmd, onApplied: func() { done = true }, onRefused: func(why error) { err = why }})
		lead.proposeNext()
	}
	for !done {
		if lead == nil || l.w.lead != lead {
			return errors.New("the simulated cluster has no leader; nothing was done")
		}
		l.w.runUntil(l.w.agenda[0].at)
	}
	return err
}
