package wire

import (
	"syscall"
	"time"
)

const (
	// UsualStop is how long children may take to exit if it is unknown when the node will be killed.
	// Docker kills it after 10 s.
	UsualStop = 8 * time.Second
	// Forever is a stop time without a limit.
	Forever time.Duration = 1 << 62
)

// Ending says how to stop a process. It is the part of a note that a keeper reads, so that the keeper
// can stop children when their agent cannot. Agents since version 0.1 write it, as JSON.
type Ending struct {
	Name    string // for the log
	StopSig syscall.Signal
	Grace   time.Duration
	StopAt  time.Duration `json:",omitempty"` // the BootTime at which the stop signal was sent; 0 = not sent
	// HookUntil is set if the agent has begun the stop with a hook. The hook may run until this
	// BootTime.
	HookUntil time.Duration `json:",omitempty"`
}
