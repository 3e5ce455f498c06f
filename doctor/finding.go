package doctor

import (
	"fmt"
	"strings"
	"time"
)

// Level is the severity of a finding. It uses the same values as the list of problems (view.Severity).
type Level string

// The levels, from worst to best.
const (
	Act   Level = "act"
	Watch Level = "watch"
	Note  Level = "note" // something was not checked
	OK    Level = "ok"
)

// Finding is the result of one check.
type Finding struct {
	Level    Level  `json:"level" enum:"act,watch,note,ok"`
	Check    string `json:"check" example:"fsync"`
	Node     string `json:"node,omitempty"`
	Text     string `json:"text"`
	Remedy   string `json:"remedy,omitempty"`
	Firewall bool   `json:"firewall,omitempty" doc:"A firewall between the nodes may be the cause"`
}

// Found returns a finding with a formatted text.
func Found(level Level, check, format string, args ...any) Finding {
	return Finding{Level: level, Check: check, Text: fmt.Sprintf(format, args...)}
}

// Mend returns f with a formatted remedy. A finding at the level OK gets no remedy.
func (f Finding) Mend(format string, args ...any) Finding {
	if f.Level != OK {
		f.Remedy = fmt.Sprintf(format, args...)
	}
	return f
}

// BlameFirewall returns f with a firewall between the nodes as its possible cause.
func (f Finding) BlameFirewall() Finding {
	f.Firewall = true
	return f
}

// On returns f with the node that it is about.
func (f Finding) On(node string) Finding {
	f.Node = node
	return f
}

// levelForValue returns Act if value is above act, Watch if it is above watch, and otherwise OK.
func levelForValue[T ~int64 | float64](value, watch, act T) Level {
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
	Node            string      `json:"node"`
	Version         string      `json:"version"`
	Machine         string      `json:"machine,omitempty" doc:"Hash of /etc/machine-id"`
	Boot            string      `json:"boot,omitempty" doc:"Hash of the kernel's boot id"`
	Relay           bool        `json:"relay,omitempty" doc:"Its relay listens on the usual port"`
	CanTryContainer bool        `json:"can_try_container,omitempty" doc:"It has what images need; ask with container=true to learn whether a container really starts"`
	MirrorPort      *MirrorPort `json:"mirror_port,omitempty" doc:"Absent unless it can keep mirrored volumes"`

	Began time.Time `json:"began" doc:"By the node's clock"`
	Ended time.Time `json:"ended"`
	// Asked and Answered are measured by the caller's clock.
	Asked, Answered time.Time `json:"-"`

	Findings []Finding   `json:"findings"`
	Probes   []PortProbe `json:"probes"`
}

// joinFirstNames lists up to five names, followed by the number of the remaining names.
func joinFirstNames(names []string) string {
	const most = 5
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}
