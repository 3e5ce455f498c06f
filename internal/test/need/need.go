package need

import (
	"os"
	"os/exec"
	"testing"
)

// Root skips the test unless it runs as root.
func Root(t testing.TB) {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Skip("needs root")
	}
}

// Program skips the test unless all of these programs are in PATH. As root on Debian, that skip fails the suite, because
// the suite should have installed them (scripts/lib/skips.sh).
func Program(t testing.TB, names ...string) {
	t.Helper()
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			t.Skip("needs the program " + name)
		}
	}
}

// NotShort skips the test under "go test -short", and so in "make test". Use it for a test that is slow, or needs a program
// that "make test" does not install.
func NotShort(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("needs a run without -short")
	}
}

// IsTestAll reports whether "make test-all" runs the test. That target sets SELFWARE_TEST_ALL.
func IsTestAll() bool { return os.Getenv("SELFWARE_TEST_ALL") != "" }

// Size returns full under "make test-all", and otherwise small. Use it for a count or a rate whose full
// size costs much processor time.
func Size[T any](small, full T) T {
	if IsTestAll() {
		return full
	}
	return small
}

// TestAll skips the test unless "make test-all" runs it.
func TestAll(t testing.TB) {
	t.Helper()
	if !IsTestAll() {
		t.Skip("needs make test-all")
	}
}

// IsLab reports whether a target of make that starts a lab, such as "make test-network", runs the test. These targets set
// SELFWARE_LAB. Without it, "go test ./..." starts no virtual machines and no daemons.
func IsLab() bool { return os.Getenv("SELFWARE_LAB") != "" }

// Lab skips the test unless the lab's target of make runs it.
func Lab(t testing.TB, target string) {
	t.Helper()
	if !IsLab() {
		t.Skip("needs make " + target)
	}
}

// NoRaceDetector skips the test under the race detector, and says why.
func NoRaceDetector(t testing.TB, why string) {
	t.Helper()
	if HasRaceDetector {
		t.Skip("needs a run without the race detector: " + why)
	}
}
