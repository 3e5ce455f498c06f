package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

// This file reads what a followed child has written on other nodes while the follower had no connection. The decisions about the
// child name those nodes. If the decisions do not go back far enough, every node is asked.

const (
	// maxClockSkew is how far the clock of a node may be behind without a follower missing the first lines of a run there.
	maxClockSkew = time.Minute
	// maxSearchedNodes is the size of the largest cluster in which every node is asked.
	maxSearchedNodes = 100
	// maxPollGap is the longest time between two questions about a removed child after which no node is asked again.
	maxPollGap = 3 * maxRetryDelay
)

var errLaterRun = errors.New("the log continues with a later run")

// childTrail is what a follower knows about the nodes of its child.
type childTrail struct {
	// began is when following began. firstEpoch and startNode describe the child's run at that time, if they are known.
	began      time.Time
	firstEpoch uint64
	startNode  string

	index      uint64          // of the last decision whose node has been read, or is in unfinished
	unfinished []string        // the nodes on which the child may have written more
	absentAt   time.Time       // when the child was last found to be removed; zero if it exists
	isNew      bool            // the child has only just been placed, and nothing has been read yet
	warned     map[string]bool // the nodes that could not be read at the last attempt
}

func newTrailFrom(e *apitype.Event) childTrail {
	t := childTrail{began: e.At, index: max(e.Index, 1) - 1, isNew: true}
	if e.Decision != nil {
		t.firstEpoch = uint64(e.Decision.Epoch)
	}
	return t
}

// findChild returns the trail of a child that is followed from now on. If the cluster cannot say where the child is, the first
// catch-up asks every node.
func (l *logFollower) findChild(ctx context.Context) childTrail {
	t := childTrail{began: time.Now()}
	if l.opt.Node != "" {
		return t
	}
	y, err := l.c.Why(ctx, l.path)
	if err != nil {
		return t
	}
	t.firstEpoch, t.startNode, t.unfinished = uint64(y.Child.Epoch), y.Child.Node, []string{y.Child.Node}
	if n := len(y.Decisions); n > 0 {
		t.index = y.Decisions[n-1].Index
	}
	return t
}

// stay is a time that a child has spent on one node.
type stay struct {
	node  string
	epoch uint64 // of its first run there; 0 if that is not known
	// isGuess is true if nothing says that the child was on the node.
	isGuess bool
}

// catchUp reads the lines that the child has written before it came to the node current, which is empty if the child has no log
// now. It reports whether it has read any log.
func (l *logFollower) catchUp(ctx context.Context, current string) (hasRead bool, err error) {
	t := &l.trail
	y, err := l.c.Why(ctx, l.path)
	isRemoved := hasCode(err, apitype.CodeNotFound)
	if err != nil && !isRemoved {
		return false, err
	}
	var guesses []string
	now := time.Now().Round(0) // by the wall clock, which goes on while a laptop sleeps
	if !t.isCoveredBy(y.Decisions) && (!isRemoved || now.Sub(t.absentAt) > maxPollGap) {
		if guesses, err = l.listNodesToSearch(ctx, t.isNew && !isRemoved); err != nil {
			return false, err
		}
	}
	stays := t.listStays(guesses, y.Decisions, current)
	for i, s := range stays {
		if s.node == current && i == len(stays)-1 {
			break
		}
		if err := l.readStay(ctx, s, findEndOfStay(stays[i:], current)); err != nil {
			return false, err
		}
		hasRead = true
	}
	t.unfinished, t.absentAt, t.isNew = []string{current, y.Child.Node}, time.Time{}, false
	if n := len(y.Decisions); n > 0 {
		t.index = y.Decisions[n-1].Index
	}
	if isRemoved {
		t.absentAt = now
	}
	return hasRead, nil
}

// isCoveredBy reports whether a history has all decisions after t.index. A full history drops its first or its second decision.
func (t *childTrail) isCoveredBy(history []tree.Decision) bool {
	return len(history) > 0 && history[min(1, len(history)-1)].Index <= t.index
}

