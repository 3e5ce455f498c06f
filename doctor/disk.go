package doctor

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/base/cmdline"
)

const (
	maxWrites      = 50
	writeTimeLimit = time.Second // no write begins after this time, and the last write gets the same time again
	slowWrite      = 50 * time.Millisecond
	tooSlowWrite   = 500 * time.Millisecond
	// Thresholds for disk usage in percent, the same as in the node's own health check.
	watchPercent, actPercent = 90, 97
)

// checkDisk checks the file system that holds the data dir, or will hold it.
func (m Machine) checkDisk(ctx context.Context) []Finding {
	dir := m.Dir
	var fs syscall.Statfs_t
	for syscall.Statfs(dir, &fs) != nil && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
	}
	// An fsync cannot be interrupted, so if it hangs, this goroutine is abandoned.
	done := make(chan Finding, 1)
	go func() { done <- checkFsync(dir) }()
	ctx, cancel := context.WithTimeout(ctx, 2*writeTimeLimit)
	defer cancel()
	select {
	case f := <-done:
		return []Finding{f, checkFreeSpace(dir, fs)}
	case <-ctx.Done():
		return []Finding{Found(Act, "fsync", "a write to %s hangs", dir).Mend("look for disk errors: dmesg"), checkFreeSpace(dir, fs)}
	}
}

func checkFsync(dir string) Finding {
	n, worst, err := timeSyncedWrites(dir)
	switch {
	case errors.Is(err, os.ErrPermission):
		return Found(Note, "fsync", "not measured: this user may not write to %s", dir).Mend("run this as root")
	case err != nil:
		return Found(Act, "fsync", "cannot write to %s: %v", dir, errors.Unwrap(err)).Mend("look at the file system: findmnt -D -T %s", cmdline.Quote(dir))
	}
	return rateWriteLatency(n, worst)
}

// rateWriteLatency returns the finding for n synced writes. With so few writes, the slowest counts as
// the 99th percentile.
func rateWriteLatency(n int, worst time.Duration) Finding {
	return Found(levelForValue(worst, slowWrite, tooSlowWrite), "fsync", "p99 %v in %d writes", worst.Round(100*time.Microsecond), n).
		Mend("every change in the cluster waits for such a write: move the data dir to a faster or dedicated disk")
}

func timeSyncedWrites(dir string) (n int, worst time.Duration, err error) {
	f, err := os.CreateTemp(dir, ".doctor-")
	if err != nil {
		return 0, 0, err
	}
	defer f.Close()
	err = os.Remove(f.Name())
	page := make([]byte, 4096)
	for began := time.Now(); err == nil && n < maxWrites && time.Since(began) < writeTimeLimit; n++ {
		one := time.Now()
		if _, err = f.Write(page); err == nil {
			err = f.Sync()
		}
		worst = max(worst, time.Since(one))
	}
	return n, worst, err
}

func checkFreeSpace(dir string, fs syscall.Statfs_t) Finding {
	percent := func(used, free uint64) float64 { return 100 * float64(used) / float64(max(used+free, 1)) }
	bytes, inodes := percent(fs.Blocks-fs.Bfree, fs.Bavail), percent(fs.Files-min(fs.Ffree, fs.Files), fs.Ffree)
	return Found(levelForValue(max(bytes, inodes), watchPercent, actPercent), "space", "%.0f%% of the disk and %.0f%% of its inodes are in use", bytes, inodes).
		Mend("free up space on the file system of %s; the output of children is in its folder logs", dir)
}

// checkSecretFileModes checks that only their owner can read the token and the keys.
func (m Machine) checkSecretFileModes() (all []Finding) {
	entries, _ := os.ReadDir(m.Dir)
	for _, e := range entries {
		st, err := e.Info()
		if err != nil || !st.Mode().IsRegular() || e.Name() != "token" && !strings.Contains(e.Name(), "key") {
			continue
		}
		if path := filepath.Join(m.Dir, e.Name()); st.Mode().Perm()&0o077 != 0 {
			all = append(all, Found(Act, "token", "%s is a secret, but other users have access to it (mode %o)", path, st.Mode().Perm()).
				Mend("chmod 600 %s; if others may have read it: selfware-node rotate", cmdline.Quote(path)))
		} else if e.Name() == "token" {
			all = append(all, Found(OK, "token", "only its owner can read it"))
		}
	}
	return all
}
