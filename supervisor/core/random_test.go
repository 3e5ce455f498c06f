package core

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/tree"
)

// This file draws random trees and random inputs.

var (
	strategies   = rapid.SampledFrom([]tree.Strategy{tree.OneForOne, tree.OneForAll, tree.RestForOne})
	restartTypes = rapid.SampledFrom([]tree.RestartType{tree.Permanent, tree.Permanent, tree.Transient, tree.Temporary})
	anyNode      = rapid.SampledFrom([]string{"n1", "n2", "n3", "n4"})
	timeSteps    = rapid.SampledFrom([]time.Duration{
		0, 0, time.Nanosecond, time.Second, 2 * time.Second, 10 * time.Second, time.Minute,
	})
)

func drawPolicy(rt *rapid.T) tree.RestartPolicy {
	p := tree.RestartPolicy{
		MaxRestarts: rapid.IntRange(0, 5).Draw(rt, "max"),
		MaxSeconds:  time.Duration(rapid.IntRange(1, 30).Draw(rt, "seconds")) * time.Second,
	}
	switch rapid.IntRange(0, 3).Draw(rt, "backoff") {
	case 0:
		p.Backoff = tree.Backoff{Kind: tree.Fixed, Base: time.Second}
	case 1:
		p.Backoff = tree.Backoff{Kind: tree.Exponential, Base: time.Second, Max: 5 * time.Second}
	}
	if rapid.IntRange(0, 2).Draw(rt, "scope") == 0 {
		p.Scope = tree.ScopeSupervisor
	}
	return p
}

// drawSpec draws a tree of at most 12 children, 4 levels deep. Ids come from a
// small set, so that two trees have children in common.
func drawSpec(rt *rapid.T) tree.Spec {
	left := 12
	spec := tree.Spec{
		Name: "t", Strategy: strategies.Draw(rt, "strategy"), RestartPolicy: drawPolicy(rt),
		Exclusive: rapid.IntRange(0, 7).Draw(rt, "exclusive") == 0,
	}
	spec.Update = drawUpdate(rt)
	spec.Children = drawChildren(rt, spec.RestartPolicy, 1, &left)
	spec.AutoShutdown = drawSignificance(rt, spec.Children)
	if rapid.IntRange(0, 2).Draw(rt, "after") == 0 {
		spec.After = rapid.SampledFrom([][]string{{"base"}, {"net/db", "base"}}).Draw(rt, "paths")
	}
	return spec
}

// drawUpdate draws a policy for rollouts, or none.
func drawUpdate(rt *rapid.T) *tree.UpdatePolicy {
	if rapid.IntRange(0, 2).Draw(rt, "update") > 0 {
		return nil
	}
	return &tree.UpdatePolicy{
		Parallel: rapid.IntRange(1, 3).Draw(rt, "parallel"),
		MinReady: rapid.SampledFrom([]time.Duration{0, time.Second, 10 * time.Second}).Draw(rt, "min_ready"),
		Deadline: time.Minute, AutoRevert: rapid.Bool().Draw(rt, "auto_revert"),
	}
}

func drawChildren(rt *rapid.T, p tree.RestartPolicy, depth int, left *int) []tree.ChildSpec {
	ids := rapid.Permutation([]string{"a", "b", "c", "d"}).Draw(rt, "ids")
	var children []tree.ChildSpec
	for _, id := range ids[:rapid.IntRange(1, 4).Draw(rt, "children")] {
		if *left == 0 {
			break
		}
		*left--
		c := drawChild(rt, id, depth, left)
		if p.Shared() {
			c.MaxRestarts = nil
		}
		children = append(children, c)
	}
	return children
}

