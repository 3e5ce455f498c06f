package api

import (
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// names maps node ids to names.
type names view.Names

func namesOf(v fsm.View) names { return names(view.NamesOf(v)) }

func (s *Server) names() (n names) {
	s.cfg.Cluster.Machine().View(func(v fsm.View) { n = namesOf(v) })
	return n
}

func (n names) of(id string) string { return view.Names(n).Of(id) }

func (n names) text(sentence string) string { return view.Names(n).Text(sentence) }

// decision returns a copy of d with node names.
func (n names) decision(d tree.Decision) tree.Decision {
	d.Node = n.of(d.Node)
	d.Sentence = n.text(d.Sentence)
	d.Cause.Path = n.of(d.Cause.Path)
	d.Cause.Detail = n.text(d.Cause.Detail)
	return d
}

func (n names) decisions(ds []tree.Decision) []tree.Decision {
	out := make([]tree.Decision, len(ds))
	for i, d := range ds {
		out[i] = n.decision(d)
	}
	return out
}

// Named returns a sentence of the state with the names of nodes in place of their ids.
func Named(v fsm.View, sentence string) string { return namesOf(v).text(sentence) }
