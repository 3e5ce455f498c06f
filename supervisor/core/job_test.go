package core

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

// setJob reads a setting of a job in a script; schedule comes first.
func setJob(c *tree.ChildSpec, key, value string) (err error) {
	switch key {
	case "schedule":
		c.Job = &tree.Job{Schedule: value, Overlap: tree.OverlapSkip, Missed: tree.MissedRunOnce, Keep: tree.DefaultKeep}
	case "overlap":
		c.Job.Overlap = tree.Overlap(value)
	case "missed":
		c.Job.Missed = tree.Missed(value)
	case "timeout":
		c.Job.Timeout, err = time.ParseDuration(value)
	case "keep":
		c.Job.Keep, err = strconv.Atoi(value)
	}
	return err
}

// nextHour is the tick of a leader for which each job is due once an hour. It sets the timer first.
func (r *rig) nextHour(path string, late bool) tree.JobTick {
	const hour = tree.WallTime(time.Hour / time.Millisecond)
	timer := &r.tree.nodes.byPath[path].job.Timer
	due := cmp.Or(timer.Next, hour)
	if timer.Generation != r.tree.at.Generation {
		r.must(tree.JobTick{Path: path, Version: timer.Version, Now: 1, Next: due})
	}
	return tree.JobTick{Path: path, Version: timer.Version, Now: due, Due: due, Late: late, Next: due + hour}
}

func (s *script) jobInput(cmd, path string, a arguments) tree.Input {
	switch cmd {
	case "due":
		return s.nextHour(path, a.has("late"))
	case "tick":
		return tree.JobTick{Path: path}
	}
	return tree.RunJob{Path: path, Args: a.all("args"), By: "ann"}
}

func (s *script) runs(path string) string {
	var out strings.Builder
	j, _ := s.tree.Job(path)
	for _, r := range slices.Backward(j.Runs(j.Spec().Job.Keep)) {
		fmt.Fprintf(&out, "run %d %s, attempts %d (%s)\n", r.Number, r.Status, len(r.Attempts), r.Reason)
	}
	return out.String()
}

// withJobs returns the children with about half of the single workers as jobs.
func withJobs(rt *rapid.T, children []tree.ChildSpec) []tree.ChildSpec {
	children = slices.Clone(children)
	for i := range children {
		c := &children[i]
		c.Children = withJobs(rt, c.Children)
		if c.Program == nil || c.Many() || c.Significant || rapid.Bool().Draw(rt, "stays") {
			continue
		}
		c.OnExhausted, c.Job = nil, &tree.Job{
			Schedule: "@hourly", Missed: tree.MissedSkip, Keep: tree.MaxKeep, Timeout: timeSteps.Draw(rt, "timeout"),
			Overlap: rapid.SampledFrom([]tree.Overlap{tree.OverlapSkip, tree.OverlapQueue, tree.OverlapReplace}).Draw(rt, "overlap"),
		}
	}
	return children
}

// jobWalk follows the runs of a tree to which anything may happen.
type jobWalk struct {
	*rig
	// ordered is the last life that was ordered to start for a run, and repeats has the runs whose restart
	// type has allowed another at some time.
	ordered map[*tree.JobRun]tree.Epoch
	repeats map[*tree.JobRun]bool
}

// TestJobProperties: a job has no process without a run, no run is forgotten, a temporary one is started
// once, and the end of one concerns no other child.
func TestJobProperties(t *testing.T) {
	runs := reach.NewCounter(t, "runs of jobs")
	reach.Check(t, func(rt *rapid.T) {
		spec := drawSpec(rt)
		spec.Children, spec.After = withJobs(rt, spec.Children), nil
		r, err := newRig(rt, spec)
		if err != nil {
			rt.Fatal(err)
		}
		r.level = drawLevel(rt, 1)
		r.must(tree.Start{Path: spec.Name})
		w := jobWalk{r, make(map[*tree.JobRun]tree.Epoch), make(map[*tree.JobRun]bool)}
		for range 80 {
			w.random(rt)
			for _, n := range r.tree.nodes.jobs {
				w.check(n)
			}
		}
		runs.Add(len(w.ordered))
	}, runs)
}

func (w jobWalk) random(rt *rapid.T) {
	switch do := rapid.IntRange(0, 9).Draw(rt, "do"); {
	case do == 9:
		w.loseOrSettleRuns(rt)
	case do%3 == 0:
		w.obey(allNodes)
	case do%3 == 1 || len(w.tree.nodes.jobs) == 0:
		in := w.drawInput(rt)
		if edit, ok := in.(tree.Edit); ok {
			edit.Spec.Children = withJobs(rt, edit.Spec.Children)
			in = edit
		}
		_, _ = w.step(in)
	default:
		w.now += timeSteps.Draw(rt, "pause")
		w.refresh()
		n := w.tree.nodes.jobs[rapid.IntRange(0, len(w.tree.nodes.jobs)-1).Draw(rt, "job")]
		ds, _ := w.step(rapid.SampledFrom([]tree.Input{
			w.nextHour(n.path, false), tree.JobTick{Path: n.path},
			tree.ChildEvent{Path: n.path, Epoch: n.life.Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1},
			tree.RunJob{Path: n.path, Args: []string{"-v"}, By: "ann"},
		}).Draw(rt, "input"))
		if slices.ContainsFunc(ds, func(d tree.Decision) bool { return d.Path != n.path || d.Before != d.After }) {
			w.Fatalf("%s concerns others: %+v", n.path, ds)
		}
	}
}

