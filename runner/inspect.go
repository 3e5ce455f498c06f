package runner

import (
	"fmt"
	"slices"
	"time"
)

// This file keeps the files of one child from delaying the starts of others. One goroutine prepares all starts
// in order, so it must not wait for a file system that hangs, or for a huge folder of watched files.

// maxInspectWait is how long other starts wait while the files of one child are read.
const maxInspectWait = 250 * time.Millisecond

// inspection is all that a start needs from the files of its child.
type inspection struct {
	digests []string // of WatchFiles
	launch  *launch
	err     error  // why there is no launch
	script  string // see scriptOf
}

// inspect reads the files that s names. It may take any time.
func (r *Runner) inspect(s *Spec) *inspection {
	var found inspection
	if s.Hooks != nil {
		found.digests = newFileWatch(s).digests()
	}
	found.launch, found.err = r.prepare(s)
	if found.err == nil && s.needsNotify() {
		found.script = scriptOf(s, found.launch)
	}
	return &found
}

// inspectionKey is equal for specs that name the same files, such as those of the instances of a worker.
func inspectionKey(s *Spec) string {
	var watched []string
	if s.Hooks != nil {
		watched = s.Hooks.WatchFiles
	}
	return fmt.Sprintf("%q %q %q %q %q %q %q", s.User, s.Dir, s.Argv, getEnv(s.Env, "PATH"), s.EnvFile, s.MoreEnvFiles, watched)
}

// inspectOrPostpone returns the inspection for p. If that takes too long, it returns nil, and p is queued again
// when its files have been read. Until then p can be stopped like any process in the queue.
func (r *Runner) inspectOrPostpone(p *proc) (*inspection, error) {
	spec, key := p.start.spec, inspectionKey(p.start.spec)
	r.mu.Lock()
	found := p.start.inspected
	p.start.inspected = nil
	if _, slow := r.postponed[key]; slow && found == nil { // a second reader would only block one more thread
		defer r.mu.Unlock()
		return nil, r.postpone(p, key)
	}
	r.mu.Unlock()
	if found != nil {
		return found, nil
	}
	done, late := make(chan *inspection), make(chan struct{})
	go func() { // Run does not wait for it: it may never return
		found := r.inspect(spec)
		select {
		case done <- found:
		case <-late:
			r.requeuePostponed(key, p, found)
		}
	}()
	select {
	case found := <-done:
		return found, nil
	case <-time.After(maxInspectWait):
	}
	r.log.Warn("the files of a child are slow to read; other children start meanwhile", "path", p.name)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.postponed[key] = nil
	close(late)
	return nil, r.postpone(p, key)
}

// postpone makes p wait for the slow inspection with this key. Under mu.
func (r *Runner) postpone(p *proc, key string) error {
	if p.stop.requested {
		return errCancelled
	}
	p.setPhase(phaseWaiting)
	waiting := slices.DeleteFunc(r.postponed[key], func(other *proc) bool { return other.stop.requested })
	r.postponed[key] = append(waiting, p)
	return nil
}

// requeuePostponed queues the starts that have waited for the inspection of first. The others read their files
// themselves, since their environments differ.
func (r *Runner) requeuePostponed(key string, first *proc, found *inspection) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !first.stop.requested {
		first.start.inspected = found
	}
	for _, p := range r.postponed[key] {
		p.setPhase(phaseQueued)
		r.queue = append(r.queue, p)
	}
	delete(r.postponed, key)
	poke(r.wakeSpawner)
}
