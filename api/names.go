package api

import (
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// nodeNames maps node ids to names.
type nodeNames view.Names

func nodeNamesOf(v fsm.View) nodeNames { return nodeNames(view.NamesOf(v)) }

func (s *Server) currentNodeNames() (n nodeNames) {
	s.cfg.Cluster.Machine().View(func(v fsm.View) { n = nodeNamesOf(v) })
	return n
}

func (n nodeNames) nameOf(id string) string { return view.Names(n).Of(id) }

func (n nodeNames) replaceIDs(sentence string) string { return view.Names(n).Text(sentence) }

// inDecision returns a copy of d with node names in place of ids.
func (n nodeNames) inDecision(d tree.Decision) tree.Decision {
	d.Node = n.nameOf(d.Node)
	d.Sentence = n.replaceIDs(d.Sentence)
	d.Cause.Path = n.nameOf(d.Cause.Path)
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
