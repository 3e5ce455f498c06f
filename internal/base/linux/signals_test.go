//go:build linux

package linux

import (
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

func TestSignalsAreThoseOfTheKernel(t *testing.T) {
	for number := -1; number <= 65; number++ {
		name := unix.SignalName(syscall.Signal(number))
		if got := SignalName(number); got != name {
			t.Errorf("SignalName(%d) = %q, want %q", number, got, name)
		}
		if got, want := SignalNumber(name), int(unix.SignalNum(name)); got != want {
			t.Errorf("SignalNumber(%q) = %d, want %d", name, got, want)
		}
	}
}
