package spec

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// Kinds of a Change.
const (
	Add     = "add"
	Remove  = "remove"
	Changed = "change"
	Reorder = "reorder"
)

// Effects of a Change on processes.
const (
	Starts   = "starts"
	Stops    = "stops"
	Restarts = "restarts"
	// InTurn is like Restarts, but only a few workers restart at a time (see the key update).
	InTurn    = "restarts in turn"
	NoRestart = "no restart"
	// Grows and Shrinks mean that the number of instances changes. The other instances keep running.
	Grows   = "starts instances"
	Shrinks = "stops instances"
	// Reshapes means that the instances are replaced by new instances with different names.
	Reshapes = "stops and starts instances"
	// Scheduled means that the child becomes a job and waits until it is due. NextRun means that the
	// change to a job applies from its next run; a run in progress continues.
	Scheduled = "is scheduled"
	NextRun   = "from its next run"
)

// Change is one difference between two trees.
type Change struct {
	// Path is the path of the child, or the name of the tree.
	Path string `json:"path"`
	// Kind is add, remove, change or reorder.
	Kind string `json:"kind"`
	// Effect says what happens to the process of the child. For a supervisor, "starts" and "stops" also
	// apply to its workers, each of which has its own Change.
	Effect string `json:"effect"`
	// Fields lists the keys that differ, in the order of the file. If children were reordered, it holds
	// their old and new order. A worker that is added at a new path is compared with the worker at its old path.
	Fields []FieldChange `json:"fields,omitempty"`
	// reason says why the process restarts, if it does; see Reasons.
	reason string
	// waitsUntil describes the starts_after of a worker that starts or restarts.
	waitsUntil string
	// shorterLogAge is the new max_age of the logs, if they will be deleted earlier than before.
	shorterLogAge time.Duration
}

// FieldChange is one key with its old and new value as YAML. An empty value means that the key is not
// set. The value of files is shortened, and has no password or query of a URL. The address of a repository has no
// password either.
type FieldChange struct {
	Name string `json:"name"`
	Old  string `json:"old"`
	New  string `json:"new"`
}

// String returns "name: old -> new".
func (f FieldChange) String() string {
	show := func(s string) string {
		switch s {
		case "":
			return "(none)"
		case "{}":
			return "(defaults)"
		}
		return s
	}
	return fmt.Sprintf("%s: %s -> %s", f.Name, show(f.Old), show(f.New))
}

// String returns one line for the change, followed by an indented line for each field.
func (c Change) String() string {
	sign := map[string]string{Add: "+", Remove: "-", Changed: "~", Reorder: "~"}[c.Kind]
	var b strings.Builder
	effect := c.Effect
	if c.Kind == Reorder { // no process restarts now; the new order applies from the next group restart
		effect = "children reordered, " + effect
	}
	fmt.Fprintf(&b, "%s %s (%s)", sign, c.Path, effect)
	for _, f := range c.Fields {
		b.WriteString("\n    " + f.String())
	}
	return b.String()
}

// Diff lists the differences between two trees: first the tree's own keys, then the children in the
// order of the new tree, with removed children before their siblings. If one tree is nil, everything in
// the other is added or removed. If the names differ, the old tree is removed and the new tree is added.
// The result is nil if there is no difference.
func Diff(old, new *tree.Spec) []Change {
	d := differ{shorterLogAges: make(map[string]time.Duration), added: make(map[string][]workerChange), removed: make(map[string][]workerChange)}
	switch {
	case old == nil && new == nil:
	case old == nil:
		d.addWholeTree(newTreeDraft(*new), Add, Starts)
	case new == nil:
		d.addWholeTree(newTreeDraft(*old), Remove, Stops)
	case old.Name != new.Name:
		d.addWholeTree(newTreeDraft(*old), Remove, Stops)
		d.addWholeTree(newTreeDraft(*new), Add, Starts)
	default:
		a, b := newTreeDraft(HideRepositoryPasswords(*old)), newTreeDraft(HideRepositoryPasswords(*new))
		fields, _ := diffFields(treeTable.entries, a, b)
		fields = append(diffRules(old, new), fields...)
		if len(fields) > 0 {
			d.addChange(new.Name, Changed, NoRestart, fields)
		}
		d.diffChildren(new.Name, a.children, b.children, inherited{a.spec.Exclusive, b.spec.Exclusive, b.spec.Update != nil})
	}
	d.explainNewPaths()
	for i, c := range d.changes {
		d.changes[i].shorterLogAge = d.shorterLogAges[c.Path]
	}
	return d.changes
}

type differ struct {
	changes []Change
	// added and removed have the workers that are added and removed, by id.
	added, removed map[string][]workerChange

	shorterLogAges map[string]time.Duration // by path; see Change.shorterLogAge
}

func (d *differ) addChange(path, kind, effect string, fields []FieldChange) {
	d.changes = append(d.changes, Change{Path: path, Kind: kind, Effect: effect, Fields: fields})
}

// addRestart adds a change that ends the running process of a child.
func (d *differ) addRestart(path, effect, reason string, fields []FieldChange) {
	d.changes = append(d.changes, Change{Path: path, Kind: Changed, Effect: effect, Fields: fields, reason: reason})
}

// addWholeTree records that a tree and all its children are added or removed.
func (d *differ) addWholeTree(t *treeDraft, kind, effect string) {
	d.addChange(t.spec.Name, kind, effect, nil)
	for _, c := range t.children {
		d.addSubtree(t.spec.Name, c, kind, effect)
	}
}

