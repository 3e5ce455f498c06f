package diskusage

import (
	"context"
	"math"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/diskreport"
)

// The rest after a scan is a multiple of the time that the scan took. It is shorter if the use of the disk has changed by
// rescanChange of its size, or if a reported folder is gone, as after the move of a volume.
const (
	restIfChanged   = 100
	restIfUnchanged = 1000
	rescanChange    = 0.005
)

// Config configures a Watcher.
type Config struct {
	DataDir string
	// StoreDir returns a folder on the disk of the store, or "" if the node has no store.
	StoreDir func() string
	// Folders lists the folders of selfware on both disks, without amounts.
	Folders func(context.Context) []diskreport.Consumer
	// Threshold is the share in use above which a disk is reported.
	Threshold float64
	Interval  time.Duration
}

// Watcher watches the disks of a node.
type Watcher struct {
	cfg   Config
	full  atomic.Pointer[[]diskreport.Disk]
	scans map[uint64]scanResult // by device; only for the disks that are reported
}

// scanResult is the last scan of a disk.
type scanResult struct {
	fill      diskreport.Fill
	consumers []diskreport.Consumer
	ended     time.Time
	took      time.Duration
}

// NewWatcher returns a watcher. It touches no disk.
func NewWatcher(cfg Config) *Watcher {
	w := &Watcher{cfg: cfg}
	w.full.Store(new([]diskreport.Disk))
	return w
}

// FullDisks returns the disks that were above the threshold at the last check. The caller must not modify them.
func (w *Watcher) FullDisks() []diskreport.Disk { return *w.full.Load() }

// Run checks the disks until ctx ends. It does not wait for a check that is running then, because the disk may hang.
func (w *Watcher) Run(ctx context.Context) error {
	go func() {
		w.checkDisks(ctx)
		for wait.Sleep(ctx, w.cfg.Interval) {
			w.checkDisks(ctx)
		}
	}()
	<-ctx.Done()
	return nil
}

func (w *Watcher) checkDisks(ctx context.Context) {
	var full []diskreport.Disk
	scans := make(map[uint64]scanResult)
	for _, disk := range []diskreport.Disk{{Dir: w.cfg.DataDir}, {Dir: w.cfg.StoreDir(), StoreOnly: true}} {
		disk.Fill = MeasureFill(disk.Dir)
		if disk.Share() <= w.cfg.Threshold {
			continue
		}
		device := deviceOf(disk.Dir)
		if _, reported := scans[device]; reported {
			continue
		}
		last := w.scans[device]
		if last.isOutdated(disk.Fill) {
			began := time.Now()
			last = scanResult{fill: disk.Fill, consumers: findConsumers(ctx, device, disk.Fill, w.cfg.Folders)}
			last.ended, last.took = time.Now(), time.Since(began)
		}
		scans[device], disk.MountPoint = last, findMountPoint(disk.Dir, device)
		if last.fill.OfInodes == disk.OfInodes {
			disk.Consumers = last.consumers
		}
		full = append(full, disk)
	}
	w.scans = scans
	w.full.Store(&full)
}

func (r scanResult) isOutdated(now diskreport.Fill) bool {
	if r.fill.OfInodes != now.OfInodes || math.Abs(r.fill.Share()-now.Share()) >= rescanChange || slices.ContainsFunc(r.consumers, isGone) {
		return time.Since(r.ended) >= restIfChanged*r.took
	}
	return time.Since(r.ended) >= restIfUnchanged*r.took
}

func isGone(c diskreport.Consumer) bool { return c.Folder != "" && deviceOf(c.Folder) == 0 }

// MeasureFill returns how full the disk of dir is, or zero if that is unknown. Like df, it leaves out the blocks that
// are reserved for root.
func MeasureFill(dir string) diskreport.Fill {
	var fs unix.Statfs_t
	if unix.Statfs(dir, &fs) != nil {
		return diskreport.Fill{}
	}
	used := int64(fs.Blocks - fs.Bfree)
	bytes := diskreport.Fill{Used: used * int64(fs.Frsize), Size: (used + int64(fs.Bavail)) * int64(fs.Frsize)}
	inodes := diskreport.Fill{Used: int64(fs.Files - fs.Ffree), Size: int64(fs.Files), OfInodes: true}
	// XFS makes inodes out of free blocks, so a disk that has no blocks has no inodes either.
	const noBlocksLeft = 0.99
	if inodes.Share() > bytes.Share() && bytes.Share() <= noBlocksLeft {
		return inodes
	}
	return bytes
}

// deviceOf returns the device of a folder, or 0 if the folder is missing.
func deviceOf(dir string) uint64 {
	var st unix.Stat_t
	_ = unix.Stat(dir, &st) // st stays zero
	return st.Dev
}

// findMountPoint returns the highest folder above dir that is on the same device.
func findMountPoint(dir string, device uint64) string {
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		dir = resolved
	}
	for dir != filepath.Dir(dir) && deviceOf(filepath.Dir(dir)) == device {
		dir = filepath.Dir(dir)
	}
	return dir
}
