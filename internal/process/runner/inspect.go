package runner

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// This file keeps the files of one child from delaying the starts of others. One goroutine prepares all starts
// in order, so it must not wait for a file system that hangs, or for a huge folder of watched files.

// maxInspectWait is how long other starts wait while the files of one child are read.
const maxInspectWait = 250 * time.Millisecond

// inspection holds everything that a start needs from the files of its child.
type inspection struct {
	digests []string // of WatchFiles
	launch  *launch
	err     error  // why launch is nil
	script  string // see readScriptHead
}

// readSpecFiles reads the files that s names. It may block for any length of time.
func (r *Runner) readSpecFiles(s *Spec) *inspection {
	var found inspection
	if s.Hooks != nil {
		found.digests = newFileWatch(s).computeDigests()
	}
	found.launch, found.err = r.prepareLaunch(s)
	if found.err == nil && s.needsNotifySocket() && s.Container == nil {
		found.script = readScriptHead(s, found.launch)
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

// inspectFiles is the start step that reads the files of p, unless it has a current inspection. If that takes
// too long, p waits, and so do later starts with the same files: a second reader would only block one more thread.
func (r *Runner) inspectFiles(p *proc) error {
	if p.start.inspection != nil {
		return nil
	}
	spec, key := p.start.spec, inspectionKey(p.start.spec)
	if err := r.waitBehindSlowInspection(p, key); err != nil {
		return err
	}
	return r.runInBackground(p, backgroundWork{
		run: func(context.Context) startStep {
			found := r.readSpecFiles(spec)
			return func(_ *Runner, p *proc) error {
				p.start.inspection = found
				return nil
			}
		},
		patience: maxInspectWait,
		onSlow: func() {
			r.log.Warn("the files of a child are slow to read; other children start meanwhile", "path", p.name)
			r.slowInspections[key] = nil
		},
		afterSlow: func() {
			for _, other := range r.slowInspections[key] {
				r.resumeStart(other, (*Runner).inspectFiles) // its environment differs, so it cannot use this result
			}
			delete(r.slowInspections, key)
		},
	})
}

// waitBehindSlowInspection suspends the start of p if a slow inspection with this key is running. Otherwise it
// returns nil.
func (r *Runner) waitBehindSlowInspection(p *proc, key string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	waiting, isSlow := r.slowInspections[key]
	if !isSlow {
		return nil
	}
	r.slowInspections[key] = append(slices.DeleteFunc(waiting, (*proc).hasEnded), p)
	return p.suspendStart()
}

// chooseCommand is the start step that turns the final inspection into the launch of p. An error of an earlier
// inspection does not count, because before_start may create the program.
func (r *Runner) chooseCommand(p *proc) error {
	found := p.start.inspection
	if p.hooks != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		if p.stop.requested {
			return errCancelled
		}
		p.hooks.Files = found.digests
	}
	p.start.launch = found.launch
	return found.err
}
