package wire

import (
	"syscall"
	"time"
)

const (
	// UsualStop is how long children may take to end if nobody knows when the node will be killed.
	// Docker does that after 10 s.
	UsualStop = 8 * time.Second
	// Forever is a time to stop that never ends.
	Forever time.Duration = 1 << 62
)

// Ending says how a process is to end. It is the part of a note that a keeper reads, so that it can
// stop children whose agent cannot. Agents since 042555e write it, as JSON.
type Ending struct {
	Name    string // for the log
	StopSig syscall.Signal
	Grace   time.Duration
	StopAt  time.Duration `json:",omitempty"` // when the stop signal was sent, a BootTime; 0 = it was not
	// HookUntil: the agent has begun the stop with a hook, which may run until this BootTime.
	HookUntil time.Duration `json:",omitempty"`
}
