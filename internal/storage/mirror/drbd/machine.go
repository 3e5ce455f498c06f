package drbd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

const (
	statusFile = "/proc/drbd"
	// firstPIDNamespace is the same on every Linux machine.
	firstPIDNamespace = "pid:[4026531836]"
)

// IsInstalled reports whether the machine has DRBD's programs. It is cheap, unlike CheckMachine.
func IsInstalled() bool { return findProgram("drbdsetup-84") != "" && findProgram("drbdmeta") != "" }

// CheckMachine returns what this machine lacks to keep mirrors, and what to do about it. It changes nothing.
func CheckMachine(ctx context.Context) error {
	var name unix.Utsname
	var major int
	if unix.Uname(&name) == nil {
		_, _ = fmt.Sscanf(unix.ByteSliceToString(name.Release[:]), "%d.", &major) // an unknown version counts as too old
	}
	namespace, _ := os.Readlink("/proc/self/ns/pid")
	switch {
	case !IsInstalled():
		return errors.New("DRBD's programs are missing; install the package drbd-utils")
	case os.Geteuid() != 0:
		return errors.New("the node does not run as root")
	case namespace != firstPIDNamespace:
		return errors.New("the node runs in a container; run it on the machine itself")
	case major < 6: // earlier loop devices do not pass on that a file is synchronous
		return errors.New("the kernel is older than Linux 6.0; install a newer kernel")
	}
	for _, program := range [][2]string{{"mkfs.ext4", "e2fsprogs"}, {"resize2fs", "e2fsprogs"}, {"losetup", "mount"}, {"modprobe", "kmod"}} {
		if findProgram(program[0]) == "" {
			return fmt.Errorf("the program %s is missing; install the package %s", program[0], program[1])
		}
	}
	return checkModule(ctx, unix.ByteSliceToString(name.Release[:]))
}

func checkModule(ctx context.Context, kernel string) error {
	status, err := os.ReadFile(statusFile)
	version, _, _ := strings.Cut(strings.TrimPrefix(string(status), "version: "), " ")
	if modules, _ := os.Stat("/lib/modules/" + kernel); err != nil && modules != nil {
		version, err = runQuickly(ctx, "modinfo", "--field=version", "drbd")
	}
	switch {
	case err != nil:
		return errors.New("the kernel has no module drbd; on Ubuntu, install the package linux-modules-extra for this kernel")
	case !strings.HasPrefix(version, "8.4."):
		return fmt.Errorf("the kernel's DRBD has version %q, and only 8.4 is supported; use the module that comes with Linux", version)
	}
	return nil
}

// CheckFileSystem returns an error unless the file system of dir is known to respect the attribute of synchronous files.
func CheckFileSystem(dir string) error {
	var st unix.Statfs_t
	if err := unix.Statfs(dir, &st); err != nil {
		return &os.PathError{Op: "statfs", Path: dir, Err: err}
	}
	if kind := uint32(st.Type); kind != unix.EXT4_SUPER_MAGIC && kind != unix.XFS_SUPER_MAGIC {
		return fmt.Errorf("%s is on neither ext4 nor XFS; start the node with another --store", dir)
	}
	return nil
}

// loading is held by LoadModule.
var loading sync.Mutex

// LoadModule loads DRBD, and installs its handler.
func LoadModule(ctx context.Context) error {
	loading.Lock()
	defer loading.Unlock()
	if _, err := os.Stat(statusFile); err != nil {
		if _, err := runQuickly(ctx, "modprobe", "drbd"); err != nil {
			return err
		}
	}
	return installHandler()
}