// listNodesToSearch returns the nodes that answer. Unless isQuiet is set, it reports the others.
func (l *logFollower) listNodesToSearch(ctx context.Context, isQuiet bool) (names []string, _ error) {
	nodes, err := l.c.Nodes(ctx)
	switch {
	case err != nil && !isPermanent(err):
		return nil, err
	case isQuiet && (err != nil || len(nodes) > maxSearchedNodes):
		return nil, nil
	case err != nil, len(nodes) > maxSearchedNodes:
		return nil, l.reportMissing("the cluster no longer knows all nodes on which it has run")
	}
	for _, n := range nodes {
		switch isAway := n.Status == apitype.NodeLeft || n.Status == apitype.NodeLost || n.Status == apitype.NodeSuspect; {
		case !isAway:
			names = append(names, n.Name)
		case !isQuiet:
			if err := l.reportNode(n.Name, "it is unreachable"); err != nil {
				return nil, err
			}
		}
	}
	return names, nil
}

// listStays returns the stays that may have unread lines, oldest first. The last may be the present stay on the node current.
func (t *childTrail) listStays(guesses []string, history []tree.Decision, current string) []stay {
	var earlier, later []stay
	for _, node := range t.unfinished {
		earlier = append(earlier, stay{node: node})
	}
	for _, d := range history {
		if d.Index > t.index {
			later = append(later, stay{node: d.Node, epoch: uint64(d.Epoch)})
		}
	}
	known := slices.Concat(earlier, later)
	for _, node := range guesses {
		if node != current && !slices.ContainsFunc(known, func(s stay) bool { return s.node == node }) {
			earlier = append(earlier, stay{node: node, isGuess: true})
		}
	}
	all := slices.DeleteFunc(append(earlier, later...), func(s stay) bool { return s.node == "" })
	return slices.CompactFunc(all, func(a, b stay) bool { return a.node == b.node })
}

// findEndOfStay returns the epoch before which the lines of stays[0] end, or 0 if all lines on its node belong to it. So the
// lines keep their order if the child returns to a node.
func findEndOfStay(stays []stay, current string) uint64 {
	node, later := stays[0].node, stays[1:]
	if len(later) == 0 || node != current && !slices.ContainsFunc(later, func(s stay) bool { return s.node == node }) {
		return 0
	}
	i := slices.IndexFunc(later, func(s stay) bool { return s.epoch != 0 })
	if i < 0 {
		return 0
	}
	return later[i].epoch
}

// readStay delivers the unread lines of a stay, or reports that its node cannot be read.
func (l *logFollower) readStay(ctx context.Context, s stay, beforeEpoch uint64) error {
	opt := l.progressOn(s.node).prepareResume(l.opt)
	opt.Follow, opt.Node = false, s.node
	l.node, l.beforeEpoch = s.node, beforeEpoch
	err := l.readLog(ctx, opt)
	l.beforeEpoch = 0
	if hasCode(err, apitype.CodeNotFound) && !s.isGuess { // either the child has no log there, or the node has been removed
		_, err = l.c.LogNames(ctx, l.path, s.node)
	}
	p, isProblem := errors.AsType[*apitype.Problem](err)
	switch {
	case err == nil, errors.Is(err, errLaterRun), s.isGuess && hasCode(err, apitype.CodeNotFound):
		delete(l.trail.warned, s.node)
		return nil
	case isProblem && p.Code != apitype.CodeNoLeader && p.Code != apitype.CodeBusy:
		reason, _, _ := strings.Cut(p.Detail, "\n")
		return l.reportNode(s.node, reason)
	}
	return err
}

// reportNode reports that a node cannot be asked, unless that is known already.
func (l *logFollower) reportNode(node, reason string) error {
	if l.trail.warned[node] {
		return nil
	}
	if l.trail.warned == nil {
		l.trail.warned = make(map[string]bool)
	}
	l.trail.warned[node] = true
	return l.reportMissing(fmt.Sprintf("could not ask node %s: %s", node, reason))
}

func (l *logFollower) reportMissing(reason string) error {
	return l.deliverLine(apitype.LogLine{Stream: "selfware", Source: "selfware", Event: apitype.LogMissing, Text: reason})
}
