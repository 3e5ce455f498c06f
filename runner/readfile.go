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

// This file reads the files that a child names or can replace. cred is the user of the child: see openPath.

// reopen opens for reading what openPath has returned. O_NONBLOCK makes it fail at once if the owner of the file
// holds a lease on it (fcntl(2)), for which open would wait 45 seconds.
func reopen(place *os.File, flags int) (*os.File, error) {
	fd, err := unix.Open("/proc/self/fd/"+strconv.Itoa(int(place.Fd())), unix.O_RDONLY|unix.O_NONBLOCK|unix.O_CLOEXEC|flags, 0)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: place.Name(), Err: err}
	}
	return os.NewFile(uintptr(fd), place.Name()), nil
}

// readBeginning reads at most so many bytes of a regular file. Devices, pipes and the files of /proc count
// as empty, since merely to open or read them may have an effect.
func readBeginning(cred *syscall.Credential, path string, most int64) (string, os.FileInfo, error) {
	place, err := openPath(cred, path)
	if err != nil {
		return "", nil, err
	}
	defer place.Close()
	return readOpened(place, most)
}

// readAsUser is readBeginning for a file that the child itself would read or write. The file counts as empty
// unless the child's user owns it or may read it.
func readAsUser(cred *syscall.Credential, path string, most int64) (string, os.FileInfo, error) {
	place, err := openPath(cred, path)
	if err != nil {
		return "", nil, err
	}
	defer place.Close()
	var st unix.Stat_t
	if err := unix.Fstat(int(place.Fd()), &st); err != nil {
		return "", nil, &fs.PathError{Op: "stat", Path: path, Err: err}
	}
	if isUnprivileged(cred) && st.Uid != cred.Uid && !modeAllows(cred, &st, mayRead) {
		most = 0
	}
	return readOpened(place, most)
}

func readOpened(place *os.File, most int64) (string, os.FileInfo, error) {
	info, err := place.Stat()
	if err != nil || !info.Mode().IsRegular() || info.Size() == 0 || most == 0 {
		return "", info, err
	}
	f, err := reopen(place, 0)
	if err != nil {
		return "", nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, most))
	return string(text), info, err
}

// statPath is os.Stat for a path of a child.
func statPath(cred *syscall.Credential, path string) (os.FileInfo, error) {
	if !isUnprivileged(cred) {
		return os.Stat(path)
	}
	// Most paths have no link, and one call shows that. Watched files are looked at several times a second.
	fd, err := unix.Openat2(unix.AT_FDCWD, path, &unix.OpenHow{Flags: unix.O_PATH | unix.O_CLOEXEC, Resolve: unix.RESOLVE_NO_SYMLINKS})
	place := os.NewFile(uintptr(fd), path)
	if err != nil {
		if place, err = openPath(cred, path); err != nil {
			return nil, err
		}
	}
	defer place.Close()
	return place.Stat()
}

// maxFolderNames bounds how many names are read from one folder.
const maxFolderNames = 100_000

// folderNames returns the sorted names in a folder of a child; none if it cannot be read.
func folderNames(cred *syscall.Credential, path string) []string {
	place, err := openPath(cred, path)
	if err != nil {
		return nil
	}
	defer place.Close()
	folder, err := reopen(place, unix.O_DIRECTORY)
	if err != nil {
		return nil
	}
	defer folder.Close()
	names, _ := folder.Readdirnames(maxFolderNames)
	slices.Sort(names)
	return names
}
