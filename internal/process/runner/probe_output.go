package runner

import (
	"context"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/process/redact"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/supervisor/health"
)

// This file copies the output of a failed exec check to the log of its child. The output is not part of the reason for
// the failure, because reasons are replicated, and every role may read them.

const (
	// maxCheckOutput is how many bytes are kept from the end of a check's output.
	maxCheckOutput = 1 << 10
	// checkOutputWait limits the wait for the end of the output, in case a check has left a process behind.
	checkOutputWait = time.Second
)

// checkOutput collects what one run of a check writes to stdout and stderr.
type checkOutput struct {
	pipe atomic.Pointer[os.File] // the read end; nil until the check is about to be forked
	tail chan string             // receives the end of the output once; it is made before pipe is set
}

// newExecCheck returns a check that runs argv. While it keeps failing with the same output, that output is logged once.
func (r *Runner) newExecCheck(child *proc, s *Spec, argv []string) health.HealthCheck {
	var last atomic.Pointer[string]
	last.Store(new(""))
	return health.Func("exec "+nameInFile(argv[0]), func(ctx context.Context) error {
		var output checkOutput
		text := ""
		err := r.runExecProbe(ctx, s, &output, argv)
		output.limitWait()
		if err != nil && ctx.Err() != context.Canceled {
			text = strings.TrimSpace(redact.Tail(output.waitForTail(), s.Secrets.Env))
		}
		previous := last.Swap(&text)
		if text != "" && text != *previous {
			r.logCheckOutput(child, text)
		}
		return err
	})
}

// openCheckOutput creates one pipe for stdout and stderr, and reads it, so that a check with much output does not block.
func (f *childFiles) openCheckOutput(output *checkOutput) error {
	fd, err := f.addPipe(1)
	if err != nil {
		return err
	}
	f.places[2] = f.places[1]
	pipe := os.NewFile(uintptr(fd), "output")
	if f.user != nil { // as in openOutputs, but most checks work without it
		_ = pipe.Chown(int(f.user.Uid), int(f.user.Gid))
	}
	_ = pipe.Chmod(0o666)
	output.tail = make(chan string, 1)
	output.pipe.Store(pipe)
	f.r.goroutines.Go(func() {
		stop := context.AfterFunc(f.r.stepContext, func() { pipe.Close() })
		defer stop()
		output.readUntilEnd(pipe)
	})
	return nil
}

func (o *checkOutput) readUntilEnd(pipe *os.File) {
	defer pipe.Close()
	buf, kept := make([]byte, 4*maxCheckOutput), 0
	for {
		n, err := pipe.Read(buf[kept:])
		kept = copy(buf, buf[max(0, kept+n-maxCheckOutput):kept+n])
		if err != nil {
			o.tail <- string(buf[:kept])
			return
		}
	}
}

// limitWait ends the reading after checkOutputWait.
func (o *checkOutput) limitWait() {
	_ = o.pipe.Load().SetReadDeadline(time.Now().Add(checkOutputWait)) // the pipe may be closed or nil
}

func (o *checkOutput) waitForTail() string {
	if o.pipe.Load() == nil {
		return ""
	}
	o.limitWait()
	return <-o.tail
}

// logCheckOutput adds text to the log of child. It uses a pipe like all other output, and so never waits for the disk.
func (r *Runner) logCheckOutput(child *proc, text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed || child.hasEnded() {
		return
	}
	var pipe [2]int
	if err := syscall.Pipe2(pipe[:], syscall.O_CLOEXEC|syscall.O_NONBLOCK); err != nil {
		r.log.Warn("cannot log the output of a health check", "path", child.name, "err", err)
		return
	}
	defer syscall.Close(pipe[1])
	_, _ = syscall.Write(pipe[1], []byte(text+"\n")) // an empty pipe has room for it
	config := *child.currentLogConfig()
	config.Source = logs.HealthCheck
	stream := r.logs.NewStream(child.name, logs.Streams[0], &config, pipe[0])
	if err := r.logs.Watch(stream); err != nil {
		stream.Drain()
	}
}
