package node

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/decide"
)

// In a handover, such as an upgrade, this process ends and the children keep running for the next
// agent. Nobody renews the node's lease between the two agents, and exclusive children are killed when
// it runs out. So a handover has three steps:
//
//  1. The parts that the agent does not need end, such as the API and the notifier. The agent keeps
//     renewing the lease meanwhile.
//  2. The agent ends, once its lease is fresh.
//  3. The other parts end: a leader transfers its leadership, and the stores are closed. If that takes
//     too long, the process exits without waiting. To the next agent this is like a crash, which every
//     part must survive anyway.

const (
	agentPart = "agent"
	// prepareTimeout limits the time before the agent ends. The keeper kills the process after 10 s.
	prepareTimeout = 4 * time.Second
	// leasePollInterval is how often a handover checks whether the lease was renewed.
	leasePollInterval = 10 * time.Millisecond
)

// handover ends the parts of a node for the next agent.
type handover struct {
	times    decide.Times
	log      *slog.Logger
	leaseAge func() (age time.Duration, needed bool)
	close    func() error // called when all parts have ended
}

func (n *Node) newHandover() handover {
	return handover{times: decide.TimesOf(n.settings.Profile), log: n.log, leaseAge: n.agent.LeaseAge, close: n.close}
}

// run ends the parts, and returns the errors of those that failed.
func (h handover) run(all *partGroup) error {
	if all.joinedErrors() == nil { // after a failure, the agent may be unable to renew the lease
		h.endEarlyParts(all)
	}
	agent := all.parts[slices.IndexFunc(all.parts, func(p startedPart) bool { return p.name == agentPart })]
	agent.cancel()
	<-agent.done // it waits at most a second for the leader
	h.endRemainingParts(all)
	return all.joinedErrors()
}

// endEarlyParts ends the early parts and then waits for a fresh lease, for at most prepareTimeout in
// all.
func (h handover) endEarlyParts(all *partGroup) {
	ctx, cancel := context.WithTimeout(context.Background(), prepareTimeout)
	defer cancel()
	for _, p := range all.cancelEarlyParts() {
		p.waitUntilDone(ctx) // endRemainingParts logs a part that is still running
	}
	poll := time.NewTicker(leasePollInterval)
	defer poll.Stop()
	for !h.leaseIsFresh() && all.joinedErrors() == nil {
		select {
		case <-poll.C:
		case <-ctx.Done():
			h.log.Warn("handing over although the lease was not renewed; exclusive children may be restarted")
			return
		}
	}
}

// leaseIsFresh reports whether the next agent would get nearly all of the lease, or needs none. The lease
// is old during an election, and just after an earlier handover.
func (h handover) leaseIsFresh() bool {
	age, needed := h.leaseAge()
	return !needed || age <= h.times.Renew*3/2
}

// finishTimeout returns how long the process may keep running after its agent has ended. The next agent
// needs most of the lease to start and to find a leader. With or without exclusive children, it has to be
// back before the leader declares the node lost.
func (h handover) finishTimeout() time.Duration {
	if _, needed := h.leaseAge(); needed {
		return min(h.times.Fence/4, h.times.Return/2)
	}
	return h.times.Return / 2
}

// endRemainingParts ends all parts that still run and closes the node's files and ports. It waits for at
// most finishTimeout.
func (h handover) endRemainingParts(all *partGroup) {
	limit := h.finishTimeout()
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	early := all.cancelEarlyParts()
	// A slow early part must not keep the leadership from being transferred, so those are awaited last.
	order := slices.DeleteFunc(slices.Clone(all.parts), func(p startedPart) bool { return p.early })
	slices.Reverse(order)
	var slow []string
	for _, p := range append(order, early...) {
		p.cancel()
		if !p.waitUntilDone(ctx) {
			slow = append(slow, p.name)
		}
	}
	if len(slow) > 0 {
		h.log.Warn("handing over without waiting for parts that have not ended", "parts", slow, "waited", limit)
		return
	}
	closing := all.startPart(ctx, part{name: "close", run: func(context.Context) error { return h.close() }})
	defer closing.cancel()
	if !closing.waitUntilDone(ctx) {
		h.log.Warn("handing over without waiting for the node's files to be closed", "waited", limit)
	}
}

// cancelEarlyParts asks all early parts to end, and returns them.
func (all *partGroup) cancelEarlyParts() (early []startedPart) {
	for _, p := range all.parts {
		if p.early {
			p.cancel()
			early = append(early, p)
		}
	}
	return early
}

// waitUntilDone waits until the part or ctx has ended, and reports whether the part has ended.
func (p startedPart) waitUntilDone(ctx context.Context) bool {
	select {
	case <-p.done:
	case <-ctx.Done():
	}
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}
