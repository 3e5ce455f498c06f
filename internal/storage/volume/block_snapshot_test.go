package volume

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
)

// fakeDevice is a snapshot that copies the volume.
type fakeDevice struct {
	source, dir              string
	prepareError, checkError error
	open                     atomic.Int32
}

func (n *testNode) prepareSnapshot(ctx context.Context, folder, scratch string, free int64) (blockSnapshot, error) {
	var d *fakeDevice
	n.set(func() { d = n.device })
	if d == nil {
		return prepareMirrorSnapshot(ctx, folder, scratch, free)
	}
	if d.prepareError == nil {
		d.source = folder
		d.open.Add(1)
	}
	return d, d.prepareError
}

func (d *fakeDevice) Take(ctx context.Context) error {
	copier := NewCopier(d.source)
	defer copier.Close()
	return errors.Join(copier.CopyEarly(ctx, d.dir), copier.Finish(ctx, d.dir))
}

func (d *fakeDevice) Mount() (string, error)      { return d.dir, nil }
func (d *fakeDevice) Check(context.Context) error { return d.checkError }
func (d *fakeDevice) Close()                      { d.open.Add(-1) }

func TestBackupOfAMirrorReadsItsSnapshot(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		var writes uint64
		frozen := c.runWriter(func() { writes++; c.write("table", randomBytes(writes, 100_000)) })
		for _, d := range []*fakeDevice{{}, {prepareError: errors.New("no dmsetup")}, {checkError: errors.New("filled up")}} {
			d.dir = c.TempDir()
			c.a.set(func() { c.a.device = d })
			if d.checkError != nil {
				c.expectBackupFails("filled up")
			} else {
				c.expectTree("P28: in the backup", c.backUp(), frozen())
			}
			if d.open.Load() != 0 {
				c.Error("the snapshot outlives its backup")
			}
		}
	})
}
