package volume

import (
	"context"
	"maps"
	"os"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/plan"
)

// This file raises the marks of volumes, by which a node notices that a copy was put back to an earlier state.
//
// A mark is raised when a worker starts on the volume, when it exits, and regularly in between. Neither the start nor
// the exit waits for that. The mark is reported once it is on disk, and the leader records it in the log. It is raised
// again only when a plan has that record, so a copy that is behind the log can never catch up by itself.

// markEvery is how often the mark of a volume in use is raised. A return to a snapshot can go unnoticed if it loses no
// more than this.
const markEvery = time.Minute

// markDelay is how long a node collects starts and exits if the cluster has more than fewVolumes. Otherwise each wake and
// each sleep of a named pool would cost a log entry and a plan of its own. The regular marks are not delayed.
const markDelay = 5 * time.Second

// markState is guarded by Manager.mu.
type markState struct {
	wake chan struct{}
	// delayed has the volumes whose use waits for markDelay, which timer measures.
	delayed map[string]bool
	timer   *time.Timer
	// used has the other volumes that were used since their mark was raised. The value counts the uses.
	used map[string]int
	// unrecorded has the marks that are on disk, but not in the plan. It is replaced, never modified.
	unrecorded map[string]diskMark
}

type diskMark struct{ generation, mark uint64 }

func newMarkState() markState {
	return markState{wake: make(chan struct{}, 1), delayed: map[string]bool{}, used: map[string]int{}}
}

// NoteUse says that a worker has just started on these folders, or has exited. It returns at once.
func (m *Manager) NoteUse(paths []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, path := range paths {
		if name := nameOfPath(path); name != "" {
			m.marks.delayed[name] = true
		}
	}
	switch {
	case m.plan == nil || len(m.plan.All) <= fewVolumes:
		m.marks.endDelay()
	case m.marks.timer == nil:
		m.marks.timer = time.AfterFunc(markDelay, m.endMarkDelay)
	}
}

// endMarkDelay makes the marks for all earlier calls of NoteUse due.
func (m *Manager) endMarkDelay() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.marks.endDelay()
}

func (s *markState) endDelay() {
	if s.timer != nil {
		s.timer.Stop()
		s.timer = nil
	}
	for name := range s.delayed { // order-free: only counts
		s.used[name]++
	}
	clear(s.delayed)
	wait.Wake(s.wake)
}

// AwaitMarks waits until the leader has recorded the marks for all earlier calls of NoteUse, or ctx ends.
func (m *Manager) AwaitMarks(ctx context.Context) {
	m.endMarkDelay()
	m.waitUntil(ctx, func() bool { return len(m.marks.used)+len(m.marks.unrecorded) == 0 })
}

// recordedMark returns the mark that the plan has for a generation of a volume, or 0.
func (m *Manager) recordedMark(name string, generation uint64) uint64 {
	if p := m.currentPlan(); p != nil && p.isCurrentHere(name, generation) {
		return p.current(name).Mark
	}
	return 0
}

// runMarker raises the marks that are due, whenever the reconciler has run or a volume was used.
func (m *Manager) runMarker(ctx context.Context) {
	// The rounds follow the wall clock, so that the leader can record the marks of many nodes in one log entry.
	round := time.Now().Truncate(markEvery)
	var tracker focusTracker
	for ctx.Err() == nil {
		var untilNextRound time.Duration
		if p := m.currentPlan(); p != nil {
			if now := time.Now().Truncate(markEvery); p.RecordsMarks && !now.Equal(round) {
				round = now
				m.noteCurrentUse(ctx)
			}
			f, next := tracker.nextFocus(p)
			if err := m.updateMarks(p, f); err == nil {
				tracker = next
			}
			if p.RecordsMarks {
				untilNextRound = max(time.Until(round.Add(markEvery)), time.Millisecond)
			}
		}
		wait.SleepUntilWoken(ctx, m.marks.wake, untilNextRound)
	}
}

func (m *Manager) noteCurrentUse(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, markEvery)
	defer cancel()
	paths, _ := m.cfg.InUse(ctx) // the next round tries again
	m.NoteUse(paths)
	m.endMarkDelay()
}

// updateMarks raises the marks of the volumes that were used or accepted, and reports those that p lacks. It logs its errors.
func (m *Manager) updateMarks(p *indexedPlan, f focus) (failed error) {
	m.mu.Lock()
	used, before := maps.Clone(m.marks.used), m.marks.unrecorded
	m.mu.Unlock()
	after := map[string]diskMark{}
	for _, v := range p.All {
		if !v.Here || !p.RecordsMarks {
			continue
		}
		if _, isUnrecorded := before[v.Name]; !f.has(v.Name) && !isUnrecorded && used[v.Name] == 0 && !v.AcceptsOlder {
			continue
		}
		if known := before[v.Name]; known.generation == v.Generation && known.mark > v.Mark {
			after[v.Name] = known
			delete(used, v.Name) // its turn comes when the leader has recorded the previous mark
			continue
		}
		mark, raised, err := m.raiseMark(v, used[v.Name] > 0)
		if err != nil {
			m.cfg.Log.Warn("cannot raise the mark of a volume", "volume", v.Name, "err", err)
			failed = err
		}
		if err == nil && mark > v.Mark {
			after[v.Name] = diskMark{v.Generation, mark}
		}
		if err == nil && mark > v.Mark && !raised {
			delete(used, v.Name)
		}
	}
	m.mu.Lock()
	maps.DeleteFunc(m.marks.used, func(name string, count int) bool { return used[name] == count })
	m.marks.unrecorded = after
	m.broadcastLocked()
	m.mu.Unlock()
	if !maps.Equal(before, after) {
		m.cfg.Changed()
	}
	return failed
}

// raiseMark gives the copy of a volume the next mark, if the volume was used or an operator has accepted the copy. It
// returns the mark that is on disk, or 0 if the copy is not the current copy.
func (m *Manager) raiseMark(v plan.Volume, used bool) (mark uint64, raised bool, err error) {
	m.diskMu.Lock()
	defer m.diskMu.Unlock()
	home := homeDir(m.cfg.Place.Store, v.Name)
	// The open folder keeps a mirrored volume mounted. Otherwise the new stamp could land in the empty mount point.
	dir, err := os.Open(home)
	if err != nil {
		return 0, false, nil // the reconciler reports the copy as faulty
	}
	defer dir.Close()
	s, fault := m.cfg.Place.currentStamp(v.Name, v.Generation, v.Mark)
	switch {
	case v.AcceptsOlder && isOlderCopyOf(v, s, fault):
		m.cfg.Log.Warn("using an older copy of a volume, which an operator has accepted", "volume", v.Name)
		s.Generation, s.Sealed = v.Generation, 0
		defer wait.Wake(m.wakeReconciler) // it has reported the copy as faulty
	case fault != nil:
		return 0, false, nil
	case s.Mark > v.Mark:
		// The mark may be only in the cache. A sync is not enough, because it can succeed after an earlier sync has failed.
		return s.Mark, false, writeStamp(home, s)
	case !used && !v.AcceptsOlder:
		return s.Mark, false, nil
	}
	s.Mark, s.MarkedAt = v.Mark+1, time.Now().Unix()
	return s.Mark, true, writeStamp(home, s)
}

// isOlderCopyOf reports whether the results of currentStamp describe an earlier state of v, and not of another volume
// that had its name.
func isOlderCopyOf(v plan.Volume, s stamp, fault error) bool {
	return FindingOf(fault) == Older && s.ID == v.ID
}
