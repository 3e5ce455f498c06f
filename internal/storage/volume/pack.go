package volume

import (
	"archive/tar"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/bulkio"
	"github.com/selfware/selfware/internal/storage/folder"
)

// packer writes a folder as a tar archive.
type packer struct {
	ctx context.Context
	// out writes to raw. writeSparseFile writes to raw itself, between two entries of out.
	out         *tar.Writer
	raw         io.Writer
	sparseFiles int
	// topMode is ownerRecord.TopMode.
	topMode *uint32
	// linked has the first name of each file with several names.
	linked map[inode]string
	buffer []byte
}

func newPacker(ctx context.Context, w io.Writer, record ownerRecord) *packer {
	return &packer{
		ctx: ctx, out: tar.NewWriter(w), raw: w, topMode: record.TopMode,
		linked: map[inode]string{}, buffer: make([]byte, bulkio.BufferSize),
	}
}

// packFolder is like pack, for the path of the data.
func packFolder(ctx context.Context, data string, out io.Writer) error {
	dir, err := os.Open(data)
	if err != nil {
		return err
	}
	defer dir.Close()
	return pack(ctx, dir, out)
}

// pack writes the data of a volume as a tar archive, without its sockets. It follows no link.
func pack(ctx context.Context, data *os.File, w io.Writer) error {
	record, err := readRecord(data.Name())
	if err != nil {
		return err
	}
	p := newPacker(ctx, w, record)
	if err := p.writeTree(int(data.Fd()), ".", "."); err != nil {
		return err
	}
	return p.out.Close()
}

// writeTree writes the entry that is called name in the folder at, and everything below it.
func (p *packer) writeTree(at int, name, entryPath string) error {
	dir, err := p.writeEntry(at, name, entryPath)
	var children []string
	if dir != nil {
		defer dir.Close()
	}
	if dir != nil && err == nil {
		children, err = dir.Readdirnames(0)
	}
	if err := cmp.Or(err, p.ctx.Err()); err != nil {
		return exportError(entryPath, err)
	}
	slices.Sort(children)
	for _, child := range children {
		if err := p.writeTree(int(dir.Fd()), child, path.Join(entryPath, child)); err != nil {
			return err
		}
	}
	return nil
}

func exportError(name string, err error) error {
	return fmt.Errorf("cannot export %q: %w", name, withoutPath(err))
}

// writeEntry writes one entry. If that is a folder, it returns the open folder, possibly with an error.
func (p *packer) writeEntry(at int, name, entryPath string) (*os.File, error) {
	var st unix.Stat_t
	err := unix.Fstatat(at, name, &st, unix.AT_SYMLINK_NOFOLLOW)
	kind := st.Mode & unix.S_IFMT
	if err != nil || kind == unix.S_IFSOCK {
		return nil, err
	}
	modTime := time.Unix(st.Mtim.Unix()) // an Entry cannot hold a time after the year 2262
	if first, seen := p.linked[inodeOf(&st)]; seen {
		e := entryOf(entryPath, folder.HardLink, &st)
		e.Target = first
		return nil, p.out.WriteHeader(p.headerOf(e, modTime))
	}
	// An import leaves out devices, so nothing may link to them.
	if st.Nlink > 1 && kind != unix.S_IFDIR && kind != unix.S_IFCHR && kind != unix.S_IFBLK {
		p.linked[inodeOf(&st)] = entryPath
	}
	var dir *os.File
	var e folder.Entry
	switch kind {
	case unix.S_IFREG:
		f, e, err := openEntry(at, name, entryPath, folder.File, &st)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		e.Size = st.Size
		return nil, p.writeFile(p.headerOf(e, modTime), f)
	case unix.S_IFDIR:
		dir, e, err = openEntry(at, name, entryPath, folder.Dir, &st)
	case unix.S_IFLNK:
		e = entryOf(entryPath, folder.Symlink, &st)
		e.Target, err = readLinkAt(at, name)
	default:
		e, err = readSpecial(pathInOpenFolder(at, name), entryPath, &st)
	}
	if err == nil {
		err = p.out.WriteHeader(p.headerOf(e, modTime))
	}
	return dir, err
}

var tarTypes = map[folder.Kind]byte{
	folder.File: tar.TypeReg, folder.Dir: tar.TypeDir, folder.Symlink: tar.TypeSymlink, folder.HardLink: tar.TypeLink,
	folder.Pipe: tar.TypeFifo, folder.CharDevice: tar.TypeChar, folder.BlockDevice: tar.TypeBlock,
}

// headerOf returns the header for an entry that a scanner or readSpecial could have made.
func (p *packer) headerOf(e folder.Entry, modTime time.Time) *tar.Header {
	h := &tar.Header{
		Format: tar.FormatPAX, Typeflag: tarTypes[e.Kind], Name: e.Path, Size: e.Size,
		Mode: int64(e.Mode), Uid: int(e.UID), Gid: int(e.GID), ModTime: modTime, PAXRecords: map[string]string{},
	}
	for _, x := range e.Xattrs {
		h.PAXRecords[xattrRecord+x.Name] = string(x.Value)
	}
	switch {
	case e.Kind == folder.Dir:
		h.Name += "/"
	case e.Kind.IsDevice():
		_, _ = fmt.Sscanf(e.Target, folder.DeviceFormat, &h.Devmajor, &h.Devminor) // readSpecial has formatted it
	default:
		h.Linkname = e.Target
	}
	if e.Path == "." && p.topMode != nil {
		h.Mode = int64(*p.topMode)
	}
	return h
}

// writeFile writes a whole entry for the file f, which may have holes.
func (p *packer) writeFile(h *tar.Header, f *os.File) error {
	if h.Size >= minSavedBytes {
		regions, err := listDataRegions(f, h.Size, maxRegions)
		if err != nil {
			return err
		}
		if h.Size-totalSize(regions) >= minSavedBytes {
			return p.writeSparseFile(h, f, regions)
		}
	}
	return p.writeContent(h, io.NewSectionReader(f, 0, h.Size+1)) // a file that has grown is an error
}

// writeContent writes a whole entry for a file. It fails unless content has the size in the header.
func (p *packer) writeContent(h *tar.Header, content io.Reader) error {
	if err := p.out.WriteHeader(h); err != nil {
		return err
	}
	_, err := io.CopyBuffer(p.out, content, p.buffer)
	return cmp.Or(err, p.out.Flush())
}
