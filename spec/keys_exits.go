package spec

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/tree"
)

// exitEntries returns the keys for the exit rules of a worker, which say what happens after certain exit
// codes and signals.
func exitEntries() []entry[draft] {
	list := func(name, field, doc string, example []any, place func(*tree.ExitRules) *[]tree.Exit) entry[draft] {
		return bind(entry[draft]{name: name, workerOnly: true, field: "ExitRules." + field, examples: []any{example, example[0]}, doc: doc + exitsDoc},
			exitsKind(), nil, func(d *draft) *[]tree.Exit { return place(&d.exits) })
	}
	return []entry[draft]{
		list("finish_on", "FinishOn", "Exits that mean success: the child has finished, whatever its restart_type, and no restart is counted.",
			[]any{0, 3, "SIGTERM"}, func(r *tree.ExitRules) *[]tree.Exit { return &r.FinishOn }),
		list("never_restart_on", "NeverRestartOn", "Exits after which a restart would not help: the child has failed and stays down, no restart is counted, and its supervisor keeps running.",
			[]any{2, "SIGABRT"}, func(r *tree.ExitRules) *[]tree.Exit { return &r.NeverRestartOn }),
		list("move_on", "MoveOn", "Exits that are the fault of the node: counted like any crash, but the child restarts on another node, if one fits.",
			[]any{75}, func(r *tree.ExitRules) *[]tree.Exit { return &r.MoveOn }),
		list("escalate_on", "EscalateOn", "Fatal exits: the supervisor of the child gives up at once, however many restarts are left.",
			[]any{78, "SIGSEGV"}, func(r *tree.ExitRules) *[]tree.Exit { return &r.EscalateOn }),
	}
}

// exitsDoc is the documentation that the four keys for exit rules share.
const exitsDoc = " Give one or a list of exit codes (0 to 255) and names of signals, with or without SIG; `oom` is a kill for lack of memory. " +
	"The rule does not apply to a child that was stopped, " +
	"or killed because of a health check or an expired lease. A request from the child itself (X_SELFWARE=) takes priority."

// exitsKind accepts an exit code or signal, or a list of them.
func exitsKind() kind[[]tree.Exit] {
	item := exitSchema()
	return kind[[]tree.Exit]{
		schema: map[string]any{"anyOf": []any{item, map[string]any{"type": "array", "items": item}}},
		read: func(r *reader, n *node) ([]tree.Exit, bool) {
			if n.typ == listValue {
				return readList(r, n, "", readExit)
			}
			x, ok := readExit(r, n)
			return []tree.Exit{x}, ok
		},
		write: func(list []tree.Exit) string {
			if len(list) == 0 {
				return ""
			}
			var words []string
			for _, x := range list {
				words = append(words, string(x))
			}
			return "[" + strings.Join(words, ", ") + "]"
		},
	}
}

func exitSchema() map[string]any {
	names := []any{string(tree.ExitOOM)}
	for _, full := range tree.ExitSignals() {
		names = append(names, full, strings.TrimPrefix(full, "SIG"))
	}
	return map[string]any{"anyOf": []any{
		map[string]any{"type": "integer", "minimum": 0, "maximum": 255}, map[string]any{"enum": names}, realTimeSignalSchema(),
	}}
}

// readExit reads an unquoted exit code or the name of a signal.
func readExit(r *reader, n *node) (tree.Exit, bool) {
	const what = "an exit code from 0 to 255 or the name of a signal that ends a program"
	x, err := tree.ParseExit(n.text)
	_, number := strconv.Atoi(n.text)
	switch {
	case n.typ == textValue && number == nil:
		r.addMustBeError(n, what, "leave out the quotes")
	case n.typ != textValue && n.typ != bareValue, err != nil, n.typ == bareValue && string(x) != n.text:
		r.addMustBeError(n, what, exitHint(n))
	default:
		return x, true
	}
	return "", false
}

// exitHint suggests the signal that was probably meant.
func exitHint(n *node) string {
	full := tree.ExitSignals()
	var names []string
	for _, name := range full {
		names = append(names, strings.TrimPrefix(name, "SIG"))
	}
	if strings.HasPrefix(strings.ToUpper(n.text), "SIG") {
		names = full
	}
	if hint := cmp.Or(realTimeSignalHint(n), didYouMean(n.text, append(names, string(tree.ExitOOM)))); n.typ == textValue && hint != "" {
		return hint
	}
	return "such as 3 or SIGTERM"
}

// checkDuplicateExits reports exits that are listed more than once in the rules of a child.
func (c *checker) checkDuplicateExits(d *draft) {
	type place struct {
		list string
		line int
	}
	seen := make(map[tree.Exit]place)
	for _, l := range d.exits.Lists() {
		at := d.nodeFor(l.Name)
		for i, x := range l.Exits {
			n := at
			if at.typ == listValue {
				n = at.items[i]
			}
			first, twice := seen[x]
			switch {
			case !twice:
				seen[x] = place{l.Name, n.line}
			case first.list == l.Name && first.line == n.line:
				c.addError(n, "", "%s: %s is listed twice", l.Name, x)
			case first.list == l.Name:
				c.addError(n, "", "%s: %s is listed twice, also on line %d", l.Name, x, first.line)
			default:
				c.addError(n, "an exit can have only one meaning: remove it from one of them", "%s: %s is also in %s, on line %d", l.Name, x, first.list, first.line)
			}
		}
	}
}

// exitRules returns a copy of the child's exit rules, or nil if it has none.
func (d *draft) exitRules() *tree.ExitRules {
	if !slices.ContainsFunc(d.exits.Lists(), func(l tree.ExitList) bool { return len(l.Exits) > 0 }) {
		return nil
	}
	rules := d.exits
	return &rules
}
