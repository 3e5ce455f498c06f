package problems

import (
	"time"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/view"
)

// memoryTolerance is how long starts may wait for memory while no other worker of their tree comes up. Until then, the wait is
// an ordinary part of a deploy.
const memoryTolerance = 5 * time.Minute

// checkWaitForMemory reports a worker whose node holds back its start. It returns nil for other workers.
func (w *treeWalk) checkWaitForMemory(c core.Inspected) *finding {
	if !c.WaitsForMemory() {
		return nil
	}
	severity := w.severityByAge(max(c.Since(), w.progress), memoryTolerance, view.Note, view.Watch)
	f := w.addFinding(view.WaitsForMemory, c.Pool(), severity, c.Since(), func(f *finding) {
		f.Path, f.Node, f.singular, f.plural = c.Pool(), c.Node(), "waits for free memory", "wait for free memory"
		f.Cause = "a node wakes only as many sleeping workers for a deploy as it has memory for; a client still starts a worker at once"
		f.addRemedies(seeWhyRemedy(c.Path()), commandRemedy("See what uses the memory", "top"))
	})
	f.raiseSeverity(severity)
	return f.addSubject(c.Path())
}
