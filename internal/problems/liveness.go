package problems

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file finds workers that have failed their liveness check, and whose process is still there.

// livenessSurvey is the part of a survey that is about liveness checks. Its maps are by path.
type livenessSurvey struct {
	notices map[string]notice.Notice
	// unhealthy has the workers that are being stopped for their health. described has the children whose finding names one.
	unhealthy, described map[string]bool
}

func newLivenessSurvey() livenessSurvey {
	return livenessSurvey{notices: map[string]notice.Notice{}, unhealthy: map[string]bool{}, described: map[string]bool{}}
}

// addNotice records a notice about a liveness check, unless there is one about a later run.
func (l *livenessSurvey) addNotice(n notice.Notice) {
	if (n.Kind == notice.Unhealthy || n.Kind == notice.LivenessFailing) && n.Epoch >= l.notices[n.Subject].Epoch {
		l.notices[n.Subject] = n
	}
}

// detailOf returns what a notice of this kind says about the current run of c, or "".
func (l *livenessSurvey) detailOf(c core.Inspected, kind notice.Kind) string {
	if n := l.notices[c.Path()]; n.Kind == kind && n.Epoch == uint64(c.Epoch()) {
		return n.Detail
	}
	return ""
}

// isAboutEarlierRun reports whether the node's last report is about an unhealthy run of c that has been replaced since.
func (l *livenessSurvey) isAboutEarlierRun(c core.Inspected) bool {
	n := l.notices[c.Path()]
	return n.Kind == notice.Unhealthy && n.Epoch != uint64(c.Epoch())
}

// whyUnhealthy returns why the node of c is stopping it for its health, or "", and since when c has not been ready. The
// history has that at once. It does not have it if the check fails after the cluster has decided on a stop,
// so the node's notice counts too.
func (w *treeWalk) whyUnhealthy(c core.Inspected) (reason string, since time.Duration) {
	why, _ := w.whyNotServing(c)
	since = why.since
	if why.notReady != "" || c.Phase() == tree.PhaseStopping {
		for _, d := range slices.Backward(w.decisionHistory(c)) {
			if d.Cause.Kind == tree.CauseAutonomy { // the node has started another process in the same epoch
				break
			}
			if d.Cause.Kind == tree.CauseUnhealthy && d.Epoch == c.Epoch() {
				return d.InWords().Cause.Detail, min(since, d.Time)
			}
		}
	}
	return w.liveness.detailOf(c, notice.Unhealthy), since
}

// checkUnhealthy reports a worker that is being stopped for its health and has not exited yet. It returns nil for other
// workers. A failed readiness check of the same child is the same problem, so that it is not notified twice.
func (w *treeWalk) checkUnhealthy(c core.Inspected) *finding {
	reason, since := w.whyUnhealthy(c)
	if reason == "" {
		return nil
	}
	pool, tolerance := c.Pool(), waitTolerance
	switch {
	case !w.isOutOfService(c):
	case c.Phase() == tree.PhaseStarting: // as in reportUnreadyStart
		since = c.Since()
	default:
		tolerance = outageTolerance
	}
	f := w.addFinding(view.NotReady, pool, view.Watch, since, func(f *finding) { f.Path = pool })
	if !w.serves(pool) {
		f.raiseSeverity(w.severityByAge(max(since, w.lastReadyTimeInPool(pool)), tolerance, view.Watch, view.Act))
	}
	if !w.liveness.described[pool] {
		w.describeUnhealthy(c, reason, f)
	}
	w.liveness.unhealthy[c.Path()], w.liveness.described[pool] = true, true
	return f.addSubject(c.Path())
}

// describeUnhealthy makes c the cause of a finding, in place of any instance that only fails its readiness check.
func (w *treeWalk) describeUnhealthy(c core.Inspected, reason string, f *finding) {
	f.Culprit, f.Node, f.first = c.Path(), c.Node(), c.Path()
	f.singular, f.plural = "is unhealthy, and has not exited yet", "are not ready"
	if w.isOutOfService(c) {
		f.singular, f.Headline = "", describeOutage(c)
	}
	f.Cause, f.Remedies = c.Path()+" is being stopped, because "+reason, []view.Remedy{seeWhyRemedy(c.Path())}
	if program := c.Spec().Program; program.Func == "" { // nothing can kill a function
		shorten := editTreeRemedy("Set a shorter grace", w.name)
		if w.t.IsCompose() {
			shorten = commandRemedy("Set a shorter stop_grace_period in the Compose file and apply the file", "apply", "FILE")
		}
		f.Cause += "; it is killed after its grace of " + textutil.Duration(cmp.Or(program.Grace, tree.DefaultGrace))
		f.Remedies = []view.Remedy{seeLogsRemedy(c.Path()), shorten}
	}
	w.blameUsedChild(c, f)
}

// checkLivenessWarning reports a running worker that fails a liveness check with the severity warning, or during
// a pause.
func (w *treeWalk) checkLivenessWarning(c core.Inspected) {
	result := w.liveness.detailOf(c, notice.LivenessFailing)
	if result == "" {
		return
	}
	f := w.addFinding(view.LivenessFailing, c.Pool(), view.Note, 0, func(f *finding) {
		f.Path, f.Node = c.Pool(), c.Node()
		f.Cause = "the liveness check of " + c.Path() + " fails: " + result + "; with severity: warning or during a pause, nothing is restarted"
		f.singular, f.plural = "fails its liveness check", "fail their liveness check"
		f.addRemedies(seeLogsRemedy(c.Path()), actionRemedy("Restart "+c.Path(), "restart", c.Path()))
	})
	f.addSubject(c.Path()).Affects = append(f.Affects, c.Path())
}
