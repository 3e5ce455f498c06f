package runner

import (
	"fmt"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// The helper starts with the rights of the node, so it must not start with the environment of the child: the
// dynamic loader and the Go runtime would obey variables such as LD_PRELOAD and GODEBUG. Its arguments are no
// place for the environment either, because every user can read them and variables may hold secrets. The
// helper therefore gets the environment in a file in memory, and passes it to exec without interpreting it.

// writeEnvToMemfd returns a descriptor of a file in memory that holds env, with a zero byte after each entry.
func writeEnvToMemfd(env []string) (int, error) {
	var text []byte
	for _, entry := range env {
		text = append(append(text, entry...), 0)
	}
	if len(text) > wire.MaxFrame {
		return -1, syscall.E2BIG
	}
	fd, err := unix.MemfdCreate("environment", unix.MFD_CLOEXEC)
	if err != nil {
		return -1, fmt.Errorf("cannot create a file in memory for its environment: %w", err)
	}
	for written := 0; written < len(text); {
		n, err := unix.Pwrite(fd, text[written:], int64(written))
		if err != nil {
			unix.Close(fd)
			return -1, fmt.Errorf("cannot write its environment to a file in memory: %w", err)
		}
		written += n
	}
	return fd, nil
}
