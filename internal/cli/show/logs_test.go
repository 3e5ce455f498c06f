package show

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestLinesOfLogs(t *testing.T) {
	out := func(text string, partial bool) apitype.LogLine {
		return apitype.LogLine{Source: "stdout", Text: text, Partial: partial, Time: now}
	}
	warning, end := apitype.LogLine{Source: "stderr", Text: "oh", Time: now}, apitype.LogLine{Event: apitype.LogEnd, Text: "run 1 ended", Time: now}
	at, wild := now.Local().Format(logTimeLayout), out("\x1b[31ma\t\x1b[2J\xe4\r", false)
	for name, c := range map[string]struct {
		logs  Logs
		lines []apitype.LogLine
		want  string
	}{
		"pipe":       {Logs{}, []apitype.LogLine{wild, end, out("", false)}, wild.Text + "\n\n"},
		"terminal":   {Logs{Style: Style{Person: true, Color: true}}, []apitype.LogLine{wild}, "\x1b[31ma\t\\x1b[2J\ufffd\x1b[0m\n"},
		"no colors":  {Logs{Style: Style{Person: true}}, []apitype.LogLine{wild}, "a\t\\x1b[2J\ufffd\n"},
		"timestamps": {Logs{Timestamps: true, PathWidth: 4}, []apitype.LogLine{warning, end}, at + " a/b  stderr | oh\n" + at + " a/b  -------- run 1 ended\n"},
		"halves":     {Logs{PathWidth: 3}, []apitype.LogLine{out("one ", true), out("line", false)}, "a/b | one line\n"},
		"in between": {Logs{}, []apitype.LogLine{out("one", true), warning, out("two", true), warning, out("", false)}, "one\noh\ntwo\noh\n"},
	} {
		var b strings.Builder
		c.logs.W = &b
		for _, l := range c.lines {
			if err := c.logs.Print("a/b", l); err != nil {
				t.Fatal(err)
			}
		}
		if b.String() != c.want {
			t.Errorf("%s: got %q, want %q", name, b.String(), c.want)
		}
	}
}
