package system

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// This file has the Unix sockets of named instances. Two relays run during an upgrade, so each has folders of its own.
// The folder that clients know is a symbolic link to the folder of the later relay.

// SocketDir implements control.Machine.
func (m Machine) SocketDir() (string, error) { return m.Runner.MemoryDir() }

// socketFolders has the folders of one relay.
type socketFolders struct {
	mu sync.Mutex
	// suffix follows the path of a link in the path of this relay's folder. A later relay has a greater suffix.
	suffix      string
	open        map[string]*os.File // by the path of the link
	unpublished []string
}

// openFolder returns this relay's folder for a link, and creates it if needed.
func (s *socketFolders) openFolder(link string) (*os.File, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.open == nil {
		s.open, s.suffix = make(map[string]*os.File), fmt.Sprintf("@%020d", wire.BootTime())
	}
	if folder := s.open[link]; folder != nil {
		return folder, nil
	}
	own := link + s.suffix
	if err := cmp.Or(os.MkdirAll(own, 0o711), os.Chmod(own, 0o711)); err != nil { // whatever the umask
		return nil, err
	}
	folder, err := os.Open(own)
	if err == nil {
		s.open[link], s.unpublished = folder, append(s.unpublished, link)
	}
	return folder, err
}

// ListenUnix implements relay.Network.
func (n *network) ListenUnix(link, name string) (net.Listener, error) {
	folder, err := n.folders.openFolder(link)
	if err != nil {
		return nil, err
	}
	path := fmt.Sprintf("/proc/self/fd/%d/%s", folder.Fd(), name) // the real path may be too long for a socket
	lis, err := net.Listen("unix", path)
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(path, 0o666); err != nil {
		lis.Close()
		return nil, err
	}
	return lis, nil
}

// PublishSockets implements relay.Network.
func (n *network) PublishSockets() (err error) {
	s := &n.folders
	s.mu.Lock()
	defer s.mu.Unlock()
	links := s.unpublished
	s.unpublished = nil
	for _, link := range links {
		if failed := s.publishFolder(link); failed != nil {
			s.unpublished, err = append(s.unpublished, link), errors.Join(err, failed)
		}
	}
	return err
}

// publishFolder points a link to this relay's folder, unless a later relay has the link. The caller holds mu.
func (s *socketFolders) publishFolder(link string) error {
	own, temporary := filepath.Base(link)+s.suffix, link+s.suffix+".link"
	previous, _ := os.Readlink(link) // the first relay finds no link
	if previous > own {
		return nil
	}
	if err := os.Symlink(own, temporary); err != nil {
		return err
	}
	if err := os.Rename(temporary, link); err != nil {
		return errors.Join(err, os.Remove(temporary))
	}
	if strings.HasPrefix(previous, filepath.Base(link)+"@") {
		_ = os.RemoveAll(filepath.Join(filepath.Dir(link), previous)) // the keeper removes what is left
	}
	return nil
}
