package decide

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file is about pinned children (tree.ChildSpec.IsPinned). Package placement keeps them on their nodes. What is left
// is to refuse a tree file whose pins could not hold.

// maxListedNodes limits how many nodes a refusal names.
const maxListedNodes = 20

// checkPins returns an error if a tree file pins a child to nodes on which it would not start. A pin that the running tree has
// already is accepted, so that a child whose node is gone does not block the deploys of the others.
func checkPins(v fsm.View, next *tree.Spec) error {
	return checkEachPin(v, next, pinCheck.whyPinCannotHold)
}

// checkPinsOfRollback returns an error if a rollback would pin a child again that has gone to another node without its pin.
func checkPinsOfRollback(v fsm.View, previous *tree.Spec) error {
	return checkEachPin(v, previous, func(p pinCheck) string {
		if p.running != nil {
			return ""
		}
		return p.describeDataElsewhere(true)
	})
}

func checkEachPin(v fsm.View, next *tree.Spec, whyRefused func(pinCheck) string) error {
	running := make(map[string]*tree.ChildSpec)
	if t := v.Tree(next.Name); t != nil {
		visitPinned(next.Name, t.Spec().Children, func(path string, c *tree.ChildSpec) { running[path] = c })
	}
	var why string
	visitPinned(next.Name, next.Children, func(path string, c *tree.ChildSpec) {
		if why == "" {
			why = whyRefused(pinCheck{v: v, file: next, path: path, next: c, running: running[path]})
		}
	})
	if why != "" {
		return fmt.Errorf("%w: %s", tree.ErrRefused, why)
	}
	return nil
}

func visitPinned(parent string, children []tree.ChildSpec, visit func(path string, c *tree.ChildSpec)) {
	visitWorkers(parent, children, func(path string, c *tree.ChildSpec) {
		if c.IsPinned() {
			visit(path, c)
		}
	})
}

func visitWorkers(parent string, children []tree.ChildSpec, visit func(path string, c *tree.ChildSpec)) {
	for i := range children {
		c, path := &children[i], parent+"/"+children[i].ID
		if c.Program != nil {
			visit(path, c)
		}
		visitWorkers(path, c.Children, visit)
	}
}

// pinCheck checks one pinned child of a tree file. running is nil unless the child is pinned in the running tree too.
type pinCheck struct {
	v             fsm.View
	file          *tree.Spec
	path          string
	next, running *tree.ChildSpec
}

func (p pinCheck) whyPinCannotHold() string {
	nodes := p.next.Placement.Nodes
	isNew := p.running == nil || !slices.Equal(p.running.Placement.Nodes, nodes)
	if isNew && !slices.ContainsFunc(nodes, p.isMember) {
		const format = "%s, but the cluster has no such node; it has %s. Set nodes to the one that has the child's data, or add that machine to the cluster first"
		return fmt.Sprintf(format, p.describePin(), textutil.AndList(listMemberNames(p.v)))
	}
	return p.describeDataElsewhere(isNew || p.running.Many() != p.next.Many()) // a new form forgets where it was moved to
}

func (p pinCheck) describePin() string {
	return p.path + " has move_after: never and runs only on " + textutil.BlankUnprintable(strings.Join(p.next.Placement.Nodes, " or "))
}

// describeDataElsewhere says what would keep the child on a node outside its pin, or returns "".
func (p pinCheck) describeDataElsewhere(isNewPin bool) string {
	why := p.describeVolumeElsewhere(isNewPin)
	if why == "" && isNewPin {
		why = p.describeWorkerElsewhere()
	}
	if why == "" {
		return ""
	}
	return p.describePin() + ", but " + why
}

// isMember reports whether a node with this id or name is in the cluster. It may be down.
func (p pinCheck) isMember(node string) bool {
	n, err := p.v.Node(node)
	return err == nil && n.State != fsm.NodeGone
}

// isNamed reports whether the pin has the node with this id or name.
func (p pinCheck) isNamed(node string) bool {
	n := p.v.Roster().Node(node)
	return slices.Contains(p.next.Placement.Nodes, node) || n != nil && slices.Contains(p.next.Placement.Nodes, n.Name)
}

func listMemberNames(v fsm.View) (names []string) {
	for _, n := range v.Roster().All() {
		if n.State != fsm.NodeGone && !n.Succeeded {
			names = append(names, n.Name)
		}
	}
	slices.Sort(names)
	if more := len(names) - maxListedNodes; more > 0 {
		names = append(names[:maxListedNodes], fmt.Sprintf("%d more", more))
	}
	return names
}

