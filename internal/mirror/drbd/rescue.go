package drbd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wait"
)

// This file ends a freeze that no agent attends to. The node may be down. Or its agent was killed while one of its threads
// was waiting for the device, so that it can neither exit nor be replaced. The kernel starts the rescue, which therefore
// depends on no process of the node, and is not in the node's cgroup. An ordinary freeze is ended by the agent, so that it
// does not depend on the start of a program.

const (
	handlerSetting = "/sys/module/drbd/parameters/usermode_helper"
	// handlerDir is a file system of its own, because /run does not allow programs.
	handlerDir = "/run/selfware-mirror"
	rescueWord = "__selfware_mirror_rescue"
	// rescuePatience is how long a frozen device may be without a call of MarkAttended.
	rescuePatience = 20 * time.Second
)

// handlerScript runs whenever a primary device loses its peer, and at other events. The exit codes 3 to 7 would end the freeze.
// With code 0, DRBD logs that the handler is broken, and stays frozen. The other events need code 0 too. Most freezes
// are over before the large program starts.
const handlerScript = `#!/bin/sh
if [ "$1" = fence-peer ]; then (sleep 10; exec ` + handlerDir + `/selfware-node ` + rescueWord + ` "$2" 2>/dev/kmsg) & fi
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
		return errors.New("DRBD's handler is still ending a freeze of the device")
	}
	return unix.Flock(int(f.Fd()), unix.LOCK_UN)
}

// MaybeRescue does not return if DRBD's handler has started this process.
func MaybeRescue() {
	if len(os.Args) != 3 || os.Args[1] != rescueWord {
		return
	}
	minor, err := strconv.Atoi(strings.TrimPrefix(os.Args[2], "selfware"))
	if err == nil {
		err = Device{Minor: minor}.rescueIfUnattended(context.Background())
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "selfware-node: cannot end the freeze of %s: %v\n", os.Args[2], err)
		os.Exit(1)
	}
	os.Exit(0)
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
		case err != nil || !state.IsFrozen:
			return err
		case !info.ModTime().Equal(lastMark):
			lastMark, markedAt = info.ModTime(), time.Now()
		case time.Since(markedAt) > rescuePatience && unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) == nil:
			fmt.Fprintf(os.Stderr, "selfware-node: no agent attends to the frozen device %s; killing its users and failing its writes\n", d.path())
			markedAt = time.Now()
			if err := d.failWrites(ctx); err != nil {
				fmt.Fprintf(os.Stderr, "selfware-node: %v; trying again\n", err)
			}
		}
	}
	return ctx.Err()
}
