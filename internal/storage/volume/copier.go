package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/storage/mirror/drbd"
)

// This file copies a volume to another folder of the same node, to convert it to a mirror or back. It makes the passes of a
// move. A volume that is beyond the limits of a move, or has had no early pass, is copied in one go.

// Copier copies one volume. Only Progress may be called concurrently.
type Copier struct {
	source string
	// target is nil unless the early passes have succeeded. settled has the files that a pass need not read again.
	target   *targetCopy
	settled  map[inode]settledFile
	progress atomic.Pointer[string]
}

// NewCopier returns a Copier for the volume that has its stamp in the folder source.
func NewCopier(source string) *Copier {
	c := &Copier{source: source}
	c.setProgress("preparing the copy")
	return c
}

// Progress says what the Copier is doing.
func (c *Copier) Progress() string { return *c.progress.Load() }

func (c *Copier) setProgress(text string) { c.progress.Store(&text) }

func (c *Copier) setBytesCopied(pass string, done, total int64) {
	c.setProgress(pass + ": " + textutil.Bytes(min(done, total)) + " of " + textutil.Bytes(total))
}

// Close closes the files of the copy.
func (c *Copier) Close() {
	if c.target != nil {
		c.target.close()
		c.target = nil
	}
}

// CopyEarly copies the volume to the empty folder dir while it is in use. After an error, Finish copies everything.
func (c *Copier) CopyEarly(ctx context.Context, dir string) (err error) {
	data := filepath.Join(dir, dataFolder)
	if err := os.Mkdir(data, privateMode); err != nil {
		return err
	}
	if c.target, err = openTargetCopy(ctx, data, nil); err != nil {
		return err
	}
	for pass := 1; pass <= maxEarlyPasses && err == nil; pass++ {
		start := time.Now()
		err = c.makePass(ctx, fmt.Sprint("pass ", pass), false)
		if time.Since(start) < quickPass {
			break
		}
	}
	if err != nil {
		c.Close()
	}
	c.setProgress("waiting for its children to stop")
	return err
}

// Finish makes dir a synced copy of the volume, which no process may use. The caller must write the stamp.
func (c *Copier) Finish(ctx context.Context, dir string) error {
	defer c.setProgress("completing the copy")
	if c.target == nil {
		return c.copyAtOnce(ctx, dir)
	}
	err := c.makePass(ctx, "last pass", true)
	if errors.Is(err, folder.ErrTooLarge) {
		c.Close()
		return c.copyAtOnce(ctx, dir)
	}
	owners, readErr := readRecord(filepath.Join(c.source, dataFolder))
	content, contentErr := readContentRecord(filepath.Join(c.source, dataFolder))
	source, statErr := os.Stat(c.source)
	if err := cmp.Or(err, readErr, contentErr, statErr); err != nil {
		return err
	}
	if err := writeContentRecord(c.target.root, content); err != nil {
		return err
	}
	return cmp.Or(os.Chown(dir, -1, int(statOf(source).Gid)), os.Chmod(dir, source.Mode()), writeRecord(c.target.root, owners))
}

func (c *Copier) copyAtOnce(ctx context.Context, dir string) error {
	if err := os.RemoveAll(filepath.Join(dir, dataFolder)); err != nil {
		return err
	}
	var measurer sync.WaitGroup
	defer measurer.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	measurer.Go(func() {
		for total := DiskUsage(ctx, c.source); ctx.Err() == nil; {
			start := time.Now()
			c.setBytesCopied("copying", DiskUsage(ctx, dir), total)
			wait.Sleep(ctx, time.Second+10*time.Since(start))
		}
	})
	return drbd.CopyFolder(ctx, c.source, dir)
}

func (c *Copier) makePass(ctx context.Context, name string, final bool) error {
	c.setProgress(name + ": reading the files")
	data, s := filepath.Join(c.source, dataFolder), &scanner{live: !final, settleTime: time.Second, earlier: c.settled}
	if !final { // uses one processor; a lower priority could hold up the other goroutines of the agent
		turn := make(chan struct{}, 1)
		s.inBackground = func(hash func()) { turn <- struct{}{}; hash(); <-turn }
	}
	if !final && canSettleFiles(data) {
		s.settled = make(map[inode]settledFile, len(s.earlier))
	}
	want, err := s.scan(ctx, data)
	if err != nil {
		return err
	}
	c.settled = s.settled
	missing, err := c.target.reshape(ctx, want)
	if err != nil {
		return err
	}
	if err := c.copyBlocks(ctx, name, want, missing, final); err != nil {
		return err
	}
	allocated := listFilesAt(want, findAllocatedFiles(data, want))
	if err := c.target.fillHoles(ctx, allocated, &spaceGuard{allowance: math.MaxInt64}); err != nil {
		return err
	}
	if err := c.target.setAttributesAndSync(syncEntries); err != nil || !final {
		return err
	}
	return c.target.verify(ctx, want)
}

// copyBlocks copies blocks as they are now. Before the last pass it leaves out those that it cannot read.
func (c *Copier) copyBlocks(ctx context.Context, pass string, want *folder.Manifest, missing folder.BlockSet, final bool) error {
	root, err := os.OpenRoot(filepath.Join(c.source, dataFolder))
	if err != nil {
		return err
	}
	defer root.Close()
	file := &currentFile{open: func(name string) (*os.File, error) { return root.OpenFile(name, os.O_RDONLY|unix.O_NONBLOCK, 0) }}
	defer file.close()
	index, buffer := folder.NewIndex(want), make([]byte, folder.BlockSize)
	done, total := int64(0), index.Bytes(missing)
	space := &spaceGuard{allowance: total} // an image has no reserve, so only a write that fails ends the copy
	for number := range missing.All() {
		b := index.Block(number)
		name, block := want.Entries[b.Entry].Path, buffer[:b.Len]
		f, err := file.get(name)
		if err == nil {
			_, err = f.ReadAt(block, b.Offset)
		}
		if err != nil && final {
			return readError(name, err)
		}
		if err != nil {
			continue
		}
		if err := cmp.Or(ctx.Err(), c.target.writeBlock(b, block, folder.HashBlock(block), space)); err != nil {
			return err
		}
		done += int64(b.Len)
		c.setBytesCopied(pass, done, total)
	}
	return nil
}
