package node

import (
	"context"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/decide/stoporder"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// This file stops the children when the node stops.

const (
	stopPollInterval = 10 * time.Millisecond
	// postponeInterval is well below the 5 s after which the keeper stops the children itself.
	postponeInterval = time.Second
	// firstPostponeDelay spares the keeper the messages about children that stop at once.
	firstPostponeDelay = 100 * time.Millisecond
)

// stopAllChildren stops all children in the reverse of their start order, each with its grace period. It returns when they
// have exited or when childStopTimeout has passed. The runner kills the rest.
func (n *Node) stopAllChildren() {
	began := time.Now()
	ctx, cancel := context.WithCancel(context.Background())
	var background sync.WaitGroup
	defer background.Wait()
	defer cancel()
	background.Go(func() { n.refreshStopTime(ctx) }) // the unit may have changed since the node started
	background.Go(func() {
		for pause := firstPostponeDelay; n.runner != nil && wait.Sleep(ctx, pause); pause = postponeInterval {
			n.runner.PostponeStops()
		}
	})
	for sequence := n.agent.StopSequence(); ; {
		now := time.Now()
		if n.advanceStop(sequence, began) {
			break
		}
		time.Sleep(stopPollInterval + time.Since(now)) // thousands of children need the processor to exit
	}
	cancel()
	n.storeHost.AwaitMarks()
	n.mirrors.local.Stop() // before the leader learns that the node has stopped, and lets the standbys take over
}

// advanceStop stops the children whose turn has come, and reports whether there is nothing more to wait for.
//
// A function cannot be killed. After its grace period no other child waits for it, and the node waits only until
// wire.UsualStop has passed.
func (n *Node) advanceStop(sequence *stoporder.Sequence, began time.Time) (isOver bool) {
	lives := n.table.Live()
	now := stoporder.Moment{Elapsed: time.Since(began), Limit: n.childStopTimeout(), IsLeaseFailing: n.isLeaseFailing()}
	for _, l := range lives {
		if n.host == nil || !sequence.IsOverdue(l.Ref, now.Elapsed) {
			now.Running = append(now.Running, l.Ref)
		}
	}
	for _, stop := range sequence.Next(now) {
		n.stopChild(stop, began)
	}
	return len(lives) == 0 || now.Elapsed >= now.Limit || len(now.Running) == 0 && now.Elapsed >= wire.UsualStop
}

// isLeaseFailing reports whether a renewal of the node's lease was still unanswered when the next one was due.
func (n *Node) isLeaseFailing() bool {
	age, _ := n.agent.LeaseAge()
	return age > 2*decide.TimesOf(n.settings.Profile).Renew
}

// stopChild stops a child once no connection is on its way to it. began is when the node began to stop.
func (n *Node) stopChild(s stoporder.Stop, began time.Time) {
	stop := func() { n.table.Stop(s.Ref, "the node stops") }
	if n.ports == nil {
		stop()
		return
	}
	n.ports.Shut(s.Ref, func() {
		stop()
		n.runner.Hurry(agent.Key(s.Ref), n.childStopTimeout()-time.Since(began).Truncate(time.Second))
	})
	time.AfterFunc(s.Drain, func() { n.ports.EndDrain(s.Ref) })
}
