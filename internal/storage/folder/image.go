package folder

import (
	"errors"
	"fmt"
	"strings"

	"github.com/selfware/selfware/internal/wire/layout"
)

// MaxImageConfigBytes limits the size of an image's layout.ConfigFile.
const MaxImageConfigBytes = 1 << 20

// IsImage reports whether the manifest claims to describe a container image. CheckImage checks that claim.
func (m *Manifest) IsImage() bool {
	return len(m.Entries) > 0 && m.Entries[0].Mode == layout.FolderMode
}

// CheckStorable checks that a Writer can build the folder: it calls CheckImage for an image, and otherwise CheckShipped.
func (m *Manifest) CheckStorable() error {
	if m.IsImage() {
		return m.CheckImage()
	}
	return m.CheckShipped()
}

// CheckImage checks that a manifest is valid and describes a container image as package layout defines it. An image may
// have any modes, hard links, and symbolic links that lead anywhere. Its owners are below layout.IDCount, its only
// extended attribute is CapabilityXattr, and its files have at most MaxShippedBytes.
func (m *Manifest) CheckImage() error {
	if err := m.Validate(); err != nil {
		return err
	}
	if err := m.checkImageLayout(); err != nil {
		return err
	}
	if m.Size() > MaxShippedBytes {
		return errShippedTooLarge
	}
	for i := range m.Entries {
		if err := checkImageEntry(&m.Entries[i]); err != nil {
			return fmt.Errorf("%.300q: %w", m.Entries[i].Path, err)
		}
	}
	return nil
}

func (m *Manifest) checkImageLayout() error {
	if top := &m.Entries[0]; !m.IsImage() || top.UID != 0 || top.GID != 0 {
		return fmt.Errorf("the folder of an image must belong to root and have the mode %#o", layout.FolderMode)
	}
	root, found := m.Find(layout.RootFolder)
	if !found || m.Entries[root].Kind != Dir {
		return fmt.Errorf("an image must have the folder %q", layout.RootFolder)
	}
	config, found := m.Find(layout.ConfigFile)
	if !found || m.Entries[config].Kind != File {
		return fmt.Errorf("an image must have the file %q", layout.ConfigFile)
	}
	if m.Entries[config].Size > MaxImageConfigBytes {
		return fmt.Errorf("%w: the settings of the image have more than %d MiB", ErrTooLarge, MaxImageConfigBytes>>20)
	}
	return nil
}

func checkImageEntry(e *Entry) error {
	isLayout := e.Path == "." || e.Path == layout.RootFolder || e.Path == layout.ConfigFile
	switch {
	case !isLayout && !isInRootFolder(e.Path):
		return fmt.Errorf("an image may have only %q and %q at its top", layout.RootFolder, layout.ConfigFile)
	case e.Kind == HardLink && !isInRootFolder(e.Target):
		return errors.New("a hard link must refer to a file of the image")
	case e.Kind.IsSpecial():
		return errors.New("an image cannot have pipes or devices")
	case e.UID >= layout.IDCount || e.GID >= layout.IDCount:
		return fmt.Errorf("the owner is %d:%d, but the ids in an image must be below %d", e.UID, e.GID, layout.IDCount)
	}
	for _, x := range e.Xattrs {
		if x.Name != CapabilityXattr {
			return fmt.Errorf("an image cannot have the extended attribute %q", x.Name)
		}
		if _, err := shiftCapability(x.Value); err != nil {
			return err
		}
	}
	return nil
}

func isInRootFolder(entryPath string) bool {
	return strings.HasPrefix(entryPath, layout.RootFolder+"/")
}
