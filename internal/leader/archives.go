package leader

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/bulkio"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// abortTimeout is how long a failed import waits for its abort to be committed.
const abortTimeout = 5 * time.Second

// Import fills the volume with the full name from a tar stream, on a node given by its id or name. It returns once the
// volume is committed. An existing volume is refused unless replace is set. by is recorded as the requester. After an
// error the volume is as it was, unless the error is cluster.ErrUncertain.
func (c *Coordinator) Import(ctx context.Context, name, node string, replace bool, by string, archive io.Reader) error {
	t, err := c.leadingTerm()
	if err != nil {
		return err
	}
	owner, err := t.ownImport(name)
	if err != nil {
		return err
	}
	defer t.disownImport(name)
	begin := fsm.VolumeChange{Op: fsm.VolumeImport, Volumes: []string{name}, Node: node, Replace: replace}
	if _, err := c.cfg.Cluster.Submit(ctx, fsm.Command{Type: fsm.TypeVolume, Volume: &begin, By: by}); err != nil {
		return err
	}
	var transfer fsm.Transfer
	c.cfg.Cluster.Machine().View(func(v fsm.View) { transfer, _ = v.TransferOf(name) })
	if transfer.Kind != fsm.TransferImport {
		return t.importEndedError(name, owner)
	}
	if err := t.streamImport(ctx, transfer, owner, archive); err != nil {
		t.abortImport(transfer, err)
		return err
	}
	t.steps.mu.Lock()
	owner.streamed = transfer.Generation
	t.steps.mu.Unlock()
	s, err := t.awaitSituation(ctx, func(s *situation) bool { return !s.volumes.hasTransfer(transfer.Generation) })
	if err != nil {
		return fmt.Errorf("%w: the archive of %s was sent, but its import was not confirmed (%v)", cluster.ErrUncertain, name, err)
	}
	if !slices.ContainsFunc(s.volumes.volumes, func(v *fsm.Volume) bool { return v.Generation == transfer.Generation }) {
		return t.importEndedError(name, owner)
	}
	return nil
}

// ownImport records that a handler imports a volume. The leader aborts any other import.
func (t *term) ownImport(name string) (*ownedImport, error) {
	t.steps.mu.Lock()
	defer t.steps.mu.Unlock()
	if t.steps.imports[name] != nil {
		return nil, message.Refuse(tree.ErrRefused, "volume.busy", message.Plain(name), message.Plain(string(fsm.TransferImport)))
	}
	t.steps.imports[name] = new(ownedImport)
	return t.steps.imports[name], nil
}

func (t *term) disownImport(name string) {
	t.steps.mu.Lock()
	delete(t.steps.imports, name)
	t.steps.mu.Unlock()
	t.refresh()
}

// importEndedError is the error for an import that has ended without a commit.
func (t *term) importEndedError(name string, owner *ownedImport) error {
	t.steps.mu.Lock()
	defer t.steps.mu.Unlock()
	return refusalf("nothing was imported into %s: %s", name, cmp.Or(owner.abortedWhy, "its node has stopped running, or the volume was removed"))
}

// streamImport sends the archive to the target, as soon as that expects it. It gives up if the transfer ends.
func (t *term) streamImport(ctx context.Context, transfer fsm.Transfer, owner *ownedImport, archive io.Reader) error {
	name := transfer.Volumes[0]
	hasEnded := func(s *situation) bool { return !s.volumes.hasTransfer(transfer.Generation) }
	s, err := t.awaitSituation(ctx, func(s *situation) bool {
		incoming := s.store(transfer.To).accepted.Volumes.Incoming
		return hasEnded(s) || slices.ContainsFunc(incoming, func(in plan.Transfer) bool { return in.Generation == transfer.Generation })
	})
	if err != nil {
		return err
	}
	if hasEnded(s) {
		return t.importEndedError(name, owner)
	}
	streaming, cancel := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() {
		defer cancel()
		_, _ = t.awaitSituation(streaming, hasEnded) // any error also ends the stream
	})
	client := t.c.clientFor(transfer.To)
	defer t.c.closeClient(client)
	err = client.ImportVolume(streaming, transfer.Generation, archive)
	interrupted := streaming.Err() != nil && ctx.Err() == nil
	cancel()
	watcher.Wait()
	switch {
	case err == nil:
		return nil
	case t.ctx.Err() != nil:
		// Not cluster.ErrNotLeader, which would mean that the archive is unread and can go to the next leader.
		return refusalf("nothing was imported into %s, because the leader changed; try again", name)
	case interrupted:
		return t.importEndedError(name, owner)
	}
	return fmt.Errorf("cannot import into %s on %s: %w", name, s.nodeName(transfer.To), err)
}

