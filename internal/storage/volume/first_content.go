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

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/process/firstcontent"
	"github.com/selfware/selfware/internal/wire/layout"
)

// This file copies first content into a new volume. As in fill.go, the copies are made beside the data, and no path inside
// the volume is resolved through a link. Each copy appears whole, so the next start completes an interrupted one.
//
// A stub is an empty file or an empty folder. It counts as missing, because each mount inside a volume leaves one behind.

var rootOfContainers = firstcontent.Owner{UID: layout.FirstID, GID: layout.FirstID}

// missingEntry is a file, a link or a whole folder that a volume lacks.
type missingEntry struct {
	source string // "" stands for an empty file
	path   string // inside the volume
	access firstcontent.Access
}

// contentSearch finds the entries that a volume lacks. It also makes the stubs writable that stay in place.
type contentSearch struct {
	writer  firstcontent.Owner
	offered contentList
	missing []missingEntry
}

// withFirstContent calls prepare, and adds u.FirstContent to the volume at data if the volume waits for that. prepare may fill
// the volume from an image, and then lets the FirstContent of its argument win over the image's files.
func withFirstContent(data string, u Use, prepare func(string, Use) error) error {
	r, err := openContentRecord(data, u)
	if err != nil {
		return fmt.Errorf("cannot tell whether it is new: %w", err)
	}
	offered, isWhole, err := r.takeOffer(data, u)
	if err != nil {
		return fmt.Errorf("cannot give it its first content: %w", err)
	}
	forImage := u
	if !isWhole {
		forImage.FirstContent = ""
	}
	if err := prepare(data, forImage); err != nil {
		return err
	}
	if err := addFirstContent(data, u, offered); err != nil {
		return fmt.Errorf("cannot give it its first content: %w", err)
	}
	if err := createMountedFile(data, u); err != nil {
		return fmt.Errorf("cannot create the file %s: %w", u.Subfolder, err)
	}
	return r.finishStart(data, u, offered)
}

// takeOffer returns the entries of u.FirstContent that may enter the volume at data, and whether those are all. r may be nil.
func (r *contentRecord) takeOffer(data string, u Use) (offered contentList, isWhole bool, err error) {
	if r == nil {
		return nil, false, nil
	}
	if found, isChanged := r.removeWaiting(u); found {
		if offered, err = listFirstContent(u); err != nil {
			return nil, false, err
		}
		isWhole = len(offered) > 0 && !r.dropUnsafeEntries(offered, isChanged)
	}
	if !u.ReadOnly && u.Content != nil && r.hasGivenMore(offered, u.Subfolder) {
		err = keepPlaceholders(data) // this start would not bring them back
	}
	return offered, isWhole, err
}

// finishStart stores the record of the volume at data, after a start has been prepared. r may be nil.
func (r *contentRecord) finishStart(data string, u Use, offered contentList) error {
	if r == nil {
		return nil
	}
	r.addStart(u, offered)
	if len(r.Waiting) > 0 {
		return writeContentRecord(data, r)
	}
	if r.hasGivenMore(nil, "") {
		if err := keepPlaceholders(data); err != nil {
			return err
		}
	}
	return writeContentRecord(data, new(contentRecord))
}

// listFirstContent returns the paths that the entries of u.FirstContent get in the volume. The shipped files of a program
// without an image may have no folder there.
func listFirstContent(u Use) (contentList, error) {
	info, err := os.Stat(u.FirstContent)
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, unix.ENOTDIR), err == nil && !info.IsDir() && u.Subfolder == "":
		return nil, nil
	case err != nil:
		return nil, err
	case !info.IsDir():
		return contentList{u.Subfolder: info.Size() > 0}, nil
	}
	list, source := make(contentList), u.FirstContent+"/" // the slash resolves a link to the folder
	return list, filepath.WalkDir(source, func(name string, e fs.DirEntry, err error) error {
		if err == nil {
			info, err = e.Info()
		}
		if inVolume := path.Join(u.Subfolder, strings.TrimPrefix(name, source)); err == nil && inVolume != "" {
			list[inVolume] = !e.IsDir() && info.Size() > 0
		}
		return err
	})
}

// addFirstContent copies the offered entries of u.FirstContent that the volume at data lacks.
func addFirstContent(data string, u Use, offered contentList) error {
	if len(offered) == 0 {
		return nil
	}
	missing, err := findMissingEntries(data, u, offered)
	if err != nil || len(missing) == 0 {
		return err
	}
	return copyMissingEntries(data, missing, u)
}

// createMountedFile creates an empty file if u mounts a single file that the volume at data lacks. Otherwise the container
// would find the folder that prepareSubfolder has created.
func createMountedFile(data string, u Use) error {
	if info, err := os.Lstat(u.FirstContent); err != nil || info.IsDir() || u.Subfolder == "" || hasRegularFile(data, u.Subfolder) {
		return nil
	}
	parent, err := openParentFolder(data, u.Subfolder)
	if err != nil {
		return err
	}
	defer parent.Close()
	around, err := parent.Stat()
	if err != nil {
		return err
	}
	return copyMissingEntries(data, []missingEntry{{path: u.Subfolder, access: firstcontent.AccessIn(around, u.writerOfCopies())}}, u)
}

// writerOfCopies returns the user who gets the copies in the folders that belong to the root of containers.
func (u Use) writerOfCopies() firstcontent.Owner {
	if u.ReadOnly || !layout.IsContainerID(uint32(u.UID)) {
		return rootOfContainers
	}
	return firstcontent.Owner{UID: u.UID, GID: u.GID}
}

// findMissingEntries returns the offered entries that the volume at data lacks, in the order in which they must be copied.
func findMissingEntries(data string, u Use, offered contentList) ([]missingEntry, error) {
	search := contentSearch{writer: u.writerOfCopies(), offered: offered}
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
	_, isOffered := s.offered[entryPath]
	isSideFile := !shipped.IsDir() && firstcontent.DatabaseOf(name) != ""
	if isSideFile && (firstcontent.IsStrayFile(source) || hasDatabaseOf(at, name)) { // the database may be from an image
		return nil
	}
	var st unix.Stat_t
	if err := unix.Fstatat(at, name, &st, unix.AT_SYMLINK_NOFOLLOW); err == unix.ENOENT {
		if isOffered {
			s.missing = append(s.missing, entry)
		}
		return nil
	} else if err != nil {
		return fmt.Errorf("%q: %w", entryPath, err)
	}
	isFolder := st.Mode&unix.S_IFMT == unix.S_IFDIR
	var stub *os.File
	if isOffered {
		stub = openStub(at, name)
	}
	if stub != nil {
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
		err = moveUnlessPresent(copies[i], data, entries[i].path)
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
func moveUnlessPresent(source, data, entryPath string) error {
	parent, err := openParentFolder(data, entryPath)
	if err != nil {
		return err
	}
	defer parent.Close()
	at, name := int(parent.Fd()), path.Base(entryPath)
	if stub := openStub(at, name); stub != nil {
		if unix.Unlinkat(at, name, 0) == unix.EISDIR {
			_ = unix.Unlinkat(at, name, unix.AT_REMOVEDIR) // it fails if a process has just added a file
		}
		stub.Close()
	}
	if err := unix.Renameat2(unix.AT_FDCWD, source, at, name, unix.RENAME_NOREPLACE); err != nil && err != unix.EEXIST {
		return &fs.PathError{Op: "create", Path: entryPath, Err: err}
	}
	return parent.Sync()
}
