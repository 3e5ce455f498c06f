package tree

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/tree/message"
	"github.com/selfware/selfware/tree/rtsignal"
)

// MaxBecause is the longest reason that a child can give with its exit request, in bytes.
const MaxBecause = 256

// Exit is a way for a process to end. It is an exit code in decimal ("0" to "255"), the full name of a
// signal (such as "SIGTERM"), or ExitOOM.
type Exit string

// exitSignals are the signals that can end a process, without the prefix SIG.
var exitSignals = []string{"HUP", "INT", "QUIT", "ILL", "TRAP", "ABRT", "BUS", "FPE", "KILL", "USR1", "SEGV", "USR2", "PIPE",
	"ALRM", "TERM", "STKFLT", "XCPU", "XFSZ", "VTALRM", "PROF", "IO", "PWR", "SYS"}

// ExitSignals returns the full names of the signals that an Exit can be, except for the real-time
// signals.
func ExitSignals() []string {
	names := make([]string, len(exitSignals))
	for i, s := range exitSignals {
		names[i] = "SIG" + s
	}
	return names
}

// ParseExit reads an exit code from 0 to 255, "oom", or the name of a signal that can end a process,
// with or without the prefix SIG.
func ParseExit(text string) (Exit, error) {
	if name := strings.TrimPrefix(text, "SIG"); slices.Contains(exitSignals, name) {
		return Exit("SIG" + name), nil
	}
	if name := rtsignal.Canonical(text); name != "" {
		return Exit(name), nil
	}
	if Exit(text) == ExitOOM {
		return ExitOOM, nil
	}
	if code, err := strconv.Atoi(text); err == nil && code >= 0 && code <= 255 {
		return Exit(strconv.Itoa(code)), nil
	}
	return "", fmt.Errorf("%q is no exit code from 0 to 255, and no signal that ends a process", text)
}

// ExitRules say what follows if a process ends by itself with certain exit codes or signals. An
// Exit can be in one of the lists only. nil means no rules.
type ExitRules struct {
	// FinishOn: the child is finished, whatever its restart type. No restart is counted.
	FinishOn []Exit `json:"finish_on,omitempty"`
	// NeverRestartOn: the child has failed and stays down, like a temporary child that failed. No
	// restart is counted.
	NeverRestartOn []Exit `json:"never_restart_on,omitempty"`
	// MoveOn: it is a crash, and the next life starts on another node.
	MoveOn []Exit `json:"move_on,omitempty"`
	// EscalateOn: the supervisor gives up at once.
	EscalateOn []Exit `json:"escalate_on,omitempty"`
}

// ExitList is one of the lists of ExitRules. Name is its key in a tree file.
type ExitList struct {
	Name    string
	Verdict Verdict
	Exits   []Exit
}

// Lists returns the four lists; they are empty if r is nil.
func (r *ExitRules) Lists() []ExitList {
	if r == nil {
		r = &ExitRules{}
	}
	return []ExitList{
		{"finish_on", VerdictFinish, r.FinishOn}, {"never_restart_on", VerdictFail, r.NeverRestartOn},
		{"move_on", VerdictMove, r.MoveOn}, {"escalate_on", VerdictEscalate, r.EscalateOn},
	}
}

// validate checks that every exit is valid, and that none is listed twice.
func (r *ExitRules) validate() error {
	in := make(map[Exit]string)
	for _, l := range r.Lists() {
		for _, x := range l.Exits {
			if full, err := ParseExit(string(x)); err != nil || full != x {
				return specError("spec.exits.exit", text(l.Name), plainText(x))
			}
			if first, twice := in[x]; twice {
				return specError("spec.exits.twice", text(x), text(first), text(l.Name))
			}
			in[x] = l.Name
		}
	}
	return nil
}

// exitCodeOrSignal returns how the process ended. It returns "" if the process did not end by itself, or
// if the way is not known.
func (ev *ChildEvent) exitCodeOrSignal() Exit {
	switch {
	case ev.Type != EventExited:
	case ev.Reason == ExitNormal:
		return "0"
	case ev.Reason == ExitError:
		return Exit(strconv.Itoa(ev.Code))
	case ev.Reason == ExitKilled:
		return Exit(ev.Signal)
	}
	return ""
}

// Ruling returns what must follow from an end, and why. The child's exit request decides or, if there is
// none, the exit rules. It returns "" if neither applies; then the restart type decides. Neither applies
// if the node itself caused the end, because the child was unhealthy, not up in time or fenced.
func (r *ExitRules) Ruling(ev *ChildEvent) (v Verdict, why string) {
	v, said := r.Rule(ev)
	return v, renderText(said)
}

// Rule is like Ruling, but returns the reason as a message.
func (r *ExitRules) Rule(ev *ChildEvent) (v Verdict, why message.Text) {
	if ev.Type != EventExited || ev.Reason == ExitTimeout || ev.Fatal {
		return "", ""
	}
	switch ev.Word {
	case VerdictFinish, VerdictFail, VerdictMove, VerdictEscalate:
		return ev.Word, ev.Said()
	}
	if r == nil {
		return "", ""
	}
	if ev.OOM != "" { // without a rule for oom, the rule for SIGKILL applies
		v, why = r.ruleFor(ExitOOM)
		if v != "" {
			return v, why
		}
	}
	return r.ruleFor(ev.exitCodeOrSignal())
}

func (r *ExitRules) ruleFor(exit Exit) (Verdict, message.Text) {
	for _, l := range r.Lists() {
		if exit != "" && slices.Contains(l.Exits, exit) {
			return l.Verdict, newMessage("listed", plainText(exit), text(l.Name))
		}
	}
	return "", ""
}

// Said returns the exit request of the child as a message.
func (ev *ChildEvent) Said() message.Text {
	return newMessage("says", plainText(ev.Word), plainText(message.Clip(ev.Because, MaxBecause)))
}
