package health

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"syscall"
	"time"
)

// Exec runs the program Argv, and passes if the program exits with code 0. The program runs in its own
// process group. The group is killed when the program exits or the check ends, so no process that the
// program started is left behind.
type Exec struct {
	Argv []string
	Dir  string   // "" means the working directory of this process
	Env  []string // nil means the environment of this process
}

// Name returns "exec" and the program.
func (c Exec) Name() string {
	if len(c.Argv) == 0 {
		return "exec"
	}
	return "exec " + c.Argv[0]
}

// Check runs the program. If it fails, the reason includes the beginning of its output.
func (c Exec) Check(ctx context.Context) HealthStatus {
	if len(c.Argv) == 0 {
		return statusFromError(errors.New("cannot run a check: no program is given"))
	}
	var said prefixBuffer
	cmd := exec.CommandContext(ctx, c.Argv[0], c.Argv[1:]...)
	cmd.Dir = c.Dir
	cmd.Env = c.Env
	cmd.Stdout = &said
	cmd.Stderr = &said
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	end := func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.Cancel = end
	cmd.WaitDelay = 100 * time.Millisecond // for children of the program that keep the pipe open
	err := cmd.Run()
	if cmd.Process != nil {
		_ = end() // kill any children that it left behind; usually there are none
	}
	if errors.Is(err, exec.ErrWaitDelay) { // it exited with 0, and one of its children kept the pipe open
		err = nil
	}
	if exit := new(exec.ExitError); errors.As(err, &exit) {
		err = fmt.Errorf("%s: %s", c.Argv[0], exit)
		if words := truncateToOneLine(string(said)); words != "" {
			err = fmt.Errorf("%w: %s", err, words)
		}
	}
	return statusFromError(err)
}

// prefixBuffer keeps the beginning of what is written to it: one byte more than truncateToOneLine shows.
type prefixBuffer []byte

func (h *prefixBuffer) Write(b []byte) (int, error) {
	*h = append(*h, b[:min(len(b), maxQuotedBytes+1-len(*h))]...)
	return len(b), nil
}