func drawChild(rt *rapid.T, id string, depth int, left *int) tree.ChildSpec {
	c := tree.ChildSpec{ID: id, RestartType: restartTypes.Draw(rt, "type"), Exclusive: rapid.IntRange(0, 2).Draw(rt, "exclusive") == 0}
	if rapid.IntRange(0, 3).Draw(rt, "override") == 0 {
		n := rapid.IntRange(0, 5).Draw(rt, "max_restarts")
		c.MaxRestarts = &n
	}
	c.OnExhausted = drawExhausted(rt, c.RestartType)
	if depth < 4 && rapid.IntRange(0, 2).Draw(rt, "kind") == 0 {
		c.ID += drawForm(rt, "s")
		c.Supervisor = &tree.SupervisorSpec{Strategy: strategies.Draw(rt, "strategy"), RestartPolicy: drawPolicy(rt), Update: drawUpdate(rt)}
		c.Children = drawChildren(rt, c.Supervisor.RestartPolicy, depth+1, left)
		return c
	}
	if rapid.IntRange(0, 4).Draw(rt, "many") == 0 {
		c.ID += drawForm(rt, "m")
		c.Update = drawUpdate(rt)
		if rapid.IntRange(0, 2).Draw(rt, "each") == 0 {
			c.EachNode = true
		} else if rapid.Bool().Draw(rt, "pool") {
			c.Pool = &tree.Pool{Size: rapid.IntRange(0, 2).Draw(rt, "size"), Max: rapid.IntRange(2, 4).Draw(rt, "max"), RestartPolicy: drawPolicy(rt)}
		} else {
			c.Replicas = rapid.IntRange(1, 3).Draw(rt, "replicas")
		}
	}
	if c.Pool != nil && c.Pool.RestartPolicy.Shared() {
		c.MaxRestarts = nil
	}
	c.MoveAfter, c.Exits = rapid.IntRange(0, 2).Draw(rt, "move_after"), drawExits(rt)
	if c.EachNode { // it never moves
		if c.MoveAfter = 0; c.Exits != nil {
			c.Exits.MoveOn = nil
		}
	}
	c.Program = &tree.Program{Argv: []string{rapid.SampledFrom([]string{"v1", "v1", "v2"}).Draw(rt, "run")}}
	if rapid.IntRange(0, 4).Draw(rt, "func") == 0 {
		c.Program = &tree.Program{Func: rapid.SampledFrom([]string{"f1", "f1", "f2"}).Draw(rt, "function")}
	}
	if rapid.IntRange(0, 4).Draw(rt, "places") == 0 {
		c.Placement.Nodes = []string{"n2"}
	}
	return c
}

// drawForm mostly gives a child an id of its own for its form, since at level 0 no edit can change
// that of a child.
func drawForm(rt *rapid.T, letter string) string {
	if rapid.IntRange(0, 2).Draw(rt, "same id") == 0 {
		return ""
	}
	return letter
}

// drawExhausted draws what follows when the child cannot be kept running; mostly it escalates.
func drawExhausted(rt *rapid.T, of tree.RestartType) *tree.Exhausted {
	does := rapid.IntRange(0, 5).Draw(rt, "on_exhausted")
	if does > 2 || of == tree.Temporary {
		return nil
	}
	return &tree.Exhausted{RetryAfter: time.Duration(does) * 5 * time.Second}
}

// drawPath draws a path of the tree, or now and then one it does not have.
func (r *rig) drawPath(rt *rapid.T) string {
	paths := append(slices.Sorted(maps.Keys(r.tree.nodes.byPath)), "t/nobody")
	return rapid.SampledFrom(paths).Draw(rt, "path")
}

// drawEpoch draws the child's epoch, or one before it, or one that never was.
func (r *rig) drawEpoch(rt *rapid.T, path string) tree.Epoch {
	status, _ := r.tree.Child(path)
	switch rapid.IntRange(0, 7).Draw(rt, "epoch") {
	case 0:
		return rapid.SampledFrom(append(slices.Clone(r.lives[path]), 0)).Draw(rt, "old")
	case 1:
		return status.Epoch + 1
	}
	return status.Epoch
}

