package volume

import (
	"fmt"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/folder"
)

// This file has the entries that are never opened: named pipes and devices.

// specialTypes has the file type, as in st_mode, of each such kind of entry.
var specialTypes = map[folder.Kind]uint32{folder.Pipe: unix.S_IFIFO, folder.CharDevice: unix.S_IFCHR, folder.BlockDevice: unix.S_IFBLK}

// readSpecial describes the pipe or the device at path.
func readSpecial(path, entryPath string, st *unix.Stat_t) (e folder.Entry, err error) {
	e = entryOf(entryPath, folder.Pipe, st)
	for kind, fileType := range specialTypes {
		if kind.IsDevice() && st.Mode&unix.S_IFMT == fileType {
			e.Kind, e.Target = kind, fmt.Sprintf(folder.DeviceFormat, unix.Major(st.Rdev), unix.Minor(st.Rdev))
		}
	}
	e.Xattrs, err = readXattrsOfPath(path)
	return e, err
}

// createSpecial creates a pipe or a device, which nobody may use until it gets its attributes.
func createSpecial(full string, e *folder.Entry) error {
	var major, minor uint32
	if e.Kind.IsDevice() {
		if _, err := fmt.Sscanf(e.Target, folder.DeviceFormat, &major, &minor); err != nil {
			return fmt.Errorf("%q is not the number of a device", e.Target)
		}
	}
	return unix.Mknod(full, specialTypes[e.Kind], int(unix.Mkdev(major, minor)))
}

// removeEntries removes the entries of some kinds from a manifest, and their other names. It must not remove folders.
func removeEntries(m *folder.Manifest, unwanted func(folder.Kind) bool) {
	removed := map[string]bool{}
	m.Entries = slices.DeleteFunc(m.Entries, func(e folder.Entry) bool {
		if unwanted(e.Kind) {
			removed[e.Path] = true
		}
		return removed[e.Path] || e.Kind == folder.HardLink && removed[e.Target]
	})
}