// abortImport ends an import before its handler returns, so that the user can try again at once. If that fails, the leader
// aborts the import later, since no handler owns it.
func (t *term) abortImport(transfer fsm.Transfer, why error) {
	ctx, cancel := context.WithTimeout(t.ctx, abortTimeout)
	defer cancel()
	abort := fsm.VolumeChange{Op: fsm.VolumeAbort, Transfer: transfer.Generation, Why: why.Error()}
	_, _ = t.c.cfg.Cluster.Submit(ctx, fsm.Command{Type: fsm.TypeVolume, Volume: &abort})
}

// Export writes the volume with the full name as a tar stream. If a worker of the volume has a node, the archive
// has a snapshot, as a backup does. Otherwise a worker that is started meanwhile waits until the export has ended.
func (c *Coordinator) Export(ctx context.Context, name string, w io.Writer) error {
	t, err := c.leadingTerm()
	if err != nil {
		return err
	}
	if err := c.cfg.Cluster.Verify(ctx); err != nil {
		return err
	}
	var volume fsm.Volume
	var maxPause time.Duration
	c.cfg.Cluster.Machine().View(func(v fsm.View) { volume, maxPause, err = exportableVolume(v, name) })
	if err != nil {
		return err
	}
	if why := c.WhyNoStore(volume.Home); why != "" {
		return refusalf("cannot export %s from %s: %s", name, volume.HomeName, why)
	}
	// A copy that was just committed is put in place when its store gets the next plan.
	isCurrent := func(v plan.Volume) bool {
		return v.Name == name && v.Generation == volume.Generation && v.Mark >= volume.Mark
	}
	brief, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	_, err = t.awaitSituation(brief, func(s *situation) bool {
		return slices.ContainsFunc(s.store(volume.Home).accepted.Volumes.All, isCurrent)
	})
	if err != nil && (ctx.Err() != nil || t.ctx.Err() != nil) {
		return err
	}
	if err != nil {
		return refusalf("cannot export %s: the store of %s does not answer", name, volume.HomeName)
	}
	client := c.clientFor(volume.Home)
	defer c.closeClient(client)
	archive, err := client.ExportVolume(ctx, name, volume.Generation, maxPause)
	if err == nil {
		defer archive.Close()
		_, err = bulkio.Copy(w, archive)
	}
	if err != nil {
		return fmt.Errorf("cannot export %s from %s: %w", name, volume.HomeName, err)
	}
	return nil
}

// exportableVolume returns a volume, or the reason why it cannot be exported now. maxPause is 0 if no worker uses it.
func exportableVolume(v fsm.View, name string) (_ fsm.Volume, maxPause time.Duration, err error) {
	volume := volumestatus.Describe(v).Find(name)
	if !volume.Exists() {
		return fsm.Volume{}, 0, message.Refuse(tree.ErrUnknown, "volume.unknown", message.Plain(name))
	}
	for _, path := range volume.Users {
		switch set, hasBackup := v.BackupSetOf(name); {
		case v.Where()[path] == "":
		case hasBackup:
			maxPause = set.Settings.MaxPause
		default:
			maxPause = tree.DefaultMaxPause
		}
	}
	if volume.Transfer != nil {
		return fsm.Volume{}, 0, refusalf("the %s of the volume %s is still under way; export it afterwards", volume.Transfer.Kind, name)
	}
	if !volume.IsHomeRunning() {
		return fsm.Volume{}, 0, refusalf("the volume %s is on %s, which is not running", name, volume.HomeName)
	}
	return volume.Volume, maxPause, nil
}
