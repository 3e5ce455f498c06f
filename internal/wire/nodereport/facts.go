package nodereport

import "time"

// ChildFacts is what a node knows about the current run of a child without measuring it. The runner sets most fields,
// and the value is passed on whole. It is zero if nothing is wrong with the child, and any other value makes the child Notable.
type ChildFacts struct {
	NotEnforced string    `json:"not_enforced,omitempty" doc:"Which of its limits its node does not enforce, and why"`
	NotReady    string    `json:"not_ready,omitempty" doc:"Why its readiness check fails, or why it is being stopped as unhealthy"`
	ReadyUntil  time.Time `json:"ready_until,omitzero" doc:"When it stopped being ready, by the clock of its node"`
	ClosedPort  string    `json:"closed_port,omitempty" doc:"A TCP port on which it does not listen, although it is up"`
	ClosedSince time.Time `json:"closed_since,omitzero" doc:"When the port was first found closed, by the clock of its node"`
	HasListened bool      `json:"has_listened,omitempty" doc:"With closed_port: it has listened earlier in this run"`
	Waiting     string    `json:"waiting,omitempty" doc:"Why its start waits for its files or volumes. Then it has no process, and started is when the wait began"`
}

// NoLongerReady reports whether the child's readiness check fails after it has passed in this run.
func (f ChildFacts) NoLongerReady() bool { return !f.ReadyUntil.IsZero() }

// WhyNeverReady returns why the child's readiness check fails, if it has not passed in this run. Otherwise it returns "".
func (f ChildFacts) WhyNeverReady() string {
	if f.NoLongerReady() {
		return ""
	}
	return f.NotReady
}
