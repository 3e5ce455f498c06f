package tree

import (
	"slices"
	"strings"
	"testing"
)

// TestParseExit: one way to write each exit in a tree, whatever the file says.
func TestParseExit(t *testing.T) {
	if names := ExitSignals(); !slices.Contains(names, "SIGTERM") || slices.Contains(names, "") {
		t.Errorf("signals: %v", names)
	}
	for text, want := range map[string]Exit{
		"0": "0", "255": "255", "007": "7", "+3": "3", "TERM": "SIGTERM", "SIGTERM": "SIGTERM", "SIGSEGV": "SIGSEGV", "ABRT": "SIGABRT",
		"oom": ExitOOM, "RTMIN+3": "SIGRTMIN+3",
	} {
		if got, err := ParseExit(text); err != nil || got != want {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "-1", "256", "1.0", "sigterm", "SIG", "SIGSIGTERM", "SIGCHLD", "STOP", "SIGTEM", "0x1", " 1"} {
		if got, err := ParseExit(text); err == nil {
			t.Errorf("%q is taken for %q", text, got)
		}
	}
}

// TestExitRulesAreValid: what a file cannot say, no other caller can.
func TestExitRulesAreValid(t *testing.T) {
	for _, c := range []struct {
		rules ExitRules
		want  string
	}{
		{ExitRules{FinishOn: []Exit{"0", "SIGTERM"}, EscalateOn: []Exit{"3"}}, ""},
		{ExitRules{FinishOn: []Exit{"0"}, MoveOn: []Exit{"0"}}, "shop/a: 0 is listed twice: in finish_on and in move_on"},
		{ExitRules{EscalateOn: []Exit{"3", "3"}}, "shop/a: 3 is listed twice: in escalate_on and in escalate_on"},
		{ExitRules{NeverRestartOn: []Exit{"TERM"}}, `shop/a: never_restart_on has "TERM"`},
		{ExitRules{NeverRestartOn: []Exit{"007"}}, `shop/a: never_restart_on has "007"`},
		{ExitRules{MoveOn: []Exit{""}}, `shop/a: move_on has ""`},
	} {
		s := good()
		s.Children[0].Exits = &c.rules
		switch err := s.Validate(); {
		case c.want == "" && err != nil, c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)):
			t.Errorf("%+v: %v, want %q", c.rules, err, c.want)
		}
	}
	s := good()
	s.Children[1].Exits = &ExitRules{}
	if err := s.Validate(); err == nil || !strings.Contains(err.Error(), "shop/s: exit rules are for workers") {
		t.Errorf("of a supervisor: %v", err)
	}
}

// TestRuling: whose word counts, of ends of every sort.
func TestRuling(t *testing.T) {
	rules := &ExitRules{FinishOn: []Exit{"0", "3"}, NeverRestartOn: []Exit{"SIGABRT"}, MoveOn: []Exit{"4"}, EscalateOn: []Exit{"5"}}
	for _, c := range []struct {
		ev   ChildEvent
		want Verdict
		why  string
	}{
		{ChildEvent{Type: EventExited, Reason: ExitNormal}, VerdictFinish, "0 is in finish_on"},
		{ChildEvent{Type: EventExited, Reason: ExitError, Code: 3}, VerdictFinish, "3 is in finish_on"},
		{ChildEvent{Type: EventExited, Reason: ExitError, Code: 4}, VerdictMove, "4 is in move_on"},
		{ChildEvent{Type: EventExited, Reason: ExitError, Code: 5}, VerdictEscalate, "5 is in escalate_on"},
		{ChildEvent{Type: EventExited, Reason: ExitError, Code: 6}, "", ""},
		{ChildEvent{Type: EventExited, Reason: ExitKilled, Signal: "SIGABRT"}, VerdictFail, "SIGABRT is in never_restart_on"},
		{ChildEvent{Type: EventExited, Reason: ExitKilled, Signal: "SIGKILL"}, "", ""},
		// It never ran here, or nobody knows how it ended.
		{ChildEvent{Type: EventExited, Reason: ExitKilled}, "", ""},
		{ChildEvent{Type: EventCrashed, Detail: "no such file", Word: VerdictFinish}, "", ""},
		// Its word is worth more than its code; a word that is none is not.
		{ChildEvent{Type: EventExited, Reason: ExitError, Code: 5, Word: VerdictFinish, Because: "done"}, VerdictFinish, "it says finish: done"},
		{ChildEvent{Type: EventExited, Reason: ExitNormal, Word: VerdictEscalate}, VerdictEscalate, "it says escalate"},
		{ChildEvent{Type: EventExited, Reason: ExitError, Code: 5, Word: "up"}, VerdictEscalate, "5 is in escalate_on"},
		// The node ended it, so that neither is its own.
		{ChildEvent{Type: EventExited, Reason: ExitTimeout, Code: 3, Word: VerdictFinish}, "", ""},
		{ChildEvent{Type: EventExited, Reason: ExitTimeout, Word: VerdictFinish, Fatal: true}, "", ""},
		{ChildEvent{Type: EventFenced, Word: VerdictEscalate}, "", ""},
	} {
		if got, why := rules.Ruling(&c.ev); got != c.want || why != c.why {
			t.Errorf("%+v: %q (%s), want %q (%s)", c.ev, got, why, c.want, c.why)
		}
	}
	if got, _ := (*ExitRules)(nil).Ruling(&ChildEvent{Type: EventExited, Reason: ExitError, Code: 1, Word: VerdictMove}); got != VerdictMove {
		t.Errorf("without rules: %q", got)
	}
}
