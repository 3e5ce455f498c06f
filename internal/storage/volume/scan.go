package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/storage/folder"
)

const (
	maxHashers = 8
	// blocksPerChunk divides a large file among the hashers.
	blocksPerChunk = 64
)

var errChanged = errors.New("it changed while it was read")

type inode struct{ device, number uint64 }

func inodeOf(st *unix.Stat_t) inode { return inode{st.Dev, st.Ino} }

// settledFile is a file that cannot change without getting another ctime: when it was hashed, its ctime was old and
// nobody had it open for writing. A process that has a file mapped can write to it without changing any of its times.
type settledFile struct {
	ctime unix.Timespec
	entry folder.Entry
	// spooled is set for an export, which copies the file and leaves the hashes in entry zero.
	spooled spooledFile
}

// captureFunc copies a file whose content a scan does not know. It must close the file.
type captureFunc func(f *os.File, e folder.Entry) error

// scanner makes the manifest of a volume.
type scanner struct {
	// live is set if a process may be changing the folder. What vanishes is then left out, and hashes may be wrong.
	live bool
	// earlier has the settled files of the previous scan. If settled is not nil, it gets those of this scan.
	earlier, settled map[inode]settledFile
	settleTime       time.Duration
	// written, if it is not nil, has the hashes of the files, so that no content is read.
	written *folder.Manifest
	// fromDisk bypasses the page cache, which may have data that the disk has refused. A block that the disk cannot
	// read then gets unreadableHash, and does not fail the scan.
	fromDisk bool
	// inBackground, if it is not nil, lowers the priority of the goroutines that hash; see Config.InBackground.
	inBackground func(work func())
	// trustsWritten also takes the extended attributes of files from written, so that no file is opened.
	trustsWritten bool
	// capture, if it is not nil, gets each file instead of the hashers.
	capture captureFunc
	// copySettled, if it is not nil, gets each newly settled file instead of the hashers. It must close the file.
	copySettled func(f *os.File, e folder.Entry) (spooledFile, error)
	// trial, if it is not nil, gets each file that is not settled, and can end the scan.
	trial *pauseTrial
	// unsettledBytes is the size of the files that are not settled. hasNewSettled is set if settled has a file that earlier
	// lacks.
	unsettledBytes int64
	hasNewSettled  bool
	// youngBlocks, for copySettled, counts the blocks of the files that lack only age to be settled, and at least one for each.
	youngBlocks int

	ctx     context.Context
	entries []folder.Entry
	blocks  int
	linked  map[inode]string
	chunks  chan chunk
}

// chunk is a part of a file that must be hashed.
type chunk struct {
	file  *hashedFile
	first int
}

type hashedFile struct {
	*os.File
	entry folder.Entry
	ctime unix.Timespec
	// left counts the chunks that are not done. The last one closes the file.
	left atomic.Int64
}

// scan returns the manifest of a folder, without its sockets. It follows no link.
func (s *scanner) scan(ctx context.Context, dir string) (*folder.Manifest, error) {
	s.linked, s.entries = map[inode]string{}, slices.Grow(s.entries, len(s.earlier))
	err := s.withHashers(ctx, func() error { return s.addTree(unix.AT_FDCWD, dir, ".") })
	return &folder.Manifest{Entries: s.entries}, err
}

// withHashers calls work, and returns when the chunks that it has queued are hashed.
func (s *scanner) withHashers(ctx context.Context, work func() error) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	s.ctx, s.chunks = ctx, make(chan chunk, 2*maxHashers)
	hash := func() {
		buffer := make([]byte, folder.BlockSize)
		for c := range s.chunks {
			if err := s.hashChunk(c, buffer); err != nil {
				fail(readError(c.file.entry.Path, err))
			}
		}
	}
	var hashers sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), runtime.NumCPU(), maxHashers) {
		if s.inBackground == nil {
			hashers.Go(hash)
		} else {
			hashers.Go(func() { s.inBackground(hash) })
		}
	}
	if err := work(); err != nil {
		fail(err)
	}
	close(s.chunks)
	hashers.Wait()
	return context.Cause(ctx)
}

func readError(name string, err error) error {
	return fmt.Errorf("cannot read %q: %w", name, withoutPath(err))
}

// isChange reports whether an error can be caused by a process that changes the folder, or has a lease on the file.
func isChange(err error) bool {
	changes := []error{errChanged, fs.ErrNotExist, unix.ENOTDIR, unix.ELOOP, unix.EINVAL, unix.ENXIO, unix.ENODATA, unix.ERANGE, unix.EAGAIN}
	return slices.ContainsFunc(changes, func(change error) bool { return errors.Is(err, change) })
}

