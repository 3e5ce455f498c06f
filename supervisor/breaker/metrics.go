package breaker

// Metrics are the counters of a breaker since New, as plain values.
type Metrics struct {
	State State `json:"state"`
	// Failures, Successes and Trials count consecutive failures, successful trials and trials under way;
	// see Circuit.
	Failures  int `json:"failures"`
	Successes int `json:"successes"`
	Trials    int `json:"trials"`
	// Turns counts all changes of State.
	Turns uint64 `json:"turns"`
	// Closed, Open and HalfOpen count the calls by the state in which they began or were refused.
	Closed   Counts `json:"closed"`
	Open     Counts `json:"open"`
	HalfOpen Counts `json:"half_open"`
}

// Counts are the numbers of calls by outcome. Calls that are still under way are not included.
type Counts struct {
	Success   uint64 `json:"success"`
	Failure   uint64 `json:"failure"`
	Timeout   uint64 `json:"timeout"`
	Panic     uint64 `json:"panic"`
	Abandoned uint64 `json:"abandoned"`
	Refused   uint64 `json:"refused"` // not made: ErrCircuitOpen
}

// Metrics returns the current counters.
func (b *CircuitBreaker) Metrics() Metrics {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.applyEvent(Passed{})
	m, c := b.metrics, b.circuit
	m.State = c.State
	m.Turns = c.Turn
	m.Failures = c.Failures
	m.Successes = c.Successes
	m.Trials = len(c.Trials)
	return m
}

func (m *Metrics) countsForState(s State) *Counts {
	switch s {
	case Open:
		return &m.Open
	case HalfOpen:
		return &m.HalfOpen
	}
	return &m.Closed
}

func (c *Counts) countOutcome(o Outcome) {
	switch o {
	case Success:
		c.Success++
	case Failure:
		c.Failure++
	case Timeout:
		c.Timeout++
	case Panic:
		c.Panic++
	case Abandoned:
		c.Abandoned++
	}
}
