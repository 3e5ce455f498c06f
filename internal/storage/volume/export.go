package volume

import (
	"archive/tar"
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/model/plan"
	"github.com/selfware/selfware/internal/storage/folder"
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
	root, err := os.OpenRoot(Path(m.cfg.Place.Store, r.volume))
	if err != nil {
		return err
	}
	defer root.Close()
	if _, err := m.cfg.Place.installedStamp(r.volume, r.generation); err != nil { // replaced before the lock was taken
		return err
	}
	sendFrames(r.Context(), w, func(out io.Writer) error {
		defer release() // before the reader sees the end, so that a start which follows the export does not wait
		return pack(r.Context(), root, out)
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
	root, err := os.OpenRoot(data)
	if err != nil {
		return err
	}
	defer root.Close()
	return pack(ctx, root, out)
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
	ctx  context.Context
	root *os.Root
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

// pack writes the data of a volume as a tar archive, without its sockets.
func pack(ctx context.Context, root *os.Root, w io.Writer) error {
	record, err := readRecord(root.Name())
	if err != nil {
		return err
	}
	p := &packer{
		ctx: ctx, root: root, out: tar.NewWriter(w), raw: w, topMode: record.TopMode,
		linked: map[inode]string{}, buffer: make([]byte, folder.BlockSize),
	}
	if err := p.writeTree("."); err != nil {
		return err
	}
	return p.out.Close()
}

func (p *packer) writeTree(name string) error {
	children, err := p.writeEntry(name)
	if err := cmp.Or(err, p.ctx.Err()); err != nil {
		return fmt.Errorf("cannot export %q: %w", name, withoutPath(err))
	}
	slices.Sort(children)
	for _, child := range children {
		if err := p.writeTree(path.Join(name, child)); err != nil {
			return err
		}
	}
	return nil
}

// writeEntry writes one entry. For a folder, it returns the names in it.
func (p *packer) writeEntry(name string) (children []string, err error) {
	info, err := p.root.Lstat(name)
	if err != nil || info.Mode().Type() == fs.ModeSocket {
		return nil, err
	}
	st := statOf(info)
	h := &tar.Header{Format: tar.FormatPAX, Name: name, Mode: int64(st.Mode & 0o7777), Uid: int(st.Uid), Gid: int(st.Gid), ModTime: info.ModTime()}
	if name == "." && p.topMode != nil {
		h.Mode = int64(*p.topMode)
	}
	file := inode{st.Dev, st.Ino}
	if first, seen := p.linked[file]; seen {
		h.Typeflag, h.Linkname = tar.TypeLink, first
		return nil, p.out.WriteHeader(h)
	}
	if st.Nlink > 1 && info.Mode()&(fs.ModeDir|fs.ModeDevice) == 0 { // an import leaves out devices, so nothing may link to them
		p.linked[file] = name
	}
	if info.Mode().Type() == fs.ModeSymlink {
		h.Typeflag = tar.TypeSymlink
		h.Linkname, err = p.root.Readlink(name)
		if err != nil {
			return nil, err
		}
		return nil, p.out.WriteHeader(h)
	}
	if info.Mode()&(fs.ModeNamedPipe|fs.ModeDevice) != 0 {
		return nil, p.writeSpecial(h, st)
	}
	f, err := p.root.OpenFile(name, os.O_RDONLY|unix.O_NONBLOCK, 0)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	xattrs, err := readXattrs(int(f.Fd()))
	if err != nil {
		return nil, err
	}
	h.PAXRecords = recordsOf(xattrs)
	if info.IsDir() {
		h.Typeflag, h.Name = tar.TypeDir, name+"/"
		children, err = f.Readdirnames(0)
		return children, cmp.Or(err, p.out.WriteHeader(h))
	}
	h.Typeflag, h.Size = tar.TypeReg, info.Size()
	return nil, p.writeFile(h, f)
}

func recordsOf(xattrs []folder.Xattr) map[string]string {
	records := map[string]string{}
	for _, x := range xattrs {
		records[xattrRecord+x.Name] = string(x.Value)
	}
	return records
}

// writeSpecial writes a pipe or a device.
func (p *packer) writeSpecial(h *tar.Header, st *syscall.Stat_t) error {
	xattrs, err := readXattrsOfPath(filepath.Join(p.root.Name(), h.Name))
	if err != nil {
		return err
	}
	h.Typeflag = map[uint32]byte{unix.S_IFIFO: tar.TypeFifo, unix.S_IFCHR: tar.TypeChar, unix.S_IFBLK: tar.TypeBlock}[st.Mode&unix.S_IFMT]
	h.Devmajor, h.Devminor, h.PAXRecords = int64(unix.Major(st.Rdev)), int64(unix.Minor(st.Rdev)), recordsOf(xattrs)
	return p.out.WriteHeader(h)
}

func (p *packer) writeFile(h *tar.Header, f *os.File) error {
	regions, err := listDataRegions(f, h.Size, maxRegions)
	if err != nil {
		return err
	}
	if h.Size-totalSize(regions) >= minSavedBytes {
		return p.writeSparseFile(h, f, regions)
	}
	if err := p.out.WriteHeader(h); err != nil {
		return err
	}
	_, err = io.CopyBuffer(p.out, io.NewSectionReader(f, 0, h.Size+1), p.buffer) // a file that has grown is an error
	return cmp.Or(err, p.out.Flush())
}
