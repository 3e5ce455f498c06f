package oci

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// This file mounts subfolders of volumes. Another container can replace a subfolder by a symbolic link at any moment, and
// the runtime would follow that link on the machine. So the node opens the subfolder, and mounts what it has opened in
// the bundle. The runtime gets that path.

// subfolderPrefix begins the names of these mount points in the memory folder of a bundle.
const subfolderPrefix = "subfolder-"

// openSubfolder opens the Subfolder of a mount with O_PATH, which may also be a file. It follows no link inside the Source.
func (m Mount) openSubfolder() (*os.File, error) {
	source, err := unix.Open(m.Source, unix.O_PATH|unix.O_DIRECTORY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	defer unix.Close(source)
	how := &unix.OpenHow{Flags: unix.O_PATH | unix.O_CLOEXEC, Resolve: unix.RESOLVE_BENEATH | unix.RESOLVE_NO_SYMLINKS}
	fd, err := unix.Openat2(source, m.Subfolder, how)
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), m.Subfolder), nil
}

func pathOfOpenFile(f *os.File) string { return "/proc/self/fd/" + strconv.Itoa(int(f.Fd())) }

// mountSubfolders replaces each mount that has a Subfolder by one whose Source is in the bundle.
func (b *Bundle) mountSubfolders(mounts []Mount) error {
	for i, m := range mounts {
		if m.Subfolder == "" {
			continue
		}
		point := b.memoryPath(subfolderPrefix + strconv.Itoa(i))
		folder, err := m.openSubfolder()
		if err == nil {
			err = errors.Join(createMountPoint(point, folder), unix.Mount(pathOfOpenFile(folder), point, "", unix.MS_BIND, ""), folder.Close())
		}
		if err != nil {
			return fmt.Errorf("cannot mount the subfolder %s of a volume: %w", m.Subfolder, err)
		}
		mounts[i].Source, mounts[i].Subfolder = point, ""
	}
	return nil
}

// createMountPoint creates a folder or a file on which source can be mounted.
func createMountPoint(point string, source *os.File) error {
	info, err := source.Stat()
	switch {
	case err != nil:
		return err
	case info.IsDir():
		return os.Mkdir(point, 0o700)
	case info.Mode().IsRegular():
		return os.WriteFile(point, nil, 0o600)
	}
	return errors.New("it is neither a folder nor a regular file")
}

func (b *Bundle) listSubfolderPoints() (points []string) {
	entries, _ := os.ReadDir(b.memoryPath("")) // the bundle may have no files
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), subfolderPrefix) {
			points = append(points, b.memoryPath(e.Name()))
		}
	}
	return points
}

// detachSubfolders removes the mounts of mountSubfolders from the machine.
func (b *Bundle) detachSubfolders() {
	for _, point := range b.listSubfolderPoints() {
		_ = unix.Unmount(point, unix.MNT_DETACH) // removeSubfolderPoints notices a failure
	}
}

// removeSubfolderPoints fails if a subfolder is still mounted. Deleting the bundle would then delete data of a volume.
func (b *Bundle) removeSubfolderPoints() error {
	for _, point := range b.listSubfolderPoints() {
		if err := os.Remove(point); err != nil {
			return err
		}
	}
	return nil
}
