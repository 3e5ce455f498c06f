package api

import (
	"cmp"
	"fmt"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// This file is about restarts and moves in which workers take turns.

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

// checkRestartMode checks Ask.Rolling and Ask.AtOnce.
func checkRestartMode(verb string, ask apitype.Ask) error {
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
	return nil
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
