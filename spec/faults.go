package spec

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
)

// MaxFaults is how many faults a plan may have.
const MaxFaults = 10_000

// Fault is one fault of a plan, at a time since the start. Exactly one of Node, Crash,
// Partition, Leader, Drain and Apply is set.
type Fault struct {
	At time.Duration `json:"at"`
	// Node is the node that loses power. The power returns after Down, or never if Down is 0.
	Node string        `json:"node,omitempty"`
	Down time.Duration `json:"down,omitempty"`
	// Crash is a pattern of paths: * stands for any part of a name, and /** at the end for everything
	// below. Each matching child crashes Times times: first at At, and then each time it has run for
	// Every.
	Crash string        `json:"crash,omitempty"`
	Times int           `json:"times,omitempty"`
	Every time.Duration `json:"every,omitempty"`
	// Partition disconnects the named nodes from the others for the duration For.
	Partition []string `json:"partition,omitempty"`
	// Leader is "down" if the leader loses power for the duration For.
	Leader string `json:"leader,omitempty"`
	// Drain moves all children off a node, which accepts children again after For.
	Drain string `json:"drain,omitempty"`
	// Apply names a tree file to apply: a new version of a tree, or another tree. This is not a fault in
	// itself, but it can cause faults.
	Apply string `json:"apply,omitempty"`
	// For is the duration; 0 means for ever.
	For time.Duration `json:"for,omitempty"`
}

// LeaderDown is the only value of Fault.Leader.
const LeaderDown = "down"

// String returns the fault as one line of a plan.
func (f Fault) String() string {
	f.Times = max(1, f.Times)
	return faultTable.formatInline(&f)
}

// Hits reports whether the pattern in Crash matches the path of a child.
func (f Fault) Hits(child string) bool {
	if above, all := strings.CutSuffix(f.Crash, "/**"); all {
		for at := path.Dir(child); at != "."; at = path.Dir(at) {
			if ok, _ := path.Match(above, at); ok {
				return true
			}
		}
		return false
	}
	ok, _ := path.Match(f.Crash, child)
	return ok
}

// kindKeys returns which of the keys node, crash, partition, leader, drain and apply are set.
func (f Fault) kindKeys() (given []string) {
	for _, k := range []struct {
		key string
		has bool
	}{
		{"node", f.Node != ""}, {"crash", f.Crash != ""}, {"partition", f.Partition != nil}, {"leader", f.Leader != ""}, {"drain", f.Drain != ""},
		{"apply", f.Apply != ""},
	} {
		if k.has {
			given = append(given, k.key)
		}
	}
	return given
}

// faultKindsByKey lists, for each optional key, the kinds of fault that may have it.
var faultKindsByKey = map[string][]string{
	"down": {"node"}, "times": {"crash"}, "every": {"crash"}, "for": {"partition", "leader", "drain"},
}

var faultTable = table[Fault]{name: "a fault", doc: "What goes wrong, and when.",
	entries: []entry[Fault]{
		bind(entry[Fault]{name: "at", required: true, doc: "When it happens, counted from the start."},
			durationKind(0, maxDuration), -1, func(f *Fault) *time.Duration { return &f.At }),
		bind(entry[Fault]{name: "node", doc: "The node that loses power."},
			idKind(), "", func(f *Fault) *string { return &f.Node }),
		bind(entry[Fault]{name: "down", doc: "How long the power is off. By default, it stays off."},
			omitZero(durationKind(time.Millisecond, maxDuration)), 0, func(f *Fault) *time.Duration { return &f.Down }),
		bind(entry[Fault]{name: "crash", doc: "The children that crash: a path, in which * stands for any part of a name, and /** at the end for everything below."},
			textKind(), "", func(f *Fault) *string { return &f.Crash }),
		bind(entry[Fault]{name: "times", doc: "How often each of them crashes."},
			intKind(1, 10_000), 1, func(f *Fault) *int { return &f.Times }),
		bind(entry[Fault]{name: "every", doc: "How long each of them runs before it crashes again."},
			durationKind(0, maxDuration), 0, func(f *Fault) *time.Duration { return &f.Every }),
		bind(entry[Fault]{name: "partition", doc: "The nodes that are disconnected from all others."},
			listKind("a node or a list of nodes"), nil, func(f *Fault) *[]string { return &f.Partition }),
		bind(entry[Fault]{name: "leader", doc: "The leader loses power."},
			enumKind[string](LeaderDown), "", func(f *Fault) *string { return &f.Leader }),
		bind(entry[Fault]{name: "drain", doc: "The node that is drained."},
			idKind(), "", func(f *Fault) *string { return &f.Drain }),
		bind(entry[Fault]{name: "apply", doc: "The tree file that is applied: a new version of a tree, or another tree. A relative path starts at the folder of the plan."},
			textKind(), "", func(f *Fault) *string { return &f.Apply }),
		bind(entry[Fault]{name: "for", doc: "How long the fault lasts. By default, it never ends."},
			omitZero(durationKind(time.Millisecond, maxDuration)), 0, func(f *Fault) *time.Duration { return &f.For }),
	}}

