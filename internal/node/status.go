package node

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/supervisor/breaker"
	"github.com/selfware/selfware/tree"
)

const (
	// minStatusInterval is the shortest time between two status lines.
	minStatusInterval = time.Second
	// maxStatusAge is the time after which the status line is computed again even if the replicated
	// state has not changed.
	maxStatusAge = 10 * time.Second
	// maxReasonChars limits the length of a reason in a status line.
	maxReasonChars = 200
)

// statusSummary holds the facts for the status line of a node.
type statusSummary struct {
	running      int // number of running children
	stopping     []runner.Process
	nodeStopping bool // the node itself is stopping
	// failed, waiting and paused count the children that should run here but do not.
	failed, waiting, paused problemCount
	notes                   []string // other problems
	leader                  string   // name of the leader; empty if there is none
}

// problemCount counts the children with one kind of problem, and keeps the reason of the first.
type problemCount struct {
	number      int
	firstReason string
}

func (t *problemCount) add(why func() string) {
	t.number++
	if t.number == 1 {
		t.firstReason = why()
	}
}

// publishStatusLine keeps the line that `systemctl status` shows up to date, until ctx ends.
func (n *Node) publishStatusLine(ctx context.Context) error {
	if n.keeper == nil {
		<-ctx.Done() // nobody would see it
		return nil
	}
	for shown := ""; ctx.Err() == nil; {
		changed := n.cluster.Watch()
		leader, _ := n.cluster.Leader()
		if is := n.summarizeStatus().String(); is != shown {
			n.keeper.Status(is)
			shown = is
		}
		n.waitForStatusChange(ctx, changed, leader)
	}
	return nil
}

// waitForStatusChange waits until the status line may be out of date.
func (n *Node) waitForStatusChange(ctx context.Context, changed <-chan struct{}, leader string) {
	old := time.After(maxStatusAge)
	for {
		if !wait.Sleep(ctx, minStatusInterval) {
			return
		}
		if now, _ := n.cluster.Leader(); now != leader || n.stopping.Load() {
			return
		}
		select {
		case <-changed:
			return
		case <-old:
			return
		default:
		}
	}
}

func (n *Node) summarizeStatus() statusSummary {
	s := statusSummary{nodeStopping: n.stopping.Load()}
	for _, p := range n.runner.Live() {
		if p.Stopping {
			s.stopping = append(s.stopping, p)
		} else {
			s.running++
		}
	}
	if s.nodeStopping {
		return s
	}
	if is := n.health.worstHealth(); is.Level != link.HealthWell {
		s.notes = append(s.notes, "this node is "+is.Level.String()+": "+is.Reason)
	}
	if err := n.cluster.NoMajority(); err != nil {
		s.notes = append(s.notes, "no decisions are made, because the voters have different states")
	}
	leader, _ := n.cluster.Leader()
	n.cluster.Machine().View(func(v fsm.View) {
		s.leader = api.Named(v, leader)
		if self, err := v.Node(n.self.ID); err == nil {
			s.addNodeNotes(v, self)
		}
		s.countTroubledChildren(v, n.self.ID)
		if n.cluster.Leads() {
			s.countTroubledChildren(v, "") // children that have never been placed have no node
		}
	})
	return s
}

// addNodeNotes adds a note if something keeps children from being placed on the node.
func (s *statusSummary) addNodeNotes(v fsm.View, n *fsm.Node) {
	switch c := v.Circuit(n.ID, v.Clock()); {
	case n.Draining:
		s.notes = append(s.notes, "this node is drained")
	case n.Paused != nil:
		s.notes = append(s.notes, withReason("this node is paused", n.Paused.Why))
	case c.State == breaker.Open:
		s.notes = append(s.notes, withReason("no child is placed here", api.Named(v, c.Why)))
	}
}

func withReason(what, why string) string {
	if why == "" {
		return what
	}
	return what + ": " + why
}

// countTroubledChildren counts the children that last ran on a node, and that should run but do not.
func (s *statusSummary) countTroubledChildren(v fsm.View, node string) {
	for _, name := range v.TreeNames() {
		for _, c := range v.Tree(name).Troubled(node) {
			why := func() string { return shortenReason(api.Named(v, c.Reason)) }
			switch c.Phase {
			case tree.PhaseFailed:
				s.failed.add(why)
			case tree.PhasePaused:
				s.paused.add(why)
			case tree.PhasePending:
				s.waiting.add(func() string {
					r, _ := decide.Explain(v, c.Path)
					none, _, _ := strings.Cut(r.Why, " (")
					return shortenReason(c.Path + " waits for a node: " + api.Named(v, none))
				})
			default:
				s.waiting.add(why)
			}
		}
	}
}

// shortenReason cuts a sentence at its first semicolon outside parentheses, and to maxReasonChars.
func shortenReason(sentence string) string {
	depth := 0
	end := strings.IndexFunc(sentence, func(r rune) bool {
		switch r {
		case '(':
			depth++
		case ')':
			depth--
		}
		return r == ';' && depth == 0
	})
	if end >= 0 {
		sentence = sentence[:end]
	}
	return textutil.Shorten(sentence, maxReasonChars)
}

// String returns the status line.
func (s statusSummary) String() string {
	if s.nodeStopping {
		return s.formatStopping()
	}
	parts := []string{formatCount(s.running, "child runs", "children run")}
	if len(s.stopping) > 0 {
		parts[0] += ", " + formatCount(len(s.stopping), "is stopping", "are stopping")
	}
	for _, t := range []struct {
		problemCount
		one, many string
	}{{s.failed, "failed", "failed"}, {s.waiting, "waits", "wait"}, {s.paused, "is paused", "are paused"}} {
		switch t.number {
		case 0:
		case 1:
			parts = append(parts, formatCount(1, t.one, t.many)+": "+t.firstReason)
		default:
			parts = append(parts, formatCount(t.number, t.one, t.many)+", such as: "+t.firstReason)
		}
	}
	parts = append(parts, s.notes...)
	if s.leader == "" {
		return strings.Join(append(parts, "no leader"), "; ")
	}
	return strings.Join(append(parts, "leader "+s.leader), "; ")
}

// formatStopping returns the status line of a node that is stopping.
func (s statusSummary) formatStopping() string {
	left := len(s.stopping) + s.running
	if left == 0 {
		return "stopping: no children are left"
	}
	text := "stopping: waiting for " + formatCount(left, "child", "children")
	slowest := runner.Process{}
	for _, p := range s.stopping {
		if p.KillAt.After(slowest.KillAt) {
			slowest = p
		}
	}
	if slowest.Name != "" {
		text += fmt.Sprintf("; %s has until %s", slowest.Name, slowest.KillAt.Format(time.TimeOnly))
	}
	return text
}

func formatCount(n int, one, many string) string {
	if n == 0 {
		return "no " + many
	}
	return textutil.Count(n, one, many)
}
