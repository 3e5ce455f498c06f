package keeper

import (
	"cmp"
	"encoding/json"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/wire"
)

// When the node stops, the agent stops the children, each as its spec says. The keeper watches that,
// and does it itself if the agent has ended or stands still.

const (
	// heedTime is how long an agent may take until it stops the first child. Then the keeper stops all.
	heedTime = 5 * time.Second
	// farewell is how long an agent may take to end when its last child has. One that has not even
	// stopped the children gets hopeless.
	farewell = 12 * time.Second
	hopeless = 2 * time.Second
	// stopStep is how often the keeper looks.
	stopStep = time.Second
)

// stop is how the node ends.
type stop struct {
	began time.Duration // of wire.BootTime; 0: it does not end
	empty time.Duration // since when there is no child, about; or since when there should be none
	alone bool          // the keeper stops the children, since the agent does not
	over  bool          // what is left does not even end by SIGKILL
}

// quit begins to stop the node.
func (k *Keeper) quit() {
	if k.ending {
		return
	}
	k.ending = true
	k.stop.began = wire.BootTime()
	k.stop.empty = k.stop.began
	k.manager.isStopping()
	k.procs.signalAgent(unix.SIGTERM)
	k.watchStop()
}

// knownStopTime is how long the children may take to end, whatever their grace. 0: only the agent can
// find out.
func (k *Keeper) knownStopTime() time.Duration {
	if k.cfg.StopTime == 0 && k.manager.waits() {
		return wire.Forever
	}
	return k.cfg.StopTime
}

func (k *Keeper) stopTime() time.Duration {
	k.procs.lock()
	defer k.procs.mu.Unlock()
	return cmp.Or(k.knownStopTime(), k.procs.stopTime, wire.UsualStop)
}

// watchStop does what is due while the node stops, and sets the time for the next look.
func (k *Keeper) watchStop() {
	now := wire.BootTime()
	all := k.stopTime()
	children := k.procs.endings()
	agent := k.procs.signalAgent(0)
	if !k.stop.alone && len(children) > 0 && (!agent || now >= k.stop.began+heedTime && k.stop.isIgnored(children)) {
		k.stop.alone = true
		k.log.Warn("the keeper stops the children, since the agent does not", "children", len(children))
	}
	last, next := k.stop.empty, stopStep // last: when all children must have ended
	for c, e := range children {
		if k.stop.alone && e.StopAt == 0 {
			e.StopAt = k.ask(c, e)
		}
		end := min(cmp.Or(e.StopAt, e.HookUntil, k.stop.began+heedTime)+e.Grace, k.stop.began+all)
		last = max(last, end)
		switch {
		case !k.stop.alone: // the agent kills those that are late
		case now >= end:
			k.giveUp(c, e)
		default:
			next = min(next, end-now)
		}
	}
	if len(children) > 0 {
		k.stop.empty = min(now, last)
	}
	patience := farewell
	if k.stop.alone {
		patience = hopeless
	}
	switch {
	case agent && now >= last+patience:
		k.log.Warn("the agent does not end in time; killing it")
		k.procs.signalAgent(unix.SIGKILL)
	case !agent && now >= last+killTime:
		k.stop.over = true
		poke(k.wake)
	}
	k.manager.isStoppingFor(last - now + farewell + killTime)
	k.due.Reset(next)
}

// isIgnored tells whether an agent has stopped no child yet, though there are some to stop.
func (s *stop) isIgnored(children map[*proc]wire.Ending) bool {
	left := false
	for _, e := range children {
		if e.StopAt >= s.began {
			return false
		}
		left = left || e.StopAt == 0 && e.HookUntil == 0
	}
	return left
}

// ask sends a child its stop signal, and returns when it got it.
func (k *Keeper) ask(c *proc, e wire.Ending) time.Duration {
	k.procs.lock()
	defer k.procs.mu.Unlock()
	if c.asked == 0 {
		k.signal(c, wire.Stop, e.StopSig)
		c.asked = wire.BootTime()
	}
	return c.asked
}

// giveUp kills a child that has not ended in its time.
func (k *Keeper) giveUp(c *proc, e wire.Ending) {
	if !c.late {
		c.late = true
		k.warnOfKill("killing a child that has not ended in time", e)
	}
	k.procs.lock()
	defer k.procs.mu.Unlock()
	k.signal(c, wire.Signal, unix.SIGKILL)
}

func (k *Keeper) warnOfKill(why string, e wire.Ending) {
	after := wire.BootTime() - cmp.Or(e.StopAt, k.stop.began)
	k.log.Warn(why, "path", e.Name, "grace", e.Grace, "after", after.Round(time.Millisecond))
}

// endings returns how each process that is left is to end. Notes may be long, so they are read
// without mu.
func (l *procs) endings() map[*proc]wire.Ending {
	l.lock()
	all := make(map[*proc]wire.Ending, len(l.byPID))
	notes := make(map[*proc][]byte, len(l.byPID))
	for _, c := range l.byPID {
		notes[c] = c.note
	}
	l.mu.Unlock()
	for c, note := range notes {
		all[c] = endingOf(c.key, note)
	}
	return all
}

func endingOf(key string, note []byte) wire.Ending {
	e := wire.Ending{Name: key}
	if json.Unmarshal(note, &e) != nil || e.StopSig == 0 {
		e.StopSig, e.Grace = unix.SIGTERM, wire.UsualStop
	}
	return e
}
