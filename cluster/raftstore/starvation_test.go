package raftstore

import (
	"testing"
	"testing/synctest"
	"time"
)

// TestRegressionBusyIsNotHung: with 100,000 children on a busy machine, one new voter after the other ended
// with "the disk hangs", while its write was copying memory.
func TestRegressionBusyIsNotHung(t *testing.T) {
	if readThreadStats().wanted == 0 {
		t.Skip("this kernel has no schedstat")
	}
	s, err := Open(Config{Dir: t.TempDir(), Deadline: time.Minute, Fatal: func(err error) { t.Error(err) }})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	const limit = time.Second
	err = s.guard.writeOrFailFatally("raft log", limit, func() error {
		for began := time.Now(); time.Since(began) < limit*3/2; {
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

func TestHangOfABusyProcess(t *testing.T) {
	for name, tt := range map[string]struct {
		percent time.Duration // of a processor
		blocked bool
		want    time.Duration
	}{
		"idle":                    {10, false, time.Second},
		"busy, waits for a disk":  {200, true, time.Second},
		"busy, and never through": {200, false, (1 + starvedFactor) * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			began, fatal := time.Now(), make(chan error, 1)
			g := &guard{fatal: func(err error) { fatal <- err }}
			g.threads = func() threadStats {
				return threadStats{wanted: time.Since(began) * tt.percent / 100, blocked: tt.blocked}
			}
			err := g.writeOrFailFatally("raft log", time.Second, func() error { <-fatal; return nil })
			if took := time.Since(began); err == nil || took != tt.want {
				t.Errorf("%s: %v after %v, want an end after %v", name, err, took, tt.want)
			}
		})
	}
}