// describeVolumeElsewhere names a volume that would take the child to a node outside its pin. It passes over a volume whose
// node is down, because the new pin may be the first step of a restore.
func (p pinCheck) describeVolumeElsewhere(isNewPin bool) string {
	if len(p.next.Program.Volumes) == 0 {
		return ""
	}
	for _, volume := range p.v.Volumes() {
		isIt := func(own tree.Volume) bool {
			return strings.HasPrefix(volume.Name+"/", tree.TreeName(p.path)+"/"+own.Name+"/")
		}
		if !slices.ContainsFunc(p.next.Program.Volumes, isIt) {
			continue
		}
		isAsBefore := !isNewPin && (slices.ContainsFunc(p.running.Program.Volumes, isIt) || p.v.Where()[p.path] == volume.Home)
		home := p.v.Roster().Node(volume.Home)
		transfer, _ := p.v.TransferOf(volume.Name)
		if isAsBefore || home == nil || home.State != fsm.NodeAlive || p.isNamed(home.ID) || p.isNamed(transfer.To) {
			continue
		}
		advice := "import the volume again with --replace --node " + p.firstMember()
		if users := p.v.VolumeUsers(volume.Name); len(users) > 0 {
			advice = "first run `" + p.moveCommand(users[0]) + "`"
		}
		return fmt.Sprintf("its volume %s is on %s. Apply a file with %[2]s in nodes, or %s", volume.Name, home.Name, advice)
	}
	return ""
}

// describeWorkerElsewhere names a worker of the child that has run on a node outside the pin.
func (p pinCheck) describeWorkerElsewhere() string {
	t := p.v.Tree(tree.TreeName(p.path))
	if t == nil || p.next.Job != nil {
		return ""
	}
	for _, path := range p.listWorkerPaths(t) {
		r, _ := t.Asks(path)
		node, advice := p.v.Where()[path], "wait until it has stopped" // a removed worker would come back to its node
		if worker, found := t.Find(path); found && worker.Worker() {
			node, advice = worker.Node(), "give the child a new id"
			if worker.Wanted() && worker.Spec().Job == nil { // move refuses the others
				advice = "first run `" + p.moveCommand(path) + "`"
			}
		}
		followsVolumes := hasVolume(r) && len(p.next.Program.Volumes) > 0
		if node == "" || followsVolumes || p.isNamed(node) || p.isNamed(r.Only) {
			continue
		}
		if n := p.v.Roster().Node(node); n != nil {
			node = n.Name
		}
		return fmt.Sprintf("%s has run on %s. If its data is there, apply a file with %[2]s in nodes; otherwise %s", path, node, advice)
	}
	return ""
}

// listWorkerPaths returns the path of the child, and those of the instances that it will have. A child that becomes a single
// worker takes the place of its first instance.
func (p pinCheck) listWorkerPaths(t *core.Tree) []string {
	count := max(p.next.Replicas, 1)
	if p.next.Pool != nil {
		count = p.next.Pool.Size
	}
	for _, scaled := range t.Scaled() {
		if size, holds := scaled.Holds(p.file); holds && scaled.Path == p.path {
			count = size
		}
	}
	paths := []string{p.path}
	names, _ := t.Names(p.path)
	for _, name := range names {
		paths = append(paths, p.path+"/"+name)
	}
	for number := 1; number <= count; number++ {
		paths = append(paths, p.path+"/"+strconv.Itoa(number))
	}
	return paths
}

// firstMember returns the first node of the pin that is in the cluster, or else a placeholder.
func (p pinCheck) firstMember() string {
	if i := slices.IndexFunc(p.next.Placement.Nodes, p.isMember); i >= 0 {
		return p.next.Placement.Nodes[i]
	}
	return "NODE"
}

func (p pinCheck) moveCommand(path string) string {
	return cmdline.FormatWithFlags("move", []string{path}, "--to="+p.firstMember())
}

// isPinnedWorker reports whether the worker at path is pinned.
func isPinnedWorker(v fsm.View, path string) bool {
	worker, found := v.Tree(tree.TreeName(path)).Find(path)
	return found && worker.Spec().IsPinned()
}

// pinsAllowNode reports whether the pins of a request and of its companions all have the node with this id.
func pinsAllowNode(v fsm.View, r tree.Request, id string) bool {
	n := v.Roster().Node(id)
	return n != nil && !slices.ContainsFunc(append([]tree.Request{r}, r.With...), func(user tree.Request) bool {
		return user.Pinned && !slices.Contains(user.Placement.Nodes, n.Name) && !slices.Contains(user.Placement.Nodes, id)
	})
}
