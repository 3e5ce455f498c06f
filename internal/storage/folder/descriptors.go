//go:build linux

package folder

import (
	"os"
	"path"
	"strings"

	"golang.org/x/sys/unix"
)

// descriptorStack is like parentCache, but returns file descriptors and follows no link. It keeps all folders above the last
// entry open, so a walk in the order of a manifest opens each folder once.
type descriptorStack struct {
	root *os.Root
	// top is nil, or the root as a file. folders has the open folders below it, the deepest last.
	top     *os.File
	folders []openDescriptor
}

// openDescriptor is an open folder. Its path ends with a slash.
type openDescriptor struct {
	path string
	fd   int
}

// openParent returns the folder that contains an entry, and the entry's name in it. The descriptor is valid until the next call.
func (s *descriptorStack) openParent(entryPath string) (fd int, name string, err error) {
	if s.top == nil {
		if s.top, err = s.root.Open("."); err != nil {
			return 0, "", err
		}
	}
	dir, name := path.Split(entryPath)
	s.closeFoldersOutside(dir)
	parent := openDescriptor{fd: int(s.top.Fd())}
	if len(s.folders) > 0 {
		parent = s.folders[len(s.folders)-1]
	}
	for parent.path != dir {
		next, _, _ := strings.Cut(dir[len(parent.path):], "/")
		fd, err := openRetrying(parent.fd, next, unix.O_DIRECTORY)
		if err != nil {
			return 0, "", err
		}
		parent = openDescriptor{dir[:len(parent.path)+len(next)+1], fd}
		s.folders = append(s.folders, parent)
	}
	return parent.fd, name, nil
}

// closeFoldersOutside closes the folders that are neither dir nor above it.
func (s *descriptorStack) closeFoldersOutside(dir string) {
	for last := len(s.folders) - 1; last >= 0 && !strings.HasPrefix(dir, s.folders[last].path); last-- {
		unix.Close(s.folders[last].fd)
		s.folders = s.folders[:last]
	}
}

func (s *descriptorStack) close() {
	s.closeFoldersOutside("")
	if s.top != nil {
		s.top.Close()
	}
}

// openRetrying opens a name in a folder for reading, without following a link. It tries again if a signal interrupts it.
func openRetrying(parent int, name string, flags int) (fd int, err error) {
	for err = unix.EINTR; err == unix.EINTR; {
		fd, err = unix.Openat(parent, name, flags|unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	}
	return fd, err
}

// withDescriptor calls use with a file descriptor of a folder, for the system calls that os.Root lacks.
func withDescriptor(dir *os.Root, use func(fd int) error) error {
	f, err := dir.Open(".")
	if err != nil {
		return err
	}
	defer f.Close()
	return use(int(f.Fd()))
}
