package api

import (
	"context"
	"fmt"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/model/applynote"
	"github.com/selfware/selfware/internal/model/envfile"
	"github.com/selfware/selfware/tree"
)

// This file decides how the env files of a worker are read if its tree file has no env_format.

// settleEnvFormats lets the workers of next keep their formats. Until an upgrade is finished, the cluster cannot store that a
// format is not known. A new worker then gets the format plain, which cuts no value, and the result says so.
func (s *Server) settleEnvFormats(running, next *tree.Spec) (notes []applynote.Note) {
	envfile.KeepFormats(next, running)
	paths := envfile.ListWithoutFormat(next)
	if len(paths) == 0 || s.canStoreEitherEnvFormat() {
		return nil
	}
	next.EachProgram(func(_ string, p *tree.Program) { p.EitherEnvFormat = false })
	return applynote.WithCode(applynote.EnvFormat, fmt.Sprintf("the env files of %s get the format plain, because the upgrade of the "+
		"cluster is not finished; if they have ${NAME} or comments after values, set `env_format: compose`", textutil.AndList(paths)))
}

func (s *Server) canStoreEitherEnvFormat() (can bool) {
	example := fsm.Command{Tree: &tree.Spec{Children: []tree.ChildSpec{{Program: &tree.Program{EitherEnvFormat: true}}}}}
	s.cluster.Machine().View(func(v fsm.View) { can = example.Needs().Level <= v.Level() })
	return can
}

// settleEnvFormatsToApply is settleEnvFormats on the leader.
func (s *Server) settleEnvFormatsToApply(ctx context.Context, next *tree.Spec) ([]applynote.Note, error) {
	if len(envfile.ListWithoutFormat(next)) == 0 {
		return nil, nil
	}
	if err := s.cluster.Verify(ctx); err != nil { // a new leader may not have applied the latest revision yet
		return nil, err
	}
	var running *tree.Spec
	s.cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(next.Name); t != nil {
			running = new(t.Spec())
		}
	})
	return s.settleEnvFormats(running, next), nil
}
