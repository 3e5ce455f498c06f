package local

import (
	"cmp"
	"errors"
	"time"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// This file notices on the home that a catch-up or a move makes no progress. The leader then gives it up.

// movePatience is how long the home tries to release a volume for a move, while the volume's workers are down.
const movePatience = 5 * time.Second

// progress is what the home has seen of its standby and its move. The zero value has seen nothing.
type progress struct {
	// advancedAt is when the standby of pair last made progress. It is zero while none is expected.
	advancedAt time.Time
	pair       uint64
	unsynced   int64
	// move is the last steps.Task.Move, and movingSince is when that changed.
	move        uint64
	movingSince time.Time
}

// observe records the state of a device, which has unsynced bytes that its peer lacks.
func (p *progress) observe(t steps.Task, l steps.Local, unsynced int64, now time.Time) {
	servesCurrentCopy := t.IsHome && l.IsMounted && l.Disk == steps.UpToDate && !l.IsFrozen
	switch {
	case !servesCurrentCopy || t.Standby == "" || t.Sync == record.InSync:
		p.advancedAt = time.Time{}
	case p.advancedAt.IsZero() || p.pair != t.Pair || unsynced < p.unsynced:
		p.advancedAt = now
	}
	if p.move != t.Move {
		p.movingSince = now
	}
	p.pair, p.unsynced, p.move = t.Pair, unsynced, t.Move
}

func (p *progress) stallAt(now time.Time) steps.Stall {
	if p.advancedAt.IsZero() {
		return steps.Stall{}
	}
	return steps.Stall{Pair: p.pair, Minutes: int(now.Sub(p.advancedAt) / time.Minute)}
}

// reportProgress adds a stalled standby and a blocked move to a report.
func (w *imageLoop) reportProgress(r *steps.Report) {
	r.Stall = w.progress.stallAt(time.Now())
	err := cmp.Or(w.stepRetry.err, w.operationRetry.err)
	if w.progress.move == 0 || err == nil || errors.As(err, new(leaderError)) || time.Since(w.progress.movingSince) < movePatience {
		return
	}
	r.BlockedMove = w.progress.move
	if users := w.device.DescribeUsers(w.folder); users != "" {
		r.Fault = "cannot unmount " + w.state.Volume + ", because it is in use by " + users
	}
}