// ParseFaults reads a fault plan, which is a list of maps, and returns the faults sorted by time. name
// is the file name in errors, which are of type [Errors].
//
// nodes and paths list the nodes and workers that exist. A fault that matches none of them is an error.
// For a fault that applies a tree file, open returns the paths of the workers in that file. If open is
// nil, such faults are refused.
func ParseFaults(name string, data []byte, nodes, paths []string, open func(file string) ([]string, error)) ([]Fault, error) {
	text, fault := normalizeText(data)
	var root *node
	if fault == nil {
		root, fault = readYAML(text)
	}
	if fault != nil {
		if fault.Msg == "the file is empty" {
			fault.Hint = "a plan is a list of faults, such as - {at: 10s, node: n2, down: 30s}"
		}
		return nil, errorInFile(name, fault)
	}
	r := &reader{unknownKeyHint: didYouMean}
	faults := readFaults(r, root, &faultTargets{nodes, slices.Clone(paths), open})
	if len(r.errs) > 0 {
		errs := sortAndLimitErrors(r.errs)
		for i := range errs {
			errs[i].File = name
		}
		return nil, errs
	}
	slices.SortStableFunc(faults, func(a, b Fault) int { return cmp.Compare(a.At, b.At) })
	return faults, nil
}

// FormatFaults writes a plan from which ParseFaults reads the same faults.
func FormatFaults(faults []Fault) []byte {
	var b strings.Builder
	for _, f := range faults {
		fmt.Fprintf(&b, "- %s\n", f)
	}
	return []byte(b.String())
}

// faultTargets holds the nodes, paths and files that a plan can refer to.
type faultTargets struct {
	nodes, paths []string
	open         func(file string) ([]string, error)
}

func readFaults(r *reader, root *node, known *faultTargets) (faults []Fault) {
	if root.typ != listValue {
		r.addError(root, "begin each with a dash: - {at: 10s, node: n2, down: 30s}", "a plan is a list of faults, not %s", root.describe())
		return nil
	}
	for i, item := range root.items {
		if i == MaxFaults {
			r.addError(item, "", "a plan has at most %d faults", MaxFaults)
			return nil
		}
		if r.stopped {
			return nil
		}
		var f Fault
		r.key, r.owner = "", fmt.Sprintf("fault %d", i+1)
		if item.typ != mapValue {
			r.addError(item, "write {at: 10s, node: n2, down: 30s}", "%s must be a map, not %s", r.owner, item.describe())
		} else if faultTable.read(r, item, &f) {
			known.checkFault(r, item, f)
		}
		if f.Crash == "" {
			f.Times = 0
		}
		faults = append(faults, f)
	}
	return faults
}

// checkFault checks the combination of keys in a fault, and the names that the fault refers to.
func (known *faultTargets) checkFault(r *reader, n *node, f Fault) {
	given := f.kindKeys()
	if len(given) != 1 {
		has := "none"
		if len(given) > 0 {
			has = strings.Join(given, " and ")
		}
		r.addError(n, "write each fault as an item of its own", "%s needs exactly one of node, crash, partition, leader, drain and apply; it has %s", r.owner, has)
		return
	}
	for _, p := range n.pairs {
		if maps := faultKindsByKey[p.key.text]; maps != nil && !slices.Contains(maps, given[0]) {
			r.addError(p.key, "", "%q in %s belongs to %s, not to %s", p.key.text, r.owner, strings.Join(maps, ", "), given[0])
		}
	}
	at, _ := n.get(given[0])
	switch {
	case f.Crash != "":
		known.checkPattern(r, at.value, f)
	case f.Apply != "":
		known.checkFile(r, at.value, f.Apply)
	case len(f.Partition) > 0:
		for i, name := range f.Partition {
			known.checkNode(r, at.value, name)
			if slices.Contains(f.Partition[:i], name) {
				r.addError(at.value, "", "partition names %s twice", name)
			}
		}
		if len(f.Partition) >= len(known.nodes) {
			r.addError(at.value, "leave out those of one side", "partition names every node, so that none is cut off from another")
		}
	case f.Leader == "":
		known.checkNode(r, at.value, f.Node+f.Drain)
	}
}

func (known *faultTargets) checkNode(r *reader, n *node, name string) {
	if slices.Contains(known.nodes, name) {
		return
	}
	hint := didYouMean(name, known.nodes)
	if hint == "" {
		hint = "there are " + joinFirstFive(known.nodes)
	}
	r.addError(n, hint, "%s: there is no node %q", r.owner, textutil.Shorten(name, maxQuoted))
}

// checkFile opens the tree file that a fault applies, and adds its workers to the paths that later
// faults may refer to.
func (known *faultTargets) checkFile(r *reader, n *node, file string) {
	if known.open == nil {
		r.addError(n, "", "%s: no file can be applied here", r.owner)
		return
	}
	paths, err := known.open(file)
	if err != nil {
		r.addError(n, "", "%s: %v", r.owner, err)
		return
	}
	known.paths = append(known.paths, paths...)
}

func (known *faultTargets) checkPattern(r *reader, n *node, f Fault) {
	if _, err := path.Match(f.Crash, ""); err != nil {
		r.addError(n, "write a path such as shop/web/api, or shop/web/*", "%s: %q is not a pattern of paths", r.owner, textutil.Shorten(f.Crash, maxQuoted))
		return
	}
	if slices.ContainsFunc(known.paths, f.Hits) {
		return
	}
	hint := didYouMean(f.Crash, known.paths)
	if hint == "" {
		hint = "there are " + joinFirstFive(known.paths)
	}
	r.addError(n, hint, "%s: %q matches no worker of the tree", r.owner, textutil.Shorten(f.Crash, maxQuoted))
}

func joinFirstFive(names []string) string {
	if len(names) > 5 {
		return strings.Join(names[:5], ", ") + ", …"
	}
	return strings.Join(names, ", ")
}
