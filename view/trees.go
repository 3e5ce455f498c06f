package view

import (
	"slices"
	"time"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// walk is the part of a survey that is about one tree.
type walk struct {
	*survey
	t    *supervisor.Tree
	name string
	// causes are the findings that keep workers of this tree from running.
	causes []*finding
	// halted is its update, if a failure has halted that.
	halted *finding
	// shut: it waits for other trees, because of awaited.
	shut    bool
	awaited *finding
	// progress is when a worker here, or in a tree before this one, has last come up or to rest.
	progress time.Duration
	// underWay are the workers that start or stop and have no fault of their own.
	underWay []member
	refusals map[ask]string
}

// scope is what holds for the children of a supervisor.
type scope struct {
	// reset is when an operator last reset it, or one above.
	reset time.Duration
	// backoff is how long they waited when it was last restarted.
	backoff time.Duration
	// group is the topmost supervisor above whose children wait for each other, or restart together now.
	group *group
}

// group has the worst reason why a worker holds up others.
type group struct{ obstacle *finding }

func (g *group) heldUpBy(f *finding) {
	if g != nil && (g.obstacle == nil || f.Severity.rank() < g.obstacle.Severity.rank()) {
		g.obstacle = f
	}
}

type member struct {
	supervisor.Inspected
	group *group
}

// tree finds what is wrong with a tree, after those that it comes after. It returns nil if there is no such
// tree for this reader.
func (s *survey) tree(name string) *walk {
	t := s.v.Tree(name)
	if w := s.walks[name]; w != nil || t == nil || !within(s.r.Tree, name) {
		return w
	}
	w := &walk{survey: s, t: t, name: name, shut: len(t.WaitsFor()) > 0}
	s.walks[name] = w
	for _, path := range t.Spec().After {
		if before := s.tree(tree.TreeName(path)); before != nil {
			w.progress = max(w.progress, before.progress)
		}
	}
	w.update()
	w.supervisor(t.Root(), scope{backoff: t.Spec().RetryAfter})
	w.explainUnderWay()
	return w
}

// decisions returns the history of a child, until the next call.
func (w *walk) decisions(c supervisor.Inspected) []tree.Decision {
	w.history = w.t.Decisions(c, w.history[:0])
	return w.history
}

// last returns the newest decision about a child with one of these verdicts; it is zero if there is none.
func (w *walk) last(c supervisor.Inspected, verdicts ...tree.Verdict) tree.Decision {
	for _, d := range slices.Backward(w.decisions(c)) {
		if slices.Contains(verdicts, d.Verdict) {
			return d
		}
	}
	return tree.Decision{}
}

func (w *walk) supervisor(c supervisor.Inspected, in scope) {
	if p := c.OwnPause(); p != nil {
		w.paused(p)
	}
	in.reset = max(in.reset, w.last(c, tree.VerdictReset).Time)
	restart := w.last(c, tree.VerdictRestart)
	in.backoff = max(in.backoff, restart.Delay)
	if c.Phase() == tree.PhaseFailed {
		w.failedSupervisor(c, in)
		return
	}
	if in.group == nil && (c.Ordered() || restart.Time > 0 && w.now <= restart.Time+restart.Delay+shortRun) {
		in.group = new(group)
	}
	before := len(w.findings)
	for i := range c.Len() {
		if child := c.Child(i); child.Worker() {
			w.worker(child, in)
		} else {
			w.supervisor(child, in)
		}
	}
	if len(w.findings) == before && c.Phase() == "" {
		w.supervisorBudget(c)
	}
}

func (w *walk) worker(c supervisor.Inspected, in scope) {
	if p := c.OwnPause(); p != nil {
		w.paused(p)
	}
	if c.Spec().Job != nil {
		w.job(c, in)
	}
	if c.Wanted() {
		w.Children++
	}
	switch c.Phase() {
	case tree.PhasePending, tree.PhaseStarting, tree.PhaseStopping:
		w.unsettled(c, in)
		return
	case tree.PhaseRunning:
		w.running(c, in)
	case tree.PhaseFailed:
		w.down(c, w.failedWorker(c))
	case tree.PhasePaused:
		f := w.pausedWorker(c)
		f.raise(Watch)
		w.down(c, f)
	}
	w.progress = max(w.progress, c.Since())
}

func (w *walk) running(c supervisor.Inspected, in scope) {
	w.reserve(c)
	f := w.absent[c.Node()]
	if f != nil && w.isLost(c.Node()) { // it is exclusive, and may not start elsewhere yet
		w.down(c, w.waitsForLost(c, f))
		return
	}
	w.Running++
	w.readiness(c)
	if f == nil {
		f = w.crashes(c, in)
	}
	if f != nil {
		f.Affects = append(f.Affects, c.Path())
	}
}

// down counts a worker that does not run, if it should.
func (w *walk) down(c supervisor.Inspected, f *finding) {
	if f.Affects = append(f.Affects, c.Path()); c.Wanted() {
		f.Down++
	}
	if n := len(w.causes); n == 0 || w.causes[n-1] != f {
		w.causes = append(w.causes, f)
	}
}

func (w *walk) paused(p *tree.PauseStatus) *finding {
	return w.find(Paused, p.Path, w.after(p.Since, forgotten, Note, Watch), p.Since, func(f *finding) {
		f.Path, f.Headline, f.Cause = p.Path, p.Path+" is paused, so nothing restarts there", pausedBy(p.By, p.Why)
		f.advise(offer("Resume "+p.Path, "resume", p.Path))
	})
}

func (w *walk) pausedWorker(c supervisor.Inspected) *finding {
	switch p := c.Paused(); {
	case p == nil:
	case p.Node == "":
		return w.paused(p)
	default:
		if n, err := w.v.Node(p.Node); err == nil && n.Paused != nil {
			return w.maintenance(n)
		}
	}
	return w.starting(c)
}
