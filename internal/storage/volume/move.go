package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file has the target's side of a move. A backup makes the same passes (backup.go).

const (
	maxEarlyPasses = 3
	// After a pass that took less than quickPass, another early pass would not shorten the downtime by much.
	quickPass = 200 * time.Millisecond
	// An early pass is retried for earlyPatience while the source cannot be reached, and the last pass for finalPatience.
	earlyPatience = 30 * time.Second
	finalPatience = 10 * time.Second
	passRetryWait = 200 * time.Millisecond
)

// mover copies the volumes of a move.
type mover struct {
	*job
	volumes []plan.Volume
	copies  []*targetCopy
	source  sourceClient
	space   spaceGuard
	passes  int
	// openTargetCopy returns the targetCopy for a volume.
	openTargetCopy func(ctx context.Context, v plan.Volume, final bool) (*targetCopy, error)
	// instant says when the source was frozen for the last pass of a backup.
	instant plan.Instant
	// received counts the bytes of all blocks.
	received int64
}

// copyFromSource makes all passes of a move. It returns nil when the job's folders are verified and synced copies of the
// sealed volumes.
func (j *job) copyFromSource(volumes []plan.Volume) error {
	if err := j.checkPrograms(); err != nil {
		return err
	}
	if err := j.makeFolders(volumes); err != nil {
		return err
	}
	mv := j.newMover(volumes)
	mv.openTargetCopy = func(ctx context.Context, v plan.Volume, final bool) (*targetCopy, error) {
		return openTargetCopy(ctx, j.dataDir(v), j.m.backgroundUnless(final))
	}
	err := mv.copyUntilFinal()
	if err == nil {
		err = mv.passWithRetries(j.ctx, true)
	}
	return mv.closeTargetCopies(err)
}

// checkPrograms returns an error unless this node can start the users of the volumes.
func (j *job) checkPrograms() error {
	for _, program := range append([]*tree.Program{j.transfer.Program}, j.transfer.OtherPrograms...) {
		if program == nil {
			continue
		}
		if err := j.m.cfg.CanStart(j.ctx, program); err != nil {
			return fmt.Errorf("the target cannot start the program: %w", err)
		}
	}
	return nil
}

// newMover returns a mover whose openTargetCopy is not set yet.
func (j *job) newMover(volumes []plan.Volume) *mover {
	return &mover{job: j, volumes: volumes, source: sourceClient{job: j}, space: spaceGuard{free: j.m.cfg.Free}}
}

// closeTargetCopies ends the passes, whose result is err. It returns that result.
func (mv *mover) closeTargetCopies(err error) error {
	for _, c := range mv.copies {
		c.close()
	}
	if errors.Is(err, errSync) {
		for _, v := range mv.volumes {
			err = errors.Join(err, mv.m.discardCopy(mv.dir(v))) // after a failed sync, the copy may differ from what is on the disk
		}
	}
	return err
}

// isFinalLocked reports whether the plan calls for the last pass.
func (j *job) isFinalLocked() bool {
	t, _ := findTransfer(j.m.plan.Incoming, j.transfer.Generation)
	return t.Final
}

// copyUntilFinal makes the early passes, and returns nil as soon as the plan calls for the last pass.
func (mv *mover) copyUntilFinal() error {
	if mv.transfer.Final {
		return nil
	}
	early, stop := context.WithCancel(mv.ctx)
	defer stop()
	mv.m.goroutines.Go(func() {
		mv.m.waitUntil(early, mv.isFinalLocked)
		stop()
	})
	var err error
	mv.m.cfg.InBackground(func() { err = takeTurn(early, mv.m.copyTurn, func() error { return mv.makeEarlyPasses(early) }) })
	if err != nil && !errors.Is(err, context.Canceled) {
		return err
	}
	<-early.Done()
	return mv.ctx.Err()
}

