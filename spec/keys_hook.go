package spec

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

var hookTable = table[tree.Hook]{name: "hook", doc: "A command of a hook, or of `reload`. Those of a list run one after the other, until one fails.",
	entries: []entry[tree.Hook]{
		bind(entry[tree.Hook]{name: "run", required: true, field: "Hook.Argv", examples: []any{"./migrate up"},
			doc: "The command, written like the `run` of a child. A word `$MAINPID` stands for the pid of the program."},
			commandKind(), nil, func(h *tree.Hook) *[]string { return &h.Argv }),
		bind(entry[tree.Hook]{name: "timeout", field: "Hook.Timeout", examples: []any{"5m"}, doc: "A command that takes longer is killed, and has failed."},
			durationKind(time.Millisecond, maxDuration), tree.DefaultHookTimeout, func(h *tree.Hook) *time.Duration { return &h.Timeout }),
		bind(entry[tree.Hook]{name: "ignore_failure", field: "Hook.IgnoreFailure", examples: []any{true}, doc: "Continue even if the command fails."},
			boolKind(), false, func(h *tree.Hook) *bool { return &h.IgnoreFailure }),
		bind(entry[tree.Hook]{name: "privileged", field: "Hook.Privileged", examples: []any{true},
			doc: "Run it as the user of the node, without the `user`, `group`, `capabilities`, `writes` and `no_new_privs` of the child, as `+` does in a systemd unit. " +
				"The child's user must not be able to change its program, and it gets no `env_file` that this user can change."},
			boolKind(), false, func(h *tree.Hook) *bool { return &h.Privileged }),
		bind(entry[tree.Hook]{name: "with_entrypoint", field: "Hook.UsesEntrypoint", examples: []any{true},
			doc: "In a container, the words of `run` become arguments of the entry point, as those of the child's `run` do."},
			boolKind(), false, func(h *tree.Hook) *bool { return &h.UsesEntrypoint }),
	}}

// hookEntries returns the keys for the hooks of a program, its reload, and the files that it watches.
func hookEntries() []entry[draft] {
	hook := func(name, field, example, doc string, place func(*draft) *[]tree.Hook) entry[draft] {
		return bind(entry[draft]{name: name, workerOnly: true, restarts: true, field: field, doc: doc,
			examples: []any{example, map[string]any{"run": example, "timeout": "5m"}}}, hooksKind(), nil, place)
	}
	return []entry[draft]{
		hook("before_start", "Program.BeforeStart", "./migrate up", "Runs before each start. If it fails, the program does not start, which counts as a crash.",
			func(d *draft) *[]tree.Hook { return &d.program.BeforeStart }),
		hook("after_start", "Program.AfterStart", "./register",
			"Runs when the program has started, according to `probe` or min_uptime; only then is the child up. If it fails, the program is stopped, which counts as a crash.",
			func(d *draft) *[]tree.Hook { return &d.program.AfterStart }),
		hook("before_stop", "Program.BeforeStop", "./drain", "Runs before a program that has started gets its stop signal. If it fails, the program is still stopped.",
			func(d *draft) *[]tree.Hook { return &d.program.BeforeStop }),
		hook("after_stop", "Program.AfterStop", "./clean-up", "Runs after each exit, also after a crash or a failed start. If it fails, that is reported and changes nothing.",
			func(d *draft) *[]tree.Hook { return &d.program.AfterStop }),
		bind(entry[draft]{name: "reload", workerOnly: true, restarts: true, field: "Program.Reload", examples: []any{"SIGHUP", "nginx -s reload"},
			doc: "How `selfware-node reload PATH` makes the program read its configuration again: a signal to its main process, or a command, written like a hook."},
			reloadKind(), nil, func(d *draft) **tree.Reload { return &d.program.Reload }),
		bind(entry[draft]{name: "watch_files", workerOnly: true, restarts: true, field: "Program.WatchFiles", examples: []any{[]any{"app.conf", "conf.d/*.conf"}},
			doc: "Files, folders or patterns on the node, relative to `dir`. When their content changes, the program restarts, or reloads with `update: {how: reload}`. " +
				"This does not count against the restart limit."},
			watchFilesKind(), nil, func(d *draft) *[]string { return &d.program.WatchFiles }),
	}
}

// hookKind accepts one command, written like the value of run or as a map with options.
func hookKind() kind[tree.Hook] {
	run, full := commandKind(), hookTable.asKind()
	return kind[tree.Hook]{
		schema: map[string]any{"anyOf": []any{run.schema, full.schema}},
		read: func(r *reader, n *node) (tree.Hook, bool) {
			if n.typ == mapValue {
				return full.read(r, n)
			}
			argv, ok := run.read(r, n)
			return tree.Hook{Argv: argv, Timeout: tree.DefaultHookTimeout}, ok
		},
		write: func(h tree.Hook) string {
			h.Timeout = cmp.Or(h.Timeout, tree.DefaultHookTimeout)
			if h.Timeout == tree.DefaultHookTimeout && !h.IgnoreFailure && !h.Privileged && !h.UsesEntrypoint && !beginsWithCommand(h.Argv) {
				return run.write(h.Argv)
			}
			return full.write(h)
		},
	}
}

