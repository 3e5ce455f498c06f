package drbd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// This file ends a freeze that has outlasted the node's lease, and so protects no running program any more. The rescue runs
// in the guard, because the node may be down, or short of memory. An ordinary freeze is ended by the agent.

const (
	handlerSetting = "/sys/module/drbd/parameters/usermode_helper"
	// handlerDir is a file system of its own, because /run does not allow programs.
	handlerDir = "/run/selfware-mirror"
	// rescuePatience is how long a frozen device may be without a call of MarkAttended.
	rescuePatience = 30 * time.Second
	// patienceWithoutLease is how long a freeze may last on a node that had no lease when it began.
	patienceWithoutLease = 5 * time.Second
	// rescuePause is the time after a failed rescue in which the agent can act.
	rescuePause = 3 * time.Second
	// leasePath names a file whose modification time, in Unix time, is the end of the lease by linux.BootTime.
	leasePath = handlerDir + "/lease"
)

// handlerScript runs whenever a primary device loses its peer, and at other events. The exit codes 3 to 7 would end the freeze.
// With code 0, DRBD logs that the handler is broken, and stays frozen. The other events need code 0 too. The script
// starts a guard in case the previous one was killed together with the node. Most freezes are over before that large program starts.
const handlerScript = `#!/bin/sh
if [ "$1" = fence-peer ]; then (sleep 10; exec ` + handlerDir + `/selfware-node ` + guardWord + `) & fi
exit 0
`

// installHandler sets DRBD's handler, which applies to the whole machine.
func installHandler() error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	script, link := filepath.Join(handlerDir, "handler"), filepath.Join(handlerDir, "selfware-node")
	if err := os.MkdirAll(handlerDir, 0o700); err != nil {
		return err
	}
	if !isMountPoint(handlerDir) {
		if err := unix.Mount("tmpfs", handlerDir, "tmpfs", unix.MS_NOSUID|unix.MS_NODEV, "mode=0700,size=1m"); err != nil {
			return &os.PathError{Op: "mount", Path: handlerDir, Err: err}
		}
	}
	_ = os.Remove(link + ".new") // an interrupted call may have left it
	if err := errors.Join(os.Symlink(program, link+".new"), os.WriteFile(script+".new", []byte(handlerScript), 0o700)); err != nil {
		return err
	}
	if err := errors.Join(os.Rename(link+".new", link), os.Rename(script+".new", script)); err != nil {
		return err
	}
	return os.WriteFile(handlerSetting, []byte(script), 0)
}

// attendancePath names a file whose time changes with each MarkAttended, and which is locked during a rescue.
func (d Device) attendancePath() string { return filepath.Join(handlerDir, d.resource()) }

// MarkAttended must be called every few seconds while the device is frozen. Otherwise its users are killed, and it loses its disk.
func (d Device) MarkAttended() {
	now := time.Now()
	_ = os.Chtimes(d.attendancePath(), now, now) // the file exists once the device has been attached
}

// ExtendLease tells the guard by when the children that need the node's lease are dead, unless that lease is renewed. end is
// by linux.BootTime.
func ExtendLease(end time.Duration) {
	if end <= readLeaseEnd() {
		return
	}
	const next = leasePath + ".new"
	at := time.Unix(0, int64(end))
	if os.WriteFile(next, nil, 0o600) == nil && os.Chtimes(next, at, at) == nil { // the folder exists once there is a device
		_ = os.Rename(next, leasePath)
	}
}

func readLeaseEnd() time.Duration {
	info, err := os.Stat(leasePath)
	if err != nil {
		return 0
	}
	return time.Duration(info.ModTime().UnixNano())
}

// CheckNoRescue returns an error during a rescue. Decide nothing about the device until that has ended.
func (d Device) CheckNoRescue() error {
	f, err := os.Open(d.attendancePath())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.Close()
	if unix.Flock(int(f.Fd()), unix.LOCK_SH|unix.LOCK_NB) != nil {
		return errors.New("the guard is still ending a freeze of the device")
	}
	return unix.Flock(int(f.Fd()), unix.LOCK_UN)
}

// registerWithGuard must precede an attach. It fails during a rescue, which must not meet a device that has a disk again.
func (d Device) registerWithGuard() error {
	if err := errors.Join(os.WriteFile(d.attendancePath(), nil, 0o600), d.CheckNoRescue()); err != nil {
		return err
	}
	return d.removeCurrentMark()
}

// rescueTime returns when the guard ends a freeze.
func rescueTime(frozenAt, attendedAt, leaseEnd time.Duration) time.Duration {
	if leaseEnd < frozenAt {
		return frozenAt + patienceWithoutLease
	}
	return min(leaseEnd, attendedAt+rescuePatience)
}

// watchFreeze returns when the device is no longer frozen.
func (d Device) watchFreeze(ctx context.Context) error {
	f, err := os.Open(d.attendancePath())
	if err != nil {
		return err
	}
	defer f.Close()
	var lastMark time.Time
	for frozenAt, attendedAt := linux.BootTime(), linux.BootTime(); wait.Sleep(ctx, 2*pollInterval); {
		state, _, readErr := d.readState()
		info, err := f.Stat()
		if err := errors.Join(readErr, err); err != nil || !state.IsFrozen {
			return err
		}
		if !info.ModTime().Equal(lastMark) {
			lastMark, attendedAt = info.ModTime(), linux.BootTime()
		}
		if linux.BootTime() < rescueTime(frozenAt, attendedAt, readLeaseEnd()) || unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) != nil {
			continue
		}
		err = d.endFreeze(ctx)
		d.awaitLateCommands(ctx) // the lock must outlast them
		if err == nil {
			return nil
		}
		logToKernel(fmt.Sprintf("cannot end the freeze of %s: %v", d.path(), err))
		_ = unix.Flock(int(f.Fd()), unix.LOCK_UN)
		wait.Sleep(ctx, rescuePause)
	}
	return ctx.Err()
}

// endFreeze fails the writes of a frozen device, and marks its copy if that is current. The caller has locked the attendance
// file, so the agent begins no further step.
func (d Device) endFreeze(ctx context.Context) error {
	if state, _, err := d.readState(); err != nil || !state.IsFrozen {
		return err
	}
	logToKernel("the node has not ended the freeze of " + d.path() + " in time; killing its users and failing its writes")
	if err := d.Disconnect(ctx); err != nil { // from now on, no write can be confirmed that only the peer has
		return err
	}
	_, metadata, err := d.findBackingDevices(ctx)
	state, _, readErr := d.readState()
	if err := errors.Join(err, readErr); err != nil {
		return err
	}
	err = d.failWrites(ctx)
	d.awaitLateCommands(ctx) // on a stalled machine, a command may succeed long after its time limit
	after, _, readErr := d.readState()
	if wasCurrent := state.IsPrimary && state.Disk == steps.UpToDate; !wasCurrent || readErr != nil || after.Disk != steps.Diskless {
		return errors.Join(err, readErr)
	}
	if failed := markCurrent(ctx, metadata); failed != nil {
		return errors.Join(err, failed)
	}
	logToKernel("marked the copy below " + d.path() + " as current")
	return err
}

func (d Device) awaitLateCommands(ctx context.Context) {
	for d.CheckNoLateCommand() != nil && ctx.Err() == nil {
		wait.Sleep(ctx, pollInterval)
	}
}
