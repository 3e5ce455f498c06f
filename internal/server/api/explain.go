package api

import (
	"cmp"
	"context"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/server/downtime"
	"github.com/selfware/selfware/tree"
)

// Explain computes the downtimes of the workers at and below a path in a tree, using the timings of a
// profile. It fails if there is no such profile.
func Explain(profile string, s tree.Spec, under string) (apitype.Explanation, error) {
	return downtime.Explain(profile, s, under)
}

type explainInput struct {
	Asked
	Path string `query:"path" maxLength:"8192" doc:"Path of a worker, a supervisor or a tree. The default is all trees" example:"shop/web"`
}

func (s *Server) getExplanation(ctx context.Context, in *explainInput) (*answer[apitype.Explanation], error) {
	return s.answerRead(ctx, in.Asked, func(p *stateReader) (apitype.Explanation, error) {
		all := apitype.Explanation{Profile: profileOrDefault(s.cfg.Self.Profile), Children: []apitype.Explained{}}
		all.Note = decide.BrakeNote(all.Profile)
		names := p.treeNames()
		if in.Path != "" {
			if _, _, err := p.findChild(in.Path); err != nil {
				return all, err
			}
			names = []string{tree.TreeName(in.Path)}
		}
		for _, name := range names {
			under := name
			if in.Path != "" {
				under = in.Path
			}
			e, err := Explain(all.Profile, p.v.Tree(name).Shape(), under)
			if err != nil {
				return all, err
			}
			all.Children = append(all.Children, e.Children...)
		}
		if slices.ContainsFunc(p.v.Nodes(), func(n *fsm.Node) bool { return n.Worker && n.State != fsm.NodeGone }) {
			for i := range all.Children {
				all.Children[i].Note = textutil.JoinClauses(all.Children[i].Note, decide.WorkerNote(all.Profile))
			}
		}
		return all, nil
	})
}

// profileOrDefault returns the name of a profile, or "lan" if the name is empty.
func profileOrDefault(named string) string {
	return cmp.Or(named, "lan")
}
