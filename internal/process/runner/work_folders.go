package runner

import (
	"context"
	"fmt"
	"os"
)

// This file creates and removes the work folders of children that write inside their shipped files.

// prepareWorkFolder creates the work folder of p, if it needs one. With keep, a folder that exists stays, because
// before_start may have written there.
func (r *Runner) prepareWorkFolder(ctx context.Context, p *proc, s *Spec, keep bool) error {
	if s.Folders.WorkDir == "" {
		return nil
	}
	uid, gid := os.Getuid(), os.Getgid()
	if l, err := launchWithUser(s); err == nil && l.cred != nil { // before_start may still create the user
		uid, gid = int(l.cred.Uid), int(l.cred.Gid)
	}
	if !r.beginOwnerChange(p, "preparing its writable folders") {
		return errCancelled
	}
	defer r.endOwnerChange(p)
	if err := r.cfg.Store.PrepareWorkFolder(ctx, s.Folders, keep, uid, gid); err != nil {
		return fmt.Errorf("cannot start: cannot prepare its writable folders: %w", err)
	}
	return nil
}

// removeUnusedWorkFolders removes the work folders of the children that have exited, in the background.
func (r *Runner) removeUnusedWorkFolders() {
	if r.cfg.Store == nil {
		return
	}
	listChildren := func() (names []string) {
		r.mu.Lock()
		defer r.mu.Unlock()
		for _, p := range r.byKey {
			if p.kind == kindChild {
				names = append(names, p.name)
			}
		}
		return names
	}
	r.containers.startDiskWork(func() {
		if err := r.cfg.Store.RemoveUnusedWorkFolders(listChildren); err != nil {
			r.log.Warn("cannot remove the scratch folders of a child that has exited", "err", err)
		}
	})
}
