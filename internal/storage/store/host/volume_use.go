package host

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

// This file tells the store when children start and exit on volumes, so that it raises the marks of those volumes.

const (
	// useTimeout is how long the store may take to accept the news.
	useTimeout = 10 * time.Second
	// lastMarksTimeout is how long a node that stops waits for the leader to record its marks.
	lastMarksTimeout = time.Second
)

// usedVolumes collects the paths of the volumes that the store has not been notified of.
type usedVolumes struct {
	wake chan struct{}
	// sending is held from taking the paths until the store has them.
	sending sync.Mutex

	mu    sync.Mutex
	paths map[string]bool // nil until a volume is used
}

// NoteUse implements claim.Store.
func (h *Host) NoteUse(paths []string) {
	h.used.mu.Lock()
	defer h.used.mu.Unlock()
	if h.used.paths == nil {
		h.used.paths = make(map[string]bool)
	}
	for _, path := range paths {
		h.used.paths[path] = true
	}
	wait.Wake(h.used.wake)
}

// AwaitMarks waits briefly until the leader has recorded that the children have exited. A node calls it before it stops.
// Then every snapshot from before the stop counts as an older copy.
func (h *Host) AwaitMarks() {
	ctx, cancel := context.WithTimeout(context.Background(), lastMarksTimeout)
	defer cancel()
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		_ = h.sendUsedVolumes(ctx, true) // without a leader, the marks are recorded after the next start
	}()
	select {
	case <-sent:
	case <-ctx.Done():
	}
}

// followVolumeUse passes on what NoteUse collects, until ctx ends.
func (h *Host) followVolumeUse(ctx context.Context) {
	for {
		select {
		case <-h.used.wake:
		case <-ctx.Done():
			return
		}
		sending, cancel := context.WithTimeout(ctx, useTimeout)
		err := h.sendUsedVolumes(sending, false)
		cancel()
		if err != nil {
			wait.Sleep(ctx, failurePause)
		}
	}
}

// sendUsedVolumes sends the collected paths to the store. If that fails, it keeps them for the next attempt.
func (h *Host) sendUsedVolumes(ctx context.Context, awaitMarks bool) error {
	h.used.sending.Lock()
	defer h.used.sending.Unlock()
	h.used.mu.Lock()
	paths, wasEverUsed := slices.Collect(maps.Keys(h.used.paths)), h.used.paths != nil
	clear(h.used.paths)
	h.used.mu.Unlock()
	if !wasEverUsed {
		return nil
	}
	err := h.client.NoteVolumeUse(ctx, paths, awaitMarks)
	if err != nil && len(paths) > 0 {
		h.NoteUse(paths)
	}
	return err
}
