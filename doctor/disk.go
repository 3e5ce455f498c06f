package doctor

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

const (
	writes    = 50
	writeTime = time.Second // no write begins after it, and the last one has as long again
	slow      = 50 * time.Millisecond
	tooSlow   = 500 * time.Millisecond
	// Percent in use, as in the node's own check.
	fullish, full = 90, 97
)

// disk checks the file system that has the data dir, or will have it.
func (m Machine) disk(ctx context.Context) []Finding {
	dir := m.Dir
	var fs syscall.Statfs_t
	for syscall.Statfs(dir, &fs) != nil && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
	}
	// Nothing interrupts an fsync, so one that hangs is left behind.
	done := make(chan Finding, 1)
	go func() { done <- fsync(dir) }()
	ctx, cancel := context.WithTimeout(ctx, 2*writeTime)
	defer cancel()
	select {
	case f := <-done:
		return []Finding{f, space(dir, fs)}
	case <-ctx.Done():
		return []Finding{Found(Act, "fsync", "a write to %s hangs", dir).Mend("look for errors of the disk: dmesg"), space(dir, fs)}
	}
}

func fsync(dir string) Finding {
	n, worst, err := timeWrites(dir)
	switch {
	case errors.Is(err, os.ErrPermission):
		return Found(Note, "fsync", "not measured: this user may not write to %s", dir).Mend("run this as root")
	case err != nil:
		return Found(Act, "fsync", "cannot write to %s: %v", dir, errors.Unwrap(err)).Mend("look at the file system: findmnt -D -T %s", quoted(dir))
	}
	return rateWrites(n, worst)
}

// rateWrites takes the worst of so few writes as their 99th percentile.
func rateWrites(n int, worst time.Duration) Finding {
	return Found(levelOf(worst, slow, tooSlow), "fsync", "p99 %v in %d writes", worst.Round(100*time.Microsecond), n).
		Mend("each decision waits for such a write: put the data dir on a faster disk, or on one of its own")
}

func timeWrites(dir string) (n int, worst time.Duration, err error) {
	f, err := os.CreateTemp(dir, ".doctor-")
	if err != nil {
		return 0, 0, err
	}
	defer f.Close()
	err = os.Remove(f.Name())
	page := make([]byte, 4096)
	for began := time.Now(); err == nil && n < writes && time.Since(began) < writeTime; n++ {
		one := time.Now()
		if _, err = f.Write(page); err == nil {
			err = f.Sync()
		}
		worst = max(worst, time.Since(one))
	}
	return n, worst, err
}

func space(dir string, fs syscall.Statfs_t) Finding {
	percent := func(used, free uint64) float64 { return 100 * float64(used) / float64(max(used+free, 1)) }
	bytes, inodes := percent(fs.Blocks-fs.Bfree, fs.Bavail), percent(fs.Files-min(fs.Ffree, fs.Files), fs.Ffree)
	return Found(levelOf(max(bytes, inodes), fullish, full), "space", "%.0f%% of the disk and %.0f%% of its inodes are in use", bytes, inodes).
		Mend("make room on the file system of %s; its folder logs has the output of children", dir)
}

// secrets checks that only their owner can read the token and the keys.
func (m Machine) secrets() (all []Finding) {
	entries, _ := os.ReadDir(m.Dir)
	for _, e := range entries {
		st, err := e.Info()
		if err != nil || !st.Mode().IsRegular() || e.Name() != "token" && !strings.Contains(e.Name(), "key") {
			continue
		}
		if path := filepath.Join(m.Dir, e.Name()); st.Mode().Perm()&0o077 != 0 {
			all = append(all, Found(Act, "token", "%s is a secret, and has the mode %o", path, st.Mode().Perm()).
				Mend("chmod 600 %s; if others may have read it: selfware-node rotate", quoted(path)))
		} else if e.Name() == "token" {
			all = append(all, Found(OK, "token", "only its owner can read it"))
		}
	}
	return all
}

// quoted writes a path for a shell.
func quoted(path string) string {
	if strings.Trim(strings.ToLower(path), "abcdefghijklmnopqrstuvwxyz0123456789/._-@") == "" {
		return path
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}