// beginsWithCommand reports whether the first word contains a space, so that it looks like a whole
// command rather than a program name.
func beginsWithCommand(words []string) bool { return len(words) > 0 && strings.Contains(words[0], " ") }

// isArgv reports whether n is a single command, as opposed to a list of commands.
func isArgv(n *node) bool {
	var words []string
	for _, item := range n.items {
		if item.typ == mapValue || item.typ == listValue {
			return false
		}
		words = append(words, item.text)
	}
	return !beginsWithCommand(words)
}

// hooksKind accepts one command or a list of commands.
func hooksKind() kind[[]tree.Hook] {
	one := hookKind()
	return kind[[]tree.Hook]{
		schema: map[string]any{"anyOf": []any{one.schema, map[string]any{"type": "array", "items": one.schema}}},
		read:   func(r *reader, n *node) ([]tree.Hook, bool) { return readHooks(r, n, one) },
		write: func(hooks []tree.Hook) string {
			var parts []string
			for _, h := range hooks {
				parts = append(parts, one.write(h))
			}
			if len(parts) < 2 {
				return strings.Join(parts, "")
			}
			return "[" + strings.Join(parts, ", ") + "]"
		},
	}
}

func readHooks(r *reader, n *node, one kind[tree.Hook]) ([]tree.Hook, bool) {
	switch {
	case n.typ == nullValue:
		r.addMustBeError(n, "a command or a list of commands", "")
	case isArgv(n):
		h, ok := one.read(r, n)
		return []tree.Hook{h}, ok
	case len(n.items) > tree.MaxHooks:
		r.addError(n, "put them into a script", "%s has %d commands, the limit is %d", r.key, len(n.items), tree.MaxHooks)
	default:
		return readList(r, n, "", one.read)
	}
	return nil, false
}

// reloadKind accepts a signal, a command or a list of commands.
func reloadKind() kind[*tree.Reload] {
	signal, hooks := signalKind("such as SIGHUP or USR2"), hooksKind()
	return optionalKind(kind[tree.Reload]{
		schema: hooks.schema,
		read: func(r *reader, n *node) (how tree.Reload, ok bool) {
			switch {
			case n.typ == nullValue, strings.TrimPrefix(n.text, "SIG") == "KILL", n.typ == bareValue && !looksLikeSignal(n.text):
				r.addMustBeError(n, "a signal that can be caught, or a command", "such as SIGHUP, or nginx -s reload")
			case looksLikeSignal(n.text):
				how.Signal, ok = signal.read(r, n)
			default:
				how.Run, ok = hooks.read(r, n)
			}
			return how, ok
		},
		write: func(how tree.Reload) string { return cmp.Or(how.Signal, hooks.write(how.Run)) },
	})
}

// looksLikeSignal reports whether word is meant as a signal, possibly misspelled, rather than as the
// name of a program.
func looksLikeSignal(word string) bool {
	upper := strings.ToUpper(word)
	return slices.Contains(signals, strings.TrimPrefix(upper, "SIG")) || word != "" && word == upper && !strings.ContainsAny(word, "/ ")
}

// watchFilesKind accepts a list of paths, which may contain wildcards.
func watchFilesKind() kind[[]string] {
	k := listKind("a list of files")
	read := k.read
	k.read = func(r *reader, n *node) ([]string, bool) {
		list, ok := read(r, n)
		if len(list) > tree.MaxWatchFiles {
			r.addError(n, "name their folder, or write a pattern", "%s has %d entries, the limit is %d", r.key, len(list), tree.MaxWatchFiles)
			return nil, false
		}
		for _, pattern := range list {
			if _, err := path.Match(pattern, ""); err != nil || strings.Contains(pattern, "**") {
				r.addError(n, "use *, ? and [a-z]; a folder stands for all files below it", "%s: %q is not a valid pattern", r.key, textutil.Shorten(pattern, maxQuoted))
				return nil, false
			}
		}
		return list, ok
	}
	return k
}

// checkReloadConfigured reports each worker that must reload when its files change but has no reload
// key. inheritedHow is the update.how of the supervisors above.
func (c *checker) checkReloadConfigured(parent string, inheritedHow tree.UpdateHow, children []*draft) {
	for _, d := range children {
		c.path = parent + "/" + d.spec.ID
		switch {
		case d.sup != nil:
			c.checkReloadConfigured(c.path, d.sup.Update.HowOr(inheritedHow), d.children)
		case d.spec.Update.HowOr(inheritedHow) == tree.UpdateByReload && len(d.program.WatchFiles) > 0 && d.nodeFor("reload") == d.node:
			c.addError(d.nodeFor("watch_files"), "add reload: SIGHUP or a command, or write update: {how: restart}",
				"%s should reload when its files change, but has no reload", c.path)
		}
	}
}
