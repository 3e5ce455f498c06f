package api

import (
	"context"
	"fmt"
	"strings"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// Changes are changes of several trees.
type Changes struct {
	Apply  []string `json:"apply,omitempty" doc:"Texts of tree files, in YAML or JSON, one for each tree to create or change"`
	Delete []string `json:"delete,omitempty" doc:"Names of trees to stop and remove"`
}

type changesInput struct {
	Written
	Body Changes
}

func (s *Server) severalRoutes() {
	add(s, write, access.Admin, op("POST", "change-trees", "/v1/trees", "trees", "Create, change and delete several trees: all of them, or none"), s.changeTrees)
	add(s, read, access.Operate, op("POST", "plan-trees", "/v1/plans", "trees", "What applying several tree files at once would change"), s.planTrees)
}

func (s *Server) changeTrees(ctx context.Context, in *changesInput) (*answer[Done], error) {
	if len(in.Body.Apply)+len(in.Body.Delete) == 0 {
		return nil, badRequest("there is no tree to change: give apply, delete or both")
	}
	trees, err := parseAll(in.Body.Apply)
	if err != nil {
		return nil, err
	}
	cmd := fsm.Command{Type: fsm.TypeBatch}
	var notes []string
	for i := range trees {
		cmd.Batch = append(cmd.Batch, fsm.Command{Type: fsm.TypeApplyTree, Tree: &trees[i]})
		notes = append(notes, s.notes(&trees[i], byName(trees))...)
	}
	for _, name := range in.Body.Delete {
		cmd.Batch = append(cmd.Batch, fsm.Command{Type: fsm.TypeDeleteTree, Name: name})
	}
	done, err := s.submit(ctx, in.Written, cmd, changed(trees, in.Body.Delete))
	if err == nil && len(notes) > 0 {
		done.Body.Message += "; " + strings.Join(notes, "; ")
	}
	return done, err
}

func changed(applied []tree.Spec, deleted []string) string {
	var names, what []string
	for _, t := range applied {
		names = append(names, t.Name)
	}
	for _, part := range []struct {
		names          []string
		one, many, did string
	}{{names, "is", "are", "applied"}, {deleted, "is being", "are being", "deleted"}} {
		switch len(part.names) {
		case 0:
		case 1:
			what = append(what, fmt.Sprintf("tree %s %s %s", part.names[0], part.one, part.did))
		default:
			what = append(what, fmt.Sprintf("trees %s %s %s", strings.Join(part.names, ", "), part.many, part.did))
		}
	}
	return strings.Join(what, "; ")
}

// parseAll reads the files of one request. An error says which of them has the mistake.
func parseAll(files []string) ([]tree.Spec, error) {
	trees := make([]tree.Spec, len(files))
	for i, file := range files {
		var err error
		if trees[i], err = spec.Parse(fmt.Sprintf("apply[%d]", i), []byte(file)); err != nil {
			return nil, err
		}
	}
	return trees, nil
}

func byName(trees []tree.Spec) map[string]*tree.Spec {
	named := make(map[string]*tree.Spec, len(trees))
	for i := range trees {
		named[trees[i].Name] = &trees[i]
	}
	return named
}

type plansInput struct {
	Asked
	Body Changes
}

func (s *Server) planTrees(ctx context.Context, in *plansInput) (*answer[[]Plan], error) {
	if len(in.Body.Delete) > 0 {
		return nil, badRequest("a plan is for files to apply, not for trees to delete")
	}
	trees, err := parseAll(in.Body.Apply)
	if err != nil {
		return nil, err
	}
	all := &answer[[]Plan]{Body: []Plan{}}
	for i := range trees {
		p, index, err := s.planOf(ctx, in.Asked, &trees[i], byName(trees))
		if err != nil {
			return nil, err
		}
		all.Index, all.Body = index, append(all.Body, p)
	}
	return all, nil
}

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

// unfitNotes names the children of a tree that are still to leave their node, since it has not the
// labels any more that they need.
func (s *Server) unfitNotes(name string) (notes []string) {
	s.cfg.Cluster.Machine().View(func(v fsm.View) {
		names := namesOf(v)
		for _, u := range decide.ListUnfit(v) {
			if tree.TreeName(u.Path) != name {
				continue
			}
			note := u.Path + " is to leave " + names.of(u.Node) + ": " + u.Why
			if u.Stays != "" {
				note += "; it stays for now: " + names.text(u.Stays)
			}
			notes = append(notes, note)
		}
	})
	return notes
}
