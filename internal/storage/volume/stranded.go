package volume

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/notice"
)

// This file reports the stranded copies, which only the user deletes.

// strandedPoll is how often a node with stranded copies looks whether the user has deleted them.
const strandedPoll = 5 * time.Second

// strandedState is guarded by Manager.mu.
type strandedState struct {
	wake chan struct{}
	// notices is replaced, never modified.
	notices []notice.Notice
}

// runStrandedReporter lists the stranded copies whenever the reconciler has run, and while there are any.
func (m *Manager) runStrandedReporter(ctx context.Context) {
	sizes := map[string]int64{} // by folder; a stranded copy does not change
	for ctx.Err() == nil {
		notices := m.cfg.Place.listStranded(sizes)
		m.mu.Lock()
		changed := !slices.Equal(notices, m.stranded.notices)
		m.stranded.notices = notices
		m.mu.Unlock()
		if changed {
			m.cfg.Changed()
		}
		isUnmeasured := func(n notice.Notice) bool { _, isKnown := sizes[n.Detail]; return !isKnown }
		if i := slices.IndexFunc(notices, isUnmeasured); i >= 0 {
			m.cfg.InBackground(func() { sizes[notices[i].Detail] = DiskUsage(ctx, notices[i].Detail) })
		} else if len(notices) > 0 {
			wait.SleepUntilWoken(ctx, m.stranded.wake, strandedPoll)
		} else {
			clear(sizes)
			wait.SleepUntilWoken(ctx, m.stranded.wake, 0)
		}
	}
}

// listStranded returns a notice for each stranded copy of this node, the newest first.
func (p Place) listStranded(sizes map[string]int64) (notices []notice.Notice) {
	for _, c := range slices.Backward(p.listRetired()) {
		if !c.isStranded() {
			continue
		}
		if s, err := readStamp(c.dir); err == nil && p.owns(s) {
			data := filepath.Join(c.dir, dataFolder)
			notices = append(notices, notice.Notice{
				Kind: notice.StrandedDataKept, Subject: c.name, Since: time.Unix(int64(c.number), 0).UTC(), Detail: data, Bytes: sizes[data],
			})
		}
	}
	return notices
}
