package spec

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

var hookTable = table[tree.Hook]{name: "hook", doc: "A command of a hook, or of `reload`. Those of a list run one after the other, until one fails.",
	entries: []entry[tree.Hook]{
		bind(entry[tree.Hook]{name: "run", required: true, field: "Hook.Argv", examples: []any{"./migrate up"},
			doc: "The command, written like the `run` of a child. A word `$MAINPID` stands for the pid of the program."},
			runKind(), nil, func(h *tree.Hook) *[]string { return &h.Argv }),
		bind(entry[tree.Hook]{name: "timeout", field: "Hook.Timeout", examples: []any{"5m"}, doc: "A command that takes longer is killed, and has failed."},
			durationKind(time.Millisecond, maxDuration), tree.DefaultHookTimeout, func(h *tree.Hook) *time.Duration { return &h.Timeout }),
		bind(entry[tree.Hook]{name: "ignore_failure", field: "Hook.IgnoreFailure", examples: []any{true}, doc: "If it fails, go on as if it had not."},
			boolKind(), false, func(h *tree.Hook) *bool { return &h.IgnoreFailure }),
		bind(entry[tree.Hook]{name: "privileged", field: "Hook.Privileged", examples: []any{true},
			doc: "Run it as the user of the node, without the `user`, `group`, `capabilities`, `writes` and `no_new_privs` of the child, as `+` does in a systemd unit. " +
				"The child's user must not be able to change its program, and it gets no `env_file` that this user can change."},
			boolKind(), false, func(h *tree.Hook) *bool { return &h.Privileged }),
	}}

// hookEntries are the commands that run beside the program, and the files that it depends on.
func hookEntries() []entry[draft] {
	hook := func(name, field, example, doc string, place func(*draft) *[]tree.Hook) entry[draft] {
		return bind(entry[draft]{name: name, worker: true, restarts: true, field: field, doc: doc,
			examples: []any{example, map[string]any{"run": example, "timeout": "5m"}}}, hooksKind(), nil, place)
	}
	return []entry[draft]{
		hook("before_start", "Program.BeforeStart", "./migrate up", "Runs before each start. If it fails, the program does not start, which counts as a crash.",
			func(d *draft) *[]tree.Hook { return &d.program.BeforeStart }),
		hook("after_start", "Program.AfterStart", "./register",
			"Runs when the program has started, by its probe or min_uptime; only then is the child up. If it fails, the program is stopped, which counts as a crash.",
			func(d *draft) *[]tree.Hook { return &d.program.AfterStart }),
		hook("before_stop", "Program.BeforeStop", "./drain", "Runs before a program that has started gets its stop signal. If it fails, the stop goes on.",
			func(d *draft) *[]tree.Hook { return &d.program.BeforeStop }),
		hook("after_stop", "Program.AfterStop", "./clean-up", "Runs after each end, also after a crash or a failed start. If it fails, that is reported and changes nothing.",
			func(d *draft) *[]tree.Hook { return &d.program.AfterStop }),
		bind(entry[draft]{name: "reload", worker: true, restarts: true, field: "Program.Reload", examples: []any{"SIGHUP", "nginx -s reload"},
			doc: "How `selfware-node reload PATH` makes the program read its configuration again: a signal to its main process, or a command, written like a hook."},
			reloadKind(), nil, func(d *draft) **tree.Reload { return &d.program.Reload }),
		bind(entry[draft]{name: "watch_files", worker: true, restarts: true, field: "Program.WatchFiles", examples: []any{[]any{"app.conf", "conf.d/*.conf"}},
			doc: "Files, folders or patterns on the node, relative to `dir`. When their content changes, the program restarts, uncharged, or reloads with `update: {how: reload}`."},
			watchKind(), nil, func(d *draft) *[]string { return &d.program.WatchFiles }),
	}
}

// hookKind is one command: as run takes it, or a map.
func hookKind() kind[tree.Hook] {
	run, full := runKind(), hookTable.kind()
	return kind[tree.Hook]{
		schema: map[string]any{"anyOf": []any{run.schema, full.schema}},
		read: func(r *reader, n *node) (tree.Hook, bool) {
			if n.is == mapValue {
				return full.read(r, n)
			}
			argv, ok := run.read(r, n)
			return tree.Hook{Argv: argv, Timeout: tree.DefaultHookTimeout}, ok
		},
		write: func(h tree.Hook) string {
			if h.Timeout = cmp.Or(h.Timeout, tree.DefaultHookTimeout); h.Timeout == tree.DefaultHookTimeout && !h.IgnoreFailure && !h.Privileged && !beginsWithCommand(h.Argv) {
				return run.write(h.Argv)
			}
			return full.write(h)
		},
	}
}

