package api

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/cmdline"
	"github.com/selfware/selfware/tree"
)

// This file serves reloads. They change nothing in the replicated state: the node that runs the worker is asked.

// Reloadable is a worker that has the key reload.
type Reloadable struct {
	Path string `json:"path" example:"shop/web/api"`
	Runs bool   `json:"runs" doc:"Whether it has a process that could be reloaded"`
}

// Reload asks for the reload of one worker.
type Reload struct {
	Path string `json:"path" minLength:"1" maxLength:"8192" example:"shop/web/api"`
}

type reloadInput struct{ Body Reload }

func (s *Server) reloadRoutes() {
	add(s, read, access.View, get("reloadable", "/v1/reload", "children", "The workers at and below a path that have `reload`, in start order"), s.reloadable)
	route := op(http.MethodPost, "reload", "/v1/reload", "children", "Make one worker read its configuration again, and wait until it has")
	route.Description = "A reload that fails is refused, with the reason. The request is never repeated, and lasts as long as the reload."
	add(s, await, access.Operate, route, s.reload)
}

func (s *Server) reloadable(ctx context.Context, in *PathInput) (*answer[[]Reloadable], error) {
	return look(ctx, s, in.Asked, func(p *picture) ([]Reloadable, error) { return p.reloadable(in.Path) })
}

// reloadable lists the workers at and below a path that can reload. It is an error if there is none.
func (p *picture) reloadable(under string) (list []Reloadable, err error) {
	t, _, err := p.find(under)
	if err != nil {
		return nil, err
	}
	shape := t.Shape()
	shape.EachProgram(func(path string, program *tree.Program) {
		if program.Reload != nil && (path == under || strings.HasPrefix(path, under+"/")) {
			_, st, _ := p.find(path)
			list = append(list, Reloadable{path, st.PID != 0 && st.Phase != tree.PhaseStopping})
		}
	})
	if list == nil {
		err = notReloaded(under, "its tree file does not say how; give a worker reload: SIGHUP or a command, or use: "+cmdline.Format("restart", under))
	}
	return list, err
}

func notReloaded(path, why string) error {
	return newProblem(http.StatusConflict, CodeRefused, fmt.Sprintf("cannot reload %s: %s", path, why))
}

func (s *Server) reload(ctx context.Context, in *reloadInput) (*answer[Done], error) {
	path := in.Body.Path
	if !visitOf(ctx).here {
		if err := s.reloadsHere(ctx, path); err != nil {
			return nil, err
		}
	}
	if s.cfg.Reload == nil {
		return nil, notReloaded(path, "its node runs no processes")
	}
	s.log.Info("reloading", "path", path, "by", visitOf(ctx).rights.Name)
	did, err := s.cfg.Reload(ctx, path)
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil:
		return nil, notReloaded(path, strings.TrimPrefix(err.Error(), "reload failed: "))
	}
	return &answer[Done]{s.index(), Done{Index: s.index(), Message: fmt.Sprintf("%s is reloaded on %s: %s", path, s.cfg.Self.Name, did)}}, nil
}

// reloadsHere returns nil if path is a worker that can reload, and runs on this node.
func (s *Server) reloadsHere(ctx context.Context, path string) error {
	found, err := s.reloadable(ctx, &PathInput{Path: path})
	if err != nil {
		return err
	}
	first := found.Body[0]
	if first.Path != path {
		return badRequest("%s is a supervisor; reload its workers one by one, such as %s: GET /v1/reload lists them", path, first.Path)
	}
	n, err := s.speaker(path, "")
	switch {
	case err != nil:
		return err
	case n == nil || !first.Runs:
		return notReloaded(path, "it does not run")
	case n.ID != s.cfg.Self.ID:
		return elsewhereOn(ctx, "the child", n)
	}
	return nil
}
