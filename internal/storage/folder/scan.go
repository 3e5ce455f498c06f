package folder

import (
	"context"
	"io/fs"
	"os"
	"path"
	"runtime"
	"slices"
	"sync"
)

const (
	maxHashWorkers = 8
	// blocksPerJob divides large files, so that several workers can hash one file.
	blocksPerJob = 128
)

// SkipFunc reports whether Scan should leave out an entry. The path is as in a manifest, and is never ".". If a
// folder is skipped, nothing in it is visited. Calls are made one at a time, in the order of the manifest.
type SkipFunc func(path string, isDir bool) bool

// Scan returns the manifest of a folder as shipped files, which passes CheckShipped. Owners and attributes are
// dropped, modes are normalised, and hard links become separate files. Devices, sockets and pipes are left out, and
// their paths are returned as special. The function skip may be nil.
func Scan(ctx context.Context, dir string, skip SkipFunc) (m *Manifest, special []string, err error) {
	root, err := openFolder(dir)
	if err != nil {
		return nil, nil, fileError("open the folder", dir, err)
	}
	defer root.Close()
	m, special, err = listEntries(ctx, root, skip) // refuses a bad folder before time is spent on its content
	if err != nil {
		return nil, nil, err
	}
	if err := hashFiles(ctx, root, m); err != nil {
		return nil, nil, err
	}
	return m, special, nil
}

// List is like Scan, but reads no file. The manifest has no hashes, so its digest and its blocks are meaningless.
func List(ctx context.Context, dir string, skip SkipFunc) (*Manifest, error) {
	root, err := openFolder(dir)
	if err != nil {
		return nil, fileError("open the folder", dir, err)
	}
	defer root.Close()
	m, _, err := listEntries(ctx, root, skip)
	return m, err
}

// listEntries returns the results of Scan without the hashes.
func listEntries(ctx context.Context, root *os.Root, skip SkipFunc) (m *Manifest, special []string, err error) {
	s := scanner{skip: skip}
	if err := s.addEntry(ctx, root, ".", "."); err != nil {
		return nil, nil, err
	}
	m = &Manifest{Entries: s.entries}
	if err := m.CheckShipped(); err != nil {
		return nil, nil, err
	}
	return m, s.special, nil
}

// openFolder is os.OpenRoot, but fails at once if dir is a named pipe.
func openFolder(dir string) (*os.Root, error) {
	if dir == "" {
		return nil, fs.ErrNotExist
	}
	return os.OpenRoot(dir + "/")
}

// scanner lists the entries of a folder, without reading its files.
type scanner struct {
	skip    SkipFunc
	entries []Entry
	special []string
	used    usedLimits
	size    int64
}

// addEntry adds the entry that is called name in parent, and everything below it.
func (s *scanner) addEntry(ctx context.Context, parent *os.Root, name, entryPath string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	info, err := parent.Lstat(name)
	if entryPath != "." && s.skip != nil && s.skip(entryPath, err == nil && info.IsDir()) {
		return nil
	}
	if err != nil {
		return fileError("read", entryPath, err)
	}
	e := Entry{Path: entryPath, ModTime: info.ModTime().UnixNano()}
	switch info.Mode().Type() {
	case fs.ModeDir:
		e.Kind = Dir
	case 0:
		if info.Size() > MaxShippedBytes-s.size {
			return errShippedTooLarge
		}
		s.size += info.Size()
		e.Kind, e.Size = File, info.Size()
		e.Blocks = slices.Repeat([]Hash{{}}, BlockCount(e.Size))
	case fs.ModeSymlink:
		e.Kind, e.ModTime = Symlink, 0
		if e.Target, err = parent.Readlink(name); err != nil {
			return fileError("read the link", entryPath, err)
		}
	default:
		s.special = append(s.special, entryPath)
		return nil
	}
	e.Mode = shippedMode(e.Kind, uint32(info.Mode().Perm()))
	if err := s.used.countEntry(&e); err != nil {
		return err
	}
	s.entries = append(s.entries, e)
	if e.Kind != Dir {
		return nil
	}
	return s.addChildren(ctx, parent, name, entryPath)
}

func (s *scanner) addChildren(ctx context.Context, parent *os.Root, name, dirPath string) error {
	if dirPath != "." {
		if err := validatePath(dirPath); err != nil {
			return fileError("ship", dirPath, err)
		}
	}
	dir, err := parent.OpenRoot(name)
	if err != nil {
		return fileError("read the folder", dirPath, err)
	}
	defer dir.Close()
	names, err := readNames(dir, ".")
	if err != nil {
		return fileError("read the folder", dirPath, err)
	}
	for _, child := range names {
		if err := s.addEntry(ctx, dir, child, path.Join(dirPath, child)); err != nil {
			return err
		}
	}
	return nil
}

// readNames returns the sorted names in a folder. Package io/fs cannot be used: it requires names in UTF-8.
func readNames(root *os.Root, dir string) ([]string, error) {
	f, err := root.Open(dir)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	names, err := f.Readdirnames(-1)
	slices.Sort(names)
	return names, err
}

// hashJob asks for the hashes of up to blocksPerJob blocks of a file.
type hashJob struct {
	entry *Entry
	first int
}

// hashFiles fills in the hashes of all files, and returns the first error.
func hashFiles(ctx context.Context, root *os.Root, m *Manifest) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	jobs := make(chan hashJob, 4*maxHashWorkers)
	var workers sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), maxHashWorkers) {
		workers.Go(func() {
			buf := make([]byte, BlockSize)
			var parents parentCache
			defer parents.close()
			for job := range jobs {
				if ctx.Err() != nil {
					continue
				}
				if err := job.hashBlocks(root, &parents, buf); err != nil {
					cancel(err)
				}
			}
		})
	}
	for i := range m.Entries {
		for first := 0; first < len(m.Entries[i].Blocks); first += blocksPerJob {
			jobs <- hashJob{&m.Entries[i], first}
		}
	}
	close(jobs)
	workers.Wait()
	return context.Cause(ctx)
}

func (j hashJob) hashBlocks(root *os.Root, parents *parentCache, buf []byte) error {
	e := j.entry
	f, err := openRegular(root, parents, e.Path)
	if err != nil {
		return err
	}
	defer f.Close()
	for block := j.first; block < min(j.first+blocksPerJob, len(e.Blocks)); block++ {
		data := buf[:e.BlockLen(block)]
		if _, err := f.ReadAt(data, int64(block)*BlockSize); err != nil {
			return readError(e.Path, err)
		}
		e.Blocks[block] = HashBlock(data)
	}
	// If the file was written since it was listed, the hashes may be a mix of two versions.
	info, err := f.Stat()
	if err != nil {
		return readError(e.Path, err)
	}
	if info.Size() != e.Size || info.ModTime().UnixNano() != e.ModTime {
		return &ChangedError{Path: e.Path}
	}
	return nil
}