// beginsWithCommand tells whether the first of some words looks like a whole command, not like a program.
func beginsWithCommand(words []string) bool { return len(words) > 0 && strings.Contains(words[0], " ") }

// isArgv tells a list of words from a list of commands.
func isArgv(n *node) bool {
	var words []string
	for _, item := range n.items {
		if item.is == mapValue || item.is == listValue {
			return false
		}
		words = append(words, item.text)
	}
	return !beginsWithCommand(words)
}

// hooksKind is one command or a list of them.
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
	case n.is == nullValue:
		r.want(n, "a command or a list of commands", "")
	case isArgv(n):
		h, ok := one.read(r, n)
		return []tree.Hook{h}, ok
	case len(n.items) > tree.MaxHooks:
		r.fail(n, "put them into a script", "%s has %d commands, and %d are possible", r.key, len(n.items), tree.MaxHooks)
	default:
		return readList(r, n, "", one.read)
	}
	return nil, false
}

// reloadKind is a signal or commands.
func reloadKind() kind[*tree.Reload] {
	signal, hooks := signalKind("such as SIGHUP or USR2"), hooksKind()
	return optional(kind[tree.Reload]{
		schema: hooks.schema,
		read: func(r *reader, n *node) (how tree.Reload, ok bool) {
			switch {
			case n.is == nullValue, strings.TrimPrefix(n.text, "SIG") == "KILL", n.is == bareValue && !meansSignal(n.text):
				r.want(n, "a signal that can be caught, or a command", "such as SIGHUP, or nginx -s reload")
			case meansSignal(n.text):
				how.Signal, ok = signal.read(r, n)
			default:
				how.Run, ok = hooks.read(r, n)
			}
			return how, ok
		},
		write: func(how tree.Reload) string { return cmp.Or(how.Signal, hooks.write(how.Run)) },
	})
}

// meansSignal tells a signal, also a misspelt one, from the name of a program.
func meansSignal(word string) bool {
	upper := strings.ToUpper(word)
	return slices.Contains(signals, strings.TrimPrefix(upper, "SIG")) || word != "" && word == upper && !strings.ContainsAny(word, "/ ")
}

// watchKind is a list of paths, which may have wildcards.
func watchKind() kind[[]string] {
	k := listKind("a list of files")
	read := k.read
	k.read = func(r *reader, n *node) ([]string, bool) {
		list, ok := read(r, n)
		if len(list) > tree.MaxWatchFiles {
			r.fail(n, "name their folder, or write a pattern", "%s has %d entries, and %d are possible", r.key, len(list), tree.MaxWatchFiles)
			return nil, false
		}
		for _, pattern := range list {
			if _, err := path.Match(pattern, ""); err != nil || strings.Contains(pattern, "**") {
				r.fail(n, "use *, ? and [a-z]; a folder stands for all files below it", "%s: %q is no pattern", r.key, short(pattern))
				return nil, false
			}
		}
		return list, ok
	}
	return k
}

// reloads reports workers that are to reload when their files change, and do not say how.
func (c *checker) reloads(parent string, above tree.UpdateHow, children []*draft) {
	for _, d := range children {
		c.path = parent + "/" + d.spec.ID
		switch {
		case d.sup != nil:
			c.reloads(c.path, d.sup.Update.HowOr(above), d.children)
		case d.spec.Update.HowOr(above) == tree.UpdateByReload && len(d.program.WatchFiles) > 0 && d.place("reload") == d.node:
			c.fail(d.place("watch_files"), "add reload: SIGHUP or a command, or write update: {how: restart}",
				"%s is to reload when its files change, and has no reload", c.path)
		}
	}
}

// onlyHow tells whether the value of update has nothing but how, which a single worker may have.
func onlyHow(update *node) bool {
	_, has := update.get("how")
	return has && len(update.pairs) == 1
}
