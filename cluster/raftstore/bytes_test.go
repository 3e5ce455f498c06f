package raftstore

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/internal/test/need"
)

// large gives entries of some size; they share their data.
func large(from, to uint64, size int) []*raft.Log {
	data := bytes.Repeat([]byte("x"), size)
	logs := entries(from, to, 1)
	for _, l := range logs {
		l.Data = data
	}
	return logs
}

// TestLargeWriteIsNotHung: 64 entries of 4 MiB, as many as raft sends at once, take
// longer than Deadline on an ordinary disk, and end nothing. One that hangs is found all
// the same.
func TestLargeWriteIsNotHung(t *testing.T) {
	need.NotShort(t)
	synctest.Test(t, func(t *testing.T) {
		const mib = 64 * 4
		m := NewMem()
		var fatal error
		s := openMem(t, m, Config{Deadline: 2 * time.Second, Fatal: func(err error) { fatal = err }})
		m.OnWrite(func(string) error { time.Sleep(mib * time.Second / 25); return nil })
		if err := s.StoreLogs(large(1, 64, 4<<20)); err != nil || fatal != nil {
			t.Fatalf("at 25 MiB a second: %v, fatal %v", err, fatal)
		}
		began, hung := time.Now(), make(chan time.Duration, 1)
		s.guard.fatal = func(error) { hung <- time.Since(began) }
		m.OnWrite(func(string) error { time.Sleep(time.Minute); return nil })
		if err := s.StoreLogs(large(65, 128, 4<<20)); err == nil {
			t.Error("acknowledged after the verdict")
		}
		if after := <-hung; after != 18*time.Second {
			t.Errorf("found after %v", after)
		}
	})
}

// TestCacheIsBoundedInBytes: large entries do not stay in memory, however few they
// are; the last 512 small ones do.
func TestCacheIsBoundedInBytes(t *testing.T) {
	s := openMem(t, NewMem(), Config{Fatal: func(error) {}})
	c := s.LogStore.(*cache)
	kept := func() (from, to uint64, size int) {
		for _, l := range c.ring {
			if l != nil {
				size, to = size+entrySize(l), max(to, l.Index)
				if from == 0 || l.Index < from {
					from = l.Index
				}
			}
		}
		return from, to, size
	}
	for _, step := range []struct {
		name     string
		logs     []*raft.Log
		from, to uint64 // kept afterwards
	}{
		{"small ones", entries(1, 1000, 1), 489, 1000},
		{"large ones", large(1001, 1020, 3<<20), 1016, 1020},
		{"after the gap of a snapshot", large(5000, 5001, 3<<20), 1018, 5001},
		{"one that is larger than all the cache", large(5002, 5002, cacheBytes+1), 0, 0},
		{"small ones again", entries(5003, 6000, 1), 5489, 6000},
	} {
		if err := s.StoreLogs(step.logs); err != nil {
			t.Fatal(err)
		}
		if from, to, size := kept(); from != step.from || to != step.to || size != c.bytes || size > cacheBytes {
			t.Errorf("%s: entries %d to %d are kept, %d bytes, counted %d", step.name, from, to, size, c.bytes)
		}
	}
	s.guard.backend = unreadable{s.guard.backend}
	for i, ok := range map[uint64]bool{5488: false, 5489: true, 6000: true} {
		if err := s.GetLog(i, new(raft.Log)); (err == nil) != ok {
			t.Errorf("entry %d from the cache: %v", i, err)
		}
	}
}

// TestSizes: what is known of the entries' bytes is the same after a crash.
func TestSizes(t *testing.T) {
	kinds(t, func(t *testing.T, open func() *Store) {
		s := open()
		if err := errors.Join(s.StoreLogs(large(1, 10, 100)), s.StoreLogs(large(11, 20, 1000)), snapshot(s, 9, 1, "s"),
			s.DeleteRange(1, 5), s.DeleteRange(20, 20)); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			got := fmt.Sprint(s.Bytes(0, math.MaxUint64), s.Bytes(10, 11), s.Fit(9499), s.Fit(0), s.Fit(9500) == math.MaxUint64)
			if got != "9500 1100 13 0 true" {
				t.Errorf("got %s", got)
			}
			s = open()
		}
	})
}
