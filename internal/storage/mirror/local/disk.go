package local

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/volume"
)

// This file watches the disk of the store. DRBD waits for a disk for ever, and notices a broken disk only when it is used.

const (
	probeFile = ".probe"
	// probeInterval is how often a node with images writes to its disk.
	probeInterval = 2 * time.Second
	// maxMissedProbes is for how many intervals the disk may hang or fail. Counting intervals instead of time keeps a pause of
	// the whole machine from looking like a fault of its disk.
	maxMissedProbes = 9
)

var errDiskHangs = fmt.Errorf("its disk has not completed a write for %v", maxMissedProbes*probeInterval)

// diskWatch knows whether a disk works. Its methods may be called concurrently.
type diskWatch struct {
	// fault is nil while the disk works. workedAt is when a probe last succeeded, in Unix seconds.
	fault    atomic.Pointer[error]
	workedAt atomic.Int64
}

// describeFault says what is wrong with the disk, or returns "".
func (d *diskWatch) describeFault() string {
	if err := d.fault.Load(); err != nil {
		return (*err).Error()
	}
	return ""
}

// isHung reports whether the disk does not answer. No device may be changed meanwhile: most commands would wait for the disk, and
// after a forced detach, the kernel panics when the disk completes its requests.
func (d *diskWatch) isHung() bool { return d.fault.Load() == &errDiskHangs }

// run calls probe until ctx ends, never twice at once. It does not wait for a probe that hangs.
func (d *diskWatch) run(ctx context.Context, probe func() error) {
	results := make(chan error, 1)
	results <- nil
	for missed := 0; wait.Sleep(ctx, probeInterval); {
		fault := &errDiskHangs
		missed++
		select {
		case err := <-results:
			if err == nil {
				missed = 0
				d.workedAt.Store(time.Now().Unix())
			}
			fault = &err
			go func() { results <- probe() }()
		default:
		}
		if missed < maxMissedProbes {
			fault = nil
		}
		d.fault.Store(fault)
	}
}

// probeDisk overwrites the first byte of a file, and waits until it is on the disk. That needs no commit of the journal, which
// may wait for the bulk writes of others. It returns only the errors of a broken disk; a full disk does not harm the images.
func probeDisk(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err == nil {
		_, err = f.WriteString("\n")
		err = errors.Join(err, unix.Fdatasync(int(f.Fd())), f.Close())
	}
	for _, code := range []unix.Errno{unix.EIO, unix.EROFS, unix.EUCLEAN} {
		if errors.Is(err, code) {
			return fmt.Errorf("writes to its disk fail: %w", code)
		}
	}
	return nil
}

// probeStore probes the disk of the store while the node has images.
func (n *Node) probeStore() error {
	if len(n.listLoops()) == 0 {
		return nil
	}
	return probeDisk(filepath.Join(n.cfg.Place.Store, volume.MirrorsFolder, probeFile))
}
