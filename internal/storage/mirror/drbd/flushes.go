package drbd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// This file tests rule 1 on the machine's own kernel and disk.

// ErrNoFlush means that a power cut can lose confirmed writes.
var ErrNoFlush = errors.New("writes to an image do not flush the cache of the disk")

// FlushCheck tests that writes to an image reach the disk. On a slow disk that takes longer than doctor waits,
// so the next doctor gets the result.
type FlushCheck struct {
	mu sync.Mutex
	// result is nil unless a check runs, or its result has not been read.
	result chan error
}

// Run returns ErrNoFlush if the disk of dir fails the test, and another error if it cannot tell.
func (c *FlushCheck) Run(ctx context.Context, dir string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.result == nil {
		result := make(chan error, 1)
		c.result = result
		go func() { result <- checkFlushes(context.WithoutCancel(ctx), dir) }()
	}
	select {
	case err := <-c.result:
		c.result = nil
		return err
	case <-ctx.Done():
		return errors.New("the check is still running; run doctor again for its result")
	}
}

// checkFlushes writes to a small image in dir as DRBD does, and returns ErrNoFlush if the disk has received fewer flushes than
// writes. The flushes of other programs count too. It waits for a disk that hangs.
func checkFlushes(ctx context.Context, dir string) error {
	var st unix.Stat_t
	if err := unix.Stat(dir, &st); err != nil {
		return &os.PathError{Op: "stat", Path: dir, Err: err}
	}
	disks, err := findDisksWithCache(sysFolderOf(uint64(st.Dev)))
	if err != nil || len(disks) == 0 {
		return err
	}
	return writeAndCountFlushes(ctx, dir, disks)
}

// findDisksWithCache returns the folders in /sys of the real disks below a block device that have a volatile cache.
func findDisksWithCache(device string) (disks []string, err error) {
	if device, err = filepath.EvalSymlinks(device); err != nil {
		return nil, err
	}
	if readLine(device+"/partition") != "" {
		device = filepath.Dir(device)
	}
	lower, _ := filepath.Glob(device + "/slaves/*")
	for _, next := range lower {
		found, failed := findDisksWithCache(next)
		disks, err = append(disks, found...), errors.Join(err, failed)
	}
	if len(lower) > 0 || readLine(device+"/queue/write_cache") == "write through" {
		return disks, err
	}
	if _, err := os.Stat(device + "/mq"); err != nil {
		return nil, fmt.Errorf("the kernel does not count the flushes of %s", filepath.Base(device))
	}
	return []string{device}, nil
}

func countFlushes(disks []string) (total int64) {
	const column = 15
	for _, disk := range disks {
		if counters := strings.Fields(readLine(disk + "/stat")); len(counters) > column {
			total += numberAfter(counters[column], "")
		}
	}
	return total
}

func writeAndCountFlushes(ctx context.Context, dir string, disks []string) error {
	const writes, blockSize = 16, 4096
	loop, err := openTemporaryLoop(ctx, dir, writes*blockSize)
	if err != nil {
		return err
	}
	defer loop.Close()
	block, err := unix.Mmap(-1, 0, blockSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS) // it is aligned
	if err != nil {
		return err
	}
	defer unix.Munmap(block)
	before := countFlushes(disks)
	for range writes { // each allocates a block, so it needs a flush even on a disk that can bypass its cache
		if _, err := loop.Write(block); err != nil {
			return err
		}
	}
	if countFlushes(disks)-before < writes {
		return ErrNoFlush
	}
	return nil
}

// openTemporaryLoop opens the loop device of a new, sparse image for direct writes. Both vanish when the result is closed.
func openTemporaryLoop(ctx context.Context, dir string, size int64) (*os.File, error) {
	image, err := os.CreateTemp(dir, ".selfware-doctor-")
	if err != nil {
		return nil, err
	}
	defer os.Remove(image.Name())
	if err := errors.Join(image.Truncate(size), image.Close()); err != nil {
		return nil, err
	}
	loop, err := openLoop(ctx, image.Name())
	if err != nil {
		return nil, err
	}
	defer runQuickly(ctx, "losetup", "--detach", loop) // the kernel puts that off while the device is open
	return os.OpenFile(loop, os.O_WRONLY|unix.O_DIRECT, 0)
}