// loseOrSettleRuns loses the node of each run in progress, and continues or ends each run that was kept on a lost node.
func (w jobWalk) loseOrSettleRuns(rt *rapid.T) {
	for _, n := range w.tree.nodes.jobs {
		switch l := n.life; {
		case l.Stranded && rapid.Bool().Draw(rt, "ends"):
			w.must(tree.SettleKept{Node: l.Last, End: []string{n.path}, Reason: "its agent restarted"})
		case l.Stranded:
			w.must(tree.SettleKept{Node: l.Last, Continue: []string{n.path}})
			if n.life.Epoch != l.Epoch || n.life.Node != l.Last {
				w.Fatalf("%s had the life %+v, and continues as %+v", n.path, l, n.life)
			}
		case l.isActive():
			w.must(tree.NodeLost{Node: l.Node, Reason: "silent", Tied: []string{n.path}})
		}
	}
}

func (w jobWalk) check(n *node) {
	j, l := n.job, &n.life
	switch runs := (Job{n}).Runs(tree.MaxKeep); {
	case j.Run == nil && !l.isAtRest(), j.Run != nil && l.isAtRest() && !l.mayHaveProcess():
		w.Fatalf("%s has the life %+v and the run %+v", n.path, *l, j.Run)
	case l.Stranded && (j.Run == nil || l.Phase == tree.PhaseStopping):
		w.Fatalf("%s waits for a lost node with the life %+v and the run %+v", n.path, *l, j.Run)
	case len(runs) != j.Runs:
		w.Fatalf("%s has had %d runs, and lists %+v", n.path, j.Runs, runs)
	case l.isOnSchedule() && n.hasDownAncestor(), !l.isOnSchedule() && !l.isStoppedByOperator() && !n.hasDownAncestor(), !l.isOnSchedule() && len(j.Queue) > 0:
		w.Fatalf("%s has the life %+v and %d in its queue; a supervisor is down: %v", n.path, *l, len(j.Queue), n.hasDownAncestor())
	case j.Run == nil:
		return
	}
	w.repeats[j.Run] = w.repeats[j.Run] || n.spec.RestartType != tree.Temporary
	if !l.Released {
		return
	}
	if before := w.ordered[j.Run]; before != 0 && before != l.Epoch && !w.repeats[j.Run] {
		w.Fatalf("run %d of %s is started twice", j.Run.Number, n.path)
	}
	w.ordered[j.Run] = l.Epoch
}

// TestGraceOfARun: a run keeps its program, but gets a new grace.
func TestGraceOfARun(t *testing.T) {
	s := &script{level: 1}
	s.newTree(t, "shop\n  job schedule=manual")
	s.must(tree.Start{Path: "shop"})
	s.must(tree.RunJob{Path: "shop/job"})
	s.obey(allNodes)
	next, _ := parseSpec("shop\n  job schedule=manual run=v2")
	next.Children[0].Program.Grace = time.Hour
	s.must(tree.Edit{Spec: next})
	if _, o, _ := s.tree.Order("shop/job"); o.Action != tree.Run || o.Program.Argv[0] != "v1" || o.Program.Grace != time.Hour {
		t.Errorf("%s %+v", o.Action, o.Program)
	}
}

// TestJobLimits: arguments, the queue, results, attempts and handled periods are bounded.
func TestJobLimits(t *testing.T) {
	s := &script{level: 1}
	s.newTree(t, "shop\n  job transient schedule=manual overlap=queue keep=1 max_restarts=20")
	s.must(tree.Start{Path: "shop"})
	j, ask := s.tree.nodes.byPath["shop/job"].job, tree.RunJob{Path: "shop/job"}
	if out := s.input(tree.RunJob{Path: ask.Path, Args: []string{strings.Repeat("x", tree.MaxArgs)}}); !strings.Contains(out, "4096 bytes") {
		t.Errorf("long arguments: %s", out)
	}
	s.must(ask)
	for range maxAttempts + 1 {
		s.obey(allNodes)
		s.must(s.crash(ask.Path, nil))
	}
	if a := j.Run.Attempts; len(a) != maxAttempts || a[0].Number != 2 {
		t.Errorf("attempts: %+v", a)
	}
	for range 2 {
		for range tree.MaxQueued {
			s.must(ask)
		}
		if out := s.input(ask); !strings.Contains(out, "its queue is full (16 runs)") {
			t.Errorf("a full queue: %s", out)
		}
		s.must(tree.Stop{Path: "shop", By: "ann"})
		s.must(tree.Start{Path: "shop", By: "ann"})
		s.must(ask)
	}
	var spans []tree.Span
	for i := range tree.WallTime(maxSpans + 1) {
		spans = addSpan(spans, tree.Span{From: i * i, To: i * i})
	}
	if len(j.Done) != minStoredResults || len(spans) != maxSpans || spans[0] != (tree.Span{To: 1}) {
		t.Errorf("%d results; handled: %v", len(j.Done), spans)
	}
}
