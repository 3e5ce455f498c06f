package spec

import (
	"fmt"
	"math"
	"slices"
	"strings"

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
	// InTurn: like Restarts, but a few at a time (key update).
	InTurn    = "restarts in turn"
	NoRestart = "no restart"
	// Grows and Shrinks: there will be more or fewer instances; the others keep running.
	Grows   = "starts instances"
	Shrinks = "stops instances"
	// Reshapes: the instances are replaced by others, with other names.
	Reshapes = "stops and starts instances"
	// Scheduled: it becomes a job, and waits for its time. NextRun: a job changes, and a run in
	// progress goes on.
	Scheduled = "is scheduled"
	NextRun   = "from its next run"
	// Refused was the effect when a child changes between worker, supervisor and instances. It
	// restarts now.
	Refused = "refused"
)

// Change is one difference between two trees.
type Change struct {
	// Path of the child, or of the tree.
	Path string `json:"path"`
	// Kind is add, remove, change or reorder.
	Kind string `json:"kind"`
	// Effect on the process of the child. For a supervisor, "starts" and "stops" also apply to
	// its workers, which have a Change of their own.
	Effect string `json:"effect"`
	// Fields that differ, in the order of the file. If children were reordered, it has their
	// order.
	Fields []FieldChange `json:"fields,omitempty"`
	// reason says why the process restarts, if it does; see Reasons.
	reason string
}

// FieldChange is one key with its values as YAML; "" means that there is none.
type FieldChange struct {
	Name string `json:"name"`
	Old  string `json:"old"`
	New  string `json:"new"`
}

// String prints name: old -> new.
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

// String prints a line for the change and one, indented, for each field.
func (c Change) String() string {
	sign := map[string]string{Add: "+", Remove: "-", Changed: "~", Reorder: "~"}[c.Kind]
	var b strings.Builder
	effect := c.Effect
	if c.Kind == Reorder { // no process restarts now; the new order counts from the next group restart
		effect = "children reordered, " + effect
	}
	fmt.Fprintf(&b, "%s %s (%s)", sign, c.Path, effect)
	for _, f := range c.Fields {
		b.WriteString("\n    " + f.String())
	}
	return b.String()
}

// Diff lists the differences between two trees: first the tree's own keys, then the children in
// the order of the new tree, with removed children before their siblings. A nil tree means no
// tree, so everything is added or removed. Trees with different names are two trees. Without a
// difference the result is nil.
func Diff(old, new *tree.Spec) []Change { return DiffAt(old, new, math.MaxInt) }

// DiffAt is Diff with the effects that the changes have in a cluster at a level.
func DiffAt(old, new *tree.Spec, level int) []Change {
	d := differ{level: level}
	switch {
	case old == nil && new == nil:
	case old == nil:
		d.tree(draftTree(*new), Add, Starts)
	case new == nil:
		d.tree(draftTree(*old), Remove, Stops)
	case old.Name != new.Name:
		d.tree(draftTree(*old), Remove, Stops)
		d.tree(draftTree(*new), Add, Starts)
	default:
		a, b := draftTree(*old), draftTree(*new)
		if fields, _ := changed(treeTable.entries, a, b); len(fields) > 0 {
			d.add(new.Name, Changed, NoRestart, fields)
		}
		d.siblings(new.Name, a.children, b.children, above{a.spec.Exclusive, b.spec.Exclusive, b.spec.Update != nil})
	}
	return d.changes
}

type differ struct {
	level   int
	changes []Change
}

func (d *differ) add(path, kind, effect string, fields []FieldChange) {
	d.changes = append(d.changes, Change{Path: path, Kind: kind, Effect: effect, Fields: fields})
}

// restart adds a change that the process of a child does not survive.
func (d *differ) restart(path, effect, reason string, fields []FieldChange) {
	d.changes = append(d.changes, Change{Path: path, Kind: Changed, Effect: effect, Fields: fields, reason: reason})
}

func (d *differ) tree(t *treeDraft, kind, effect string) {
	d.add(t.spec.Name, kind, effect, nil)
	for _, c := range t.children {
		d.whole(t.spec.Name, c, kind, effect)
	}
}