// takeTurn calls work while it holds turn, which is a lock with the capacity 1.
func takeTurn(ctx context.Context, turn chan struct{}, work func() error) error {
	select {
	case turn <- struct{}{}:
		defer func() { <-turn }()
		return work()
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (mv *mover) makeEarlyPasses(ctx context.Context) error {
	var previous time.Duration
	for {
		start, received := time.Now(), mv.received
		if err := mv.passWithRetries(ctx, false); err != nil {
			return err
		}
		// The last pass does the same work as this one: it hashes what cannot be skipped, and copies what has changed.
		took := max(time.Since(start), time.Millisecond)
		isQuick := took < quickPass || mv.transfer.Kind == plan.Backup && mv.received == received
		if isQuick || mv.passes == maxEarlyPasses || mv.passes > 1 && took > previous*3/4 {
			mv.updateReport(func(r *plan.TransferReport) { r.Copied, r.Estimate = true, took })
			return nil
		}
		previous = took
	}
}

func (mv *mover) passWithRetries(ctx context.Context, final bool) error {
	patience := earlyPatience
	if final {
		patience = finalPatience
	}
	mv.passes++
	mv.updateReport(func(r *plan.TransferReport) { r.Pass, r.Done, r.Total = mv.passes, 0, 0 })
	for _, v := range mv.volumes[len(mv.copies):] {
		c, err := mv.openTargetCopy(ctx, v, final)
		if err != nil {
			return err
		}
		mv.copies = append(mv.copies, c)
	}
	var failingSince time.Time
	for mv.source.lastAnswer = time.Now(); ; {
		received := mv.received
		err := mv.copyEachVolume(ctx, final)
		if _, retry := errors.AsType[linkError](err); !retry {
			return err
		}
		if failingSince.IsZero() || mv.received > received {
			failingSince = mv.source.lastAnswer
		}
		if ctx.Err() == nil && time.Since(failingSince) >= patience {
			return err
		}
		if !wait.Sleep(ctx, passRetryWait) {
			return ctx.Err()
		}
	}
}

// copyEachVolume copies each volume once. After a linkError, or the end of ctx, the copies are fit for another pass.
func (mv *mover) copyEachVolume(ctx context.Context, final bool) error {
	scans := make([]remoteScan, len(mv.volumes))
	var growth, inodes int64
	for i, v := range mv.volumes {
		scan, err := mv.source.fetchManifest(ctx, v.Name, final)
		if err != nil {
			return fmt.Errorf("%s: %w", v.Name, err)
		}
		scans[i], growth = scan, growth+mv.copies[i].extraSpaceFor(scan.manifest)
		inodes += mv.copies[i].extraInodesFor(scan.manifest)
		if scan.instant != scans[0].instant {
			return linkError("the source has restarted between two volumes")
		}
	}
	mv.instant = scans[0].instant
	if err := cmp.Or(mv.m.checkInodes(inodes), (&spaceGuard{free: mv.m.cfg.Free}).take(growth)); err != nil {
		return err
	}
	missing := make([]folder.BlockSet, len(scans))
	var total int64
	for i, scan := range scans {
		var err error
		missing[i], err = mv.copies[i].reshape(mv.ctx, scan.manifest) // not ctx, because an interrupted reshape cannot be resumed
		if err != nil {
			return fmt.Errorf("%s: %w", scan.volume, err)
		}
		total += scan.index.Bytes(missing[i])
	}
	mv.updateReport(func(r *plan.TransferReport) { r.Done, r.Total = 0, total })
	for i, scan := range scans {
		if err := mv.completeTargetCopy(ctx, mv.copies[i], scan, missing[i]); err != nil {
			return fmt.Errorf("%s: %w", scan.volume, err)
		}
	}
	return nil
}

func (mv *mover) completeTargetCopy(ctx context.Context, c *targetCopy, scan remoteScan, missing folder.BlockSet) error {
	if missing.Len() > 0 {
		if err := mv.receiveBlocks(ctx, c, scan, missing); err != nil {
			return err
		}
	}
	if err := c.fillHoles(ctx, scan.allocated, &mv.space); err != nil {
		return err
	}
	if err := errors.Join(writeRecord(c.root, scan.record), writeContentRecord(c.root, scan.content)); err != nil {
		return err
	}
	if err := c.setAttributesAndSync(mv.m.syncData); err != nil || !scan.final {
		return err
	}
	return c.verify(ctx, scan.manifest)
}

func (mv *mover) receiveBlocks(ctx context.Context, c *targetCopy, scan remoteScan, missing folder.BlockSet) error {
	stream, err := mv.source.fetchBlocks(ctx, scan, missing)
	if err != nil {
		return err
	}
	defer stream.Close()
	for decoder := folder.NewDecoder(stream); ; {
		number, data, err := decoder.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if !missing.Has(number) || len(data) != scan.index.Block(number).Len {
			return fmt.Errorf("%w: block %d is not one that was requested", folder.ErrBadStream, number)
		}
		b, hash := scan.index.Block(number), folder.HashBlock(data)
		if mv.transfer.Kind == plan.Restore && hash != b.Hash {
			return fmt.Errorf("its backup on %s is damaged in %q", scan.peer.Name, scan.manifest.Entries[b.Entry].Path)
		}
		if scan.final && hash != b.Hash {
			return fmt.Errorf("%q changed during the last pass", scan.manifest.Entries[b.Entry].Path)
		}
		if err := c.writeBlock(b, data, hash, &mv.space); err != nil {
			return err
		}
		mv.received += int64(len(data))
		mv.addProgress(int64(len(data)))
	}
}
