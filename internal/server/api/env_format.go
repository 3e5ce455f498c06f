package api

import (
	"context"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/syntax/envfile"
	"github.com/selfware/selfware/tree"
)

// This file decides how the env files of a worker are read if its tree file has no env_format.

// keepEnvFormats gives such workers of next the formats that they run with. It runs on the leader.
func (s *Server) keepEnvFormats(ctx context.Context, next *tree.Spec) error {
	if len(envfile.ListWithoutFormat(next)) == 0 {
		return nil
	}
	if err := s.cluster.Verify(ctx); err != nil { // a new leader may not have applied the latest revision yet
		return err
	}
	var running *tree.Spec
	s.cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(next.Name); t != nil {
			running = new(t.Spec())
		}
	})
	envfile.KeepFormats(next, running)
	return nil
}
