package breaker

import (
	"slices"
	"time"
)

// Circuit is the state of a circuit breaker as plain data. The zero value is closed and has seen
// no calls. Its owner chooses the origin of the times.
type Circuit struct {
	State State `json:"state"`
	// Since is the time when State last changed.
	Since time.Duration `json:"since"`
	// Turn counts the changes of State. Calls that began before the last change no longer count.
	Turn uint64 `json:"turn,omitempty"`
	// Failures counts consecutive failures while the circuit is Closed.
	Failures int `json:"failures,omitempty"`
	// Successes counts successful trials while the circuit is HalfOpen.
	Successes int `json:"successes,omitempty"`
	// Trials are the calls under way while HalfOpen, in the order in which they began.
	Trials []Trial `json:"trials,omitempty"`
}

// Trial is a call that is under way through a half-open circuit.
type Trial struct {
	ID    uint64        `json:"id"`
	Since time.Duration `json:"since"`
}

// Ticket identifies a call that was allowed.
type Ticket struct {
	ID   uint64 `json:"id"`
	Turn uint64 `json:"turn"`
}

// Event is something that happens to a circuit.
type Event interface{ isEvent() }

type (
	// Asked requests permission to begin the call with this ID. No trial under way may have the same ID.
	Asked struct{ ID uint64 }
	// Ended reports that the call with this ticket has ended, or that its caller no longer waits for it.
	Ended struct {
		Ticket  Ticket
		Outcome Outcome
	}
	// Tripped opens the circuit, or restarts its ResetTimeout if it is already open. The owner of the
	// circuit decides when to send it.
	Tripped struct{}
	// Passed reports only that time has passed.
	Passed struct{}
)

func (Asked) isEvent()   {}
func (Ended) isEvent()   {}
func (Tripped) isEvent() {}
func (Passed) isEvent()  {}

// Answer is the answer to an event.
type Answer struct {
	// Admitted is true if the call may begin. Report its end with Ticket.
	Admitted bool
	Ticket   Ticket
	// Counted is true if the outcome was counted: it was the first outcome for its call, and the state
	// had not changed since the call began.
	Counted bool
}

// Step returns the circuit after an event. It does not change c.
func (c Circuit) Step(cfg Config, ev Event, now time.Duration) (Circuit, Answer) {
	c = c.advanceTo(cfg, now)
	switch ev := ev.(type) {
	case Asked:
		return c.admitCall(cfg, ev.ID, now)
	case Ended:
		return c.applyOutcome(cfg, ev, now)
	case Tripped:
		return c.enterState(Open, now), Answer{}
	}
	return c, Answer{}
}

// advanceTo makes the changes of state that are due by now. Each change gets the time at which it was
// due.
func (c Circuit) advanceTo(cfg Config, now time.Duration) Circuit {
	for {
		switch {
		case c.State == Open && now-c.Since >= cfg.ResetTimeout:
			c = c.enterState(HalfOpen, c.Since+cfg.ResetTimeout)
		case c.State == HalfOpen && cfg.TrialTimeout > 0 && len(c.Trials) > 0 && now-c.Trials[0].Since >= cfg.TrialTimeout:
			c = c.enterState(Open, c.Trials[0].Since+cfg.TrialTimeout)
		default:
			return c
		}
	}
}

func (c Circuit) admitCall(cfg Config, id uint64, now time.Duration) (Circuit, Answer) {
	switch {
	case c.State == Open, c.State == HalfOpen && len(c.Trials) >= cfg.HalfOpenMaxRequests:
		return c, Answer{}
	case c.State == HalfOpen:
		c.Trials = append(slices.Clip(c.Trials), Trial{ID: id, Since: now})
	}
	return c, Answer{Admitted: true, Ticket: Ticket{ID: id, Turn: c.Turn}}
}

func (c Circuit) applyOutcome(cfg Config, ev Ended, now time.Duration) (Circuit, Answer) {
	if ev.Ticket.Turn != c.Turn || c.State == Open {
		return c, Answer{}
	}
	if c.State == Closed {
		return c.endClosedCall(cfg, ev.Outcome, now), Answer{Counted: true}
	}
	i := slices.IndexFunc(c.Trials, func(t Trial) bool { return t.ID == ev.Ticket.ID })
	if i < 0 {
		return c, Answer{}
	}
	c.Trials = slices.Concat(c.Trials[:i], c.Trials[i+1:])
	return c.endTrial(cfg, ev.Outcome, now), Answer{Counted: true}
}

// endClosedCall counts the end of a call through a closed circuit.
func (c Circuit) endClosedCall(cfg Config, o Outcome, now time.Duration) Circuit {
	switch {
	case o == Abandoned:
		return c
	case !o.isFailure():
		c.Failures = 0
		return c
	}
	c.Failures++
	if c.Failures < cfg.FailureThreshold {
		return c
	}
	return c.enterState(Open, now)
}

// endTrial counts the end of a trial, which is no longer in Trials.
func (c Circuit) endTrial(cfg Config, o Outcome, now time.Duration) Circuit {
	switch {
	case o == Abandoned:
		return c
	case o.isFailure():
		return c.enterState(Open, now)
	}
	c.Successes++
	if c.Successes < cfg.SuccessThreshold {
		return c
	}
	return c.enterState(Closed, now)
}

func (c Circuit) enterState(s State, at time.Duration) Circuit {
	return Circuit{State: s, Since: at, Turn: c.Turn + 1}
}

// Room returns how many more trials can begin; 0 if the circuit is not half-open.
func (c Circuit) Room(cfg Config) int {
	if c.State != HalfOpen {
		return 0
	}
	return max(0, cfg.HalfOpenMaxRequests-len(c.Trials))
}
