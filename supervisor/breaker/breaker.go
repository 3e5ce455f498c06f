package breaker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// ErrCircuitOpen says that a call was not made, because the circuit is open, or is half-open and already
// has the maximum number of trials under way.
var ErrCircuitOpen = errors.New("circuit open")

// CircuitBreaker protects calls within one process. Any goroutine may call its methods.
type CircuitBreaker struct {
	cfg   Config
	began time.Time

	mu      sync.Mutex
	circuit Circuit
	calls   uint64 // the number of call ids assigned so far
	metrics Metrics
}

// New returns a closed breaker, or an error that says what is wrong with the Config.
func New(cfg Config) (*CircuitBreaker, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg.TrialTimeout = cmp.Or(cfg.TrialTimeout, DefaultTrialTimeout)
	return &CircuitBreaker{cfg: cfg, began: time.Now()}, nil
}

// Call calls fn and returns what fn returns. If the circuit does not allow the call, it returns
// ErrCircuitOpen without calling fn. fn runs in the caller's goroutine. Its context ends with ctx and,
// if the call is a trial, after TrialTimeout. An error, an exceeded deadline and a panic count as
// failures; a cancelled ctx does not. If ctx has already ended, fn is not called: the call counts as
// Abandoned, and Call returns ctx.Err().
func (b *CircuitBreaker) Call(ctx context.Context, fn func(context.Context) error) error {
	c, err := b.beginCall()
	if err != nil {
		return err
	}
	if err := ctx.Err(); err != nil {
		c.reportOutcome(Abandoned)
		return err
	}
	ctx, cancel := c.withTrialTimeout(ctx)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { c.reportOutcome(OutcomeOf(ctx, ctx.Err())) })
	outcome := Panic
	defer func() { // runs before cancel
		stop()
		c.reportOutcome(outcome)
	}()
	err = fn(ctx)
	outcome = OutcomeOf(ctx, err)
	return err
}

// OutcomeOf returns the outcome of a call that returned err. If err is not nil and the context
// has ended, the context determines the outcome.
func OutcomeOf(ctx context.Context, err error) Outcome {
	switch over := ctx.Err(); {
	case err == nil:
		return Success
	case errors.Is(over, context.DeadlineExceeded):
		return Timeout
	case over != nil:
		return Abandoned
	}
	return Failure
}

// Begin is like Call, for work that does not fit into one function. Call done with the outcome; only the
// first call of done counts. A trial for which done is not called fails after TrialTimeout.
func (b *CircuitBreaker) Begin() (done func(Outcome), err error) {
	c, err := b.beginCall()
	if err != nil {
		return nil, err
	}
	return c.reportOutcome, nil
}

// Trip opens the circuit for ResetTimeout from now, whatever the outcome of earlier calls.
func (b *CircuitBreaker) Trip() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.applyEvent(Tripped{})
}

// State returns the current state.
func (b *CircuitBreaker) State() State { return b.Circuit().State }

// Circuit returns the current Circuit, which the caller must not change. Its times are relative to the
// call of New.
func (b *CircuitBreaker) Circuit() Circuit {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.applyEvent(Passed{})
	return b.circuit
}

// call is a call that the circuit has allowed.
type call struct {
	b      *CircuitBreaker
	ticket Ticket
	state  State // when the call began
	once   sync.Once
}

func (b *CircuitBreaker) beginCall() (*call, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.calls++
	a := b.applyEvent(Asked{ID: b.calls})
	if a.Admitted {
		return &call{b: b, ticket: a.Ticket, state: b.circuit.State}, nil
	}
	b.metrics.countsForState(b.circuit.State).Refused++
	if b.circuit.State == HalfOpen {
		return nil, fmt.Errorf("%w: it is half-open and %d trials are under way", ErrCircuitOpen, len(b.circuit.Trials))
	}
	left := b.circuit.Since + b.cfg.ResetTimeout - time.Since(b.began)
	return nil, fmt.Errorf("%w: it may be tried again in %v", ErrCircuitOpen, left.Round(time.Millisecond))
}

// applyEvent applies one event at the current time. The caller holds the lock.
func (b *CircuitBreaker) applyEvent(ev Event) Answer {
	var a Answer
	b.circuit, a = b.circuit.Step(b.cfg, ev, time.Since(b.began))
	return a
}

// withTrialTimeout returns the context for the call, which has a timeout if the call is a trial.
func (c *call) withTrialTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	if c.state == HalfOpen {
		return context.WithTimeout(ctx, c.b.cfg.TrialTimeout)
	}
	return context.WithCancel(ctx)
}

// reportOutcome reports how the call ended. Only the first report counts.
func (c *call) reportOutcome(o Outcome) {
	c.once.Do(func() {
		c.b.mu.Lock()
		defer c.b.mu.Unlock()
		c.b.applyEvent(Ended{Ticket: c.ticket, Outcome: o})
		c.b.metrics.countsForState(c.state).countOutcome(o)
	})
}
