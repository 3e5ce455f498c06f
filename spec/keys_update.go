package spec

import (
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// none is the value that switches off update and canary.
const none = "none"

const updateDoc = "Rolls out a new version of the tree file: workers whose program or placement has changed restart a few at a time, in start order, and not all at once. " +
	"It applies to all workers below, except where a supervisor nearer to them has its own. Keys that are left out are inherited from the nearest `update` above. All other changes in the file take effect at once."

var updateTable = table[tree.UpdatePolicy]{name: "update", doc: updateDoc,
	entries: []entry[tree.UpdatePolicy]{
		parallelEntry(),
		bind(entry[tree.UpdatePolicy]{name: "per_child", field: "UpdatePolicy.PerChild", examples: []any{true},
			doc: "Counts `parallel` for the instances of each child separately. Different children are then updated at the same time, unless `starts_after` orders them."},
			boolKind(), false, func(p *tree.UpdatePolicy) *bool { return &p.PerChild }),
		bind(entry[tree.UpdatePolicy]{name: "min_ready", field: "UpdatePolicy.MinReady", examples: []any{"30s"},
			doc: "How long an updated worker must run without exiting, once it is up, before the next one is updated. With 0s being up is enough."},
			durationKind(0, tree.MaxUpdateWait), tree.DefaultMinReady, func(p *tree.UpdatePolicy) *time.Duration { return &p.MinReady }),
		bind(entry[tree.UpdatePolicy]{name: "deadline", field: "UpdatePolicy.Deadline", examples: []any{"2m"},
			doc: "An updated worker that is not up after this long has failed, whatever the reason, even if no node fits. If its node is lost, the time starts over. A worker that `starts_after` expects to finish must have finished by then."},
			durationKind(time.Millisecond, tree.MaxUpdateWait), tree.DefaultUpdateTime, func(p *tree.UpdatePolicy) *time.Duration { return &p.Deadline }),
		bind(entry[tree.UpdatePolicy]{name: "auto_revert", field: "UpdatePolicy.AutoRevert", examples: []any{true},
			doc: "If an updated worker fails, the whole tree is rolled back to the previous revision, again a few workers at a time. Otherwise the update halts " +
				"until someone applies a file, or uses `selfware-node rollout resume TREE` or `selfware-node rollout revert TREE`."},
			boolKind(), true, func(p *tree.UpdatePolicy) *bool { return &p.AutoRevert }),
		bind(entry[tree.UpdatePolicy]{name: "order", field: "UpdatePolicy.Order", examples: []any{"start_first"},
			doc: "How instances of `replicas` or a pool are replaced: `start_first` starts an extra instance that serves meanwhile, `stop_first` does not. The nearest `order` above counts. " +
				"Without any, instances that have ports start first if they can, and all others stop first. `start_first` is refused with `exclusive`, `move_after: never`, " +
				"`volumes` that are not shared, `listen`, `each` and `each_node`. A single worker with its own `start_first` becomes `replicas: 1`, so its process has a path such as shop/web/1."},
			omitZero(enumKind(tree.StartFirst, tree.StopFirst)), "", func(p *tree.UpdatePolicy) *tree.UpdateOrder { return &p.Order }),
		bind(entry[tree.UpdatePolicy]{name: "canary", field: "UpdatePolicy.Canary", examples: []any{1},
			doc: "Updates this many workers, then pauses the update until `selfware-node rollout resume TREE` or `selfware-node rollout revert TREE`. With `none` it does not pause."},
			canaryKind(), 0, func(p *tree.UpdatePolicy) *int { return &p.Canary }),
		bind(entry[tree.UpdatePolicy]{name: "max_errors", field: "UpdatePolicy.MaxErrors", examples: []any{"20%"},
			doc: "An updated worker has failed if it clearly raises the share of failed requests of a `url` by more than this during `min_ready`. The default is 5%. With `none`, answers are not checked."},
			maxErrorsKind(), 0, func(p *tree.UpdatePolicy) *int { return &p.MaxErrors }),
		bind(entry[tree.UpdatePolicy]{name: "how", field: "UpdatePolicy.How", examples: []any{"reload"},
			doc: "What a worker does when one of its `watch_files` changes. The nearest `how` above it counts; without any, it restarts. A worker without instances may have only this key and `order`."},
			enumKind(tree.UpdateByRestart, tree.UpdateByReload), "", func(p *tree.UpdatePolicy) *tree.UpdateHow { return &p.How }),
	}}

func updateExamples() []any {
	return []any{map[string]any{"parallel": 2, "min_ready": "30s", "auto_revert": true}}
}

// parallelEntry returns the key parallel, whose default value has another meaning if the file writes it.
func parallelEntry() entry[tree.UpdatePolicy] {
	e := bind(entry[tree.UpdatePolicy]{name: "parallel", field: "UpdatePolicy.Parallel", examples: []any{2},
		doc: "How many workers are updated at a time. Without this key, a named pool is updated in waves of up to a quarter of its instances."},
		intKind(1, tree.MaxChildren), tree.DefaultParallel, func(p *tree.UpdatePolicy) *int { return &p.Parallel })
	read := e.read
	e.read = func(r *reader, n *node, p *tree.UpdatePolicy) {
		read(r, n, p)
		p.IsParallelWritten = p.Parallel == tree.DefaultParallel
	}
	return e
}

// canaryKind accepts a number of workers, or none, which is stored as 0.
func canaryKind() kind[int] {
	number := intKind(1, tree.MaxChildren)
	return kind[int]{
		schema: map[string]any{"anyOf": []any{number.schema, enumKind(none).schema}},
		read: func(r *reader, n *node) (int, bool) {
			if n.text == none {
				return 0, true
			}
			return number.read(r, n)
		},
		write: func(workers int) string {
			if workers == 0 {
				return none
			}
			return strconv.Itoa(workers)
		},
	}
}

// updateKind accepts the update map of a child or a supervisor.
func updateKind() kind[*tree.UpdatePolicy] {
	k := optionalKind(updateTable.asKind())
	read := k.read
	k.read = func(r *reader, n *node) (*tree.UpdatePolicy, bool) {
		if n.text == none {
			r.addError(n, "to update more workers at once here, raise parallel: update: {parallel: 10}", "%s: none is only possible at the top of the file", r.key)
			return nil, false
		}
		return read(r, n)
	}
	return k
}

// treeUpdateEntry returns the key update of the tree, which also accepts none.
func treeUpdateEntry() entry[treeDraft] {
	k := updateKind()
	read := k.read
	k.schema = map[string]any{"anyOf": []any{k.schema, enumKind(none).schema}}
	k.read = func(r *reader, n *node) (*tree.UpdatePolicy, bool) {
		if n.text == none {
			return nil, true
		}
		return read(r, n)
	}
	e := bind(entry[treeDraft]{name: "update", field: "Spec.Update", examples: append(updateExamples(), none),
		doc: "Rolls out a new version of the tree file: changed workers restart a few at a time. A supervisor or a child with instances may have its own `update`. " +
			"With `none`, the other changed workers restart all at once. The default is `{}`."},
		k, nil, func(t *treeDraft) **tree.UpdatePolicy { return &t.spec.Update })
	e.write = func(t *treeDraft) string {
		if t.spec.Update == nil {
			return none
		}
		return formatUpdate(t.spec.Update, defaultUpdate())
	}
	e.isDefault = func(t *treeDraft) bool { return e.write(t) == "{}" }
	return e
}

// childUpdateEntry returns the key update of a worker.
func childUpdateEntry() entry[draft] {
	e := bind(entry[draft]{name: "update", workerOnly: true, field: "ChildSpec.Update", doc: updateDoc, examples: updateExamples()},
		updateKind(), nil, func(d *draft) **tree.UpdatePolicy { return &d.spec.Update })
	e.write = func(d *draft) string { return formatUpdate(d.spec.Update, d.defaults.update) }
	return e
}

// poolUpdateEntry returns the key update of a pool.
func poolUpdateEntry() entry[poolDraft] {
	e := bind(entry[poolDraft]{name: "update", field: "ChildSpec.Update", doc: updateDoc, examples: updateExamples()},
		updateKind(), nil, func(p *poolDraft) **tree.UpdatePolicy { return &p.update })
	e.write = func(p *poolDraft) string { return formatUpdate(p.update, p.updateDefaults) }
	return e
}

// formatSupervisor returns the value of the key supervisor, or "" if d is a worker.
func formatSupervisor(d *draft) string {
	if d.sup == nil {
		return ""
	}
	t := supervisorTable
	t.entries = nil
	for _, e := range supervisorTable.entries {
		if e.name == "update" {
			e.write = func(s *tree.SupervisorSpec) string { return formatUpdate(s.Update, d.defaults.update) }
		}
		t.entries = append(t.entries, e)
	}
	return t.formatInline(d.sup)
}

// formatUpdate returns p as YAML on one line, without the keys that have the same value in defaults. It
// returns "" if p is nil.
func formatUpdate(p *tree.UpdatePolicy, defaults tree.UpdatePolicy) string {
	if p == nil {
		return ""
	}
	if p.MaxErrors == 0 && defaults.MaxErrors != 0 { // or the file would inherit the other limit
		p = new(*p)
		p.MaxErrors = tree.DefaultMaxErrors
	}
	var parts []string
	for _, e := range updateTable.entries {
		rulesOutWaves := e.name == "parallel" && defaults.AllowsWaves() && p.IsParallelWritten
		if value := e.write(p); value != "" && value != e.write(&defaults) || rulesOutWaves {
			parts = append(parts, e.name+": "+value)
		}
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

// fillMissingUpdateKeys sets the fields of p whose keys are not in the map n to their values in defaults.
// p may be nil.
func fillMissingUpdateKeys(p *tree.UpdatePolicy, n *node, defaults tree.UpdatePolicy) {
	if p == nil || n == nil {
		return
	}
	fillIfMissing(n, "parallel", &p.Parallel, defaults.Parallel)
	fillIfMissing(n, "parallel", &p.IsParallelWritten, defaults.IsParallelWritten)
	fillIfMissing(n, "per_child", &p.PerChild, defaults.PerChild)
	fillIfMissing(n, "min_ready", &p.MinReady, defaults.MinReady)
	fillIfMissing(n, "deadline", &p.Deadline, defaults.Deadline)
	fillIfMissing(n, "auto_revert", &p.AutoRevert, defaults.AutoRevert)
	fillIfMissing(n, "order", &p.Order, defaults.Order)
	fillIfMissing(n, "canary", &p.Canary, defaults.Canary)
	fillIfMissing(n, "max_errors", &p.MaxErrors, defaults.MaxErrors)
}

func fillIfMissing[V any](n *node, key string, field *V, value V) {
	if _, given := n.get(key); !given {
		*field = value
	}
}

// updatePolicy returns the update policy of a child that was read from a file, or nil if it has none.
func (d *draft) updatePolicy() *tree.UpdatePolicy {
	if d.sup != nil {
		return d.sup.Update
	}
	return d.spec.Update
}

// updateNode returns the node of the child's update map, or nil if it has none.
func (d *draft) updateNode() *node {
	switch {
	case d.sup != nil:
		return d.node.find("supervisor", "update")
	case d.pool != nil:
		return d.node.find("pool", "update")
	}
	return d.node.find("update")
}

// addReplicaForStartFirst gives replicas: 1 to a single worker that has order: start_first. Only a child
// with instances can run two processes.
func (d *draft) addReplicaForStartFirst() {
	isSingleWorker := d.sup == nil && !d.hasInstances() && !d.isJob()
	if isSingleWorker && d.spec.Update != nil && d.spec.Update.Order == tree.StartFirst {
		d.spec.Replicas = 1
	}
}

// hasOnlySingleWorkerKeys reports whether the value of update is a map with how, order or both, and no
// other keys. A worker without instances may have only these keys.
func hasOnlySingleWorkerKeys(update *node) bool {
	for _, p := range update.pairs {
		if p.key.text != "how" && p.key.text != "order" {
			return false
		}
	}
	return len(update.pairs) > 0
}

// checkStartFirst reports each worker below parent that cannot run an extra instance although start_first
// applies to it. inheritedOrder is the nearest order above, or nil. exclusive says whether a supervisor above
// is exclusive.
func (c *checker) checkStartFirst(parent string, inheritedOrder *node, exclusive bool, children []*draft) {
	for _, d := range children {
		c.path = parent + "/" + d.spec.ID
		order, hint := d.updateNode().find("order"), "write order: stop_first"
		if order == nil && (d.sup != nil || d.hasMovableInstances()) {
			order, hint = inheritedOrder, "add update: {order: stop_first} to "+c.path
		}
		if d.sup != nil {
			c.checkStartFirst(c.path, order, exclusive || d.spec.Exclusive, d.children)
			continue
		}
		if order == nil || order.text != string(tree.StartFirst) {
			continue
		}
		worker := d.spec
		worker.Program = &d.program
		if d.isJob() {
			worker.Job, worker.Exclusive = &d.job, false // the schedule is the better reason, since exclusive is its default
		}
		if key := worker.StartFirstConflict(exclusive); key != "" {
			c.addError(order, hint, "order: start_first cannot be used for %s, which has %s: %s", c.path, key, startFirstObstacle(key))
		}
	}
}

// startFirstObstacle explains why a key rules out an extra instance.
func startFirstObstacle(key string) string {
	switch key {
	case "exclusive":
		return "the old and the new process must never run at the same time"
	case "move_after: never":
		return "the old and the new process would share the data on their node"
	case "volumes":
		return "only one process at a time can use a volume that is not shared"
	case "each_node":
		return "each node runs exactly one instance"
	case "schedule":
		return "a job gets its new version with its next run"
	case "each":
		return "each instance has its own published port, which an extra instance cannot serve"
	}
	return "the old and the new process cannot listen on the same port"
}
