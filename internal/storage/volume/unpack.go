package volume

import (
	"archive/tar"
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/klauspost/compress/gzip"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/bulkio"
	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/layout"
)

const (
	// xattrRecord begins the names of the PAX records that hold extended attributes.
	xattrRecord = "SCHILY.xattr."
	// entryCost is the disk space that an entry is assumed to take besides its content.
	entryCost = 4096
	// holeSize is the size of the smallest hole in a file.
	holeSize = 4096
)

var errTruncated = errors.New("the archive is truncated")

// unpacker writes the entries of an archive into an empty folder that nobody else can reach.
type unpacker struct {
	ctx      context.Context
	root     string
	space    spaceGuard
	progress func(bytes int64)
	// folders has every folder that exists, and its header if the archive has one. An entry is written only into one of
	// these, and they are never replaced, so nothing is written through a link.
	folders map[string]*tar.Header
	// devices has the names of the devices, which are left out.
	devices map[string]bool
	first   *tar.Header
	buffer  []byte
}

// unpack writes a tar archive, plain or compressed with gzip, into the empty folder root, and its ownerRecord beside it.
func unpack(ctx context.Context, root string, r io.Reader, free func() (int64, error), progress func(int64)) error {
	plain, err := decompress(r)
	if err != nil {
		return err
	}
	u := &unpacker{
		ctx: ctx, root: root, space: spaceGuard{free: free}, progress: progress,
		folders: map[string]*tar.Header{".": nil}, devices: map[string]bool{}, buffer: make([]byte, bulkio.BufferSize),
	}
	entries := tar.NewReader(noEOFReader{plain})
	for {
		h, err := entries.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil && u.first == nil {
			return fmt.Errorf("the input is not a tar archive, plain or compressed with gzip: %w", err)
		}
		if err != nil {
			return fmt.Errorf("cannot read the archive: %w", err)
		}
		if err := cmp.Or(ctx.Err(), u.writeEntry(h, entries)); err != nil {
			return fmt.Errorf("cannot import %q: %w", h.Name, withoutPath(err))
		}
	}
	if u.first == nil {
		return errors.New("the archive has no entries")
	}
	if err := u.checkPadding(plain); err != nil {
		return err
	}
	return u.finishFolders()
}

func decompress(r io.Reader) (io.Reader, error) {
	buffered := bufio.NewReaderSize(r, bulkio.BufferSize)
	magic, err := buffered.Peek(3)
	switch {
	case len(magic) == 0 && errors.Is(err, io.EOF):
		return nil, errors.New("the archive is empty")
	case err != nil && !errors.Is(err, io.EOF):
		return nil, fmt.Errorf("cannot read the archive: %w", err)
	case string(magic) != "\x1f\x8b\x08":
		return buffered, nil
	}
	unzipped, err := gzip.NewReader(buffered)
	if err != nil {
		return nil, fmt.Errorf("cannot read the archive: %w", err)
	}
	return unzipped, nil
}

// noEOFReader turns the end of its input into an error. Package tar accepts an archive that ends between two entries,
// but a complete archive ends with a marker, after which package tar reads nothing.
type noEOFReader struct{ r io.Reader }

func (e noEOFReader) Read(p []byte) (int, error) {
	n, err := e.r.Read(p)
	switch {
	case errors.Is(err, io.EOF) && n > 0:
		return n, nil
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return n, errTruncated
	}
	return n, err
}

// checkPadding reads what follows the archive. That also verifies the checksum of gzip.
func (u *unpacker) checkPadding(r io.Reader) error {
	for u.ctx.Err() == nil {
		n, err := r.Read(u.buffer)
		switch {
		case !isZero(u.buffer[:n]):
			return errors.New("there is more data after the end of the archive")
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("cannot read the end of the archive: %w", err)
		}
	}
	return u.ctx.Err()
}

func isZero(p []byte) bool { return bytes.Count(p, []byte{0}) == len(p) }

