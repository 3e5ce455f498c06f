package problems

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// treeWalk is the part of a survey that covers one tree.
type treeWalk struct {
	*survey
	t    *core.Tree
	name string
	// causes are the findings that keep workers of this tree from running.
	causes []*finding
	// failedChanges holds, by path, the findings for the workers that have failed after an update or a
	// planned restart.
	failedChanges map[string]*finding
	// waitsForTrees is true if the tree waits for other trees. awaited is the finding that explains why.
	waitsForTrees bool
	awaited       *finding
	// progress is the last time that a worker came up or settled, in this tree or in a tree that it
	// comes after.
	progress time.Duration
	// underWay holds the workers that are starting or stopping and have no problem of their own.
	underWay []groupMember
	refusals map[placementKey]string
	// partialOutages are the findings about a child that become critical if none of its instances serves.
	partialOutages []*finding
}

// supervisorScope is what the children of a supervisor inherit during a walk.
type supervisorScope struct {
	// reset is when an operator last reset the supervisor or one above it.
	reset time.Duration
	// backoff is how long the children waited when the supervisor was last restarted.
	backoff time.Duration
	// group stands for the topmost supervisor whose children wait for each other, or are restarting
	// together now.
	group *startGroup
	// retry is the finding for the nearest supervisor that has given up and is retried.
	retry *finding
}

// startGroup holds the worst reason why one worker of a group delays the others.
type startGroup struct{ obstacle *finding }

func (g *startGroup) recordObstacle(f *finding) {
	if g != nil && (g.obstacle == nil || rankOf(f.Severity) < rankOf(g.obstacle.Severity)) {
		g.obstacle = f
	}
}

type groupMember struct {
	core.Inspected
	group *startGroup
}

// checkTree finds the problems of a tree, after checking the trees that it comes after. It returns nil
// if the tree does not exist or the reader may not see it.
func (s *survey) checkTree(name string) *treeWalk {
	t := s.v.Tree(name)
	if w := s.walks[name]; w != nil || t == nil || !naming.IsVisible(s.r.Tree, name) {
		return w
	}
	w := &treeWalk{survey: s, t: t, name: name, waitsForTrees: len(t.WaitsFor()) > 0}
	s.walks[name] = w
	for _, path := range t.Spec().After {
		if before := s.checkTree(tree.TreeName(path)); before != nil {
			w.progress = max(w.progress, before.progress)
		}
	}
	w.checkPlanned()
	w.checkRollout()
	w.checkKeptCode()
	w.checkSupervisor(t.Root(), supervisorScope{backoff: t.Spec().RetryAfter})
	w.checkKeptMigrations()
	w.explainUnderWay()
	w.escalateFullOutages()
	return w
}

// decisionHistory returns the history of a child. The result is valid until the next call.
func (w *treeWalk) decisionHistory(c core.Inspected) []tree.Decision {
	w.history = w.t.Decisions(c, w.history[:0])
	return w.history
}

// lastDecision returns the newest decision about a child with one of these verdicts, or the zero
// Decision.
func (w *treeWalk) lastDecision(c core.Inspected, verdicts ...tree.Verdict) tree.Decision {
	for _, d := range slices.Backward(w.decisionHistory(c)) {
		if slices.Contains(verdicts, d.Verdict) {
			return d
		}
	}
	return tree.Decision{}
}

func (w *treeWalk) checkSupervisor(c core.Inspected, in supervisorScope) {
	if p := c.OwnPause(); p != nil {
		w.reportPause(p)
	}
	in.reset = max(in.reset, w.lastDecision(c, tree.VerdictReset).Time)
	restart := w.lastDecision(c, tree.VerdictRestart)
	in.backoff = max(in.backoff, restart.Delay)
	in.retry = cmp.Or(w.checkSupervisorRetry(c, in), in.retry)
	if c.Phase() == tree.PhaseFailed {
		w.reportFailedSupervisor(c, in)
		return
	}
	if in.group == nil && (c.Ordered() || restart.Time > 0 && w.now <= restart.Time+restart.Delay+shortRun) {
		in.group = new(startGroup)
	}
	before := len(w.findings)
	for i := range c.Len() {
		if child := c.Child(i); child.Worker() {
			w.checkWorker(child, in)
		} else {
			w.checkSupervisor(child, in)
		}
	}
	if len(w.findings) == before && c.Phase() == "" && in.retry == nil {
		w.checkSupervisorRestarts(c)
	}
}

