package volume

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"golang.org/x/sys/unix"
)

// This file keeps a Unix socket in a shared volume reachable while the instances of a child replace each other. A server
// usually deletes the path of its socket when it starts and when it stops, even if another instance listens there. A socket
// can be reached through any hard link, so a link beside the data is enough to put it back.

// socketsFolder is beside the data. It has a folder for each saved socket, named after the inode, with the other entries.
const (
	socketsFolder  = "sockets"
	socketLink     = "socket"
	socketPathFile = "path"     // has the socket's path inside the volume
	restoredMark   = "restored" // exists if the socket has been put back
)

// The search for sockets delays a start or a stop, so it reads only this many entries, from the top folder downwards.
const (
	maxSearchedEntries   = 20_000
	maxSearchedPerFolder = 1000
)

// SaveSockets remembers the open sockets in the volume at path, for RestoreSockets.
func SaveSockets(path string) error {
	root, err := os.OpenRoot(path)
	if err != nil {
		return err
	}
	defer root.Close()
	folders := []string{"."}
	for searched := 0; len(folders) > 0 && searched < maxSearchedEntries; folders = folders[1:] {
		dir, notOpened := root.OpenFile(folders[0], unix.O_DIRECTORY, 0)
		if notOpened != nil {
			continue // a program has removed it
		}
		entries, _ := dir.ReadDir(maxSearchedPerFolder) // an empty folder gives io.EOF
		for _, entry := range entries {
			switch name := filepath.Join(folders[0], entry.Name()); entry.Type() {
			case fs.ModeDir:
				folders = append(folders, name)
			case fs.ModeSocket:
				err = errors.Join(err, saveSocket(path, dir, name))
			}
		}
		dir.Close()
		searched += len(entries)
	}
	return err
}

// saveSocket saves the socket that has this name in the volume at path. dir is the socket's folder.
func saveSocket(path string, dir *os.File, name string) error {
	defer lockPreparation(path)()
	socket := inspectSocket(int(dir.Fd()), filepath.Base(name))
	if !socket.isOpen {
		return nil
	}
	saved := filepath.Join(filepath.Dir(path), socketsFolder, strconv.FormatUint(socket.inode, 10))
	if err := os.MkdirAll(saved, privateMode); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(saved, socketPathFile), []byte(name), 0o600); err != nil {
		return err
	}
	err := unix.Linkat(int(dir.Fd()), filepath.Base(name), unix.AT_FDCWD, filepath.Join(saved, socketLink), 0)
	if err == unix.EEXIST || err == unix.ENOENT {
		return nil
	}
	return err
}

// RestoreSockets puts each saved socket that is still open back into the volume at path, if its place is empty or has a
// closed socket. The newest socket goes first. Saved sockets that have been closed are forgotten.
func RestoreSockets(path string) (err error) {
	defer lockPreparation(path)()
	top := filepath.Join(filepath.Dir(path), socketsFolder)
	var all []savedSocket
	for _, name := range listNames(top) {
		folder := filepath.Join(top, name)
		all = append(all, savedSocket{folder, inspectSocket(unix.AT_FDCWD, filepath.Join(folder, socketLink))})
	}
	slices.SortFunc(all, func(a, b savedSocket) int { return cmp.Compare(b.boundAt, a.boundAt) })
	for _, s := range all {
		if notUpdated := s.updateVolume(path); !errors.Is(notUpdated, fs.ErrNotExist) && !errors.Is(notUpdated, fs.ErrExist) {
			err = errors.Join(err, notUpdated)
		}
		if !s.isOpen {
			err = errors.Join(err, os.RemoveAll(s.folder))
		}
	}
	return err
}

// savedSocket is one folder in socketsFolder.
type savedSocket struct {
	folder string
	socketState
}

// updateVolume puts s back into the volume at path if that is needed. If s was put back and has been closed since, it
// removes s again, because some programs cannot start while the path exists.
func (s savedSocket) updateVolume(path string) error {
	inVolume, err := os.ReadFile(filepath.Join(s.folder, socketPathFile))
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(path)
	if err != nil {
		return err
	}
	defer root.Close()
	dir, err := root.OpenFile(filepath.Dir(string(inVolume)), unix.O_DIRECTORY, 0)
	if err != nil {
		return err
	}
	defer dir.Close()
	at, name, mark := int(dir.Fd()), filepath.Base(string(inVolume)), filepath.Join(s.folder, restoredMark)
	present := inspectSocket(at, name)
	wasRestored := present.inode == s.inode && unix.Access(mark, unix.F_OK) == nil
	if present.isClosed && (s.isOpen || wasRestored) {
		err = unix.Unlinkat(at, name, 0)
	}
	if err != nil || !s.isOpen {
		return err
	}
	if err := unix.Linkat(unix.AT_FDCWD, filepath.Join(s.folder, socketLink), at, name, 0); err != nil {
		return err
	}
	return os.WriteFile(mark, nil, 0o600)
}

// socketState describes the file of a socket. If that is neither open nor closed, its state is not known.
type socketState struct {
	inode            uint64
	boundAt          int64 // in nanoseconds since 1970
	isOpen, isClosed bool
}

// inspectSocket returns the state of an entry of the open folder at, or the zero value if that is not a socket.
func inspectSocket(at int, name string) socketState {
	file, err := unix.Openat(at, name, unix.O_PATH|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	if err != nil {
		return socketState{}
	}
	defer unix.Close(file)
	var st unix.Stat_t
	if unix.Fstat(file, &st) != nil || st.Mode&unix.S_IFMT != unix.S_IFSOCK {
		return socketState{}
	}
	// A server does not notice this attempt: a datagram socket sends nothing, and does not fit a stream socket.
	client, err := unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err == nil {
		defer unix.Close(client)
		err = unix.Connect(client, &unix.SockaddrUnix{Name: "/proc/self/fd/" + strconv.Itoa(file)})
	}
	return socketState{inode: st.Ino, boundAt: st.Mtim.Nano(), isOpen: err == nil || err == unix.EPROTOTYPE, isClosed: err == unix.ECONNREFUSED}
}
