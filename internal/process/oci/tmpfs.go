package oci

import (
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/tree"
)

// This file mounts the scratch folders that are in memory. The node does that itself, because runc 1.1 would replace the mode of a
// tmpfs by the mode of the image's folder, and because the folder may get first content.

// tmpfsPrefix begins the names of these folders in the memory folder of a bundle.
const tmpfsPrefix = "tmpfs-"

// mountTmpfs mounts an empty tmpfs that belongs to the root of containers.
func mountTmpfs(point string, f tree.EmptyFolder) error {
	flags := uintptr(unix.MS_NOSUID | unix.MS_NODEV)
	if !f.Exec {
		flags |= unix.MS_NOEXEC
	}
	options := fmt.Sprintf("mode=1777,uid=%d,gid=%[1]d", layout.FirstID)
	if f.Size > 0 {
		options += fmt.Sprint(",size=", f.Size)
	}
	if err := unix.Mount("tmpfs", point, "tmpfs", flags, options); err != nil {
		return fmt.Errorf("cannot mount a tmpfs: %w", err)
	}
	return nil
}

// detachTmpfs unmounts these folders on the machine.
func (b *Bundle) detachTmpfs() {
	entries, _ := os.ReadDir(b.memoryPath("")) // the bundle may not have been created
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), tmpfsPrefix) {
			_ = unix.Unmount(b.memoryPath(entry.Name()), unix.MNT_DETACH)
		}
	}
}
