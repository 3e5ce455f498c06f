package main

import (
	"testing"
	"time"
)

func TestMemoryIsGivenBackWhenWorkIsOver(t *testing.T) {
	var w workload
	now, allocated := time.Now(), uint64(0)
	for _, step := range []struct {
		what         string
		after        time.Duration
		kib, liveKiB uint64
		heap, binary bool
	}{
		{"the start", tendEvery, 9000, 3000, false, false},
		{"calm after it", tendEvery, 200, 3000, true, true},
		{"still calm", tendEvery, 200, 3000, false, false},
		{"calm for long", binaryAge, 200, 3000, false, true},
		{"a request", tendEvery, 5000, 200_000, false, false},
		{"which is not worth collecting a large heap", tendEvery, 200, 200_000, false, false},
		{"a long burst", binaryAge, 500_000, 200_000, false, false},
		{"its end", tendEvery, 200, 200_000, true, true},
	} {
		now, allocated = now.Add(step.after), allocated+step.kib<<10
		if heap, binary := w.due(now, allocated, step.liveKiB<<10); heap != step.heap || binary != step.binary {
			t.Errorf("%s: heap %v, binary %v", step.what, heap, binary)
		}
	}
}
