package volume

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/mirror/drbd"
	"github.com/selfware/selfware/internal/wire/plan"
)

// This file lets a backup fail in its first scan if its pause cannot fit, before any data is sent. The trial leaves out
// part of the pause's work, so it refuses only clear cases. checkPauseFits decides the others before the last pass.

// trialFreeRate is how many bytes for each second of max_pause need no trial. So small volumes are not copied once more.
const trialFreeRate = 32 << 20

const longPauseAdvice = "raise max_pause, or back up a dump as in examples/postgres and examples/mariadb"

// pauseTrial measures how long it takes to copy the files that programs have open for writing.
type pauseTrial struct {
	m           *Manager
	limit, took time.Duration
	// bytes is the size of the open files so far.
	bytes int64
}

// beginPauseTrial returns nil unless a scan is the first of a backup that must copy files during its pause.
func (m *Manager) beginPauseTrial(ctx context.Context, v plan.Volume, t plan.Transfer) *pauseTrial {
	if t.Kind != plan.Backup || m.lastScan(v, t) != nil || drbd.IsMirrored(homeDir(m.cfg.Place.Store, v.Name)) {
		return nil
	}
	if paths, _ := m.pathsInUse(ctx, t.Volumes); len(paths) == 0 { // the last pass reports an error
		return nil
	}
	return &pauseTrial{m: m, limit: t.MaxPause}
}

// addFile adds a file if it is open for writing, and returns p.err(). p may be nil.
func (p *pauseTrial) addFile(f *os.File, size int64) error {
	if p == nil || hasNoWriter(f) {
		return nil
	}
	p.bytes += size
	if float64(p.bytes) > trialFreeRate*p.limit.Seconds() {
		_ = p.measureCopy(f, size) // the file may be changing, and the last pass reports other errors
	}
	return p.err()
}

// err returns an error if the pause cannot fit. p may be nil.
func (p *pauseTrial) err() error {
	if p == nil || p.took <= p.limit {
		return nil
	}
	return fmt.Errorf("its last pass would not fit into max_pause (%s), so nothing was frozen: it must copy at least %s that programs have open; %s",
		p.limit, textutil.Bytes(p.bytes), longPauseAdvice)
}

// measureCopy adds the time for a copy to p.took. Reading from the disk does not count, because the early passes will have
// brought the file into the page cache.
func (p *pauseTrial) measureCopy(from *os.File, size int64) error {
	dir, err := p.m.makeScratchFolder()
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	to, err := os.CreateTemp(dir, "")
	if err != nil {
		return err
	}
	defer to.Close()
	if unix.IoctlFileClone(int(to.Fd()), int(from.Fd())) == nil {
		return nil
	}
	regions, err := listDataRegions(from, size, maxRegions)
	space := &spaceGuard{free: p.m.cfg.Free}
	for _, r := range regions {
		for at := r.start; at < r.end && err == nil && p.took <= p.limit; at += copyStep {
			length, readErr := io.Copy(io.Discard, io.NewSectionReader(from, at, min(r.end-at, copyStep)))
			_, seekErr := from.Seek(at, io.SeekStart)
			start := time.Now()
			if err = cmp.Or(readErr, seekErr, space.take(length)); err == nil {
				_, err = io.CopyN(to, from, length)
			}
			p.took += time.Since(start)
		}
	}
	return err
}
