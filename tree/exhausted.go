package tree

import "time"

// Exhausted says what follows when a child cannot be kept running: a worker has reached its restart
// limit, or a supervisor gives up because of a child below it. Without it the failure escalates: the
// supervisor above gives up too, or restarts the supervisor that gave up.
type Exhausted struct {
	// RetryAfter restarts the child after this delay, together with the siblings that the strategy
	// names. This does not count as a restart. With 0 the child has failed for good, and its siblings
	// keep running.
	RetryAfter time.Duration `json:"retry_after,omitempty"`
}

// validateOnExhausted checks the setting on_exhausted of a child.
func validateOnExhausted(path string, c *ChildSpec) error {
	switch x := c.OnExhausted; {
	case x == nil:
	case x.RetryAfter < 0:
		return specError("spec.retry_after", text(path))
	case c.RestartType == Temporary:
		return specError("spec.exhausted.temporary", text(path))
	}
	return nil
}
