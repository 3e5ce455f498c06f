package simulate

import (
	"errors"
	"sync"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/view"
)

// Live is a simulation that goes on as far as its caller says, also beyond Config.For, and takes
// commands on the way. Its methods may be called from any goroutine.
type Live struct {
	mu sync.Mutex
	w  *world
}

// Start returns a simulation at its beginning.
func Start(cfg Config) (*Live, error) {
	w, err := start(cfg)
	return &Live{w: w}, err
}

// RunUntil plays all that happens up to a time since the beginning. Time never goes back.
func (l *Live) RunUntil(at time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.w.runUntil(max(at, l.w.now))
}

// State returns the state, the cluster time, and what the leader or a voter would report.
func (l *Live) State() (m *fsm.Machine, now time.Duration, r view.Reports) {
	l.mu.Lock()
	defer l.mu.Unlock()
	w := l.w
	w.machine.View(func(v fsm.View) { now = v.Clock() + w.wall().Sub(time.UnixMilli(v.Wall())) })
	asked := w.voters[0]
	for _, h := range w.voters {
		if r.Voters = append(r.Voters, h.id); !asked.on() {
			asked = h
		}
	}
	if w.lead != nil {
		asked, r.Leader = w.lead.host, w.lead.host.id
	} else {
		r.NoLeader, r.Age = true, w.now-w.silent
	}
	r.Silent = make(map[string]bool)
	for _, h := range w.hosts {
		r.Silent[h.id] = !w.reach(asked, h)
	}
	return w.machine, now, r
}

// Submit has the leader commit a command, which takes a moment of simulated time.
func (l *Live) Submit(cmd fsm.Command) (err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	lead, done := l.w.lead, false
	if lead != nil {
		lead.waiting = append(lead.waiting, proposal{cmd: cmd, then: func() { done = true }, refused: func(why error) { err = why }})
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
