package runner

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// The image of a trial container (trial.go) has one file, a copy of this binary. A mount would not do, because the file
// of a running binary may have been replaced, or be closed to the users of containers.

const (
	trialProgram = "/selfware-node"
	// trialArg is the first argument of this binary when it runs in a trial container.
	trialArg = "__selfware_trial"
)

// maybeRunTrialProgram does not return if this process is the program of a trial container. It checks that the container
// has a route out of its network, and sends no packet.
func maybeRunTrialProgram() {
	if len(os.Args) != 2 || os.Args[1] != trialArg {
		return
	}
	if _, err := net.DialUDP("udp4", nil, net.UDPAddrFromAddrPort(netip.AddrPortFrom(netmap.ServiceRange.Addr(), 1))); err != nil {
		fmt.Fprintln(os.Stderr, "the container has no network:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

// trialFolders returns the two places for the files of a trial: inside the store, and beside it. It returns nil if the
// node cannot run images.
func (r *Runner) trialFolders() []string {
	if r.cfg.Store == nil {
		return nil
	}
	dir := filepath.Dir(r.cfg.Store.ContainersDir())
	beside := dir
	for isMissing(filepath.Dir(beside)) && beside != filepath.Dir(beside) { // the store will create the folders above it too
		beside = filepath.Dir(beside)
	}
	return []string{filepath.Join(dir, "doctor"), beside + ".doctor"}
}

// chooseTrialFolder returns a folder on the file system that the store has or will have. A trial creates no store.
func (r *Runner) chooseTrialFolder() string {
	folders := r.trialFolders()
	inside, beside := folders[0], folders[1]
	if store := filepath.Dir(inside); isMissing(store) || isEmptyAndClosed(store) {
		return beside
	}
	return inside
}

// isEmptyAndClosed reports whether the operator has created a folder for the store that the users of containers cannot
// pass through yet. The store changes its mode when it first uses the folder.
func isEmptyAndClosed(folder string) bool {
	info, err := os.Stat(folder)
	entries, _ := os.ReadDir(folder)
	isUsed := slices.ContainsFunc(entries, func(entry os.DirEntry) bool { return entry.Name() != "lost+found" })
	return err == nil && info.Mode()&0o001 == 0 && !isUsed
}

// removeTrialFolder removes the folder of a trial with the mounts in it, if it exists.
func removeTrialFolder(folder string) error {
	if isMissing(folder) {
		return nil
	}
	for _, bundle := range (oci.Place{Disk: folder}).FindUnused(nil) {
		bundle.Unmount()
	}
	return os.RemoveAll(folder)
}

// writeTrialImage creates folder with an image in it, and returns the Spec that runs the image. copyTime is the processor
// time that copying the program has taken.
func writeTrialImage(folder string) (_ *Spec, copyTime time.Duration, err error) {
	image := filepath.Join(folder, "image")
	root := filepath.Join(image, layout.RootFolder)
	if err := cmp.Or(removeTrialFolder(folder), os.Mkdir(folder, 0o700)); err != nil {
		return nil, 0, err
	}
	if err := os.MkdirAll(root, 0o700); err != nil {
		return nil, 0, err
	}
	if copyTime, err = copyOwnBinary(root + trialProgram); err != nil {
		return nil, 0, err
	}
	err = errors.Join(
		os.WriteFile(filepath.Join(image, layout.ConfigFile), []byte("{}"), 0o600),
		os.Chown(root, layout.FirstID, layout.FirstID), os.Chown(root+trialProgram, layout.FirstID, layout.FirstID), os.Chmod(folder, 0o711),
	)
	return &Spec{
		Name: trialName, Argv: []string{trialProgram, trialArg}, Folders: &claim.Folders{Files: image},
		Container: &oci.Container{Hostname: "doctor", Mounts: libraryMounts()},
	}, copyTime, err
}

// copyOwnBinary copies the binary of this process, and returns the processor time that this has taken. It does not take
// the last free space of a disk, which running children may need.
func copyOwnBinary(path string) (time.Duration, error) {
	self, err := os.Open("/proc/self/exe")
	if err != nil {
		return 0, err
	}
	defer self.Close()
	var binary unix.Stat_t
	var disk unix.Statfs_t
	if err := errors.Join(unix.Fstat(int(self.Fd()), &binary), unix.Statfs(filepath.Dir(path), &disk)); err != nil {
		return 0, err
	}
	if disk.Blocks > 0 && int64(disk.Bavail)*int64(disk.Frsize) < 2*binary.Size {
		return 0, unix.ENOSPC
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o500)
	if err != nil {
		return 0, err
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	began := threadTime()
	// The wrapper keeps the kernel from sharing the blocks, which would say nothing about the machine's speed.
	_, err = io.Copy(file, struct{ io.Reader }{self})
	return threadTime() - began, errors.Join(err, file.Close())
}

func threadTime() time.Duration {
	var used unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &used) // without it, a trial gets minTrialTime
	return time.Duration(used.Nano())
}

// libraryMounts returns the machine's folders of libraries if this binary is linked dynamically, as after a build with
// cgo. It returns nil for a static binary.
func libraryMounts() (mounts []oci.Mount) {
	const loaderAddress = 7 // AT_BASE
	vector, _ := unix.Auxv()
	if !slices.ContainsFunc(vector, func(entry [2]uintptr) bool { return entry[0] == loaderAddress && entry[1] != 0 }) {
		return nil
	}
	for _, folder := range []string{"/lib", "/lib64", "/usr/lib", "/usr/lib64"} {
		if !isMissing(folder) {
			mounts = append(mounts, oci.Mount{Source: folder, Path: folder, ReadOnly: true, OfMachine: true})
		}
	}
	return mounts
}
