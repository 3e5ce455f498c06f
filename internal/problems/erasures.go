package problems

import (
	"cmp"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/wire/storereport"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/view"
)

// erasurePatience is how long an erasure may take before it is a problem although all its places answer.
const erasurePatience = 10 * time.Minute

// checkErasures reports the places that hold up erasures. Each node and each repository gets one finding for each tree.
func (s *survey) checkErasures() {
	for _, e := range s.v.Erasures() {
		if !naming.IsVisible(s.r.Tree, e.Tree()) {
			continue
		}
		for _, w := range volumestatus.ListErasureWaits(s.v, e, s.r.Stores.Erasures) {
			if w.IsUnreachable || s.now-e.Since >= erasurePatience {
				s.reportErasure(e, w)
			}
		}
	}
}

func (s *survey) reportErasure(e fsm.Erasure, w volumestatus.ErasureWait) *finding {
	place := w.Name
	if w.Kind == storereport.PlaceRepository {
		place = "the repository of " + w.Name
	}
	f := s.addFinding(view.ErasureUnfinished, e.Tree()+" in "+place, view.Watch, e.Since, func(f *finding) {
		f.Path, f.Headline = e.Tree(), place+" may still have erased data of "+e.Subject()
		f.Cause, f.erasure = cmp.Or(w.Why, "it is still being cleared")+"; the erasure continues by itself", e.Number
		switch {
		case w.Kind == storereport.PlaceRepository:
			f.addRemedies(commandRemedy("Make the repository work again; this command tries to read it", "volumes backups"))
		case s.isLost(w.ID):
			f.Node, f.lostHolder = w.ID, w.ID
			f.addRemedies(s.returnRemedy(w.ID, w.Name), commandRemedy("If its disk is destroyed or wiped, remove it from the cluster", "leave", w.Name))
		default:
			f.Node = w.ID
			f.addRemedies(commandRemedy("Check the disk: run this on "+w.Name, "doctor"))
		}
	})
	if f.erasure != e.Number {
		f.Headline = place + " may still have data of several erasures, such as " + e.Subject()
	}
	return f
}

// checkErasureWait reports a new instance that does not start, because its node has yet to erase the logs of an earlier one.
func (w *treeWalk) checkErasureWait(c core.Inspected) *finding {
	e, isPending := w.v.FindLogErasure(c.Path(), c.Node())
	if !isPending || w.now-c.Since() < waitTolerance {
		return nil
	}
	for _, wait := range volumestatus.ListErasureWaits(w.v, e, w.r.Stores.Erasures) {
		if wait.Kind == storereport.PlaceLogs && wait.ID == c.Node() {
			f := w.reportErasure(e, wait)
			f.raiseSeverity(view.Act)
			return f
		}
	}
	return nil
}
