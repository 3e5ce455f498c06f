package folder

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"slices"
)

// BlockSize is the size of a block. Only the last block of a file may be shorter.
const BlockSize = 64 << 10

// Hash identifies the content of a block. See HashBlock.
type Hash [sha256.Size]byte

// IsHole reports whether the block has only zero bytes. Such a block is never sent, and takes no space on disk.
func (h Hash) IsHole() bool { return h == Hash{} }

// zeroBlock is never modified.
var zeroBlock [BlockSize]byte

// HashBlock returns the SHA-256 of a block, or the zero Hash if all its bytes are zero.
func HashBlock(data []byte) Hash {
	if len(data) <= BlockSize && bytes.Equal(data, zeroBlock[:len(data)]) {
		return Hash{}
	}
	return sha256.Sum256(data)
}

// BlockCount returns the number of blocks in a file of the given size.
func BlockCount(size int64) int {
	if size <= 0 {
		return 0
	}
	return int((size-1)/BlockSize + 1)
}

// Kind is the type of an entry. The values are stored.
type Kind uint8

// The kinds of entries.
const (
	Dir Kind = iota + 1
	File
	Symlink
	HardLink
	// Only the manifest of a volume may have these kinds.
	Pipe
	CharDevice
	BlockDevice
)

// IsDevice reports whether the kind is CharDevice or BlockDevice.
func (k Kind) IsDevice() bool { return k == CharDevice || k == BlockDevice }

// IsSpecial reports whether the kind is a named pipe or a device.
func (k Kind) IsSpecial() bool { return k == Pipe || k.IsDevice() }

// DeviceFormat is the format of a device's Target, which has its major and its minor number.
const DeviceFormat = "%d:%d"

// Xattr is an extended attribute, such as security.capability or system.posix_acl_access.
type Xattr struct {
	Name  string
	Value []byte
}

// Entry is a folder, a file, a link, a named pipe or a device. A HardLink has only Path, Kind and Target.
type Entry struct {
	// Path is relative to the folder, with slashes. The folder itself is ".". It need not be UTF-8.
	Path string
	Kind Kind
	// Mode has the bits of chmod(2), at most 0o7777. It is not an fs.FileMode.
	Mode     uint32
	UID, GID uint32
	// ModTime is in nanoseconds since 1970.
	ModTime int64
	// Size is the length of a File, and Blocks has the hashes of its BlockCount(Size) blocks.
	Size   int64
	Blocks []Hash
	// Target is the text of a Symlink, or the number of a device. For a HardLink it is the Path of an earlier entry
	// that is neither a Dir nor a HardLink.
	Target string
	// Xattrs are sorted by name.
	Xattrs []Xattr
}

// BlockLen returns the length of a block of the file.
func (e *Entry) BlockLen(block int) int {
	return int(min(BlockSize, e.Size-int64(block)*BlockSize))
}

// Manifest describes a folder. It must not be changed while an Index, a Reader or a Writer uses it.
type Manifest struct {
	// Entries are sorted by ComparePaths. The first is the folder itself, with the path ".".
	Entries []Entry
}

// ComparePaths orders paths as a depth-first walk visits them, if it sorts the names in each folder by their bytes.
func ComparePaths(a, b string) int {
	switch {
	case a == b:
		return 0
	case a == ".":
		return -1
	case b == ".":
		return 1
	}
	i := commonPrefixLen(a, b)
	switch {
	case i == len(a) || i == len(b):
		return cmp.Compare(len(a), len(b))
	case a[i] == '/':
		return -1
	case b[i] == '/':
		return 1
	}
	return cmp.Compare(a[i], b[i])
}

func commonPrefixLen(a, b string) int {
	i := 0
	for i < len(a) && i < len(b) && a[i] == b[i] {
		i++
	}
	return i
}

// Find returns the position of a path in Entries.
func (m *Manifest) Find(path string) (int, bool) {
	return slices.BinarySearchFunc(m.Entries, path, func(e Entry, path string) int { return ComparePaths(e.Path, path) })
}

// Size returns the sum of the sizes of all files, including their holes.
func (m *Manifest) Size() int64 {
	var size int64
	for i := range m.Entries {
		size += m.Entries[i].Size
	}
	return size
}

// pageSize is the unit in which a file system is assumed to allocate space.
const pageSize = 4 << 10

func roundToPages(bytes int) int64 { return int64(bytes+pageSize-1) / pageSize * pageSize }

// DiskSize estimates the space that the folder takes on a file system with pages of 4 KiB.
func (m *Manifest) DiskSize() (size int64) {
	for i := range m.Entries {
		size += m.Entries[i].DiskSize()
	}
	return size
}

// DiskSize is like Manifest.DiskSize for one entry.
func (e *Entry) DiskSize() (size int64) {
	if e.Kind == Dir {
		return pageSize
	}
	for block, hash := range e.Blocks {
		if !hash.IsHole() {
			size += roundToPages(e.BlockLen(block))
		}
	}
	return size
}

// CountInodes returns the number of inodes that the folder takes.
func (m *Manifest) CountInodes() (count int64) {
	for i := range m.Entries {
		if m.Entries[i].Kind != HardLink {
			count++
		}
	}
	return count
}
