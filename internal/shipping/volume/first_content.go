package volume

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/container/firstcontent"
	"github.com/selfware/selfware/internal/container/layout"
	"github.com/selfware/selfware/internal/process/linux"
)

// This file copies the shipped files that a volume lacks. As in fill.go, the copies are made beside the data, and no path
// inside the volume is resolved through a link. Each copy appears whole, so the next start completes an interrupted one.
//
// A stub is an empty file or an empty folder. It counts as missing, because each mount inside a volume leaves one behind.
// A side file, which package firstcontent explains, is never put beside a database that the volume has.

var rootOfContainers = firstcontent.Owner{UID: layout.FirstID, GID: layout.FirstID}

// missingEntry is a file, a link or a whole folder that a volume lacks.
type missingEntry struct {
	source string // "" stands for an empty file
	path   string // inside the volume
	access firstcontent.Access
	// isSideFile is true for a file or a link with the suffix of a side file.
	isSideFile bool
}

// contentSearch finds the entries that a volume lacks. It also makes the stubs writable that stay in place.
type contentSearch struct {
	writer  firstcontent.Owner
	missing []missingEntry
}

// addFirstContent copies what the volume at data lacks of u.FirstContent. It writes nothing if nothing is missing.
func addFirstContent(data string, u Use) error {
	missing, err := findMissingEntries(data, u)
	if err != nil || len(missing) == 0 {
		return err
	}
	return copyMissingEntries(data, missing, u)
}

// findMissingEntries returns what the volume at data lacks of u.FirstContent, in the order in which it must be copied.
func findMissingEntries(data string, u Use) ([]missingEntry, error) {
	search := contentSearch{writer: firstcontent.Owner{UID: u.UID, GID: u.GID}}
	if u.ReadOnly {
		search.writer = rootOfContainers
	}
	dir, err := openParentFolder(data, u.Subfolder)
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	if u.Subfolder == "" {
		err = search.compareFolders(u.FirstContent, dir, "")
	} else {
		err = search.compareEntry(u.FirstContent, dir, u.Subfolder)
	}
	// The name of a side file sorts after its database's name. It must be copied first, because the next start would not
	// add it after an interruption.
	slices.Reverse(search.missing)
	return search.missing, err
}

// openParentFolder opens the folder around an entry of the volume at data. For "" it opens the top folder.
func openParentFolder(data, entryPath string) (*os.File, error) {
	parent, _ := path.Split(entryPath)
	return openSubfolder(data, strings.TrimSuffix(parent, "/"))
}

// compareFolders calls compareEntry for each entry of the shipped folder source. dir is at dirPath in the volume.
func (s *contentSearch) compareFolders(source string, dir *os.File, dirPath string) error {
	entries, err := os.ReadDir(source)
	for i := 0; i < len(entries) && err == nil; i++ {
		err = s.compareEntry(filepath.Join(source, entries[i].Name()), dir, path.Join(dirPath, entries[i].Name()))
	}
	return err
}

// compareEntry compares a shipped entry with what the volume has at entryPath, which is directly inside parent.
func (s *contentSearch) compareEntry(source string, parent *os.File, entryPath string) error {
	shipped, err := os.Lstat(source)
	if err != nil {
		return err
	}
	around, err := parent.Stat()
	if err != nil {
		return err
	}
	at, name := int(parent.Fd()), path.Base(entryPath)
	entry := missingEntry{source: source, path: entryPath, access: firstcontent.AccessIn(around, s.writer)}
	entry.isSideFile = !shipped.IsDir() && firstcontent.DatabaseOf(name) != ""
	if entry.isSideFile && (firstcontent.IsStrayFile(source) || hasDatabaseOf(at, name)) {
		return s.leaveOutSideFile(at, entry)
	}
	var st unix.Stat_t
	if err := unix.Fstatat(at, name, &st, unix.AT_SYMLINK_NOFOLLOW); err == unix.ENOENT {
		s.missing = append(s.missing, entry)
		return nil
	} else if err != nil {
		return fmt.Errorf("%q: %w", entryPath, err)
	}
	isFolder := st.Mode&unix.S_IFMT == unix.S_IFDIR
	if stub := openStub(at, name); stub != nil {
		defer stub.Close()
		if isFolder != shipped.IsDir() || !isFolder && shipped.Size() > 0 {
			s.missing = append(s.missing, entry)
			return nil
		}
		if err := makeStubWritable(stub, &st, entry.access); err != nil {
			return err
		}
	}
	if !isFolder || !shipped.IsDir() {
		return nil
	}
	dir, err := openFolderAt(at, name)
	if err != nil {
		return fmt.Errorf("%q: %w", entryPath, err)
	}
	defer dir.Close()
	return s.compareFolders(source, dir, entryPath)
}

// leaveOutSideFile only repairs a stub that a mount has left in the place of a side file, which is directly inside the open
// folder at. A folder or a read-only file there would keep the database from opening.
func (s *contentSearch) leaveOutSideFile(at int, entry missingEntry) error {
	stub := openStub(at, path.Base(entry.path))
	if stub == nil {
		return nil
	}
	defer stub.Close()
	var st unix.Stat_t
	if err := unix.Fstat(int(stub.Fd()), &st); err != nil {
		return err
	}
	if st.Mode&unix.S_IFMT != unix.S_IFDIR {
		return makeStubWritable(stub, &st, entry.access)
	}
	s.missing = append(s.missing, missingEntry{path: entry.path, access: entry.access})
	return nil
}

