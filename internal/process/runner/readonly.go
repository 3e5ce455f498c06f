package runner

import (
	"os"
	"slices"
)

// This file keeps a child from changing its shipped files. Their modes do that for most children, but root ignores
// modes. So such a child gets a mount namespace of its own, in which the folder is mounted read-only.

// folderToProtect returns the shipped files of s if their modes would not keep the child from changing them, or "".
func (l *launch) folderToProtect(s *Spec) string {
	ignoresModes := !isUnprivileged(l.cred) || s.Capabilities != nil && slices.Contains(s.Capabilities.List, "dac_override")
	if s.Folders == nil || os.Getuid() != 0 || !ignoresModes || !helperAvailable.Load() {
		return ""
	}
	return s.Folders.ProgramFolder()
}
