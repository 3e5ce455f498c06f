package keeper

import (
	"cmp"
	"encoding/json"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// When the node stops, the agent stops the children, each as its spec says. The keeper watches that, and
// stops them itself if the agent has exited or hangs.

const (
	// agentReactionTime is how long an agent may take to stop the first child, or to postpone the stops
	// again. After that, the keeper stops all children.
	agentReactionTime = 5 * time.Second
	// agentExitTime is how long an agent may take to exit after its last child has exited. An agent that
	// has not even stopped the children gets only stuckAgentExitTime.
	agentExitTime      = 12 * time.Second
	stuckAgentExitTime = 2 * time.Second
	// stopPollInterval is how often the keeper checks the progress of the stop.
	stopPollInterval = time.Second
)

// stopProgress is the progress of the node's stop.
type stopProgress struct {
	began    time.Duration // a wire.BootTime; 0 = the node is not stopping
	empty    time.Duration // roughly since when no child is left, or none should be left
	byKeeper bool          // the agent has not stopped the children, so the keeper stops them
	over     bool          // the remaining processes do not exit even after SIGKILL
}

// beginStop begins to stop the node.
func (k *Keeper) beginStop() {
	if k.ending {
		return
	}
	k.ending = true
	k.stop.began = wire.BootTime()
	k.stop.empty = k.stop.began
	k.manager.notifyStopping()
	k.procs.signalAgent(unix.SIGTERM)
	k.advanceStop()
}

// knownStopTime returns how long the children may take to exit, whatever their grace. It returns 0 if
// only the agent can find that out.
func (k *Keeper) knownStopTime() time.Duration {
	if k.cfg.StopTime == 0 && k.manager.canExtendTimeout() {
		return wire.Forever
	}
	return k.cfg.StopTime
}

func (k *Keeper) stopTime() time.Duration {
	k.procs.lock()
	defer k.procs.mu.Unlock()
	return cmp.Or(k.knownStopTime(), k.procs.stopTime, wire.UsualStop)
}

// advanceStop does what is due while the node stops, and sets the timer for the next check.
func (k *Keeper) advanceStop() {
	now := wire.BootTime()
	all := k.stopTime()
	children := k.procs.stopSettings()
	agent := k.procs.signalAgent(0)
	if !k.stop.byKeeper && len(children) > 0 && (!agent || now >= k.stop.began+agentReactionTime && k.stop.isIgnoredByAgent(children)) {
		k.stop.byKeeper = true
		k.log.Warn("the agent has not stopped the children, so the keeper stops them", "children", len(children))
	}
	last, next := k.stop.empty, stopPollInterval // last: when all children must have ended
	for c, e := range children {
		if k.stop.byKeeper && e.StopAt == 0 {
			e.StopAt = k.sendStopSignalOnce(c, e)
		}
		end := min(cmp.Or(e.StopAt, e.HookUntil, k.stop.began+agentReactionTime)+e.Grace, k.stop.began+all)
		last = max(last, end)
		switch {
		case !k.stop.byKeeper: // the agent kills children that are late
		case now >= end:
			k.killOverdueChild(c, e)
		default:
			next = min(next, end-now)
		}
	}
	if len(children) > 0 {
		k.stop.empty = min(now, last)
	}
	patience := agentExitTime
	if k.stop.byKeeper {
		patience = stuckAgentExitTime
	}
	switch {
	case agent && now >= last+patience:
		k.log.Warn("the agent did not exit in time; killing it")
		k.procs.signalAgent(unix.SIGKILL)
	case !agent && now >= last+killTimeout:
		k.stop.over = true
		wait.Wake(k.wake)
	}
	k.manager.extendStopTimeout(last - now + agentExitTime + killTimeout)
	k.due.Reset(next)
}

// isIgnoredByAgent reports whether there are children to stop, and the agent has stopped none yet or no longer postpones
// their stops.
func (s *stopProgress) isIgnoredByAgent(children map[*proc]wire.Ending) bool {
	var postponedAt time.Duration
	hasStopped, left := false, false
	for _, e := range children {
		hasStopped = hasStopped || e.StopAt >= s.began
		left = left || e.StopAt == 0 && e.HookUntil == 0
		postponedAt = max(postponedAt, e.PostponedAt)
	}
	if postponedAt != 0 {
		return wire.BootTime() >= postponedAt+agentReactionTime
	}
	return left && !hasStopped
}

// sendStopSignalOnce sends a child its stop signal unless the keeper has sent it before, and returns
// when it was sent.
func (k *Keeper) sendStopSignalOnce(c *proc, e wire.Ending) time.Duration {
	k.procs.lock()
	defer k.procs.mu.Unlock()
	if c.stopSentAt == 0 {
		k.signalChild(c, wire.Stop, e.StopSig)
		c.stopSentAt = wire.BootTime()
	}
	return c.stopSentAt
}

// killOverdueChild kills a child that has not exited in time.
func (k *Keeper) killOverdueChild(c *proc, e wire.Ending) {
	if !c.killLogged {
		c.killLogged = true
		k.warnOfKill("killing a child that did not exit in time", e)
	}
	k.procs.lock()
	defer k.procs.mu.Unlock()
	k.signalChild(c, wire.Signal, unix.SIGKILL)
}

func (k *Keeper) warnOfKill(why string, e wire.Ending) {
	after := wire.BootTime() - cmp.Or(e.StopAt, k.stop.began)
	k.log.Warn(why, "path", e.Name, "grace", e.Grace, "after", after.Round(time.Millisecond))
}

// stopSettings returns how each remaining process is to be stopped. Notes may be long, so they are
// parsed without holding mu.
func (l *processTable) stopSettings() map[*proc]wire.Ending {
	l.lock()
	all := make(map[*proc]wire.Ending, len(l.byPID))
	notes := make(map[*proc][]byte, len(l.byPID))
	for _, c := range l.byPID {
		notes[c] = c.note
	}
	l.mu.Unlock()
	for c, note := range notes {
		all[c] = parseStopSettings(c.key, note)
	}
	return all
}

func parseStopSettings(key string, note []byte) wire.Ending {
	e := wire.Ending{Name: key}
	if json.Unmarshal(note, &e) != nil || e.StopSig == 0 {
		e.StopSig, e.Grace = unix.SIGTERM, wire.UsualStop
	}
	return e
}