// addSubtree records that a child and everything below it is added or removed.
func (d *differ) addSubtree(parent string, c *draft, kind, effect string) {
	path := parent + "/" + c.spec.ID
	if c.isJob() && kind == Add {
		effect = Scheduled
	}
	d.addChange(path, kind, effect, nil)
	if c.sup == nil {
		d.noteAddedOrRemoved(c)
	}
	for _, child := range c.children {
		d.addSubtree(path, child, kind, effect)
	}
}

// inherited holds what a child inherits from the supervisors above it: whether any of them is exclusive
// in the old tree and in the new tree, and whether any has an update policy in the new tree.
type inherited struct{ wasExclusive, isExclusive, hasRollingUpdate bool }

func (d *differ) diffChildren(parent string, old, new []*draft, by inherited) {
	before, after := indexByID(old), indexByID(new)
	for _, c := range old {
		if after[c.spec.ID] == nil {
			d.addSubtree(parent, c, Remove, Stops)
		}
	}
	if was, is := commonIDs(old, after), commonIDs(new, before); !slices.Equal(was, is) {
		d.addChange(parent, Reorder, NoRestart, []FieldChange{{Name: "children", Old: formatList(was), New: formatList(is)}})
	}
	for _, c := range new {
		if was := before[c.spec.ID]; was == nil {
			d.addSubtree(parent, c, Add, Starts)
		} else {
			d.diffChild(parent+"/"+c.spec.ID, was, c, by)
		}
	}
}

func (d *differ) diffChild(path string, old, new *draft, by inherited) {
	fields, restarts := diffFields(childTable().entries, old, new)
	if old.hasInstances() && new.hasInstances() {
		fields, restarts = diffInstanceFields(old, new)
	}
	restarts = d.diffLogAge(path, old, new, restarts)
	if (old.templateOrSelf().program.Mirror > 0) != (new.templateOrSelf().program.Mirror > 0) {
		restarts = append(restarts, "mirror") // another size restarts nothing
	}
	by = inherited{by.wasExclusive || old.templateOrSelf().spec.Exclusive, by.isExclusive || new.templateOrSelf().spec.Exclusive, by.hasRollingUpdate || new.hasRollingUpdate()}
	if by.wasExclusive != by.isExclusive && new.sup == nil {
		restarts = append(restarts, "exclusive") // the child starts or stops running under a lease
		if old.templateOrSelf().spec.Exclusive == new.templateOrSelf().spec.Exclusive {
			fields = append(fields, FieldChange{Name: "exclusive (by a supervisor above)", Old: fmt.Sprint(by.wasExclusive), New: fmt.Sprint(by.isExclusive)})
		}
	}
	switch {
	case new.isJob() && !old.isJob():
		d.addChange(path, Changed, Stops+" and "+Scheduled, fields)
	case new.isJob() && len(restarts) > 0:
		d.addChange(path, Changed, NextRun, fields)
	case old.describeChildType() != new.describeChildType():
		d.addRestart(path, Restarts, "to change from "+old.describeChildType()+" to "+new.describeChildType(), fields)
	case len(fields) > 0 && len(restarts) > 0 && by.hasRollingUpdate:
		d.addRestart(path, InTurn, describeRestartReason(restarts), fields)
	case len(fields) > 0 && len(restarts) > 0:
		d.addRestart(path, Restarts, describeRestartReason(restarts), fields)
	case old.spec.EachNode != new.spec.EachNode:
		d.addRestart(path, Reshapes, describeRestartReason([]string{"each_node"}), fields)
	case len(fields) > 0:
		d.addChange(path, Changed, scalingEffect(old, new), fields)
	}
	if last := len(d.changes) - 1; last >= 0 && d.changes[last].Path == path && d.changes[last].reason != "" {
		d.changes[last].waitsUntil = new.describeStartConditions()
	}
	d.diffChildren(path, old.children, new.children, by)
}

// hasRollingUpdate reports whether d has its own update policy, so that its instances or children are
// updated a few at a time.
func (d *draft) hasRollingUpdate() bool {
	rollsInstances := d.spec.Update != nil && d.hasInstances() || d.pool != nil && d.pool.update != nil
	rollsChildren := d.sup != nil && d.sup.Update != nil
	return rollsInstances || rollsChildren
}

// diffFields returns the keys whose values differ, and the names of those among them that restart a
// worker.
func diffFields[T any](entries []entry[T], old, new *T) (fields []FieldChange, restarts []string) {
	for _, e := range entries {
		if e.unchanged != nil && e.unchanged(old, new) {
			continue
		}
		if was, is := e.write(old), e.write(new); was != is {
			if e.summarize != nil {
				was, is = e.summarize(old), e.summarize(new)
			}
			fields = append(fields, FieldChange{Name: e.name, Old: was, New: is})
			if e.restarts && (e.keepsRunning == nil || !e.keepsRunning(old, new)) {
				restarts = append(restarts, e.name)
			}
		}
	}
	return fields, restarts
}

func indexByID(children []*draft) map[string]*draft {
	m := make(map[string]*draft, len(children))
	for _, c := range children {
		m[c.spec.ID] = c
	}
	return m
}

// commonIDs returns the ids of the children that are also in other, in order.
func commonIDs(children []*draft, other map[string]*draft) []string {
	var ids []string
	for _, c := range children {
		if other[c.spec.ID] != nil {
			ids = append(ids, c.spec.ID)
		}
	}
	return ids
}
