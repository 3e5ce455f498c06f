package runner

import (
	"io"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

// This file reads the files that a child names or can replace. cred is the user of the child: see openPathOnly.

// reopenForReading opens for reading what openPathOnly has returned. With O_NONBLOCK it fails at once if
// the owner of the file holds a lease on it (fcntl(2)). Without that flag, open would wait 45 seconds.
func reopenForReading(pathFile *os.File, flags int) (*os.File, error) {
	fd, err := unix.Open("/proc/self/fd/"+strconv.Itoa(int(pathFile.Fd())), unix.O_RDONLY|unix.O_NONBLOCK|unix.O_CLOEXEC|flags, 0)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: pathFile.Name(), Err: err}
	}
	return os.NewFile(uintptr(fd), pathFile.Name()), nil
}

// readFilePrefix reads at most maxBytes of a regular file. Devices, pipes and the files in /proc count
// as empty, because merely opening or reading them can have side effects.
func readFilePrefix(cred *syscall.Credential, path string, maxBytes int64) (string, os.FileInfo, error) {
	place, err := openPathOnly(cred, path)
	if err != nil {
		return "", nil, err
	}
	defer place.Close()
	return readPrefixOfOpened(place, maxBytes)
}

// readPrefixAsUser is like readFilePrefix, for a file that the child itself would read or write. The
// file counts as empty unless the child's user owns it or may read it.
func readPrefixAsUser(cred *syscall.Credential, path string, maxBytes int64) (string, os.FileInfo, error) {
	place, err := openPathOnly(cred, path)
	if err != nil {
		return "", nil, err
	}
	defer place.Close()
	var st unix.Stat_t
	if err := unix.Fstat(int(place.Fd()), &st); err != nil {
		return "", nil, &fs.PathError{Op: "stat", Path: path, Err: err}
	}
	if isUnprivileged(cred) && st.Uid != cred.Uid && !modeAllows(cred, &st, mayRead) {
		maxBytes = 0
	}
	return readPrefixOfOpened(place, maxBytes)
}

func readPrefixOfOpened(pathFile *os.File, maxBytes int64) (string, os.FileInfo, error) {
	info, err := pathFile.Stat()
	if err != nil || !info.Mode().IsRegular() || info.Size() == 0 || maxBytes == 0 {
		return "", info, err
	}
	f, err := reopenForReading(pathFile, 0)
	if err != nil {
		return "", nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxBytes))
	return string(text), info, err
}

// statPath is os.Stat for a path of a child.
func statPath(cred *syscall.Credential, path string) (os.FileInfo, error) {
	if !isUnprivileged(cred) {
		return os.Stat(path)
	}
	// Most paths contain no link, and a single call proves that. Speed matters, because watched files
	// are checked several times a second.
	fd, err := unix.Openat2(unix.AT_FDCWD, path, &unix.OpenHow{Flags: unix.O_PATH | unix.O_CLOEXEC, Resolve: unix.RESOLVE_NO_SYMLINKS})
	place := os.NewFile(uintptr(fd), path)
	if err != nil {
		if place, err = openPathOnly(cred, path); err != nil {
			return nil, err
		}
	}
	defer place.Close()
	return place.Stat()
}

// maxFolderNames is the most names that are read from one folder.
const maxFolderNames = 100_000

// listFolder returns the sorted names in a folder of a child, or nil if the folder cannot be read.
func listFolder(cred *syscall.Credential, path string) []string {
	place, err := openPathOnly(cred, path)
	if err != nil {
		return nil
	}
	defer place.Close()
	folder, err := reopenForReading(place, unix.O_DIRECTORY)
	if err != nil {
		return nil
	}
	defer folder.Close()
	names, _ := folder.Readdirnames(maxFolderNames)
	slices.Sort(names)
	return names
}
