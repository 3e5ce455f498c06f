package problems

import (
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/view"
)

// This file decides which warnings are posted. They are the warnings after which one more fault means an outage or lost data.

// postWarningAfter is how long such a warning must last.
const postWarningAfter = time.Minute

// postDelayOf returns Problem.PostAfter for a finding.
func (s *survey) postDelayOf(f *finding) time.Duration {
	switch f.Kind {
	case view.NodeLost, view.NoMargin:
		return s.postDelayOfLostNode(s.v.Roster().Node(f.Node))
	case view.VolumeUnprotected, view.VolumeNearlyFull, view.BackupOverdue, view.BackupFailed: // a failed backup is not also listed as overdue
		return postWarningAfter
	case view.NodeDegraded:
		if f.isShortOfRoom {
			return postWarningAfter
		}
	}
	return 0
}

func (s *survey) postDelayOfLostNode(n *fsm.Node) time.Duration {
	switch {
	case n == nil || n.Paused != nil || n.Draining:
		return 0
	case n.State == fsm.NodeDown && s.now-n.Since >= postWarningAfter:
		return time.Second // a new leader does not wait for another minute
	}
	return postWarningAfter
}

// movePostedFirst reorders warnings that do not all fit into the list, so that other warnings cannot hide an alert.
func movePostedFirst(warnings []*finding) []*finding {
	var posted, others []*finding
	for _, f := range warnings {
		if f.PostAfter > 0 {
			posted = append(posted, f)
		} else {
			others = append(others, f)
		}
	}
	return append(posted, others...)
}
