package source

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/internal/storage/folder"
)

// MountPoint is a path that a folder must have. A shipped folder is read-only, so a node cannot create it.
type MountPoint struct {
	// Path is clean, and relative to the folder.
	Path string
	// IsFile says what to create if the path does not exist on this machine.
	IsFile bool
	// OmitsContent ships the file or the folder empty.
	OmitsContent bool
}

// addMountPoints adds the missing mount points to the manifest.
func (s *Source) addMountPoints(points []MountPoint) {
	s.Manifest = &folder.Manifest{Entries: slices.Clone(s.Manifest.Entries)} // Blocks depends on the positions of the entries
	for _, point := range points {
		if info, err := os.Stat(filepath.Join(s.Dir, point.Path)); err == nil {
			point.IsFile = !info.IsDir()
		}
		s.addEmptyEntry(point.Path, point.IsFile)
	}
}

// addEmptyEntry adds a path and the folders above it, unless they exist. It reports whether the path is a folder afterwards.
func (s *Source) addEmptyEntry(name string, isFile bool) bool {
	m := s.Manifest
	if i, exists := m.Find(name); exists {
		return m.Entries[i].Kind == folder.Dir
	}
	if !s.addEmptyEntry(path.Dir(name), false) {
		return false
	}
	entry := folder.Entry{Path: name, Kind: folder.Dir, Mode: folder.ModeExecutable, ModTime: m.Entries[0].ModTime}
	if isFile {
		entry.Kind, entry.Mode = folder.File, folder.ModeReadOnly
	}
	i, _ := m.Find(name)
	m.Entries = slices.Insert(m.Entries, i, entry)
	return !isFile
}

func isLink(name string) bool {
	info, err := os.Lstat(name)
	return err == nil && info.Mode()&fs.ModeSymlink != 0
}
