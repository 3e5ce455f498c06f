package doctor

import (
	"fmt"
	"strings"
	"time"
)

// Level says how bad a finding is. The words are those of the list of problems.
type Level string

// The levels, the worst first.
const (
	Act   Level = "act"
	Watch Level = "watch"
	Note  Level = "note" // something was not checked
	OK    Level = "ok"
)

// Finding is the result of one check.
type Finding struct {
	Level  Level  `json:"level" enum:"act,watch,note,ok"`
	Check  string `json:"check" example:"fsync"`
	Node   string `json:"node,omitempty"`
	Text   string `json:"text"`
	Remedy string `json:"remedy,omitempty"`
}

// Found makes a finding.
func Found(level Level, check, format string, args ...any) Finding {
	return Finding{Level: level, Check: check, Text: fmt.Sprintf(format, args...)}
}

// Mend adds what to do, unless all is well.
func (f Finding) Mend(format string, args ...any) Finding {
	if f.Level != OK {
		f.Remedy = fmt.Sprintf(format, args...)
	}
	return f
}

// On adds the node that a finding is about.
func (f Finding) On(node string) Finding {
	f.Node = node
	return f
}

// levelOf rates a figure by two thresholds.
func levelOf[T ~int64 | float64](value, watch, act T) Level {
	switch {
	case value > act:
		return Act
	case value > watch:
		return Watch
	}
	return OK
}

// Report is what one node has found.
type Report struct {
	Node    string `json:"node"`
	Version string `json:"version"`
	Machine string `json:"machine,omitempty" doc:"Hash of /etc/machine-id"`
	Boot    string `json:"boot,omitempty" doc:"Hash of the kernel's boot id"`
	Relay   bool   `json:"relay,omitempty" doc:"Its relay listens on the usual port"`

	Began time.Time `json:"began" doc:"By the node's clock"`
	Ended time.Time `json:"ended"`
	// Asked and Answered are by the clock of who has asked.
	Asked, Answered time.Time `json:"-"`

	Findings []Finding   `json:"findings"`
	Probes   []PortProbe `json:"probes"`
}

// some names the first of many.
func some(names []string) string {
	const most = 5
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}