// withoutPath removes the file's name from an error, because the caller quotes it.
func withoutPath(err error) error {
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		return failed.Err
	}
	if failed, ok := errors.AsType[*os.LinkError](err); ok {
		return failed.Err
	}
	return err
}

func cleanName(name string) (string, error) {
	if path.IsAbs(name) || slices.Contains(strings.Split(name, "/"), "..") {
		return "", errors.New(`names must be relative, and must not contain ".."`)
	}
	return path.Clean(name), nil
}

func (u *unpacker) writeEntry(h *tar.Header, content io.Reader) error {
	switch h.Typeflag {
	case tar.TypeXGlobalHeader:
		return nil
	case tar.TypeChar, tar.TypeBlock:
		u.devices[path.Clean(h.Name)] = true
		return u.space.take(int64(len(h.Name))) // this limits the size of the map
	case tar.TypeDir, tar.TypeReg, tar.TypeCont, tar.TypeGNUSparse, tar.TypeSymlink, tar.TypeLink, tar.TypeFifo:
	default:
		return fmt.Errorf("entries of type %q are not supported", h.Typeflag)
	}
	name, err := cleanName(h.Name)
	if err != nil {
		return err
	}
	u.first = cmp.Or(u.first, h)
	if h.Typeflag == tar.TypeDir {
		err := u.makeFolder(name)
		u.folders[name] = h
		return err
	}
	if h.Typeflag == tar.TypeLink && u.devices[path.Clean(h.Linkname)] {
		return nil
	}
	if err := u.makeRoomFor(name); err != nil {
		return err
	}
	delete(u.devices, name)
	full := filepath.Join(u.root, name)
	err = u.createEntry(full, h, content)
	if errors.Is(err, unix.EEXIST) { // the archive has an earlier entry of this name
		err = cmp.Or(unix.Unlink(full), u.createEntry(full, h, content))
	}
	if err != nil || h.Typeflag == tar.TypeLink {
		return err
	}
	return applyHeader(full, h)
}

// createEntry creates an entry that is not a folder. If the name is taken, it reads nothing and fails with EEXIST.
func (u *unpacker) createEntry(full string, h *tar.Header, content io.Reader) error {
	switch h.Typeflag {
	case tar.TypeLink:
		return u.link(h.Linkname, full)
	case tar.TypeSymlink:
		return os.Symlink(h.Linkname, full)
	case tar.TypeFifo:
		return createSpecial(full, &folder.Entry{Kind: folder.Pipe})
	}
	return u.writeFile(full, h.Size, content)
}

func (u *unpacker) makeFolder(name string) error {
	if _, exists := u.folders[name]; exists {
		return nil
	}
	if len(name) > unix.PathMax {
		return unix.ENAMETOOLONG
	}
	if err := cmp.Or(u.makeFolder(path.Dir(name)), u.space.take(entryCost)); err != nil {
		return err
	}
	err := os.Mkdir(filepath.Join(u.root, name), privateMode)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%q is a link or a file, not a folder", name)
	}
	u.folders[name] = nil
	return err
}

// makeRoomFor creates the parents of an entry that is not a folder, and reserves its space.
func (u *unpacker) makeRoomFor(name string) error {
	if _, exists := u.folders[name]; exists {
		return errors.New("a folder has the same name")
	}
	return cmp.Or(u.makeFolder(path.Dir(name)), u.space.take(entryCost))
}

func (u *unpacker) link(target, full string) error {
	name, err := cleanName(target)
	if err != nil {
		return fmt.Errorf("it is a hard link to %q: %w", target, err)
	}
	if _, exists := u.folders[path.Dir(name)]; !exists {
		return fmt.Errorf("it is a hard link to %q, which is not in a folder of the archive", target)
	}
	return os.Link(filepath.Join(u.root, name), full)
}

