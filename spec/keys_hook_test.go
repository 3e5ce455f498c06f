package spec

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestHookLimits(t *testing.T) {
	for _, c := range []struct {
		key, item string
		most      int
	}{{"after_stop", "{run: x}", tree.MaxHooks}, {"reload", "[x]", tree.MaxHooks}, {"watch_files", "x", tree.MaxWatchFiles}} {
		parse := func(n int) error {
			_, err := Parse("t.yaml", fmt.Appendf(nil, "name: t\nchildren: [{id: a, run: a, %s: [%s]}]", c.key, strings.Repeat(c.item+", ", n-1)+c.item))
			return err
		}
		if err := parse(c.most); err != nil {
			t.Error(err)
		}
		if err := parse(c.most + 1); err == nil || !strings.Contains(err.Error(), fmt.Sprint("the limit is ", c.most)) {
			t.Errorf("too many in %s: %v", c.key, err)
		}
	}
}

// TestRegressionHookAsAListOfTexts: the first was taken for the name of a program.
func TestRegressionHookAsAListOfTexts(t *testing.T) {
	for value, want := range map[string]string{
		"[./migrate up, ./seed]": `[["./migrate" "up"] ["./seed"]]`,
		"[sh, -c, exit 1]":       `[["sh" "-c" "exit 1"]]`,
		"{run: [/my app, up]}":   `[["/my app" "up"]]`,
	} {
		for range 2 { // as a person writes it, and as it is written back
			s, err := Parse("t.yaml", []byte("name: t\nchildren: [{id: a, run: a, before_start: "+value+"}]"))
			if err != nil {
				t.Fatal(err)
			}
			hooks := s.Children[0].Program.BeforeStart
			var commands [][]string
			for _, h := range hooks {
				commands = append(commands, h.Argv)
			}
			if got := fmt.Sprintf("%q", commands); got != want {
				t.Errorf("%s: got %s, want %s", value, got, want)
			}
			value = hooksKind().write(hooks)
		}
	}
}
