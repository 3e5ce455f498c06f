package core

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// nodeIndex has the spec and the nodes of a tree, and finds nodes by path. The editor changes its shape.
type nodeIndex struct {
	*stepEnv

	spec tree.Spec
	root *node
	size int // nodes in the spec, including the root
	// byPath has every child, including those that are leaving.
	byPath map[string]*node
	// leaving is the set of workers in byPath that were removed, and are still stopping.
	leaving map[*node]bool
	// outgoing has the leaving workers whose path now belongs to a supervisor; see forms.go.
	outgoing map[string]*node

	// These are derived by renumberNodes.
	jobs      []*node // in start order
	addresses []tree.Address
	routes    []site.Route

	// These say what has become of the whole tree. Whatever starts or stops the root clears failed.
	failed, deleting bool
	failedAt         time.Duration
}

// findNode returns the node at a path.
func (ni *nodeIndex) findNode(path string) (*node, error) {
	if n := ni.byPath[path]; n != nil {
		return n, nil
	}
	return nil, message.Refuse(tree.ErrUnknown, "no-child", text(ni.spec.Name), plainText(path))
}

// findInSpec returns the node at a path that an operator named. It refuses a child that is leaving the
// tree.
func (ni *nodeIndex) findInSpec(path string) (*node, error) {
	n, err := ni.findNode(path)
	if err == nil && (n.retired || n.parent == nil && n != ni.root) {
		return nil, refusalError("leaving", text(path))
	}
	return n, err
}

// findBelowRunningSupervisors is like findInSpec, but also refuses if a supervisor above the child is
// down, or if the tree is being deleted.
func (ni *nodeIndex) findBelowRunningSupervisors(path string) (*node, error) {
	n, err := ni.findInSpec(path)
	if err != nil {
		return nil, err
	}
	if ni.deleting {
		return nil, refusalError("deleting", text(ni.spec.Name))
	}
	for s := n.parent; s != nil; s = s.parent {
		if s.down != "" {
			return nil, refusalError("supervisor-down", text(s.path), text(s.down))
		}
	}
	return n, nil
}

// findStartable is like findBelowRunningSupervisors, but also refuses a paused child.
func (ni *nodeIndex) findStartable(path string) (*node, error) {
	n, err := ni.findBelowRunningSupervisors(path)
	if err == nil {
		err = n.refuseIfPaused()
	}
	return n, err
}

// validateOperatorChange returns an error if the tree is being deleted, or if the operator's reason is
// too long.
func (ni *nodeIndex) validateOperatorChange(why string) error {
	switch {
	case ni.deleting:
		return refusalError("deleting", text(ni.spec.Name))
	case len(why) > tree.MaxWhy:
		return refusalError("long-reason", numberText(len(why)), numberText(tree.MaxWhy))
	}
	return nil
}

// nodeWithLife returns the node whose life is at path. An outgoing worker takes precedence over the
// supervisor that has its path now.
func (ni *nodeIndex) nodeWithLife(path string) *node {
	if n := ni.outgoing[path]; n != nil {
		return n
	}
	return ni.byPath[path]
}

func (ni *nodeIndex) siblingOf(child *node, id string) *node {
	return ni.byPath[child.parent.path+"/"+id]
}

// allWorkers returns the workers of the spec, followed by those that are leaving.
func (ni *nodeIndex) allWorkers() []*node {
	return append(ni.root.workersInSubtree(), ni.leavingNodes()...)
}

// leavingNodes lists the children that were removed from the spec but are still stopping, sorted by
// path.
func (ni *nodeIndex) leavingNodes() []*node {
	if len(ni.leaving)+len(ni.outgoing) == 0 {
		return nil
	}
	gone := slices.Collect(maps.Values(ni.outgoing))     // order-free: sorted below
	gone = slices.AppendSeq(gone, maps.Keys(ni.leaving)) // order-free: sorted below
	slices.SortFunc(gone, func(a, b *node) int { return cmp.Compare(a.path, b.path) })
	return gone
}

// keepUntilStopped lists the removed worker n under its path. forgetRemovedWorker undoes that.
func (ni *nodeIndex) keepUntilStopped(n *node) {
	ni.byPath[n.path] = n
	setMember(&ni.leaving, n, true)
}

// markOutgoing sets aside a worker whose path now belongs to a supervisor.
func (ni *nodeIndex) markOutgoing(n *node) {
	if ni.outgoing == nil {
		ni.outgoing = make(map[string]*node)
	}
	ni.outgoing[n.path] = n
}

// nearestUpdatePolicy returns the nearest supervisor above n that has an update policy, and that policy.
func (ni *nodeIndex) nearestUpdatePolicy(n *node) (*node, *tree.UpdatePolicy) {
	for s := n.parent; s != nil; s = s.parent {
		p := ni.spec.Update
		if s.spec != nil {
			p = s.spec.Supervisor.Update
		}
		if p != nil {
			return s, p
		}
	}
	return nil, nil
}
