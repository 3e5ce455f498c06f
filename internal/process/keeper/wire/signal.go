package wire

import (
	"cmp"
	"strconv"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/tree/rtsignal"
)

// SignalName names any signal: "SIGTERM", "SIGRTMIN+6", "signal 32".
func SignalName(sig unix.Signal) string {
	return cmp.Or(unix.SignalName(sig), rtsignal.Name(int(sig)), "signal "+strconv.Itoa(int(sig)))
}

// SignalNumber returns the signal that has this name; 0 if there is none.
func SignalNumber(name string) unix.Signal {
	return cmp.Or(unix.SignalNum(name), unix.Signal(rtsignal.Number(name)))
}
