package runner

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

// This file watches the files of a child by polling their paths. inotify would miss a symbolic link that
// is replaced further up in a path, and sees nothing on a network file system.

const (
	// watchPollInterval is the pause between two polls. A change counts when two polls in a row have the
	// same result.
	watchPollInterval = 400 * time.Millisecond
	// changedRepeatInterval is how often the event Changed is repeated.
	changedRepeatInterval = 3 * time.Second
)

// startWatchingFiles starts to watch the files of p, whose start is complete. Under mu.
func (r *Runner) startWatchingFiles(p *proc) {
	if h := p.hooks; len(h.Files) > 0 && h.mayReload == nil && !r.closed {
		h.mayReload = make(chan struct{}, 1)
		r.goroutines.Go(func() { r.watchFilesLoop(p) })
	}
}

// ReloadFiles is the answer to a Changed event: it reloads the process of key. The change is not
// reported again, whether the reload succeeds or not.
func (r *Runner) ReloadFiles(key string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.byKey[key]; p != nil && p.hooks != nil {
		wait.Wake(p.hooks.mayReload)
	}
}

func (r *Runner) watchFilesLoop(p *proc) {
	files := newFileWatch(p.hooks.Spec)
	var last, reported []string
	var remindAt time.Time
	for {
		select {
		case <-r.quit:
			return
		case <-p.hooks.mayReload:
			if reported != nil {
				r.reloadChangedFiles(p, reported)
			}
			reported, remindAt = nil, time.Time{}
		case <-time.After(watchPollInterval):
		}
		now := files.computeDigests()
		r.mu.Lock()
		over := p.hasEnded() || p.stop.requested
		p.hooks.unwatched = files.describeUnwatched()
		if changed := p.hooks.describeChangedFiles(now); !over && changed != "" && slices.Equal(now, last) && time.Now().After(remindAt) {
			reported, remindAt = now, time.Now().Add(changedRepeatInterval)
			r.emitEvent(p, Event{Kind: Changed, Because: changed})
		}
		r.mu.Unlock()
		last = now
		if over {
			return
		}
	}
}

// describeChangedFiles says which files differ from what the program has read, or returns "" if none
// does. A file that is missing counts as unchanged, and gets its old digest in digests: it may be about
// to be replaced, and the program could not start without it.
func (h *hookState) describeChangedFiles(digests []string) string {
	var names []string
	for i, was := range h.Files {
		if digests[i] == "" {
			digests[i] = was
		}
		if digests[i] != was {
			names = append(names, h.Spec.Hooks.WatchFiles[i])
		}
	}
	if len(names) == 0 {
		return ""
	}
	return sanitizeText(strings.Join(names, ", "), maxQuotedBytes) + " changed"
}

// reloadChangedFiles reloads p, and records that it has read the files with these digests. If this
// runner ends meanwhile, the next runner repeats the reload.
func (r *Runner) reloadChangedFiles(p *proc, digests []string) {
	_, err := r.reloadProc(context.Background(), p)
	r.mu.Lock()
	defer r.mu.Unlock()
	if !errors.Is(err, errHandedOver) && !p.hasEnded() {
		p.hooks.Files = digests
		r.saveHookState(p)
	}
}
