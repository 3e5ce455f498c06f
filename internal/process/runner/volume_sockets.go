package runner

import (
	"context"
	"path"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/claim"
)

// Instances of one child may all bind the same Unix socket in a shared volume, and each deletes that path when it starts or
// stops. So the sockets are saved before an instance starts or stops, and are restored while it stops and after it has exited.

const (
	// maxSocketSaveWait is how long a stop waits for a disk that is slow or hangs.
	maxSocketSaveWait = 2 * time.Second
	// socketRestoreInterval is how often sockets are restored during a stop. A server may delete its socket long before it exits.
	socketRestoreInterval = 20 * time.Millisecond
)

// childOfInstance returns shop/web for shop/web/2, and also for shop/web itself.
func childOfInstance(name string) string {
	if _, err := strconv.Atoi(path.Base(name)); err == nil {
		return path.Dir(name)
	}
	return name
}

// volumesOfOtherInstances returns those volumes of p on which another instance of the same child runs. Under mu.
func (r *Runner) volumesOfOtherInstances(p *proc) (paths []string) {
	if p.kind != kindChild || r.closed {
		return nil
	}
	for _, volume := range p.folders.volumes {
		for _, other := range r.byKey {
			isRunning := other != p && other.kind == kindChild && other.pid != 0 && !other.hasEnded()
			if isRunning && slices.Contains(other.folders.volumes, volume) && childOfInstance(other.name) == childOfInstance(p.name) {
				paths = append(paths, volume)
				break
			}
		}
	}
	return paths
}

// updateSockets calls a method of the store for each volume, and reports whether all calls have succeeded. It may block on
// the disk.
func (r *Runner) updateSockets(method func(claim.Store, string) error, volumes []string) bool {
	if r.cfg.Store == nil {
		return false
	}
	ok := true
	for _, volume := range volumes {
		if err := method(r.cfg.Store, volume); err != nil {
			r.log.Warn("cannot keep the sockets in a shared volume; if one is missing, restart its child", "volume", volume, "err", err)
			ok = false
		}
	}
	return ok
}

// saveSocketsBeforeStart is the start step that saves the sockets which p may replace.
func (r *Runner) saveSocketsBeforeStart(p *proc) error {
	isShared := func(v claim.Volume) bool { return v.Shared }
	if f := p.start.spec.Folders; p.kind != kindChild || f == nil || !slices.ContainsFunc(f.Volumes, isShared) {
		return nil
	}
	r.mu.Lock()
	all, inUse := p.folders.volumes, r.volumesOfOtherInstances(p)
	r.mu.Unlock()
	return r.runInBackground(p, backgroundWork{run: func(context.Context) startStep {
		r.updateSockets(claim.Store.RestoreSockets, all) // this also removes those of instances that have exited
		r.updateSockets(claim.Store.SaveSockets, inUse)
		return func(*Runner, *proc) error { return nil }
	}})
}

// waitsForSavedSockets reports whether the stop of p must wait until sockets are saved. If so, beginStop is called again
// afterwards. Under mu.
func (r *Runner) waitsForSavedSockets(p *proc) bool {
	if p.stop.savesSockets || p.stop.hasSavedSockets {
		return p.stop.savesSockets
	}
	volumes := r.volumesOfOtherInstances(p)
	if len(volumes) == 0 {
		return false
	}
	p.stop.savesSockets = true
	p.health.stopChecks()
	resume := sync.OnceFunc(func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		p.stop.savesSockets, p.stop.hasSavedSockets = false, true
		if !p.hasEnded() && p.stop.signalledAt == 0 && !r.isDetachedOrLost() {
			r.beginStop(p)
		}
	})
	time.AfterFunc(maxSocketSaveWait, resume)
	r.containers.startDiskWork(func() {
		r.updateSockets(claim.Store.SaveSockets, volumes)
		resume()
		r.restoreSocketsUntilExit(p, volumes)
	})
	return true
}

func (r *Runner) restoreSocketsUntilExit(p *proc, volumes []string) {
	for wait.Sleep(r.stepContext, socketRestoreInterval) {
		r.mu.Lock()
		hasEnded := p.hasEnded()
		r.mu.Unlock()
		if hasEnded || !r.updateSockets(claim.Store.RestoreSockets, volumes) {
			return
		}
	}
}

// restoreSocketsAfterExit restores the sockets that p has deleted or replaced. Under mu.
func (r *Runner) restoreSocketsAfterExit(p *proc) {
	if volumes := r.volumesOfOtherInstances(p); len(volumes) > 0 {
		r.containers.startDiskWork(func() { r.updateSockets(claim.Store.RestoreSockets, volumes) })
	}
}
