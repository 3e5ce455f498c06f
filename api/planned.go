package api

import (
	"cmp"
	"fmt"
	"net/http"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/tree"
)

// This file is about restarts and moves in which workers take turns. They need level 2.

// requireLevel2 refuses a feature in a cluster whose upgrade is not finished.
func requireLevel2(v fsm.View, feature string) error { return requireLevel(v, 2, feature) }

func requireLevel(v fsm.View, level int, feature string) error {
	if v.Level() >= level {
		return nil
	}
	const format = "%s needs level %d, and the cluster is at level %d; finish the upgrade of all nodes first, see `selfware-node upgrade --help`"
	return newProblem(http.StatusConflict, apitype.CodeRefused, fmt.Sprintf(format, feature, level, v.Level()))
}

// checkLevel2 is requireLevel2 for the current state.
func (s *Server) checkLevel2(feature string) (err error) {
	s.cfg.Cluster.Machine().View(func(v fsm.View) { err = requireLevel2(v, feature) })
	return err
}

// addPlanned says in st what a worker's planned restart or move waits for, and whether the restart has failed.
func (p *stateReader) addPlanned(st *apitype.ChildStatus, c tree.Status) {
	if c.Planned == "" {
		return
	}
	if p.planned[c.Path] == nil {
		if p.planned == nil {
			p.planned = make(map[string][]tree.Planned)
		}
		for _, planned := range p.v.Tree(tree.TreeName(c.Path)).Planned() {
			p.planned[planned.Path] = append(p.planned[planned.Path], planned)
		}
	}
	st.Planned = string(c.Planned)
	for _, planned := range p.planned[c.Path] {
		if !planned.Begun {
			st.WaitsFor = p.names.replaceIDs(cmp.Or(planned.WaitsFor, "it is not its turn yet"))
		}
		st.RestartFailed = cmp.Or(st.RestartFailed, p.names.replaceIDs(planned.Failed))
	}
}

// checkRestartMode checks Ask.Rolling and Ask.AtOnce. It clears AtOnce where every restart is all at once.
func (s *Server) checkRestartMode(verb string, ask *apitype.Ask) error {
	switch {
	case !ask.Rolling && !ask.AtOnce:
		return nil
	case verb != "restart":
		return badRequest("only restart can be rolling or all at once, not %s", verb)
	case ask.Rolling && ask.AtOnce:
		return badRequest("a restart cannot be both rolling and all at once")
	case ask.Rolling && ask.Group:
		return badRequest("a rolling restart cannot include a group, because a group restarts together")
	}
	err := s.checkLevel2("a rolling restart")
	if err != nil && ask.AtOnce {
		ask.AtOnce = false
		return nil
	}
	return err
}

// describeTurns describes a restart or a move in which workers wait for their turn. It returns "" if none waits.
func describeTurns(verb, path string, decisions []tree.Decision) string {
	workers, waits := make(map[string]bool), false
	for _, d := range decisions {
		if d.Cause.Kind == tree.CauseOperator {
			workers[d.Path], waits = true, waits || d.Verdict == tree.VerdictWait
		}
	}
	if !waits || verb != "restart" && verb != "move" {
		return ""
	}
	return fmt.Sprintf("rolling %s of %s is accepted: %s; each keeps running until its turn", verb, path,
		textutil.Count(len(workers), "child is affected", "children are affected"))
}
