package volume

import (
	"archive/tar"
	"cmp"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/bulkio"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// serveExport sends a tar archive of a volume.
func (m *Manager) serveExport(w http.ResponseWriter, r request) error {
	if !tree.ValidVolumeName(r.volume) {
		return fmt.Errorf("%q is not the name of a volume", r.volume)
	}
	s, err := m.waitInstalled(r.Context(), r.volume, r.generation)
	if err != nil {
		return err
	}
	if maxPause, _ := time.ParseDuration(r.URL.Query().Get("max_pause")); maxPause > 0 {
		v := plan.Volume{Name: r.volume, ID: s.ID, Generation: r.generation}
		sendFrames(r.Context(), w, func(out io.Writer) error { return m.exportSnapshot(r.Context(), v, maxPause, out) })
		return nil
	}
	release, err := m.holdInstalled(r.Context(), r.volume, time.Second) // a start takes the lock for a moment
	if err != nil {
		return fmt.Errorf("cannot export %s: %w", r.volume, err)
	}
	release = sync.OnceFunc(release)
	defer release()
	if err := m.checkUnused(r.Context(), r.volume); err != nil {
		return fmt.Errorf("cannot export %s: %w; stop its worker first", r.volume, err)
	}
	data, err := os.Open(Path(m.cfg.Place.Store, r.volume))
	if err != nil {
		return err
	}
	defer data.Close()
	if _, err := m.cfg.Place.installedStamp(r.volume, r.generation); err != nil { // replaced before the lock was taken
		return err
	}
	sendFrames(r.Context(), w, func(out io.Writer) error {
		defer release() // before the reader sees the end, so that a start which follows the export does not wait
		return pack(r.Context(), data, out)
	})
	return nil
}

// exportSnapshot makes a backup of a volume in the scratch folder, and writes that as an archive.
func (m *Manager) exportSnapshot(ctx context.Context, v plan.Volume, maxPause time.Duration, out io.Writer) error {
	dir, err := m.makeScratchFolder()
	if err != nil {
		return err
	}
	defer func() { _ = m.discardCopy(dir) }() // the next start of the store deletes what is left
	const aboveAllGenerations = 1 << 63
	j := &job{m: m, ctx: ctx, scratchDir: dir, transfer: plan.Transfer{
		Generation: aboveAllGenerations | rand.Uint64(), Kind: plan.Backup, Volumes: []plan.Volume{v}, MaxPause: maxPause,
		Peer: plan.Peer{ID: m.cfg.Place.Node, Name: "its node"},
	}}
	if err := j.copyForExport(v); err != nil {
		return err
	}
	return packFolder(ctx, j.dataDir(v), out)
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

// copyForExport makes the passes of a backup that no plan has. This node is both its source and its target.
func (j *job) copyForExport(v plan.Volume) error {
	m := j.m
	planned := m.waitUntil(j.ctx, func() bool {
		m.backups.exports[j.transfer.Generation] = j.transfer
		return true
	})
	if !planned {
		return errNotPlanned
	}
	defer func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		delete(m.backups.exports, j.transfer.Generation)
		m.forgetScansLocked()
	}()
	if err := os.Mkdir(j.dataDir(v), privateMode); err != nil {
		return err
	}
	mv := j.newMover(j.transfer.Volumes)
	mv.isTemporary = true
	mv.openTargetCopy = func(ctx context.Context, v plan.Volume, _ bool) (*targetCopy, error) {
		return openTargetCopy(ctx, j.dataDir(v), nil)
	}
	return mv.closeTargetCopies(mv.makeAllPasses())
}

// waitInstalled returns the stamp of a generation of a volume. It waits if that generation is about to be installed.
func (m *Manager) waitInstalled(ctx context.Context, name string, generation uint64) (s stamp, err error) {
	_ = retryFor(ctx, planTimeout, func(context.Context) error {
		s, err = m.cfg.Place.currentStamp(name, generation, m.recordedMark(name, generation))
		if FindingOf(err) == Installing {
			return err
		}
		return nil
	})
	return s, err
}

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

// pack writes the data of a volume as a tar archive, without its sockets. It follows no link.
func pack(ctx context.Context, data *os.File, w io.Writer) error {
	record, err := readRecord(data.Name())
	if err != nil {
		return err
	}
	p := &packer{
		ctx: ctx, out: tar.NewWriter(w), raw: w, topMode: record.TopMode,
		linked: map[inode]string{}, buffer: make([]byte, bulkio.BufferSize),
	}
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
		children, err = dir.Readdirnames(0)
	}
	if err := cmp.Or(err, p.ctx.Err()); err != nil {
		return fmt.Errorf("cannot export %q: %w", entryPath, withoutPath(err))
	}
	slices.Sort(children)
	for _, child := range children {
		if err := p.writeTree(int(dir.Fd()), child, path.Join(entryPath, child)); err != nil {
			return err
		}
	}
	return nil
}

