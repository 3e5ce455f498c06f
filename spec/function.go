package spec

import (
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/treeinfo/fields"
)

// processKeys are keys for processes only, not for functions.
var processKeys = fields.ProcessKeys()

// funcEntry returns the key func, which names a Go function to run instead of a process.
func funcEntry() entry[draft] {
	return bind(entry[draft]{name: "func", workerOnly: true, restarts: true, field: "Program.Func", examples: []any{"mailer"},
		doc: "Instead of `run`: the name of a function that Go programs with an embedded node have registered (docs/guides/go-library.md). " +
			"It runs only on nodes of such programs. 1 to 64 letters, digits, '-', '_' and '.'."},
		idKind(), "", func(d *draft) *string { return &d.program.Func })
}

// checkFuncKeys reports the keys and health checks that a child with func cannot have.
func checkFuncKeys(r *reader, n *node, d *draft) {
	f, is := n.get("func")
	if !is {
		return
	}
	if run, both := n.get("run"); both {
		r.addError(run.key, "leave one of them out", "%s has both run and func", r.owner)
		return
	}
	for _, key := range processKeys {
		if p, given := n.get(key); given {
			r.addError(p.key, "leave it out, or write run: instead of func:", "%q is for processes, and %s is the function %s", key, r.owner, textutil.Shorten(f.value.text, maxQuoted))
		}
	}
	probe, live := d.program.Probe, d.program.Liveness
	if p, given := n.get("probe"); given && probe != nil && !probe.Notify {
		r.addError(p.key, "write probe: {notify: true}, and call life.Ready()", "a function reports by itself that it is up")
	}
	if p, given := n.get("liveness"); given && live != nil && live.Heartbeat == 0 {
		r.addError(p.key, "write liveness: {heartbeat: 10s}, and call life.Heartbeat()", "a function reports by itself that it is healthy")
	}
}

// childSchemas returns the schemas of a process, a function, a supervisor and a pool.
func childSchemas() []any {
	return append(workerSchemas(),
		map[string]any{"required": []any{"supervisor"}, "not": map[string]any{"anyOf": append(workerKeySchemas(), requiredKeySchemas("pool")...)}},
		map[string]any{"required": []any{"pool"}, "not": map[string]any{"anyOf": nonPoolKeySchemas()}},
	)
}

// requiredKeySchemas returns one schema for each key, which matches a map that has that key.
func requiredKeySchemas(keys ...string) (all []any) {
	for _, key := range keys {
		all = append(all, map[string]any{"required": []any{key}})
	}
	return all
}

// workerSchemas returns the schemas of a process and a function.
func workerSchemas() []any {
	return []any{
		map[string]any{"anyOf": requiredKeySchemas("run", "image"), "not": map[string]any{"anyOf": requiredKeySchemas("func", "supervisor", "children", "pool")}},
		map[string]any{"required": []any{"func"}, "not": map[string]any{"anyOf": requiredKeySchemas(append([]string{"run", "supervisor", "children", "pool"}, processKeys...)...)}},
	}
}
