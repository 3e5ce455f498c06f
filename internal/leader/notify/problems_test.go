package notify

import (
	"fmt"
	"testing"
	"time"

	"github.com/selfware/selfware/view"
)

func newWarning(kind view.Kind) view.Problem {
	return view.Problem{ID: string(kind), Kind: kind, Node: "n3", Severity: view.Watch, PostAfter: time.Minute}
}

func TestWarningIsPostedOnceAfterAMinute(t *testing.T) {
	w, lost := newWorld(t, JSON), newWarning(view.NodeLost)
	w.pass(time.Minute, "", "", lost)
	w.pass(checkInterval, "", "")
	w.pass(time.Minute, "", "", lost)
	w.pass(checkInterval, "", "+node_lost", lost)
	w.restart(2)
	w.pass(time.Hour, "", "", lost)
	lost.PostAfter = 0 // somebody has drained it
	w.pass(time.Hour, "", "", lost)
	w.pass(time.Minute, "", "-node_lost")
	w.pass(time.Hour, "", "", lost)
}

func TestWarningIsPostedAgainWhenItBecomesCritical(t *testing.T) {
	w, disk := newWorld(t, JSON), newWarning(view.NodeDegraded)
	w.pass(time.Hour, "", "+node_degraded", disk)
	w.restart(2)
	w.pass(time.Hour, "node_degraded", "+node_degraded")
	w.pass(resolveAfter/2, "", "", disk)
	w.pass(time.Hour, "node_degraded", "")
	w.pass(time.Hour, "", "", disk)
	w.pass(time.Hour, "node_degraded", "+node_degraded")
	disk.PostAfter = 0 // the disk has room, but the clock has jumped
	w.pass(time.Minute, "", "-node_degraded", disk)
}

func TestMirrorIsResolvedOnlyWhenItIsProtected(t *testing.T) {
	w, mirror := newWorld(t, JSON), newWarning(view.VolumeUnprotected)
	catchingUp := mirror
	catchingUp.Severity = view.Note
	w.pass(time.Hour, "", "", catchingUp)
	w.pass(time.Hour, "", "+volume_unprotected", mirror)
	w.pass(time.Hour, "", "+node_lost", newWarning(view.NodeLost))
	w.pass(time.Hour, "", "-node_lost", catchingUp)
	var fullList []view.Problem
	for i := range view.MaxProblems {
		fullList = append(fullList, newWarning(view.Kind(fmt.Sprint(i))))
	}
	w.pass(2*resolveAfter, "", "", fullList...)
	w.pass(time.Minute, "", "-volume_unprotected")
}