func (r *rig) drawEvent(rt *rapid.T) tree.Input {
	ev := tree.ChildEvent{Path: r.drawPath(rt)}
	ev.Epoch, ev.Restarts = r.drawEpoch(rt, ev.Path), r.alone(ev.Path)
	switch rapid.IntRange(0, 12).Draw(rt, "event") {
	case 12:
		ev.Type, ev.Word = tree.EventAsked, words.Draw(rt, "asks")
	case 11:
		ev.Type, ev.Reason, ev.Code, ev.Word = tree.EventExited, tree.ExitError, rapid.IntRange(1, 5).Draw(rt, "code"), words.Draw(rt, "says")
	case 10:
		ev.Type = tree.EventFenced
	case 0:
		ev.Type, ev.PID = tree.EventSpawned, 5
	case 1, 2:
		ev.Type, ev.PID = tree.EventStarted, 6
	case 3:
		ev.Type, ev.Reason = tree.EventExited, tree.ExitNormal
	case 4:
		ev.Type, ev.Detail = tree.EventCrashed, "no such file"
		ev.Fatal = rapid.IntRange(0, 3).Draw(rt, "fatal") == 0
	case 5:
		ev.Type = "heartbeat"
	case 6, 7:
		ev.Type = tree.EventRestarted
		ev.Restarts = rapid.IntRange(0, 6).Draw(rt, "restarts")
		for range rapid.IntRange(0, ev.Restarts).Draw(rt, "ages") {
			ev.Ages = append(ev.Ages, timeSteps.Draw(rt, "age"))
		}
		slices.SortFunc(ev.Ages, func(a, b time.Duration) int { return cmp.Compare(b, a) })
	default:
		ev.Type, ev.Reason, ev.Signal = tree.EventExited, tree.ExitKilled, "SIGKILL"
	}
	if rapid.IntRange(0, 5).Draw(rt, "last word") == 0 {
		return tree.LastWord(ev)
	}
	return ev
}

var (
	words = rapid.SampledFrom([]tree.Verdict{"", "", tree.VerdictMove, tree.VerdictMove, tree.VerdictFinish, tree.VerdictFail, tree.VerdictEscalate, tree.VerdictUp, "sing"})
	exits = rapid.Permutation([]tree.Exit{"0", "1", "2", "3", "4", "5", "SIGKILL", "SIGTERM"})
)

// drawExits draws exit rules, or mostly none.
func drawExits(rt *rapid.T) *tree.ExitRules {
	if rapid.IntRange(0, 2).Draw(rt, "has exit rules") > 0 {
		return nil
	}
	all, ends := exits.Draw(rt, "exits"), [4]int{}
	for i := range ends {
		ends[i] = rapid.IntRange(0, 2).Draw(rt, "in a list")
		if i > 0 {
			ends[i] += ends[i-1]
		}
	}
	return &tree.ExitRules{
		FinishOn: all[:ends[0]:ends[0]], NeverRestartOn: all[ends[0]:ends[1]:ends[1]],
		MoveOn: all[ends[1]:ends[2]:ends[2]], EscalateOn: all[ends[2]:ends[3]:ends[3]],
	}
}

func (r *rig) drawLoss(rt *rapid.T) tree.Input {
	in := tree.NodeLost{Node: anyNode.Draw(rt, "node"), Reason: "silent", Restarted: rapid.Bool().Draw(rt, "restarted")}
	in.Apart = rapid.Bool().Draw(rt, "apart")
	in.Leased = !in.Restarted && rapid.Bool().Draw(rt, "leased")
	if in.Fenced = !in.Restarted && !in.Leased && rapid.Bool().Draw(rt, "fenced"); in.Fenced {
		return in
	}
	for _, path := range r.tree.On(in.Node) {
		if rapid.IntRange(0, 2).Draw(rt, "keep") == 0 {
			in.Keep = append(in.Keep, tree.Ref{Path: path, Epoch: r.drawEpoch(rt, path)})
		} else if r.level >= finishedLevel && !in.Restarted && rapid.Bool().Draw(rt, "tied") {
			in.Tied = append(in.Tied, path)
		}
	}
	slices.Sort(in.Tied)
	return in
}

