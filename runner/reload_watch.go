package runner

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"
)

// This file watches the files of a child. It looks at them by name, again and again: inotify follows no
// symbolic link that is replaced further up in a path, and sees nothing on a network file system.

const (
	// watchStep is the pause between two looks. A change counts when two in a row find the same.
	watchStep = 400 * time.Millisecond
	// remindStep is how often a change is reported again.
	remindStep = 3 * time.Second
)

// watchFiles begins to watch the files of p, whose start is over. Under mu.
func (r *Runner) watchFiles(p *proc) {
	if h := p.hooks; len(h.Files) > 0 && h.mayReload == nil && !r.closed {
		h.mayReload = make(chan struct{}, 1)
		r.owners.Go(func() { r.watchLoop(p) })
	}
}

// ReloadFiles answers a Changed: the process of key is reloaded. Whether that succeeds or not, the change is
// not reported again.
func (r *Runner) ReloadFiles(key string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.byKey[key]; p != nil && p.hooks != nil {
		poke(p.hooks.mayReload)
	}
}

func (r *Runner) watchLoop(p *proc) {
	files := newFileWatch(p.hooks.Spec)
	var last, reported []string
	var remindAt time.Time
	for {
		select {
		case <-r.quit:
			return
		case <-p.hooks.mayReload:
			if reported != nil {
				r.reloadFor(p, reported)
			}
			reported, remindAt = nil, time.Time{}
		case <-time.After(watchStep):
		}
		now := files.digests()
		r.mu.Lock()
		over := p.hasEnded() || p.stop.requested
		p.hooks.unwatched = files.unwatched()
		if changed := p.hooks.changedFiles(now); !over && changed != "" && slices.Equal(now, last) && time.Now().After(remindAt) {
			reported, remindAt = now, time.Now().Add(remindStep)
			r.emit(p, Event{Kind: Changed, Because: changed})
		}
		r.mu.Unlock()
		if last = now; over {
			return
		}
	}
}

// changedFiles says which files differ from what the program has read; "" if none does. One that is gone
// counts as unchanged, also in now: it may be about to be replaced, and the program could not start without it.
func (h *hookState) changedFiles(now []string) string {
	var names []string
	for i, was := range h.Files {
		if now[i] == "" {
			now[i] = was
		}
		if now[i] != was {
			names = append(names, h.Spec.Hooks.WatchFiles[i])
		}
	}
	if len(names) == 0 {
		return ""
	}
	return sanitize(strings.Join(names, ", "), maxLastLine) + " changed"
}

// reloadFor reloads p for files with these digests. If this runner ends meanwhile, the next one does it again.
func (r *Runner) reloadFor(p *proc, files []string) {
	_, err := r.reload(context.Background(), p)
	r.mu.Lock()
	defer r.mu.Unlock()
	if !errors.Is(err, errHandedOver) && !p.hasEnded() {
		p.hooks.Files = files
		r.saveHooks(p)
	}
}