func (u *unpacker) writeFile(full string, size int64, content io.Reader) (err error) {
	// os.OpenFile would take five more system calls, to find out that a file cannot be polled.
	fd, err := unix.Open(full, unix.O_WRONLY|unix.O_CREAT|unix.O_EXCL|unix.O_CLOEXEC, 0o600)
	if err != nil {
		return err
	}
	f := os.NewFile(uintptr(fd), full)
	defer func() { err = cmp.Or(err, f.Close()) }()
	out := &linux.WritebackFile{File: f}
	for offset := int64(0); offset < size; offset += bulkio.BufferSize {
		block := u.buffer[:min(bulkio.BufferSize, size-offset)]
		if _, err := io.ReadFull(content, block); err != nil || u.ctx.Err() != nil {
			return cmp.Or(err, u.ctx.Err())
		}
		mayEndInHole := size > bulkio.BufferSize || block[len(block)-1] == 0
		if offset == 0 && mayEndInHole {
			if err := f.Truncate(size); err != nil {
				return err
			}
		}
		u.progress(int64(len(block)))
		if err := u.writeWithHoles(out, block, offset); err != nil {
			return err
		}
	}
	return nil
}

// writeWithHoles writes data to a hole of a file, and skips the pages that have only zeros.
func (u *unpacker) writeWithHoles(f io.WriterAt, data []byte, offset int64) error {
	for start := 0; start < len(data); {
		end := start
		for end < len(data) && !isZero(data[end:min(end+holeSize, len(data))]) {
			end = min(end+holeSize, len(data))
		}
		if end > start {
			if err := u.space.take(int64(end - start)); err != nil {
				return err
			}
			if _, err := f.WriteAt(data[start:end], offset+int64(start)); err != nil {
				return err
			}
		}
		start = end + holeSize
	}
	return nil
}

// finishFolders sets the attributes of the folders, each before its parent. A folder that the archive only implies gets
// the owner of the first entry, so that ChangeOwner finds the owner of the data on the volume's own folder.
//
// The top folder is private unless it belongs to a container, because only a container's volume is closed to the users of
// the machine in another way. The record has the mode, for a container that uses the volume later.
func (u *unpacker) finishFolders() error {
	implied := tar.Header{Typeflag: tar.TypeDir, Mode: 0o755, Uid: u.first.Uid, Gid: u.first.Gid, ModTime: u.first.ModTime}
	top := *cmp.Or(u.folders["."], &implied)
	implied.Uid, implied.Gid = top.Uid, top.Gid
	topMode := uint32(top.Mode & 0o7777)
	if !layout.IsContainerID(uint32(top.Uid)) || os.Geteuid() != 0 {
		top.Mode = int64(privateMode)
	}
	delete(u.folders, ".")
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(u.folders))) {
		if err := applyHeader(filepath.Join(u.root, name), cmp.Or(u.folders[name], &implied)); err != nil {
			return fmt.Errorf("cannot import %q: %w", name, withoutPath(err))
		}
	}
	return cmp.Or(applyHeader(u.root, &top), writeRecord(u.root, ownerRecord{TopMode: &topMode}))
}

// applyHeader gives an entry the attributes that its header has. Files lose their privileges.
func applyHeader(full string, h *tar.Header) error {
	if min(h.Uid, h.Gid) < 0 || int64(max(h.Uid, h.Gid)) >= math.MaxUint32 {
		return fmt.Errorf("%d:%d is not a valid owner", h.Uid, h.Gid)
	}
	e := folder.Entry{Mode: uint32(h.Mode & 0o7777), UID: uint32(h.Uid), GID: uint32(h.Gid), ModTime: h.ModTime.UnixNano()}
	if h.Typeflag == tar.TypeSymlink {
		e.Kind = folder.Symlink
	}
	if h.Typeflag == tar.TypeDir {
		e.Kind = folder.Dir
	}
	for _, record := range slices.Sorted(maps.Keys(h.PAXRecords)) {
		if name, isXattr := strings.CutPrefix(record, xattrRecord); isXattr {
			e.Xattrs = append(e.Xattrs, folder.Xattr{Name: name, Value: []byte(h.PAXRecords[record])})
		}
	}
	dropPrivileges(&e)
	keepSettable(&e, os.Geteuid(), os.Getegid())
	return setAttributes(full, &e)
}
