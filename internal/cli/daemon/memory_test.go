//go:build linux && !clientonly

package daemon

import "testing"

func TestMemoryIsGivenBackWhenWorkIsOver(t *testing.T) {
	var w allocTracker
	var allocated uint64
	for _, step := range []struct {
		what         string
		kib, liveKiB uint64
		want         bool
	}{
		{"the start", 9000, 3000, false},
		{"calm after it", 200, 3000, true},
		{"still calm", 200, 3000, false},
		{"a request", 5000, 200_000, false},
		{"which is not worth collecting a large heap", 200, 200_000, false},
		{"a long burst", 500_000, 200_000, false},
		{"its end", 200, 200_000, true},
	} {
		allocated += step.kib << 10
		if got := w.shouldFreeHeap(allocated, step.liveKiB<<10); got != step.want {
			t.Errorf("%s: got %v, want %v", step.what, got, step.want)
		}
	}
}
