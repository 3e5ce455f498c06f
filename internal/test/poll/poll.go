package poll

import (
	"flag"
	"testing"
	"time"
)

// Deadline limits every wait. Only a test that fails reaches it.
const Deadline = 2 * time.Minute

// limit returns Deadline, or less if "go test" has a short -timeout. The hunt for seeded bugs sets
// one, and needs the message of the failed wait before it.
func limit() time.Duration {
	if f := flag.Lookup("test.timeout"); f != nil {
		timeout, err := time.ParseDuration(f.Value.String())
		if err == nil && timeout > 0 {
			return min(Deadline, timeout*2/3)
		}
	}
	return Deadline
}

// Try calls check until it returns "", which means that nothing is missing, or until Deadline has
// passed. It returns the last result of check.
func Try(check func() (missing string)) string {
	began := time.Now()
	for {
		called := time.Now()
		missing := check()
		// Compare the time of the call, not that of its return: a slow check gets another try.
		if missing == "" || called.Sub(began) > limit() {
			return missing
		}
		<-time.After(pause(time.Since(began), time.Since(called)))
	}
}

// pause returns the time between two checks. It grows with the time waited so far, and with the
// duration of a check, so that polling leaves the processor to the code under test. It stops growing
// at 100 ms, or at up to 500 ms if the check is expensive, for example because it starts a command.
func pause(waited, checkTook time.Duration) time.Duration {
	longest := min(max(100*time.Millisecond, 10*checkTook), 500*time.Millisecond)
	return min(max(time.Millisecond, waited/10, checkTook), longest)
}

// Wait calls check until it returns "". After Deadline it fails the test with what, and with the
// last result of check.
func Wait(t testing.TB, what string, check func() (missing string)) {
	t.Helper()
	if missing := Try(check); missing != "" {
		t.Fatalf("waited %v for: %s: %s", limit(), what, missing)
	}
}

// Until is Wait for a condition that cannot describe what is missing.
func Until(t testing.TB, what string, holds func() bool) {
	t.Helper()
	Wait(t, what, func() string {
		if holds() {
			return ""
		}
		return "it is still not true"
	})
}

// NoError is Wait for a check that reports what is missing as an error.
func NoError(t testing.TB, what string, check func() error) {
	t.Helper()
	Wait(t, what, func() string {
		if err := check(); err != nil {
			return "error: " + err.Error()
		}
		return ""
	})
}
