package spec

import (
	"time"

	"github.com/selfware/selfware/tree"
)

const defaultSignal = "SIGTERM"

// The tables of keys define the file format. Parse, Format, Diff and Schema all use them, so to add a
// key, add an entry.

var treeTable = table[treeDraft]{name: "the tree", doc: "A supervision tree: the root supervisor, its name and its children.",
	entries: []entry[treeDraft]{
		bind(entry[treeDraft]{name: "name", required: true, field: "Spec.Name", examples: []any{"shop"},
			doc: "Name of the tree, unique in the cluster. The path of every child begins with it. 1 to 64 letters, digits, '-', '_' and '.'."},
			idKind(), "", func(t *treeDraft) *string { return &t.spec.Name }),
		bind(entry[treeDraft]{name: "strategy", field: "Spec.Strategy", doc: strategyDoc, examples: []any{"rest_for_one"}},
			strategyKind(), tree.OneForOne, func(t *treeDraft) *tree.Strategy { return &t.spec.Strategy }),
		bind(entry[treeDraft]{name: "restart_policy", field: "Spec.RestartPolicy", doc: policyDoc, examples: policyExamples()},
			restartPolicyKind(), tree.DefaultRestartPolicy(), func(t *treeDraft) *tree.RestartPolicy { return &t.spec.RestartPolicy }),
		treeExhaustedEntry(),
		autoShutdownEntry("Spec.AutoShutdown", func(t *treeDraft) *tree.AutoShutdown { return &t.spec.AutoShutdown }),
		treeUpdateEntry(),
		bind(entry[treeDraft]{name: "exclusive", field: "Spec.Exclusive", examples: []any{true},
			doc: "Makes every child of the tree `exclusive`, so that each runs at most once at any time in the whole cluster."},
			boolKind(), false, func(t *treeDraft) *bool { return &t.spec.Exclusive }),
		afterEntry(),
		unhealthyWhenDrainedEntry(),
		volumeNamesEntry(),
		treeNetworksEntry(),
		bind(entry[treeDraft]{name: "children", required: true, field: "Spec.Children",
			doc:      "Children of the root supervisor. With `one_for_all` or `rest_for_one`, they start in this order and stop in reverse.",
			examples: []any{[]any{map[string]any{"id": "api", "run": "./api --port 8080"}}}},
			childrenKind(), nil, func(t *treeDraft) *[]*draft { return &t.children }),
	}}

const (
	strategyDoc = "Which children restart when one of them fails: one_for_one only that one, one_for_all all of them, " +
		"rest_for_one that one and those listed after it. With the last two, a child starts only when the one before it is up."
	policyDoc = "How many restarts are allowed in a sliding window of time, and how long to wait before each. " +
		"If a child fails after this limit is reached, its on_exhausted applies. With escalate, the supervisor stops its children and " +
		"fails itself, which its own parent treats like any failure of a child."
)

func strategyKind() kind[tree.Strategy] {
	return enumKind(tree.OneForOne, tree.OneForAll, tree.RestForOne)
}

func policyExamples() []any {
	return []any{map[string]any{"max_restarts": 5, "max_seconds": 60, "backoff": map[string]any{"exponential": map[string]any{"base": "1s", "max": "60s"}}}}
}

var policyTable = table[tree.RestartPolicy]{name: "restart_policy", doc: policyDoc,
	entries: []entry[tree.RestartPolicy]{
		bind(entry[tree.RestartPolicy]{name: "max_restarts", field: "RestartPolicy.MaxRestarts", examples: []any{3},
			doc: "Restarts allowed within max_seconds: of each child or, with `scope: supervisor`, of all children together. With 0, no restart is allowed."},
			intKind(0, tree.MaxRestarts), tree.DefaultMaxRestarts, func(p *tree.RestartPolicy) *int { return &p.MaxRestarts }),
		bind(entry[tree.RestartPolicy]{name: "max_seconds", field: "RestartPolicy.MaxSeconds", examples: []any{60, "5m"},
			doc: "Length of the sliding window: a number of seconds or a duration. The waits before max_restarts restarts must fit into it."},
			secondsKind(), tree.DefaultMaxSeconds, func(p *tree.RestartPolicy) *time.Duration { return &p.MaxSeconds }),
		bind(entry[tree.RestartPolicy]{name: "scope", field: "RestartPolicy.Scope", examples: []any{"supervisor"},
			doc: "What is counted: `child` counts the restarts of each child by itself, `supervisor` those of all its children together, as OTP does."},
			enumKind(tree.ScopeChild, tree.ScopeSupervisor), tree.ScopeChild, func(p *tree.RestartPolicy) *tree.Scope { return &p.Scope }),
		bind(entry[tree.RestartPolicy]{name: "backoff", field: "RestartPolicy.Backoff",
			doc:      "The wait before a restart: `exponential` doubles it from `base` up to `max`, `fixed` keeps it the same.",
			examples: []any{map[string]any{"fixed": "0s"}, map[string]any{"exponential": map[string]any{"base": "100ms", "max": "10s"}}}},
			backoffKind(), tree.DefaultRestartPolicy().Backoff, func(p *tree.RestartPolicy) *tree.Backoff { return &p.Backoff }),
	}}

