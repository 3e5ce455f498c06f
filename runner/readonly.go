package runner

import (
	"os"
	"slices"

	"golang.org/x/sys/unix"
)

// This file keeps a child from changing its shipped files. Their modes do that for most children, but root ignores
// modes. So such a child gets a mount namespace of its own, in which the folder is mounted read-only.

// folderToProtect returns the shipped files of s if their modes would not keep the child from changing them, or "".
func (l *launch) folderToProtect(s *Spec) string {
	ignoresModes := !isUnprivileged(l.cred) || s.Capabilities != nil && slices.Contains(s.Capabilities.List, "dac_override")
	if s.Folders == nil || os.Getuid() != 0 || !ignoresModes || !helperAvailable.Load() {
		return ""
	}
	return s.Folders.Files
}

// mountReadOnly makes a folder read-only for the calling thread, and for the program that it executes. Mounts of the
// machine still reach the program. Where mounting is forbidden, as in most containers, the folder stays as it is.
func mountReadOnly(dir string) error {
	if dir == "" || unix.Unshare(unix.CLONE_NEWNS) != nil {
		return nil
	}
	if unix.Mount("", "/", "", unix.MS_REC|unix.MS_SLAVE, "") != nil || unix.Mount(dir, dir, "", unix.MS_BIND, "") != nil {
		return nil
	}
	var st unix.Statfs_t
	if err := unix.Statfs(dir, &st); err != nil {
		return err
	}
	kept := uintptr(st.Flags) & (unix.MS_NOSUID | unix.MS_NODEV | unix.MS_NOEXEC) // a remount would clear these
	return unix.Mount("", dir, "", unix.MS_REMOUNT|unix.MS_BIND|unix.MS_RDONLY|kept, "")
}
