package runner

import (
	"fmt"

	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/layout"
)

// Version 0.3 did not record which user a volume had. The owner of the top folder shows that user, unless the user is
// root. So after an upgrade, this file tells the store which volumes belong to children that run as root.

// rememberAdoptedRoot remembers the volumes of an adopted child that runs as root. Any other uid proves nothing, because
// the program may have dropped its rights.
func (r *Runner) rememberAdoptedRoot(p *proc) {
	root := 0
	if p.container.bundle != nil {
		root = layout.FirstID
	}
	if p.kind != kindChild || len(p.folders.volumes) == 0 || !p.hasReached(phaseStarted) || !runsAsUser(p.pid, uint32(root)) {
		return
	}
	for _, path := range p.folders.volumes {
		r.adoptedRoots[path] = root
	}
}

// recordAdoptedRoots passes on what rememberAdoptedRoot has found out about these volumes. It may block on the disk.
func (r *Runner) recordAdoptedRoots(volumes []claim.Volume) error {
	for _, v := range volumes {
		r.mu.Lock()
		uid, found := r.adoptedRoots[v.Path]
		delete(r.adoptedRoots, v.Path)
		r.mu.Unlock()
		if !found {
			continue
		}
		if err := r.cfg.Store.RecordUser(v, uid); err != nil {
			return fmt.Errorf("cannot start: cannot record the previous user of volume %s: %w", v.Name, err)
		}
	}
	return nil
}
