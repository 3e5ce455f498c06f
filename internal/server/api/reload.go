package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/tree"
)

// This file serves reloads. A reload does not change the replicated state; the request goes to the node
// that runs the worker.

type reloadInput struct {
	By   string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Name of the caller, which is recorded in the events"`
	Body apitype.Reload
}

func (s *Server) getReloadable(ctx context.Context, in *PathInput) (*answer[[]apitype.Reloadable], error) {
	return s.answerRead(ctx, in.Asked, func(p *stateReader) ([]apitype.Reloadable, error) { return p.listReloadable(in.Path) })
}

// listReloadable lists the workers at and below a path that can reload. It fails if there are none.
func (p *stateReader) listReloadable(under string) (list []apitype.Reloadable, err error) {
	t, _, err := p.findChild(under)
	if err != nil {
		return nil, err
	}
	shape := t.Shape()
	shape.EachProgram(func(path string, program *tree.Program) {
		if program.Reload != nil && paths.IsWithin(path, under) {
			_, st, _ := p.findChild(path)
			list = append(list, apitype.Reloadable{Path: path, Runs: st.PID != 0 && st.Phase != tree.PhaseStopping || p.maySleep(st)})
		}
	})
	if list == nil {
		err = cannotReloadError(under, "its tree file does not say how; give a worker reload: SIGHUP or a command, or use: "+cmdline.Format("restart", under))
	}
	return list, err
}

func cannotReloadError(path, why string) error {
	return newProblem(http.StatusConflict, apitype.CodeRefused, fmt.Sprintf("cannot reload %s: %s", path, why))
}

// reasonInStoredReloadFailure removes the words that cannotReloadError would repeat. The runner keeps a failure as text, also
// across an upgrade of the node.
func reasonInStoredReloadFailure(text string) string {
	return strings.TrimPrefix(text, "reload failed: ")
}

func (s *Server) reloadWorker(ctx context.Context, in *reloadInput) (*answer[apitype.Done], error) {
	path := in.Body.Path
	if !requestInfoOf(ctx).here {
		err := s.checkReloadsHere(ctx, path)
		if err == nil || errors.As(err, new(*nodeRedirect)) {
			s.recordAction(ctx, Written{By: in.By}, fsm.AuditReload, path)
		}
		if err != nil {
			return nil, err
		}
	}
	if s.listOwnSleepers()[path] {
		return &answer[apitype.Done]{s.replicaIndex(), apitype.Done{Index: s.replicaIndex(), Message: path + " is asleep, and reads its configuration when it wakes"}}, nil
	}
	s.log.Info("reloading", "path", path, "by", requestInfoOf(ctx).rights.Name)
	did, err := s.node.Reload(ctx, path)
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil:
		return nil, cannotReloadError(path, reasonInStoredReloadFailure(err.Error()))
	}
	return &answer[apitype.Done]{s.replicaIndex(), apitype.Done{Index: s.replicaIndex(), Message: fmt.Sprintf("%s is reloaded on %s: %s", path, s.cfg.Self.Name, did)}}, nil
}

// checkReloadsHere returns nil if path is a worker that can reload and runs on this node. If it runs on
// another node, the error is a redirect.
func (s *Server) checkReloadsHere(ctx context.Context, path string) error {
	found, err := s.getReloadable(ctx, &PathInput{Path: path})
	if err != nil {
		return err
	}
	first := found.Body[0]
	if first.Path != path {
		return badRequest("%s is a supervisor; reload its workers one by one, such as %s: GET /v1/reload lists them", path, first.Path)
	}
	n, err := s.findReportingNode(path, "")
	switch {
	case err != nil:
		return err
	case n == nil || !first.Runs:
		return cannotReloadError(path, "it does not run")
	case n.ID != s.cfg.Self.ID:
		return redirectToNode(ctx, "the child", n)
	}
	return nil
}
