package node

import (
	"fmt"
	"os"
	"syscall"
)

// minFreeBytes is the free disk space that a node needs to start.
const minFreeBytes = 1 << 20

// Obstacle returns a possibly temporary reason why the node in dir cannot start now: this machine does
// not have its address yet, a port is in use, or the disk is full. While the node runs, its own ports
// count as in use.
func Obstacle(dir string) error {
	s, err := Load(dir)
	if err != nil {
		return nil // not temporary; the start will report this error
	}
	if _, err := s.Address(); err != nil {
		return err
	}
	for i, what := range []string{"gossip", "cluster", "API"} {
		lis, err := listenTCP(s.addrAtPortOffset(s.Bind, i), what)
		if err != nil {
			return err
		}
		lis.Close()
	}
	var disk syscall.Statfs_t
	err = syscall.Statfs(dir, &disk)
	blocks := disk.Bavail
	if os.Geteuid() == 0 {
		blocks = disk.Bfree
	}
	if err == nil && blocks*uint64(disk.Bsize) < minFreeBytes {
		return fmt.Errorf("the disk of %s is full", dir)
	}
	return nil
}