// writeEntry writes one entry. If that is a folder, it returns the open folder.
func (p *packer) writeEntry(at int, name, entryPath string) (*os.File, error) {
	var st unix.Stat_t
	err := unix.Fstatat(at, name, &st, unix.AT_SYMLINK_NOFOLLOW)
	kind := st.Mode & unix.S_IFMT
	if err != nil || kind == unix.S_IFSOCK {
		return nil, err
	}
	h := &tar.Header{Format: tar.FormatPAX, Name: entryPath, Mode: int64(st.Mode & 0o7777), Uid: int(st.Uid), Gid: int(st.Gid), ModTime: time.Unix(st.Mtim.Unix())}
	if entryPath == "." && p.topMode != nil {
		h.Mode = int64(*p.topMode)
	}
	if first, seen := p.linked[inodeOf(&st)]; seen {
		h.Typeflag, h.Linkname = tar.TypeLink, first
		return nil, p.out.WriteHeader(h)
	}
	// An import leaves out devices, so nothing may link to them.
	if st.Nlink > 1 && kind != unix.S_IFDIR && kind != unix.S_IFCHR && kind != unix.S_IFBLK {
		p.linked[inodeOf(&st)] = entryPath
	}
	switch kind {
	case unix.S_IFDIR:
		return p.writeFolder(at, name, h, &st)
	case unix.S_IFREG:
		return nil, p.writeFile(at, name, h, &st)
	case unix.S_IFLNK:
		h.Typeflag = tar.TypeSymlink
		if h.Linkname, err = readLinkAt(at, name); err != nil {
			return nil, err
		}
		return nil, p.out.WriteHeader(h)
	}
	return nil, p.writeSpecial(pathInOpenFolder(at, name), h, &st)
}

// writeFolder writes the header of a folder, and returns the open folder.
func (p *packer) writeFolder(at int, name string, h *tar.Header, st *unix.Stat_t) (*os.File, error) {
	dir, e, err := openEntry(at, name, h.Name, folder.Dir, st)
	if err != nil {
		return nil, err
	}
	h.Typeflag, h.Name, h.PAXRecords = tar.TypeDir, h.Name+"/", recordsOf(e.Xattrs)
	if err := p.out.WriteHeader(h); err != nil {
		dir.Close()
		return nil, err
	}
	return dir, nil
}

func recordsOf(xattrs []folder.Xattr) map[string]string {
	records := map[string]string{}
	for _, x := range xattrs {
		records[xattrRecord+x.Name] = string(x.Value)
	}
	return records
}

// writeSpecial writes a pipe or a device.
func (p *packer) writeSpecial(full string, h *tar.Header, st *unix.Stat_t) error {
	xattrs, err := readXattrsOfPath(full)
	if err != nil {
		return err
	}
	h.Typeflag = map[uint32]byte{unix.S_IFIFO: tar.TypeFifo, unix.S_IFCHR: tar.TypeChar, unix.S_IFBLK: tar.TypeBlock}[st.Mode&unix.S_IFMT]
	h.Devmajor, h.Devminor, h.PAXRecords = int64(unix.Major(st.Rdev)), int64(unix.Minor(st.Rdev)), recordsOf(xattrs)
	return p.out.WriteHeader(h)
}

func (p *packer) writeFile(at int, name string, h *tar.Header, st *unix.Stat_t) error {
	f, e, err := openEntry(at, name, h.Name, folder.File, st)
	if err != nil {
		return err
	}
	defer f.Close()
	h.Typeflag, h.Size, h.PAXRecords = tar.TypeReg, st.Size, recordsOf(e.Xattrs)
	if h.Size >= minSavedBytes {
		regions, err := listDataRegions(f, h.Size, maxRegions)
		if err != nil {
			return err
		}
		if h.Size-totalSize(regions) >= minSavedBytes {
			return p.writeSparseFile(h, f, regions)
		}
	}
	if err := p.out.WriteHeader(h); err != nil {
		return err
	}
	_, err = io.CopyBuffer(p.out, io.NewSectionReader(f, 0, h.Size+1), p.buffer) // a file that has grown is an error
	return cmp.Or(err, p.out.Flush())
}
