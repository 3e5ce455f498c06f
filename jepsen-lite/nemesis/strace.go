package nemesis

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/selfware/selfware/jepsen-lite/lab"
)

// tracer is an strace process that is attached to another process and injects faults into its system
// calls. It stands in for the kernel's fault injection, which may be missing.
type tracer struct {
	target      lab.Proc
	cmd         *exec.Cmd
	done        chan struct{}
	injections  atomic.Uint64
	lastMessage atomic.Pointer[string] // strace's latest message of its own
}

// startTracer attaches strace to a process. inject is the argument of strace -e inject, such as
// "fsync,fdatasync:error=EIO".
func startTracer(p lab.Proc, inject string) (*tracer, error) {
	calls, _, _ := strings.Cut(inject, ":")
	t := &tracer{target: p, done: make(chan struct{})}
	t.cmd = exec.Command("strace", "-f", "-qq", "-p", strconv.Itoa(p.PID), "-e", "trace="+calls, "-e", "signal=none", "-e", "inject="+inject)
	t.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	out, err := t.cmd.StderrPipe()
	if err == nil {
		err = t.cmd.Start()
	}
	if err != nil {
		return nil, &lab.Unable{Why: fmt.Sprintf("strace does not run: %v", err)}
	}
	go func() {
		defer close(t.done)
		lines := bufio.NewScanner(out)
		for lines.Scan() {
			line := lines.Text()
			if isInjectionLine(line, strings.Split(calls, ","), strings.Contains(inject, ":delay")) {
				t.injections.Add(1)
			} else if strings.HasPrefix(line, "strace:") {
				t.lastMessage.Store(&line)
			}
		}
		_ = t.cmd.Wait() // its output has already told us all we need
	}()
	return t, t.waitUntilAttached(5 * time.Second)
}

// isInjectionLine reports whether a line of strace's output shows an injected fault. strace marks the
// calls that it makes fail. With a delay, every traced call is affected. Such a call counts when it
// begins, because the process may exit before the call returns.
func isInjectionLine(line string, calls []string, delayed bool) bool {
	if !delayed {
		return strings.Contains(line, "(INJECTED")
	}
	return slices.ContainsFunc(calls, func(call string) bool { return strings.Contains(line, call+"(") })
}

// waitUntilAttached waits until /proc shows that the process has a tracer. It also succeeds if the process
// has already exited after an injected fault.
func (t *tracer) waitUntilAttached(limit time.Duration) error {
	deadline := time.Now().Add(limit)
	for {
		status, err := os.ReadFile("/proc/" + strconv.Itoa(t.target.PID) + "/status")
		if err == nil && !strings.Contains(string(status), "TracerPid:\t0\n") {
			return nil
		}
		if errors.Is(err, os.ErrNotExist) || t.hasExited() {
			t.stop()
			if t.injections.Load() > 0 {
				return nil
			}
			why := "the process or strace ended"
			if said := t.lastMessage.Load(); said != nil {
				why = *said
			}
			return fmt.Errorf("cannot trace pid %d: %s", t.target.PID, why)
		}
		if time.Now().After(deadline) {
			t.stop()
			return fmt.Errorf("cannot trace pid %d: not attached within %v", t.target.PID, limit)
		}
		time.Sleep(5 * time.Millisecond)
	}
}

func (t *tracer) hasExited() bool {
	select {
	case <-t.done:
		return true
	default:
		return false
	}
}

// stop detaches strace. If strace has to be killed, the kernel detaches it.
func (t *tracer) stop() {
	_ = t.cmd.Process.Signal(syscall.SIGTERM)
	select {
	case <-t.done:
	case <-time.After(3 * time.Second):
		_ = t.cmd.Process.Kill()
		<-t.done
	}
	_ = lab.Signal(t.target, syscall.SIGCONT) // in case it was left stopped
}