func (w *treeWalk) checkWorker(c core.Inspected, in supervisorScope) {
	if p := c.OwnPause(); p != nil {
		w.reportPause(p)
	}
	if w.t.IsStandIn(c) { // it is removed by itself if it does not work
		return
	}
	if c.Spec().Job != nil {
		w.checkJob(c, in)
	}
	if c.Wanted() && !w.t.IsExtra(c) {
		w.Children++
	}
	switch c.Phase() {
	case tree.PhasePending, tree.PhaseStarting, tree.PhaseStopping:
		w.checkUnsettledWorker(c, in)
		return
	case tree.PhaseRunning:
		w.checkRunningWorker(c, in)
	case tree.PhaseFailed:
		w.addDownWorker(c, w.reportFailedWorker(c))
	case tree.PhasePaused:
		f := w.reportPausedWorker(c)
		f.raiseSeverity(view.Watch)
		w.addDownWorker(c, f)
	}
	w.progress = max(w.progress, c.Since())
}

func (w *treeWalk) checkRunningWorker(c core.Inspected, in supervisorScope) {
	w.recordReservation(c)
	f := w.absent[c.Node()]
	if f != nil && w.isLost(c.Node()) { // it is exclusive or a migration, and may not start elsewhere yet
		w.addDownWorker(c, w.escalateLostNode(c, f))
		return
	}
	if f != nil && w.isUnseenSinceRecovery(c.Node()) {
		w.addDownWorker(c, f)
		return
	}
	if !w.t.IsExtra(c) {
		w.Running++
		if w.r.IsSuspect(w.v.Roster().Node(c.Node())) {
			w.Unreachable++
		} else if nodereport.FindSleep(w.r.Sleep[c.Node()], c.Path(), uint64(c.Epoch())).IsAsleep() {
			w.asleep++
		}
	}
	w.checkReadiness(c)
	w.checkLivenessWarning(c)
	if f == nil {
		f = w.checkCrashes(c, in)
	}
	if f == nil {
		f = w.checkInterruptions(c, in)
	}
	if f != nil {
		f.Affects = append(f.Affects, c.Path())
	}
}

// addDownWorker adds a worker that is not running to a finding. It counts as down only if it should be
// running, and is not an extra instance.
func (w *treeWalk) addDownWorker(c core.Inspected, f *finding) {
	f.Affects = append(f.Affects, c.Path())
	if c.Wanted() && !w.t.IsExtra(c) {
		f.Down++
	}
	if n := len(w.causes); n == 0 || w.causes[n-1] != f {
		w.causes = append(w.causes, f)
	}
}

func (w *treeWalk) reportPause(p *tree.PauseStatus) *finding {
	return w.addFinding(view.Paused, p.Path, w.severityByAge(p.Since, forgottenAfter, view.Note, view.Watch), p.Since, func(f *finding) {
		f.Path, f.Headline, f.Cause = p.Path, p.Path+" is paused, so nothing restarts there", describePause(p.By, p.Why)
		f.addRemedies(actionRemedy("Resume "+p.Path, "resume", p.Path))
	})
}

func (w *treeWalk) reportPausedWorker(c core.Inspected) *finding {
	switch p := c.Paused(); {
	case p == nil:
	case p.Node == "":
		return w.reportPause(p)
	default:
		if n, err := w.v.Node(p.Node); err == nil && n.Paused != nil {
			return w.checkMaintenance(n)
		}
	}
	return w.reportStarting(c)
}
