package view

import (
	"time"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// readiness lists a worker that runs and is no longer ready. Nothing restarts it, and its ports take no connections.
func (w *walk) readiness(c supervisor.Inspected) {
	r, is := w.unready[c.Path()]
	if !is {
		return
	}
	f := w.find(NotReady, c.Pool(), Watch, w.readyUntil(c), func(f *finding) {
		f.Path, f.Node, f.Cause = c.Pool(), c.Node(), "the readiness check of "+c.Path()+" fails: "+r.NotReady
		f.does, f.do = "runs, but is not ready", "run, but are not ready"
		f.advise(seeLogs(c.Path()), offer("Restart "+c.Path(), "restart", c.Path()))
		f.raise(w.after(w.anyReadyUntil(c.Pool()), patience, Watch, Act))
	})
	f.has(c.Path()).Affects = append(f.Affects, c.Path())
}

// readyUntil returns when a running worker was last ready. A report may be of the run before.
func (w *walk) readyUntil(c supervisor.Inspected) time.Duration {
	return max(c.Since(), w.now-w.unready[c.Path()].NotReadyFor)
}

func (w *walk) anyReadyUntil(pool string) (last time.Duration) {
	all, _ := w.t.Find(pool)
	for c := range all.All() {
		if c.Worker() && c.Phase() == tree.PhaseRunning {
			last = max(last, w.readyUntil(c))
		}
	}
	return last
}