// addTree adds the entry that is called name in the folder at, and everything below it.
func (s *scanner) addTree(at int, name, entryPath string) error {
	dir, err := s.addEntry(at, name, entryPath)
	var names []string
	if dir != nil {
		defer dir.Close()
		names, err = dir.Readdirnames(0)
	}
	if err != nil && !(s.live && isChange(err) && entryPath != ".") {
		return readError(entryPath, err)
	}
	slices.Sort(names)
	for _, child := range names {
		if err := cmp.Or(s.addTree(int(dir.Fd()), child, path.Join(entryPath, child)), s.ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

func entryOf(entryPath string, kind folder.Kind, st *unix.Stat_t) folder.Entry {
	return folder.Entry{Path: entryPath, Kind: kind, Mode: st.Mode & 0o7777, UID: st.Uid, GID: st.Gid, ModTime: st.Mtim.Nano()}
}

// addEntry adds one entry. If that is a folder, it returns the open folder.
func (s *scanner) addEntry(at int, name, entryPath string) (*os.File, error) {
	if len(s.entries) >= folder.MaxEntries || len(entryPath) >= unix.PathMax {
		return nil, fmt.Errorf("%w: a move or a backup is limited to %d entries, and paths of %d bytes", folder.ErrTooLarge, folder.MaxEntries, unix.PathMax-1)
	}
	var st unix.Stat_t
	if err := unix.Fstatat(at, name, &st, unix.AT_SYMLINK_NOFOLLOW); err != nil {
		return nil, err
	}
	if first, seen := s.linked[inodeOf(&st)]; seen {
		s.entries = append(s.entries, folder.Entry{Path: entryPath, Kind: folder.HardLink, Target: first})
		return nil, nil
	}
	var err error
	switch st.Mode & unix.S_IFMT {
	case unix.S_IFDIR:
		dir, e, err := openEntry(at, name, entryPath, folder.Dir, &st)
		if err == nil {
			s.entries = append(s.entries, e)
		}
		return dir, err
	case unix.S_IFREG:
		err = s.addFile(at, name, entryPath, &st)
	case unix.S_IFLNK:
		err = s.addSymlink(at, name, entryOf(entryPath, folder.Symlink, &st))
	case unix.S_IFSOCK:
		return nil, nil
	default:
		err = s.addSpecial(at, name, entryPath, &st)
	}
	if err == nil && st.Nlink > 1 {
		s.linked[inodeOf(&st)] = entryPath
	}
	return nil, err
}

func (s *scanner) addSymlink(at int, name string, e folder.Entry) (err error) {
	e.Target, err = readLinkAt(at, name)
	if err == nil {
		s.entries = append(s.entries, e)
	}
	return err
}

func readLinkAt(at int, name string) (string, error) {
	target := make([]byte, unix.PathMax)
	n, err := unix.Readlinkat(at, name, target)
	return string(target[:max(n, 0)]), err
}

func (s *scanner) addSpecial(at int, name, entryPath string, st *unix.Stat_t) error {
	e, err := readSpecial(pathInOpenFolder(at, name), entryPath, st)
	if err == nil {
		s.entries = append(s.entries, e)
	}
	return err
}

// openEntry opens a file or a folder, and updates st.
func openEntry(at int, name, entryPath string, kind folder.Kind, st *unix.Stat_t) (*os.File, folder.Entry, error) {
	fd, err := unix.Openat(at, name, unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK|unix.O_NOCTTY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, folder.Entry{}, err
	}
	listedType := st.Mode & unix.S_IFMT
	err = unix.Fstat(fd, st)
	if err == nil && st.Mode&unix.S_IFMT != listedType {
		err = errChanged
	}
	e := entryOf(entryPath, kind, st)
	if err == nil {
		e.Xattrs, err = readXattrs(fd)
	}
	if err != nil {
		unix.Close(fd)
		return nil, e, err
	}
	return os.NewFile(uintptr(fd), entryPath), e, nil
}

func (s *scanner) addFile(at int, name, entryPath string, st *unix.Stat_t) error {
	old, known := s.earlier[inodeOf(st)]
	// The target lacks a file whose folder has been renamed, so a snapshot must have a copy of it.
	if known && old.ctime == st.Ctim && old.entry.Size == st.Size && (s.capture == nil || old.entry.Path == entryPath) {
		old.entry.Path = entryPath
		s.entries, s.blocks = append(s.entries, old.entry), s.blocks+len(old.entry.Blocks)
		if s.settled != nil {
			s.settled[inodeOf(st)] = old
		}
		return nil
	}
	if s.trustsWritten {
		s.addWrittenFile(entryPath, st)
		return nil
	}
	// The clock is read before the ctime, and the content after the lease. So a write that the hashes miss comes from
	// a later open, and gives the file a later ctime.
	now := fileClock()
	f, e, err := openEntry(at, name, entryPath, folder.File, st)
	if err != nil {
		return err
	}
	e.Size, s.blocks = st.Size, s.blocks+folder.BlockCount(st.Size)
	if s.blocks > folder.MaxBlocks {
		f.Close()
		return fmt.Errorf("%w: a move or a backup is limited to %d GiB", folder.ErrTooLarge, folder.MaxBlocks/(1<<30/folder.BlockSize))
	}
	e.Blocks = make([]folder.Hash, folder.BlockCount(e.Size))
	s.entries = append(s.entries, e)
	if s.written != nil {
		if i, found := s.written.Find(entryPath); found {
			copy(e.Blocks, s.written.Entries[i].Blocks)
		}
		return f.Close()
	}
	if s.fromDisk {
		if err := linux.DropCache(f); err != nil {
			return errors.Join(err, f.Close())
		}
	}
	if s.capture != nil {
		return s.capture(f, e)
	}
	isYoung := now-st.Ctim.Nano() < int64(s.settleTime)
	if s.settled != nil && !isYoung && hasNoWriter(f) {
		return s.addSettledFile(f, e, st)
	}
	if s.copySettled != nil && isYoung && hasNoWriter(f) {
		s.youngBlocks += max(1, len(e.Blocks))
	}
	s.unsettledBytes += e.Size
	if err := s.trial.addFile(f, e.Size); err != nil {
		return errors.Join(err, f.Close())
	}
	s.queueChunks(&hashedFile{File: f, entry: e, ctime: st.Ctim})
	return nil
}

// addSettledFile reads a file that has settled since the previous scan, and closes it.
func (s *scanner) addSettledFile(f *os.File, e folder.Entry, st *unix.Stat_t) (err error) {
	settled := settledFile{ctime: st.Ctim, entry: e}
	if s.copySettled == nil {
		s.queueChunks(&hashedFile{File: f, entry: e, ctime: st.Ctim})
	} else if settled.spooled, err = s.copySettled(f, e); err != nil {
		return err
	}
	s.settled[inodeOf(st)], s.hasNewSettled = settled, true
	return nil
}

func (s *scanner) addWrittenFile(entryPath string, st *unix.Stat_t) {
	e := entryOf(entryPath, folder.File, st)
	e.Size, e.Blocks = st.Size, make([]folder.Hash, folder.BlockCount(st.Size))
	if written := s.findWritten(entryPath); written != nil {
		e.Xattrs = written.Xattrs
		copy(e.Blocks, written.Blocks)
	}
	s.entries = append(s.entries, e)
}

// findWritten returns the entry of s.written for the next entry of the scan, or nil. Both usually have the same position.
func (s *scanner) findWritten(entryPath string) *folder.Entry {
	if i := len(s.entries); i < len(s.written.Entries) && s.written.Entries[i].Path == entryPath {
		return &s.written.Entries[i]
	}
	return findEntry(s.written, entryPath)
}

// fileClock returns the kernel's time in nanoseconds, which file times come from even if package time is simulated.
func fileClock() int64 {
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_REALTIME, &now) // after a failure, no file seems old
	return now.Nano()
}

// canSettleFiles reports whether the file system of dir is known to keep the promise of settledFile. Not all do. On tmpfs,
// a write through a new mapping need not change the ctime. On overlayfs, a mapping does not prevent a lease.
func canSettleFiles(dir string) bool {
	var st unix.Statfs_t
	known := []uint32{unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC}
	return unix.Statfs(dir, &st) == nil && slices.Contains(known, uint32(st.Type))
}

// hasNoWriter reports whether it is certain that no process has a file open or mapped for writing. The kernel grants a
// read lease only then. The lease is given up at once, because it would delay a process that opens the file.
func hasNoWriter(f *os.File) bool {
	// A broken lease raises SIGIO unless another signal is chosen. SIGURG is harmless to any Go program.
	if _, err := unix.FcntlInt(f.Fd(), unix.F_SETSIG, int(unix.SIGURG)); err != nil {
		return false
	}
	if _, err := unix.FcntlInt(f.Fd(), unix.F_SETLEASE, unix.F_RDLCK); err != nil {
		return false
	}
	_, err := unix.FcntlInt(f.Fd(), unix.F_SETLEASE, unix.F_UNLCK)
	return err == nil
}

func (s *scanner) queueChunks(f *hashedFile) {
	count := max(1, (len(f.entry.Blocks)+blocksPerChunk-1)/blocksPerChunk)
	f.left.Store(int64(count))
	for i := range count {
		s.chunks <- chunk{file: f, first: i * blocksPerChunk}
	}
}

func (s *scanner) hashChunk(c chunk, buffer []byte) error {
	f, e := c.file, &c.file.entry
	defer func() {
		if f.left.Add(-1) == 0 {
			f.Close()
		}
	}()
	for block := c.first; block < min(c.first+blocksPerChunk, len(e.Blocks)) && s.ctx.Err() == nil; block++ {
		n, err := f.ReadAt(buffer[:e.BlockLen(block)], int64(block)*folder.BlockSize)
		if s.fromDisk && errors.Is(err, unix.EIO) { // newer kernels return this for data that the disk has refused
			e.Blocks[block] = unreadableHash
			break // the whole file will be replaced, and a failing disk is slow
		}
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		e.Blocks[block] = folder.HashBlock(buffer[:n])
	}
	if s.live {
		return nil
	}
	var st unix.Stat_t
	if err := unix.Fstat(int(f.Fd()), &st); err != nil {
		return err
	}
	if st.Ctim != f.ctime || st.Size != e.Size {
		return errChanged
	}
	return nil
}