// backoffDraft is a back-off in the shape of the file. Exactly one of its fields must be set.
type backoffDraft struct {
	exponential *tree.Backoff
	fixed       *time.Duration
}

var backoffTable = table[backoffDraft]{name: "backoff", doc: "The wait before a restart. Give exactly one of the keys.",
	entries: []entry[backoffDraft]{
		bind(entry[backoffDraft]{name: "exponential", field: "Backoff.Kind", examples: []any{map[string]any{"base": "1s", "max": "60s"}},
			doc: "The wait is `base` before the first restart in the window, and doubles with each further one, up to `max`."},
			optionalKind(exponentialTable.asKind()), nil, func(b *backoffDraft) **tree.Backoff { return &b.exponential }),
		bind(entry[backoffDraft]{name: "fixed", field: "Backoff.Kind", doc: "The wait before every restart. With 0s it restarts at once.", examples: []any{"0s", "2s"}},
			optionalKind(durationKind(0, maxBackoff)), nil, func(b *backoffDraft) **time.Duration { return &b.fixed }),
	}}

var exponentialTable = table[tree.Backoff]{name: "exponential", doc: "A wait that doubles.",
	entries: []entry[tree.Backoff]{
		bind(entry[tree.Backoff]{name: "base", field: "Backoff.Base", doc: "The first wait.", examples: []any{"100ms"}},
			durationKind(time.Millisecond, maxBackoff), tree.DefaultBackoffBase, func(b *tree.Backoff) *time.Duration { return &b.Base }),
		bind(entry[tree.Backoff]{name: "max", field: "Backoff.Max", doc: "The longest wait.", examples: []any{"10s"}},
			durationKind(time.Millisecond, maxBackoff), tree.DefaultBackoffMax, func(b *tree.Backoff) *time.Duration { return &b.Max }),
	}}

var supervisorTable = table[tree.SupervisorSpec]{name: "supervisor", doc: "The settings of a supervisor below the root. `{}` takes the defaults.",
	entries: []entry[tree.SupervisorSpec]{
		bind(entry[tree.SupervisorSpec]{name: "strategy", field: "SupervisorSpec.Strategy", doc: strategyDoc, examples: []any{"one_for_all"}},
			strategyKind(), tree.OneForOne, func(s *tree.SupervisorSpec) *tree.Strategy { return &s.Strategy }),
		bind(entry[tree.SupervisorSpec]{name: "restart_policy", field: "SupervisorSpec.RestartPolicy", doc: policyDoc, examples: policyExamples()},
			restartPolicyKind(), tree.DefaultRestartPolicy(), func(s *tree.SupervisorSpec) *tree.RestartPolicy { return &s.RestartPolicy }),
		autoShutdownEntry("SupervisorSpec.AutoShutdown", func(s *tree.SupervisorSpec) *tree.AutoShutdown { return &s.AutoShutdown }),
		bind(entry[tree.SupervisorSpec]{name: "update", field: "SupervisorSpec.Update", doc: updateDoc, examples: updateExamples()},
			updateKind(), nil, func(s *tree.SupervisorSpec) **tree.UpdatePolicy { return &s.Update }),
	}}

var ulimitTable = table[tree.Limit]{name: "ulimits", doc: "A soft and a hard limit.",
	entries: []entry[tree.Limit]{
		bind(entry[tree.Limit]{name: "soft", required: true, field: "Limit.Soft", doc: "The limit in force. The program may raise it up to `hard`.", examples: []any{1024}},
			ulimitValueKind(), 0, func(l *tree.Limit) *int64 { return &l.Soft }),
		bind(entry[tree.Limit]{name: "hard", required: true, field: "Limit.Hard", doc: "The highest value that the program may set.", examples: []any{4096, "unlimited"}},
			ulimitValueKind(), 0, func(l *tree.Limit) *int64 { return &l.Hard }),
	}}
