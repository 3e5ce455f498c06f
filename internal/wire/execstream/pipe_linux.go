package execstream

import (
	"os"

	"golang.org/x/sys/unix"
)

// GrowInputPipe makes room for a whole batch of input in f, if f is a pipe. It may make f blocking.
func GrowInputPipe(f *os.File) {
	if size, err := unix.FcntlInt(f.Fd(), unix.F_GETPIPE_SZ, 0); err == nil && size < inputBatch {
		_, _ = unix.FcntlInt(f.Fd(), unix.F_SETPIPE_SZ, inputBatch) // a smaller pipe is only slower
	}
}
