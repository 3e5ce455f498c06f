package importer

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/tree"
)

// This file finds the data that a service has on its machine, outside the cluster's volumes. See also pins.go.

// pinFlatService pins a service with data on the machine for apply, unless its x-selfware decides about its moves. A running
// service keeps the nodes that it has, wherever the command runs, because other nodes would restart it.
func (s *composeService) pinFlatService(findNode func() (string, error)) {
	data, _ := s.c.findDataInHostMounts()
	isDecided := s.hasOwnKey("move_after") && s.c.valueOf("move_after") != "never" || strings.EqualFold(s.c.valueOf("each_node"), "true")
	if !s.hasOwnKey("move_after") && s.c.valueOf("move_after") == "never" { // a constraint names its node
		s.pinToNodes()
		return
	}
	if len(data) == 0 || isDecided {
		return
	}
	where, running := formatFolders(data), s.findRunningChild()
	hadData := running != nil && hasDataOnMachine(running.Program)
	switch conflict := s.findKeyAgainstPin(); {
	case s.hasOwnKey("move_after") && (s.hasOwnKey("nodes") || hadData && !running.Stays):
	case hadData && !running.Stays:
		s.p.d.addWarning("%s: it uses %s of its machine, but may move to another node; add `%s: {move_after: never}` to keep it "+
			"where it runs, or `move_after: null` to silence this warning", s.Name, where, extensionKey)
	case conflict != "" && !s.hasOwnKey("move_after"):
		s.p.flat.addError("%s: it uses %s of its machine, so it must stay on one node, which rules out %s; remove that from %s, "+
			"or add `move_after: null` there if every node has the same files", s.Name, where, conflict, extensionKey)
	case s.hasOwnKey("nodes"):
		s.pinToNodes()
	case running != nil && running.Stays:
		s.pinToNodes(running.Placement.Nodes...)
	default:
		s.pinToLocalNode(findNode, where)
	}
}

func (s *composeService) pinToLocalNode(findNode func() (string, error), where string) {
	var node string
	var err error
	if findNode != nil {
		node, err = findNode()
	}
	switch {
	case err != nil:
		s.p.flat.addError("%s: it uses %s of its machine, and %v; add `%s: {nodes: [NAME]}` with the node that has those files, "+
			"or `%[4]s: {move_after: null}` if every node has them", s.Name, where, err, extensionKey)
	case node == "":
		s.pinToNodes(defaultNodeName())
	default:
		s.pinToNodes(node)
	}
}

// pinToNodes is child.pinToNodes for a service whose notes have been collected.
func (s *composeService) pinToNodes(nodes ...string) {
	before := len(s.c.warnings)
	s.c.pinToNodes(nodes...)
	for _, warning := range s.c.warnings[before:] {
		s.p.d.addWarning("%s: %s", s.Name, warning)
	}
	if s.c.valueOf("replicas") != "" && s.p.d.rootKeys.findOrAddKey("update").valueOf("order") == string(tree.StartFirst) {
		s.c.setKey("update.order", string(tree.StopFirst), nil)
	}
}

// hasOwnKey reports whether the service's x-selfware has a key, even if that is null.
func (s *composeService) hasOwnKey(key string) bool {
	return slices.ContainsFunc(s.extension().Items, func(v *compose.Value) bool { return v.Key == key })
}

// findKeyAgainstPin returns a key of the service's x-selfware that a pinned child cannot have, or "".
func (s *composeService) findKeyAgainstPin() string {
	switch own := s.extension(); {
	case own.Get("update").Get("order").Text == string(tree.StartFirst):
		return "order: start_first"
	case own.Get("rebalance").IsTrue():
		return "rebalance"
	case !own.Get("mirror").IsNull:
		return "mirror"
	}
	return ""
}

// findRunningChild returns the worker of the service in the running tree, or nil.
func (s *composeService) findRunningChild() *tree.ChildSpec {
	var search func(children []tree.ChildSpec) *tree.ChildSpec
	search = func(children []tree.ChildSpec) *tree.ChildSpec {
		for i := range children {
			if c := &children[i]; c.ID == s.c.id && c.Program != nil {
				return c
			}
			if c := search(children[i].Children); c != nil {
				return c
			}
		}
		return nil
	}
	return search(s.p.flat.Running.Children)
}

// hasDataOnMachine reports whether a running program may have data on its machine already.
func hasDataOnMachine(p *tree.Program) bool {
	return p.Container == nil || slices.ContainsFunc(p.Container.Mounts, func(m tree.Mount) bool {
		return m.Host != "" && (!m.ReadOnly || isInDataRoot(m.Host))
	})
}
