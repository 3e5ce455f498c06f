package spec

import (
	"time"

	"github.com/selfware/selfware/tree"
)

const updateDoc = "Rolls out a new version of the tree file: workers whose program or placement has changed restart a few at a time, in start order, and not all at once. " +
	"It applies to all workers below, except where a supervisor nearer to them has its own. `{}` takes the defaults. All other changes in the file take effect at once."

var updateTable = table[tree.UpdatePolicy]{name: "update", doc: updateDoc,
	entries: []entry[tree.UpdatePolicy]{
		bind(entry[tree.UpdatePolicy]{name: "parallel", field: "UpdatePolicy.Parallel", doc: "How many workers are updated at a time.", examples: []any{2}},
			intKind(1, tree.MaxChildren), tree.DefaultParallel, func(p *tree.UpdatePolicy) *int { return &p.Parallel }),
		bind(entry[tree.UpdatePolicy]{name: "min_ready", field: "UpdatePolicy.MinReady", examples: []any{"30s"},
			doc: "How long an updated worker must run without exiting, once it is up, before the next one is updated. With 0s being up is enough."},
			durationKind(0, tree.MaxUpdateWait), tree.DefaultMinReady, func(p *tree.UpdatePolicy) *time.Duration { return &p.MinReady }),
		bind(entry[tree.UpdatePolicy]{name: "deadline", field: "UpdatePolicy.Deadline", examples: []any{"2m"},
			doc: "An updated worker that is not up after this long has failed, whatever the reason, even if no node fits. If its node is lost, the time starts over."},
			durationKind(time.Millisecond, tree.MaxUpdateWait), tree.DefaultUpdateTime, func(p *tree.UpdatePolicy) *time.Duration { return &p.Deadline }),
		bind(entry[tree.UpdatePolicy]{name: "auto_revert", field: "UpdatePolicy.AutoRevert", examples: []any{true},
			doc: "If an updated worker fails, the whole tree goes back to its former file, again a few workers at a time. Otherwise the update halts " +
				"until someone applies a file, or uses `selfware-node rollout resume TREE` or `selfware-node rollout revert TREE`."},
			boolKind(), false, func(p *tree.UpdatePolicy) *bool { return &p.AutoRevert }),
		bind(entry[tree.UpdatePolicy]{name: "how", field: "UpdatePolicy.How", examples: []any{"reload"},
			doc: "What a worker does when one of its `watch_files` changes. The nearest `how` above it counts; without any, it restarts. A worker without instances may have this key alone."},
			enumKind(tree.UpdateByRestart, tree.UpdateByReload), "", func(p *tree.UpdatePolicy) *tree.UpdateHow { return &p.How }),
	}}

func updateExamples() []any {
	return []any{map[string]any{"parallel": 2, "min_ready": "30s", "auto_revert": true}}
}

func updateKind() kind[*tree.UpdatePolicy] { return optionalKind(updateTable.asKind()) }