// settleKept continues or ends each kept life.
func (w *walk) settleKept(ends func() bool) {
	for _, n := range w.tree.nodes.root.workersInSubtree() {
		if !n.life.isKept() {
			continue
		}
		in := tree.SettleKept{Node: n.life.Last, Continue: []string{n.path}, Reason: "its agent restarted"}
		if ends() || w.resting[in.Node] && n.life.Bound == nil {
			in.Continue, in.End = nil, in.Continue
		}
		w.given[tree.Ref{Path: n.path, Epoch: n.life.Epoch}] = tree.Run
		w.mustTry(in)
	}
}

// drawReturn lets a lost node come back before it is fenced: its agent goes on, or
// says what it still holds.
func (w *walk) drawReturn(rt *rapid.T) {
	w.settleKept(func() bool { return rapid.Bool().Draw(rt, "ends") })
	for _, node := range slices.Sorted(maps.Keys(w.lost)) {
		if !w.lost[node] || rapid.Bool().Draw(rt, "stays away") {
			continue
		}
		w.lost[node] = false
		if rapid.Bool().Draw(rt, "restarted") {
			in := w.drawLoss(rt).(tree.NodeLost)
			in.Node, in.Restarted, in.Leased, in.Fenced, in.Tied = node, true, false, false, nil
			_ = w.try(in)
		}
	}
}

func (r *rig) drawVerb(rt *rapid.T) tree.Input {
	path := r.drawPath(rt)
	switch rapid.IntRange(0, 14).Draw(rt, "verb") {
	case 12:
		return tree.PauseNode{Node: anyNode.Draw(rt, "node"), By: "ann", Why: "a new kernel"}
	case 13, 14:
		return tree.ResumeNode{Node: anyNode.Draw(rt, "node"), By: "ann", Draining: []string{anyNode.Draw(rt, "draining")}}
	case 9:
		return tree.Pause{Path: path, By: "ann", Why: "the rack is being moved"}
	case 10, 11:
		return tree.Resume{Path: r.drawPaused(rt, path), By: "ann", Draining: []string{anyNode.Draw(rt, "draining")}}
	case 6:
		return tree.Advance{}
	case 7:
		return tree.Rollout{
			Path: rapid.SampledFrom([]string{r.tree.Name(), path}).Draw(rt, "tree"), By: "ann",
			Verb: rapid.SampledFrom([]tree.RolloutVerb{tree.RolloutPause, tree.RolloutResume, tree.RolloutRevert}).Draw(rt, "word"),
		}
	case 0:
		return tree.Stop{Path: path, By: "ann"}
	case 1:
		return tree.Restart{Path: path, By: "ann", Group: rapid.Bool().Draw(rt, "group")}
	case 2:
		return tree.Move{Path: path, By: "ann", Group: rapid.Bool().Draw(rt, "group")}
	case 3:
		return tree.Move{Path: path, To: anyNode.Draw(rt, "to"), By: "ann"}
	case 4:
		return tree.Start{Path: path, By: tree.RetryBy}
	case 5:
		return tree.Reset{Path: path, By: "ann", Why: "the disk is fixed"}
	}
	return tree.Start{Path: path, By: "ann"}
}

