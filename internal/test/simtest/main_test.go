package simtest

import (
	"os"
	"runtime/debug"
	"testing"
)

// TestMain lets garbage be: bubbles make much of it, and a simulation has memory.
func TestMain(m *testing.M) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
	os.Exit(m.Run())
}

// isExact reports whether internal/test/simtest/overlay started this process, on the runtime that
// repeats a run exactly.
func isExact() bool { return os.Getenv("SELFWARE_REPLAY") != "" }

// parallelUnlessExact marks a test as parallel. On the exact runtime, tests run one after the other,
// because they share one source of random numbers.
func parallelUnlessExact(t *testing.T) {
	if !isExact() {
		t.Parallel()
	}
}