// whole adds or removes a child and all below it.
func (d *differ) whole(parent string, c *draft, kind, effect string) {
	path := parent + "/" + c.spec.ID
	if c.isJob() && kind == Add {
		effect = Scheduled
	}
	d.add(path, kind, effect, nil)
	for _, child := range c.children {
		d.whole(path, child, kind, effect)
	}
}

// above describes the supervisors above a child: whether one was exclusive, whether one is now,
// and whether one has an update policy.
type above struct{ was, is, rolls bool }

func (d *differ) siblings(parent string, old, new []*draft, by above) {
	before, after := byID(old), byID(new)
	for _, c := range old {
		if after[c.spec.ID] == nil {
			d.whole(parent, c, Remove, Stops)
		}
	}
	if was, is := common(old, after), common(new, before); !slices.Equal(was, is) {
		d.add(parent, Reorder, NoRestart, []FieldChange{{Name: "children", Old: writeList(was), New: writeList(is)}})
	}
	for _, c := range new {
		if was := before[c.spec.ID]; was == nil {
			d.whole(parent, c, Add, Starts)
		} else {
			d.child(parent+"/"+c.spec.ID, was, c, by)
		}
	}
}

func (d *differ) child(path string, old, new *draft, by above) {
	fields, restarts := changed(childTable().entries, old, new)
	if old.many() && new.many() {
		fields, restarts = changedMany(old, new)
	}
	for _, f := range fields {
		if key := strings.TrimPrefix(f.Name, "pool.template."); d.level == 0 && (key == "stop_signal" || key == "grace") {
			restarts = append(restarts, key)
		}
	}
	by = above{by.was || old.worker().spec.Exclusive, by.is || new.worker().spec.Exclusive, by.rolls || new.rolls()}
	if by.was != by.is && new.sup == nil {
		restarts = append(restarts, "exclusive") // from now on it runs under a lease, or no longer does
		if old.worker().spec.Exclusive == new.worker().spec.Exclusive {
			fields = append(fields, FieldChange{Name: "exclusive (by a supervisor above)", Old: fmt.Sprint(by.was), New: fmt.Sprint(by.is)})
		}
	}
	switch {
	case new.isJob() && !old.isJob():
		d.add(path, Changed, Stops+" and "+Scheduled, fields)
	case new.isJob() && len(restarts) > 0:
		d.add(path, Changed, NextRun, fields)
	case old.form() != new.form():
		d.restart(path, Restarts, old.form()+" cannot become "+new.form()+" while it runs", fields)
	case len(fields) > 0 && len(restarts) > 0 && by.rolls:
		d.restart(path, InTurn, held(restarts), fields)
	case len(fields) > 0 && len(restarts) > 0:
		d.restart(path, Restarts, held(restarts), fields)
	case old.spec.EachNode != new.spec.EachNode:
		d.restart(path, Reshapes, held([]string{"each_node"}), fields)
	case len(fields) > 0:
		d.add(path, Changed, manyEffect(old, new), fields)
	}
	d.siblings(path, old.children, new.children, by)
}

// rolls is true if d or something below it is updated a few at a time.
func (d *draft) rolls() bool {
	return d.spec.Update != nil && d.many() || d.sup != nil && d.sup.Update != nil || d.pool != nil && d.pool.update != nil
}

// changed compares all keys, and returns those of the changes that restart a worker.
func changed[T any](entries []entry[T], old, new *T) (fields []FieldChange, restarts []string) {
	for _, e := range entries {
		if was, is := e.write(old), e.write(new); was != is {
			fields = append(fields, FieldChange{Name: e.name, Old: was, New: is})
			if e.restarts {
				restarts = append(restarts, e.name)
			}
		}
	}
	return fields, restarts
}

func byID(children []*draft) map[string]*draft {
	m := make(map[string]*draft, len(children))
	for _, c := range children {
		m[c.spec.ID] = c
	}
	return m
}

// common returns the ids of the children that the other tree also has, in order.
func common(children []*draft, other map[string]*draft) []string {
	var ids []string
	for _, c := range children {
		if other[c.spec.ID] != nil {
			ids = append(ids, c.spec.ID)
		}
	}
	return ids
}
