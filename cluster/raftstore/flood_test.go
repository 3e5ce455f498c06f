package raftstore

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestFloodedDiskIsNotHung(t *testing.T) {
	for name, tt := range map[string]struct {
		busyPercent time.Duration
		completes   bool
		traced      bool
		want        time.Duration
	}{
		"flooded":                     {100, true, false, (1 + starvedFactor) * time.Second},
		"busy, but completes nothing": {100, false, false, time.Second},
		"lightly used by others":      {30, true, false, time.Second},
		"flooded, held by a tracer":   {100, true, true, time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			began, fatal := time.Now(), make(chan error, 1)
			g := &guard{fatal: func(err error) { fatal <- err }}
			g.threads = func() threadStats { return threadStats{blocked: true, traced: tt.traced} }
			sectors := uint64(1)
			g.disk = func() diskStats {
				if tt.completes {
					sectors += 1000
				}
				return diskStats{sectors, time.Since(began) * tt.busyPercent / 100}
			}
			err := g.writeOrFailFatally("raft log", time.Second, func() error { <-fatal; return nil })
			if took := time.Since(began); err == nil || took != tt.want {
				t.Errorf("%s: %v after %v, want an exit after %v", name, err, took, tt.want)
			}
		})
	}
}

func TestParseDiskStats(t *testing.T) {
	got := parseDiskStats("  10 1 300 7 20 2 4000 9 3 1500 16 0 0 0 0 5 6\n")
	if want := (diskStats{4300, 1500 * time.Millisecond}); got != want || parseDiskStats("") != (diskStats{}) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
