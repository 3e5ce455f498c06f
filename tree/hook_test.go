package tree

import (
	"slices"
	"testing"
	"time"
)

func TestValidateHooks(t *testing.T) {
	hooks := func(n int) []Hook { return slices.Repeat([]Hook{{Argv: []string{"x"}}}, n) }
	const (
		badHook   = "shop/a: a hook has at most 32 commands"
		badReload = "shop/a: reload needs either a signal or a command"
		function  = "shop/a: a hook, reload or watch_files is for processes"
	)
	for name, c := range map[string]struct {
		program Program
		want    string
	}{
		"at the limits":          {Program{BeforeStart: hooks(MaxHooks), WatchFiles: make([]string, MaxWatchFiles)}, ""},
		"too many commands":      {Program{AfterStart: hooks(MaxHooks + 1)}, badHook},
		"empty command":          {Program{BeforeStop: []Hook{{}}}, badHook},
		"negative timeout":       {Program{AfterStop: []Hook{{Argv: []string{"x"}, Timeout: -1}}}, badHook},
		"too many files":         {Program{WatchFiles: make([]string, MaxWatchFiles+1)}, "shop/a: watch_files has at most 64 entries"},
		"reload by signal":       {Program{Reload: &Reload{Signal: "SIGHUP"}}, ""},
		"reload by command":      {Program{Reload: &Reload{Run: hooks(1)}}, ""},
		"reload by both":         {Program{Reload: &Reload{Signal: "SIGHUP", Run: hooks(1)}}, badReload},
		"reload by neither":      {Program{Reload: &Reload{}}, badReload},
		"empty reload command":   {Program{Reload: &Reload{Run: []Hook{{}}}}, badHook},
		"function":               {Program{Func: "f"}, ""},
		"function with a hook":   {Program{Func: "f", BeforeStart: hooks(1)}, function},
		"function with reload":   {Program{Func: "f", Reload: &Reload{Signal: "SIGHUP"}}, function},
		"function watches files": {Program{Func: "f", WatchFiles: []string{"conf"}}, function},
	} {
		if c.program.Func == "" {
			c.program.Argv = []string{"a"}
		}
		t.Run(name, func(t *testing.T) { checkWorker(t, c.want, func(w *ChildSpec) { w.Program = &c.program }) })
	}
}

func TestHookTime(t *testing.T) {
	if got := HookTime([]Hook{{Timeout: time.Second}, {}}); got != time.Second+DefaultHookTimeout {
		t.Errorf("got %v", got)
	}
}