// hasDatabaseOf reports whether the open folder at has the database of a side file. A stub counts as missing.
func hasDatabaseOf(at int, sideFile string) bool {
	database := firstcontent.DatabaseOf(sideFile)
	var st unix.Stat_t
	if err := unix.Fstatat(at, database, &st, unix.AT_SYMLINK_NOFOLLOW); err != nil {
		return err != unix.ENOENT
	}
	stub := openStub(at, database)
	defer stub.Close() // it may be nil
	return stub == nil && st.Mode&unix.S_IFMT != unix.S_IFDIR
}

// openStub opens an entry of the open folder at if it is a stub, and otherwise returns nil. An empty file that a process
// has open is no stub, because that process may be about to write to it.
func openStub(at int, name string) *os.File {
	if dir, err := openFolderAt(at, name); err == nil {
		if _, err := dir.Readdirnames(1); err == io.EOF {
			return dir
		}
		dir.Close()
		return nil
	}
	var st unix.Stat_t
	isEmptyFile := func() bool { return st.Mode&unix.S_IFMT == unix.S_IFREG && st.Size == 0 }
	if unix.Fstatat(at, name, &st, unix.AT_SYMLINK_NOFOLLOW) != nil || !isEmptyFile() {
		return nil
	}
	fd, err := unix.Openat(at, name, unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	if isOpenElsewhere(fd) || unix.Fstat(fd, &st) != nil || !isEmptyFile() {
		unix.Close(fd)
		return nil
	}
	return os.NewFile(uintptr(fd), name)
}

// isOpenElsewhere reports whether a process has a file open for writing. The kernel then refuses a lease for reading.
func isOpenElsewhere(fd int) bool {
	_, err := unix.FcntlInt(uintptr(fd), unix.F_SETLEASE, unix.F_RDLCK)
	_, _ = unix.FcntlInt(uintptr(fd), unix.F_SETLEASE, unix.F_UNLCK)
	return err == unix.EAGAIN
}

// makeStubWritable gives a stub the access of a copy, if it belongs to root as the stubs of mounts do.
func makeStubWritable(stub *os.File, st *unix.Stat_t, a firstcontent.Access) error {
	mode := st.Mode&0o7777 | uint32(a.WriteBits)
	if !ownerOf(st).isRoot() || int(st.Uid) == a.UID && mode == st.Mode&0o7777 {
		return nil
	}
	return errors.Join(stub.Chown(a.UID, a.GID), unix.Fchmod(int(stub.Fd()), mode))
}

// copyMissingEntries copies entries to the disk beside the volume at data, and then moves them into the volume.
func copyMissingEntries(data string, entries []missingEntry, u Use) error {
	if err := finishFilling(data); err != nil {
		return err
	}
	dir := filepath.Join(filepath.Dir(data), mergingFolder)
	if err := os.Mkdir(dir, privateMode); err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	copies, err := copyDurably(entries, dir)
	if err == nil && u.Shared && u.ReadOnly {
		err = recordPlaceholders(data, dir)
	}
	for i := 0; i < len(copies) && err == nil; i++ {
		err = moveUnlessPresent(copies[i], data, entries[i])
	}
	return err
}

// copyDurably copies each entry to a folder of its own in dir, and returns the paths of the copies.
func copyDurably(entries []missingEntry, dir string) (copies []string, _ error) {
	writes, err := linux.WatchWrites(dir, 0)
	if err != nil {
		return nil, err
	}
	defer writes.Close()
	for i, e := range entries {
		target := filepath.Join(dir, strconv.Itoa(i), path.Base(e.path))
		if err := os.Mkdir(filepath.Dir(target), privateMode); err != nil {
			return nil, err
		}
		if e.source == "" {
			err = firstcontent.CreateEmptyFile(target, e.access)
		} else {
			err = firstcontent.Copy(e.source, target, e.access)
		}
		if err != nil {
			return nil, err
		}
		copies = append(copies, target)
	}
	return copies, writes.SyncFileSystem()
}

// moveUnlessPresent renames the copy of an entry to its path in the volume at data. It replaces only a stub.
func moveUnlessPresent(source, data string, entry missingEntry) error {
	parent, err := openParentFolder(data, entry.path)
	if err != nil {
		return err
	}
	defer parent.Close()
	at, name := int(parent.Fd()), path.Base(entry.path)
	if entry.isSideFile && hasDatabaseOf(at, name) { // another process has created it during the copy
		return nil
	}
	if stub := openStub(at, name); stub != nil {
		if unix.Unlinkat(at, name, 0) == unix.EISDIR {
			_ = unix.Unlinkat(at, name, unix.AT_REMOVEDIR) // it fails if a process has just added a file
		}
		stub.Close()
	}
	if err := unix.Renameat2(unix.AT_FDCWD, source, at, name, unix.RENAME_NOREPLACE); err != nil && err != unix.EEXIST {
		return &fs.PathError{Op: "create", Path: entry.path, Err: err}
	}
	return parent.Sync()
}
