package spec

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/tree"
)

// Parse reads a tree file. name is the file name in errors. The error is of type [Errors] and
// lists all mistakes that were found, by position.
func Parse(name string, data []byte) (tree.Spec, error) {
	s, _, err := Examine(name, data)
	return s, err
}

// Examine is like Parse. If a child that keeps failing would take others down with it, warning says
// so in one sentence, with the line that prevents it.
func Examine(name string, data []byte) (s tree.Spec, warning string, err error) {
	text, fault := clean(data)
	if fault == nil {
		var root *node
		if root, fault = readYAML(text); fault == nil {
			return parseTree(name, root)
		}
		adviseQuotes(text, fault)
	}
	fault.File = name
	return tree.Spec{}, "", Errors{*fault}
}

func parseTree(name string, root *node) (s tree.Spec, warning string, err error) {
	r := &reader{in: "the tree", children: readChildren, unknownHint: unknownHint}
	if id, ok := root.get("name"); ok && id.value.text != "" {
		r.path = short(id.value.text)
	}
	var t treeDraft
	if root.is != mapValue {
		r.fail(root, "", "a tree is a map with name and children, not %s", root.describe())
	} else {
		treeTable.read(r, root, &t)
		checkTree(r, root, &t)
	}
	s = t.spec
	if len(r.errs) == 0 {
		s.Children = buildAll(t.children)
		if err := s.Validate(); err != nil { // not expected: the checks above find everything
			r.fail(root, "", "%v", err)
		}
	}
	if len(r.errs) > 0 {
		errs := inOrder(r.errs)
		for i := range errs {
			errs[i].File = name
		}
		return tree.Spec{}, "", errs
	}
	return s, worstFall(root, &t).String(), nil
}

func childrenKind() kind[[]*draft] {
	return kind[[]*draft]{
		schema: map[string]any{"type": "array", "items": map[string]any{"$ref": "#/$defs/child"}, "maxItems": tree.MaxChildren},
		read: func(r *reader, n *node) ([]*draft, bool) {
			children := r.children(r, n)
			return children, true
		},
		write: func([]*draft) string { return "" },
	}
}

// readChildren reads a list of children, even if some of them have mistakes.
func readChildren(r *reader, n *node) []*draft {
	if n.is != listValue {
		r.want(n, "a list of children", "begin each with a dash: - id: …")
		return nil
	}
	if r.depth++; r.depth > tree.MaxDepth && len(n.items) > 0 {
		r.fail(n, "", "supervisors are nested deeper than %d", tree.MaxDepth)
		r.depth--
		return nil
	}
	outer := *r
	var drafts []*draft
	for i, item := range n.items {
		if r.kids++; r.kids > tree.MaxChildren && !r.ended {
			r.fail(item, "", "a tree has at most %d children", tree.MaxChildren)
			r.ended = true
		}
		if !r.count(item) {
			break
		}
		r.key, r.in, r.path = "", fmt.Sprintf("child %d of %s", i+1, outer.path), outer.path
		if id, ok := item.get("id"); ok && id.value.text != "" {
			r.in = fmt.Sprintf("child %q", short(id.value.text))
			r.path += "/" + short(id.value.text)
		}
		drafts = append(drafts, readChild(r, item))
	}
	r.key, r.in, r.path, r.depth = outer.key, outer.in, outer.path, outer.depth-1
	return drafts
}

func readChild(r *reader, n *node) *draft {
	d := &draft{}
	if n.is != mapValue {
		r.fail(n, "write {id: api, run: ./api}", "%s must be a map with id and run or supervisor, not %s", r.in, n.describe())
		n = &node{is: mapValue, line: n.line, col: n.col}
		childTable().reset(d)
	} else {
		childTable().read(r, n, d)
		checkChildType(r, n, d)
		d.adopt()
	}
	d.node = n
	return d
}

// checkChildType checks that a child is either a worker or a supervisor.
func checkChildType(r *reader, n *node, d *draft) {
	d.node = n
	run, isWorker := n.get("run")
	if !isWorker {
		run, isWorker = n.get("func")
	}
	_, isSupervisor := n.get("supervisor")
	children, hasChildren := n.get("children")
	if _, isPool := n.get("pool"); isPool {
		checkPool(r, n)
		return
	}
	switch {
	case isWorker && isSupervisor:
		r.fail(run.key, "a supervisor runs its children; make the program one of them", "%s has both %s and supervisor", r.in, run.key.text)
	case hasChildren && !isSupervisor:
		r.fail(children.key, "add supervisor: {strategy: one_for_one}", "%s has children but is no supervisor", r.in)
	case !isWorker && !isSupervisor:
		r.fail(n, "add run: … for a worker, or supervisor: {} and children", "%s has neither run nor supervisor", r.in)
	case isSupervisor:
		for _, p := range n.pairs {
			if e, ok := childTable().find(p.key.text); ok && e.worker {
				r.fail(p.key, "write it at its workers instead", "%q is for workers, and %s is a supervisor", e.name, r.in)
			}
		}
	default:
		checkFunc(r, n, d)
		checkJob(r, n, d)
	}
}

// checkPool refuses keys next to the pool of a child that belong in its template.
func checkPool(r *reader, n *node) {
	for _, p := range n.pairs {
		name := p.key.text
		switch _, known := childTable().find(name); {
		case !known || name == "id" || name == "pool":
		case name == "supervisor" || name == "children":
			r.fail(p.key, "leave it out, or make the pool one of its children", "%s has both pool and %s", r.in, name)
		case name == "update":
			r.fail(p.key, "write it in pool", "%q does not belong next to the pool of %s", name, r.in)
		case name == "replicas":
			r.fail(p.key, "write size in pool", "%s has both pool and replicas", r.in)
		case name == "each_node" || name == "schedule":
			r.fail(p.key, "leave one of them out", "%s has both pool and %s", r.in, name)
		default:
			r.fail(p.key, "write it in pool.template", "%q does not belong next to the pool of %s", name, r.in)
		}
	}
}

// unknownHint suggests what was meant by an unknown key.
func unknownHint(name string, valid []string) string {
	if name == "notify" && slices.Equal(valid, treeTable.names()) {
		return "where problems are posted is a setting of the cluster: selfware-node notify set --help"
	}
	if hint := didYouMean(name, valid); hint != "" {
		return hint
	}
	for _, mapKeys := range keyMaps() {
		if slices.Contains(mapKeys.keys, name) {
			return fmt.Sprintf("%q belongs in %s", name, mapKeys.name)
		}
	}
	return ""
}

type mapKeys struct {
	name string
	keys []string
}

// keyMaps lists the maps of the file with their keys.
func keyMaps() []mapKeys {
	return []mapKeys{
		{"probe", probeTable.names()}, {"a child", childTable().names()}, {"restart_policy", policyTable.names()}, {"restart_policy.backoff", backoffTable.names()},
		{"liveness", livenessTable.names()}, {"readiness", readinessTable.names()}, {"supervisor", supervisorTable.names()}, {"pool", poolTable().names()}, {"on_exhausted", retryTable.names()},
		{"the tree", treeTable.names()},
	}
}
