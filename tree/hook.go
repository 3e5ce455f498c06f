package tree

import (
	"cmp"
	"slices"
	"time"
)

// This file is about the commands that accompany a program: its hooks and its reload command.

// Defaults and limits of hooks and watched files.
const (
	DefaultHookTimeout = time.Minute
	MaxHooks           = 32 // commands under one key
	MaxWatchFiles      = 64
)

// Hook is a command that runs with the user, folder, environment and limits of a program.
type Hook struct {
	Argv []string `json:"argv"`
	// Timeout is how long the command may run. After that it is killed, and has failed. 0 means
	// DefaultHookTimeout.
	Timeout time.Duration `json:"timeout,omitempty"`
	// IgnoreFailure treats a failure of the command as a success.
	IgnoreFailure bool `json:"ignore_failure,omitempty"`
	// Privileged runs the command as the user of the node, without the restrictions of the program.
	Privileged bool `json:"privileged,omitempty"`
	// UsesEntrypoint gives Argv to the entry point of the container, like Program.Argv. Without a container it has no effect.
	UsesEntrypoint bool `json:"uses_entrypoint,omitempty" level:"9" key:"with_entrypoint, or pre_start"`
}

// Reload makes a running program read its configuration again. Exactly one of its fields is set.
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

// HowOr returns p.How. If p is nil or How is empty, it returns above, the setting of the supervisors
// above.
func (p *UpdatePolicy) HowOr(above UpdateHow) UpdateHow {
	if p == nil {
		return above
	}
	return cmp.Or(p.How, above)
}

// HookTime returns the sum of the timeouts of the hooks, which run one after the other.
func HookTime(hooks []Hook) (sum time.Duration) {
	for _, h := range hooks {
		sum += cmp.Or(h.Timeout, DefaultHookTimeout)
	}
	return sum
}

// HasPrivilegedHook reports whether a command of a hook or of Reload is Privileged.
func (p *Program) HasPrivilegedHook() bool {
	hooks := slices.Concat(p.BeforeStart, p.AfterStart, p.BeforeStop, p.AfterStop)
	if p.Reload != nil {
		hooks = append(hooks, p.Reload.Run...)
	}
	return slices.ContainsFunc(hooks, func(h Hook) bool { return h.Privileged })
}

// validateHooks checks the hooks of a program, its reload and its watched files.
func validateHooks(path string, p *Program) error {
	lists := [][]Hook{p.BeforeStart, p.AfterStart, p.BeforeStop, p.AfterStop}
	if r := p.Reload; r != nil {
		if (r.Signal == "") == (len(r.Run) == 0) {
			return specError("spec.reload", text(path))
		}
		lists = append(lists, r.Run)
	}
	some := p.Reload != nil || len(p.WatchFiles) > 0
	for _, list := range lists {
		if len(list) > MaxHooks || slices.ContainsFunc(list, func(h Hook) bool { return len(h.Argv) == 0 || h.Timeout < 0 }) {
			return specError("spec.hook", text(path), numberText(MaxHooks))
		}
		some = some || len(list) > 0
	}
	switch {
	case len(p.WatchFiles) > MaxWatchFiles:
		return specError("spec.watch_files", text(path), numberText(MaxWatchFiles))
	case some && p.Func != "":
		return specError("spec.func.process", text(path), "a hook, reload or watch_files")
	}
	return nil
}
