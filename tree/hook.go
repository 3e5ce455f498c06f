package tree

import (
	"cmp"
	"slices"
	"time"
)

// This file is about the commands that run beside a program: its hooks, and what reloads it.

// Defaults and limits of hooks and watched files.
const (
	DefaultHookTimeout = time.Minute
	MaxHooks           = 32 // commands under one key
	MaxWatchFiles      = 64
)

// Hook is a command that runs with the user, folder, environment and limits of a program.
type Hook struct {
	Argv []string `json:"argv"`
	// Timeout is when it is killed, which is a failure; DefaultHookTimeout if 0.
	Timeout time.Duration `json:"timeout,omitempty"`
	// IgnoreFailure goes on as if it had succeeded.
	IgnoreFailure bool `json:"ignore_failure,omitempty"`
	// Privileged runs it as the user of the node, without the restrictions of the program.
	Privileged bool `json:"privileged,omitempty"`
}

// Reload makes a running program read its configuration again. It has one of its fields.
type Reload struct {
	Signal string `json:"signal,omitempty"`
	Run    []Hook `json:"run,omitempty"`
}

// UpdateHow says what a worker does when one of its WatchFiles has changed.
type UpdateHow string

const (
	UpdateByRestart UpdateHow = "restart"
	UpdateByReload  UpdateHow = "reload"
)

// HowOr returns How, or what the supervisors above say if there is no policy or it does not say.
func (p *UpdatePolicy) HowOr(above UpdateHow) UpdateHow {
	if p == nil {
		return above
	}
	return cmp.Or(p.How, above)
}

// HookTime returns how long commands may take, one after the other.
func HookTime(hooks []Hook) (sum time.Duration) {
	for _, h := range hooks {
		sum += cmp.Or(h.Timeout, DefaultHookTimeout)
	}
	return sum
}

// validHooks checks the hooks of a program, its reload and its watched files.
func validHooks(path string, p *Program) error {
	lists := [][]Hook{p.BeforeStart, p.AfterStart, p.BeforeStop, p.AfterStop}
	if r := p.Reload; r != nil {
		if (r.Signal == "") == (len(r.Run) == 0) {
			return unfit("spec.reload", text(path))
		}
		lists = append(lists, r.Run)
	}
	some := p.Reload != nil || len(p.WatchFiles) > 0
	for _, list := range lists {
		if len(list) > MaxHooks || slices.ContainsFunc(list, func(h Hook) bool { return len(h.Argv) == 0 || h.Timeout < 0 }) {
			return unfit("spec.hook", text(path), num(MaxHooks))
		}
		some = some || len(list) > 0
	}
	switch {
	case len(p.WatchFiles) > MaxWatchFiles:
		return unfit("spec.watch_files", text(path), num(MaxWatchFiles))
	case some && p.Func != "":
		return unfit("spec.func.process", text(path), "a hook, reload or watch_files")
	}
	return nil
}
