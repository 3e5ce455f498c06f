package local

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/mirror/drbd"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// This file reports the state of a volume's file system, and repairs it at an operator's request. The repair writes through
// DRBD, so it changes both copies.

// repairPatience is how long a repair waits until the imageLoop has time for it.
const repairPatience = 30 * time.Second

// fileSystemCare is what an imageLoop needs to look after its file system.
type fileSystemCare struct {
	// repairs has no buffer. Other goroutines send a channel with room for the result.
	repairs chan chan repairResult
	// errorCount is the result of CountErrors at the last observation.
	errorCount int64
}

type repairResult struct {
	summary string
	err     error
}

// reportFileSystem adds the use and the damage of the file system to a report.
func (w *imageLoop) reportFileSystem(r *steps.Report) {
	if drbd.IsDamage(w.operationRetry.err) {
		r.Damage = "its file system is so damaged that it cannot be mounted"
	}
	var space unix.Statfs_t
	if !r.IsMounted || unix.Statfs(w.folder, &space) != nil { // it reads only counters, so it works on a frozen device
		return
	}
	r.Used = int64(space.Blocks-space.Bfree) * int64(space.Bsize)
	r.Capacity = r.Used + int64(space.Bavail)*int64(space.Bsize)
	r.UsedInodes, r.Inodes = int64(space.Files-space.Ffree), int64(space.Files)
	if w.care.errorCount > 0 && w.local.Disk == steps.UpToDate { // without a disk, every access is an error
		r.Damage = "ext4 has found " + textutil.Count(int(w.care.errorCount), "error", "errors") + " in it, and may refuse all writes"
	}
}

// Repair checks and repairs the file system of a volume whose home is this node, and says what it has done. The volume's
// workers must be stopped. A repair that has begun goes on after ctx ends.
func (n *Node) Repair(ctx context.Context, volume string) (summary string, err error) {
	w, err := n.findLoopOfHome(volume)
	if err != nil {
		return "", err
	}
	return w.requestRepair(ctx)
}

// saveMargin is for what the children may still write between CheckRepair and Repair.
const saveMargin = 32 << 20

// CheckRepair returns an error unless Repair would have room to save the volume's image. The workers may be running.
func (n *Node) CheckRepair(volume string) error {
	w, err := n.findLoopOfHome(volume)
	if err != nil {
		return err
	}
	room, err := w.device.MeasureRoomAfterSave()
	if err == nil && room < saveMargin {
		return fmt.Errorf("there is no room to save its image; free at least %s on the disk of the store", textutil.Bytes(saveMargin-room))
	}
	return err
}

func (n *Node) findLoopOfHome(volume string) (*imageLoop, error) {
	for _, w := range n.listLoops() {
		if t, _ := findTask(n.plan.Load(), w.id); t.IsHome && t.Volume == volume {
			return w, nil
		}
	}
	return nil, errors.New("its home has no image of it; see selfware-node status")
}

func (w *imageLoop) requestRepair(ctx context.Context) (summary string, err error) {
	done := make(chan repairResult, 1)
	select {
	case w.care.repairs <- done:
	case <-time.After(repairPatience):
		return "", errors.New("it is being moved, converted or repaired, or its home cannot use it; see selfware-node volumes")
	case <-ctx.Done():
		return "", ctx.Err()
	}
	select {
	case result := <-done:
		return result.summary, result.err
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

// repairIfRequested starts a repair. mountIfDue mounts the volume again when that operation has ended.
func (w *imageLoop) repairIfRequested(ctx context.Context, t steps.Task) {
	canMount := steps.MustMount(t, steps.Local{Device: w.local.Device})
	if !canMount || t.Phase != record.Active || w.operation != nil {
		return
	}
	select {
	case done := <-w.care.repairs:
		w.startOperation(ctx, "repair it", func(ctx context.Context) (func() error, error) {
			summary, err := w.repairFileSystem(ctx, t.Volume)
			w.log.Info("the repair of a volume has ended", "result", summary, "err", err)
			done <- repairResult{summary, err}
			return nil, nil
		})
	default:
	}
}

func (w *imageLoop) repairFileSystem(ctx context.Context, volume string) (summary string, err error) {
	if err := w.node.folders.WaitUnused(ctx, volume); err != nil {
		return "", fmt.Errorf("%w; stop its children first", err)
	}
	if err := w.unmountVolume(ctx); err != nil {
		if users := w.device.DescribeUsers(w.folder); users != "" {
			return "", fmt.Errorf("it is in use by %s; end that, and try again", users)
		}
		return "", err
	}
	saved, err := w.device.SaveImage(ctx)
	if err != nil {
		return "", fmt.Errorf("cannot save its image first: %w", err)
	}
	backup := "The previous image stays for a day at " + saved
	if saved == "" {
		backup = "There was no room to save the previous image"
	}
	switch hasChanged, err := w.device.Repair(ctx); {
	case err != nil:
		return "", fmt.Errorf("%w; try again, or restore a backup. %s", err, backup)
	case hasChanged:
		return "e2fsck has corrected errors, so check the data with the program's own tools, and look into " + w.folder + "/lost+found. " + backup, nil
	}
	return "e2fsck has found no damage. " + backup, nil
}
