package folder

import (
	"errors"
	"fmt"
	"strings"
)

// The limits of a manifest.
const (
	MaxEntries = 1_000_000
	// MaxManifestBytes limits an encoded manifest, both as it is sent and after decompression.
	MaxManifestBytes = 64 << 20
	// MaxBlocks limits the blocks of all files together, including holes. It corresponds to 128 GiB.
	MaxBlocks = MaxManifestBytes / len(Hash{})
	// MaxDepth limits the number of names in a path.
	MaxDepth = 256

	// These are the limits of Linux.
	maxNameLen    = 255
	maxPathLen    = 4095
	maxXattrValue = 64 << 10

	maxXattrs = 1024
	// maxExpandedBytes limits the memory for paths and attributes, which take more room decoded than encoded.
	maxExpandedBytes = 128 << 20
	xattrOverhead    = 64
)

// Validate checks that the manifest describes a possible folder within the limits. Decode does this too.
func (m *Manifest) Validate() error {
	if len(m.Entries) == 0 || m.Entries[0].Path != "." || m.Entries[0].Kind != Dir {
		return errors.New(`the first entry of a manifest must be the folder "."`)
	}
	var used usedLimits
	for i := range m.Entries {
		e := &m.Entries[i]
		if err := used.countEntry(e); err != nil {
			return err
		}
		if err := m.validateEntry(i); err != nil {
			return fmt.Errorf("%.300q: %w", e.Path, err)
		}
	}
	return nil
}

// usedLimits counts what the entries of a manifest have used of its limits.
type usedLimits struct {
	entries, blocks, expandedBytes int
}

// countEntry adds an entry to the counts, and fails if that exceeds a limit.
func (u *usedLimits) countEntry(e *Entry) error {
	u.entries++
	u.blocks += BlockCount(e.Size)
	u.expandedBytes += len(e.Path) + len(e.Xattrs)*xattrOverhead
	switch {
	case u.entries > MaxEntries:
		return fmt.Errorf("%w: it has more than %d entries", ErrTooLarge, MaxEntries)
	case u.blocks > MaxBlocks:
		return fmt.Errorf("%w: its files have more than %d blocks of 64 KiB", ErrTooLarge, MaxBlocks)
	case u.expandedBytes > maxExpandedBytes:
		return fmt.Errorf("%w: its paths and attributes take more than %d MiB", ErrTooLarge, maxExpandedBytes>>20)
	}
	return nil
}

// validateEntry checks one entry. All earlier entries must be valid.
func (m *Manifest) validateEntry(i int) error {
	e := &m.Entries[i]
	if i > 0 {
		if err := validatePath(e.Path); err != nil {
			return err
		}
		if err := validatePosition(&m.Entries[i-1], e); err != nil {
			return err
		}
	}
	switch {
	case e.Kind < Dir || e.Kind > BlockDevice:
		return fmt.Errorf("unknown kind of entry %d", e.Kind)
	case e.Mode > 0o7777:
		return fmt.Errorf("invalid mode %#o", e.Mode)
	case e.Size < 0, e.Size > 0 && e.Kind != File:
		return fmt.Errorf("invalid size %d", e.Size)
	case len(e.Blocks) != BlockCount(e.Size):
		return fmt.Errorf("%d blocks do not match a size of %d bytes", len(e.Blocks), e.Size)
	case (e.Target != "") != (e.Kind == Symlink || e.Kind == HardLink || e.Kind.IsDevice()):
		return errors.New("a device or a link must have a target, and other entries must have none")
	case len(e.Target) > maxPathLen || strings.Contains(e.Target, "\x00"):
		return errors.New("the link's target is too long or contains a zero byte")
	case e.Kind == HardLink:
		return validateHardLink(&Manifest{Entries: m.Entries[:i]}, e)
	}
	return validateXattrs(e.Xattrs)
}

func validatePath(p string) error {
	switch {
	case len(p) > maxPathLen:
		return fmt.Errorf("the path is longer than %d bytes", maxPathLen)
	case strings.Count(p, "/") >= MaxDepth:
		return fmt.Errorf("the path is more than %d levels deep", MaxDepth)
	case strings.Contains(p, "\x00"):
		return errors.New("the path contains a zero byte")
	}
	for name := range strings.SplitSeq(p, "/") {
		if name == "" || name == "." || name == ".." {
			return errors.New(`a path must be relative, without ".", ".." or empty names`)
		}
		if len(name) > maxNameLen {
			return fmt.Errorf("a name is longer than %d bytes", maxNameLen)
		}
	}
	return nil
}

// validatePosition checks that an entry may follow the previous entry. In sorted order, an entry's parent is either
// the previous entry or one of the folders above the previous entry.
func validatePosition(previous, e *Entry) error {
	if ComparePaths(previous.Path, e.Path) >= 0 {
		return errors.New("the entry is listed twice or out of order")
	}
	slash := strings.LastIndexByte(e.Path, '/')
	if slash < 0 || e.Path[:slash] == previous.Path && previous.Kind == Dir || strings.HasPrefix(previous.Path, e.Path[:slash+1]) {
		return nil
	}
	return errors.New("the entry's parent is missing or is not a folder")
}

func validateHardLink(earlier *Manifest, e *Entry) error {
	if e.Mode != 0 || e.UID != 0 || e.GID != 0 || e.ModTime != 0 || len(e.Xattrs) > 0 {
		return errors.New("a hard link has no mode, owner, time or attributes of its own")
	}
	i, found := earlier.Find(e.Target)
	if !found || earlier.Entries[i].Kind == Dir || earlier.Entries[i].Kind == HardLink {
		return errors.New("a hard link must refer to an earlier file")
	}
	return nil
}

func validateXattrs(all []Xattr) error {
	if len(all) > maxXattrs {
		return fmt.Errorf("the entry has more than %d extended attributes", maxXattrs)
	}
	previous := ""
	for _, x := range all {
		if x.Name <= previous || len(x.Name) > maxNameLen || strings.Contains(x.Name, "\x00") || len(x.Value) > maxXattrValue {
			return fmt.Errorf("the extended attribute %.300q is invalid, listed twice or out of order", x.Name)
		}
		previous = x.Name
	}
	return nil
}