// drawEdit changes a little of the present spec, or all of it.
func (r *rig) drawEdit(rt *rapid.T) tree.Input {
	if rapid.Bool().Draw(rt, "new") {
		return tree.Edit{Spec: drawSpec(rt), By: "ann", Members: r.members}
	}
	spec := r.tree.Spec()
	spec.Children = slices.Clone(spec.Children)
	if len(spec.Children) == 0 {
		return tree.Edit{Spec: spec, By: "ann", Members: r.members}
	}
	i := rapid.IntRange(0, len(spec.Children)-1).Draw(rt, "child")
	switch c := &spec.Children[i]; {
	case rapid.Bool().Draw(rt, "remove"):
		spec.Children = slices.Delete(spec.Children, i, i+1)
	case c.Program != nil && rapid.Bool().Draw(rt, "rules"):
		c.Exits = drawExits(rt)
	case c.Program != nil:
		c.Program = &tree.Program{Argv: []string{fmt.Sprint("v", r.index)}}
	default:
		c.Children = nil
	}
	return tree.Edit{Spec: spec, By: "ann", Members: r.members}
}

// drawNodes draws a cluster of some of the nodes, here or not; now and then one has the
// name of another.
func (r *rig) drawNodes(rt *rapid.T) tree.Input {
	members := cluster(allNodes...)
	for i := range members {
		members[i].Here = rapid.Bool().Draw(rt, "here")
	}
	if rapid.IntRange(0, 3).Draw(rt, "succeeds") == 0 {
		members[0].Name, members[1].Name = members[1].Name, members[0].Name
	}
	return tree.Nodes{Members: members[rapid.IntRange(0, 2).Draw(rt, "gone"):]}
}

// drawScale draws a size for a pool, or now and then for what is none.
func (r *rig) drawScale(rt *rapid.T) tree.Input {
	in := tree.Scale{Path: r.drawPath(rt), Size: rapid.IntRange(-1, 5).Draw(rt, "size"), By: "ann"}
	spec := r.tree.Spec()
	var pools []string
	eachChild(&spec, func(path string, c *tree.ChildSpec) {
		if c.Pool != nil {
			pools = append(pools, path)
		}
	})
	if slices.Sort(pools); len(pools) > 0 {
		in.Path = rapid.SampledFrom(append(pools, in.Path)).Draw(rt, "pool")
	}
	return in
}

// drawInput draws anything that may happen to a tree.
func (r *rig) drawInput(rt *rapid.T) tree.Input {
	switch rapid.IntRange(0, 21).Draw(rt, "input") {
	case 20:
		return r.drawDepend(rt)
	case 21:
		return r.drawFollow(rt)
	case 0, 1:
		path, node := r.drawPath(rt), anyNode.Draw(rt, "node")
		if r.resting[node] {
			return tree.PauseNode{Node: node, By: "bob"}
		}
		return tree.Assign{Path: path, Epoch: r.drawEpoch(rt, path), Node: node}
	case 2, 3:
		return r.drawLoss(rt)
	case 4:
		if rapid.Bool().Draw(rt, "back") {
			return tree.Returned{Node: anyNode.Draw(rt, "node"), Unreported: rapid.Bool().Draw(rt, "unreported")}
		}
		if node := anyNode.Draw(rt, "node"); rapid.Bool().Draw(rt, "drain") {
			return tree.Drain{Node: node}
		} else {
			path := r.drawPath(rt)
			return tree.Evict{Node: node, Why: "a label", Lives: []tree.Ref{{Path: path, Epoch: r.drawEpoch(rt, path)}}}
		}
	case 5, 6, 7:
		return r.drawVerb(rt)
	case 8, 9:
		return r.drawEdit(rt)
	case 10:
		if r.tree.FollowsNodes() && rapid.Bool().Draw(rt, "nodes") {
			return r.drawNodes(rt)
		}
		return r.drawScale(rt)
	}
	return r.drawEvent(rt)
}

// underPath tells whether path is at or below top.
func underPath(path, top string) bool { return path == top || strings.HasPrefix(path, top+"/") }

// drawLevel draws a level from lowest on. The newest level gets at least half of the cases.
func drawLevel(rt *rapid.T, lowest int) int {
	if rapid.Bool().Draw(rt, "newest level") {
		return release.Level
	}
	return rapid.IntRange(lowest, release.Level).Draw(rt, "level")
}
