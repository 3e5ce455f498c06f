package cluster

import (
	"context"
	"log/slog"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// announcedStop reports whether a node has announced that it stops, to this leader or to the previous
// one. Call it before the node is declared lost, because the state then drops that information.
func (l *leader) announcedStop(id string) (said bool) {
	l.n.rep.m.View(func(v fsm.View) {
		n, err := v.Node(id)
		said = err == nil && n.Stopping
	})
	c := l.contacts[id]
	return said || c != nil && c.bye
}

// logNodeLost logs that a node is lost: as a warning, unless the node was stopped on purpose.
func (l *leader) logNodeLost(cmd fsm.Command, stopped bool) {
	if cmd.Type != fsm.TypeNodeLost {
		return
	}
	level := slog.LevelWarn
	if stopped {
		level = slog.LevelInfo
	}
	l.n.log.Log(context.Background(), level, "a node is lost", "lost", cmd.Node.ID, "why", cmd.Node.Reason)
}

// logFailures logs a warning for each child, supervisor and tree that stays down.
func (l *leader) logFailures(results []fsm.Result) {
	for _, r := range results {
		for _, d := range r.Decisions {
			if d.Verdict == tree.VerdictFail {
				l.n.log.Warn("stays down", "path", d.Path, "why", d.InWords().Sentence)
			}
		}
	}
}
