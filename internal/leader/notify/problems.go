package notify

import (
	"time"

	"github.com/selfware/selfware/view"
)

// postDelay returns how long a problem must be listed before it is posted, or 0 if it is not posted.
func postDelay(p *view.Problem) time.Duration {
	switch p.Severity {
	case view.Act:
		return fireAfter
	case view.Watch:
		return p.PostAfter
	}
	return 0
}

// problemIndex is what a list of problems says about the alerts that are firing.
type problemIndex struct {
	lasting   map[string]bool // by alert id
	lostNodes map[string]bool // by name
	// mayOmitWarnings is true if the list may have had no room for all warnings that are posted.
	mayOmitWarnings bool
}

func indexProblems(problems []view.Problem) problemIndex {
	index := problemIndex{lasting: make(map[string]bool), lostNodes: make(map[string]bool)}
	for i := range problems {
		p := &problems[i]
		isLostNode := p.Kind == view.NodeLost || p.Kind == view.NoMargin
		if isLostNode {
			index.lostNodes[p.Node] = true
		}
		// Pausing a lost node does not bring it back, and a standby that is catching up protects nothing yet.
		if p.Severity == view.Act || isLostNode || p.PostAfter > 0 {
			index.lasting[alertID(p)] = true
		}
	}
	index.mayOmitWarnings = len(problems) >= view.MaxProblems && postDelay(&problems[len(problems)-1]) > 0
	return index
}

// showsEndOf reports whether the problem of an alert is over, rather than only missing from the list.
func (x problemIndex) showsEndOf(a *Alert) bool {
	if x.lasting[a.ID] {
		return false
	}
	switch view.Kind(a.Kind) {
	case view.NodeLost, view.NoMargin, view.NodeDegraded, view.VolumeUnprotected, view.VolumeNearlyFull, view.BackupOverdue, view.BackupFailed:
		// The problems of a node's disks and volumes are not listed while the node is lost.
		return !x.lostNodes[a.Node] && !x.mayOmitWarnings
	}
	return true
}
