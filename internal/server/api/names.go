package api

import (
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// nodeNames maps node ids to names. For a caller with rights for one tree, it also hides the paths of other trees.
type nodeNames naming.Names

func nodeNamesOf(v fsm.View) nodeNames { return nodeNames(naming.NamesOf(v)) }

// namesFor returns the names for a caller with rights for onlyTree, or for all trees if that is "".
func namesFor(v fsm.View, onlyTree string) nodeNames { return nodeNames(naming.NamesFor(v, onlyTree)) }

// hideOtherPaths returns a sentence as a caller with rights for onlyTree may read it.
func (s *localState) hideOtherPaths(onlyTree, sentence string) string {
	if onlyTree != "" {
		s.cluster.Machine().View(func(v fsm.View) { sentence = namesFor(v, onlyTree).replaceIDs(sentence) })
	}
	return sentence
}

// hideOtherTrees replaces the names of the trees that the caller may not see.
func (in *Asked) hideOtherTrees(names []string) []string {
	for i, name := range names {
		if !in.mayShow(name) {
			names[i] = naming.OtherTree
		}
	}
	return slices.Compact(names)
}

// hideCycle replaces the refusal of a cycle in `after` for a caller with rights for one tree, because it lists whole trees.
func hideCycle(onlyTree string, err error) error {
	const id = "tree.circle"
	if onlyTree == "" || err == nil || message.Of(err).ID() != id {
		return err
	}
	return message.Refuse(tree.ErrRefused, id, message.Plain(onlyTree+" comes after a tree that waits for it"))
}

func (s *localState) currentNodeNames() (n nodeNames) {
	s.cluster.Machine().View(func(v fsm.View) { n = nodeNamesOf(v) })
	return n
}

func (n nodeNames) nameOf(id string) string { return naming.Names(n).Of(id) }

func (n nodeNames) replaceIDs(sentence string) string { return naming.Names(n).Text(sentence) }

// inDecision returns a copy of d with node names in place of ids.
func (n nodeNames) inDecision(d tree.Decision) tree.Decision {
	d.Node = n.nameOf(d.Node)
	d.Sentence = n.replaceIDs(d.Sentence)
	d.Cause.Path = n.replaceIDs(d.Cause.Path)
	d.Cause.Detail = n.replaceIDs(d.Cause.Detail)
	return d
}

func (n nodeNames) inDecisions(ds []tree.Decision) []tree.Decision {
	out := make([]tree.Decision, len(ds))
	for i, d := range ds {
		out[i] = n.inDecision(d)
	}
	return out
}

// Named replaces the node ids in a sentence of the replicated state with node names.
func Named(v fsm.View, sentence string) string { return nodeNamesOf(v).replaceIDs(sentence) }
