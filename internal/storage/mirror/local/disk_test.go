package local

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestDiskWatchReportsOnlyLastingFaults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var watch diskWatch
		answers := make(chan error)
		defer close(answers)
		go watch.run(t.Context(), func() error { return <-answers })
		expectAfter := func(delay time.Duration, want string) {
			t.Helper()
			time.Sleep(delay + time.Millisecond)
			if got := watch.describeFault(); got != want || watch.isHung() != (want == errDiskHangs.Error()) {
				t.Fatalf("got the fault %q, want %q", got, want)
			}
		}
		expectAfter(maxMissedProbes*probeInterval, "")
		expectAfter(probeInterval, errDiskHangs.Error())
		answers <- nil
		expectAfter(probeInterval, "")
		for range maxMissedProbes {
			expectAfter(0, "")
			answers <- errors.New("broken")
		}
		expectAfter(probeInterval, "broken")
	})
}
