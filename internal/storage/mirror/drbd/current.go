package drbd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/wait"
)

// This file marks a copy that had every confirmed write when the guard took it away from its device.
//
// The mark is a certain modification time of the metadata file. So it needs no disk space, and it ends as soon as DRBD uses
// the copy again, even under a version that does not know the mark.

var currentMark = time.Unix(1_000_000_000, 0)

// IsMarkedCurrent reports whether the copy has the mark.
func (d Device) IsMarkedCurrent() bool {
	info, err := os.Stat(d.metadataPath())
	return err == nil && info.ModTime().Equal(currentMark)
}

// removeCurrentMark must precede an attach, because DRBD's own writes do not save the file's time at once.
func (d Device) removeCurrentMark() error {
	if !d.IsMarkedCurrent() {
		return nil
	}
	return setTimeDurably(d.metadataPath(), time.Now())
}

// markCurrent sets the mark when DRBD has released the loop device of the metadata, which follows its last write.
func markCurrent(ctx context.Context, metadata backingDevice) error {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	for metadata.isClaimed() {
		if !wait.Sleep(ctx, pollInterval) {
			return fmt.Errorf("DRBD does not release %s", metadata.path)
		}
	}
	return setTimeDurably(metadata.file, currentMark)
}

func setTimeDurably(path string, at time.Time) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(os.Chtimes(path, at, at), f.Sync(), f.Close())
}

// backingDevice is a block device that DRBD has attached. file is set if it is a loop device.
type backingDevice struct{ path, file string }

// findBackingDevices asks the kernel, because the guard does not know a device's folder. The device must have a disk.
func (d Device) findBackingDevices(ctx context.Context) (data, metadata backingDevice, err error) {
	const groupDisk, dataPath, metadataPath = 3, 1, 2 // from linux/drbd_genl.h
	status, err := d.sendRequest(ctx, commandStatus, uint32(d.Minor))
	settings := findAttribute(status, groupDisk)
	data.path = unix.ByteSliceToString(findAttribute(settings, dataPath))
	metadata.path = unix.ByteSliceToString(findAttribute(settings, metadataPath))
	metadata.file = metadata.readSetting("loop/backing_file")
	return data, metadata, err
}

// readSetting returns the content of one of the device's files in /sys, or "".
func (b backingDevice) readSetting(name string) string {
	var st unix.Stat_t
	if unix.Stat(b.path, &st) != nil {
		return ""
	}
	return readLine(sysFolderOf(uint64(st.Rdev)) + "/" + name)
}

func (b backingDevice) isClaimed() bool {
	f, err := os.OpenFile(b.path, os.O_RDONLY|os.O_EXCL, 0)
	if err == nil {
		f.Close()
	}
	return errors.Is(err, unix.EBUSY)
}

// isIdle reports whether the device is known to have completed all requests.
func (b backingDevice) isIdle() bool {
	return b.readSetting("queue/iostats") == "1" && strings.Join(strings.Fields(b.readSetting("inflight")), " ") == "0 0"
}

func sysFolderOf(blockDevice uint64) string {
	return fmt.Sprintf("/sys/dev/block/%d:%d", unix.Major(blockDevice), unix.Minor(blockDevice))
}

// readLine returns the content of a file of the kernel, or "".
func readLine(path string) string {
	text, _ := os.ReadFile(path)
	return strings.TrimSuffix(string(text), "\n")
}
