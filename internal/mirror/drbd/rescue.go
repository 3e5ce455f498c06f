package drbd

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wait"
)

// This file ends a freeze that no agent attends to. The node may be down. Or its agent was killed while one of its threads
// was waiting for the device, so that it can neither exit nor be replaced. The rescue runs in the guard. An ordinary freeze is
// ended by the agent.

const (
	handlerSetting = "/sys/module/drbd/parameters/usermode_helper"
	// handlerDir is a file system of its own, because /run does not allow programs.
	handlerDir = "/run/selfware-mirror"
	// rescuePatience is how long a frozen device may be without a call of MarkAttended.
	rescuePatience = 30 * time.Second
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

// checkNoRescue returns an error during a rescue, whose last command must not meet a device that has a disk again.
func (d Device) checkNoRescue() error {
	f, err := os.OpenFile(d.attendancePath(), os.O_RDONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	if unix.Flock(int(f.Fd()), unix.LOCK_SH|unix.LOCK_NB) != nil {
		return errors.New("the guard is still ending a freeze of the device")
	}
	return unix.Flock(int(f.Fd()), unix.LOCK_UN)
}

// rescueIfUnattended returns when the device is no longer frozen.
func (d Device) rescueIfUnattended(ctx context.Context) error {
	f, err := os.Open(d.attendancePath())
	if err != nil {
		return err
	}
	defer f.Close()
	var lastMark time.Time
	for markedAt := time.Now(); wait.Sleep(ctx, time.Second); {
		state, _, readErr := d.readState()
		info, err := f.Stat()
		switch err := errors.Join(readErr, err); {
		case d.CheckNoLateCommand() != nil: // the lock must outlast that command
		case err != nil || !state.IsFrozen:
			return err
		case !info.ModTime().Equal(lastMark):
			lastMark, markedAt = info.ModTime(), time.Now()
		case time.Since(markedAt) > rescuePatience && unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) == nil:
			logToKernel("no agent attends to the frozen device " + d.path() + "; killing its users and failing its writes")
			markedAt = time.Now()
			if err := d.failWrites(ctx); err != nil {
				logToKernel(err.Error() + "; trying again")
			}
		}
	}
	return ctx.Err()
}
