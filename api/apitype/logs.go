package apitype

import (
	"time"
)

// The values of LogLine.Event.
const (
	LogStart     = "start"
	LogElsewhere = "elsewhere"
	LogEnd       = "end"
	LogMissing   = "missing"
)

// LogLine is one line of a child's output. Fields other than Stream and Text are set only if details
// were requested, and only if the node knows them.
type LogLine struct {
	// Stream is "stdout" for the output of hooks, and "selfware" for the node's own messages about runs.
	Stream string    `json:"stream" enum:"stdout,stderr,selfware"`
	Text   string    `json:"text"`
	Time   time.Time `json:"time,omitzero"`    // by the clock of its node
	Source string    `json:"source,omitempty"` // the stream, or the name of a hook
	Run    int       `json:"run,omitempty"`    // counts from 1: on its node for a worker, in the whole cluster for a job
	Epoch  uint64    `json:"epoch,omitempty"`  // SELFWARE_EPOCH of that run
	// Event is set if the line is not output, but marks that a run starts, sends its output elsewhere,
	// or ends. "missing" tells a follower that lines may be missing, and Text says why.
	Event string `json:"event,omitempty" enum:"start,elsewhere,end,missing"`
	// Partial is true if the line is incomplete. The next line from the same source continues it.
	Partial bool `json:"partial,omitempty"`
}
