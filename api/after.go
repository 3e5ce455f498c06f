package api

import (
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// Awaited is a path that a tree has in its after list and that is not up yet. Nothing of the
// tree starts before it is.
type Awaited struct {
	Path string `json:"path"`
	Why  string `json:"why" doc:"What keeps it from being up"`
	// Missing: there is no such tree or child yet.
	Missing bool `json:"missing,omitempty"`
}

func (p *picture) awaits(tree string) []Awaited {
	var all []Awaited
	for _, a := range p.v.Awaits(tree) {
		all = append(all, Awaited(a))
	}
	return all
}

// waitingFor returns what a child has to wait for because of its tree's after list; empty if nothing.
// A child that was already told to start does not wait.
func (p *picture) waitingFor(c tree.Status) string {
	switch c.Phase {
	case tree.PhasePending, tree.PhaseBackoff, tree.PhaseStarting:
	default:
		return ""
	}
	t := p.v.Tree(tree.TreeName(c.Path))
	if _, _, ordered := t.Order(c.Path); ordered || len(t.WaitsFor()) == 0 {
		return ""
	}
	return "waits for " + strings.Join(t.WaitsFor(), ", ")
}

// missing lists the paths that a tree will have to wait for because they do not exist; nil if
// all exist, now or once the others are applied.
func missing(v fsm.View, after []string, others map[string]*tree.Spec) []string {
	var notes []string
	for _, path := range after {
		name := tree.TreeName(path)
		why, absent := "there is no tree "+name+" yet", true
		if t := v.Tree(name); t != nil {
			why, absent = t.NotUp(path)
		}
		if other := others[name]; other != nil && absent {
			if t, err := supervisor.NewTree(*other); err == nil {
				why, absent = t.NotUp(path)
			}
		}
		if absent {
			notes = append(notes, "it will wait for "+path+": "+why)
		}
	}
	return notes
}

// notes describes the effects of the after list and the ports in a file that has not been applied yet. others
// are the trees that are applied with it; nil: it is applied alone.
func (s *Server) notes(next *tree.Spec, others map[string]*tree.Spec) (notes []string) {
	s.cfg.Cluster.Machine().View(func(v fsm.View) { notes = append(missing(v, next.After, others), s.portNotes(v, next, others)...) })
	return notes
}
