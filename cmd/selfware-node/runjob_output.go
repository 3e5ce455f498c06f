package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/internal/wait"
)

// maxIdleOutputSeconds is how long to wait for more output of a finished attempt. If the attempt's node
// was lost, the end of its log never arrives.
const maxIdleOutputSeconds = 5

// printAttempt prints the output of an attempt until the attempt ends. If the output cannot be read, it
// only prints a notice, because the result of the run still counts.
func (w *jobRunWatcher) printAttempt(a api.JobAttempt) error {
	if a.Number > 1 {
		w.printNotice(fmt.Sprintf("is repeated on %s: attempt %d", a.Node, a.Number))
	}
	ctx, cancel := context.WithCancelCause(w.c.Context)
	var steps atomic.Int64 // odd while a line is being written, which can block for any time on our reader
	var watch sync.WaitGroup
	watch.Go(func() { cancel(w.waitUntilOutputIdle(ctx, a, &steps)) })
	var unwritten error
	err := w.cl.AttemptLog(ctx, w.path, a, func(l api.LogLine) error {
		steps.Add(1)
		defer steps.Add(1)
		unwritten = w.printLine(l)
		return unwritten
	})
	cancel(err)
	watch.Wait()
	fatal := cmp.Or(w.c.Context.Err(), unwritten)
	if fatal == nil && err != nil {
		w.printNotice(fmt.Sprintf("may have more output: %v", context.Cause(ctx)))
	}
	return fatal
}

// waitUntilOutputIdle returns when an attempt has finished and steps, which counts its output, has
// stopped changing.
func (w *jobRunWatcher) waitUntilOutputIdle(ctx context.Context, a api.JobAttempt, steps *atomic.Int64) error {
	var before int64
	for silent := 0; silent < maxIdleOutputSeconds && wait.Sleep(ctx, time.Second); {
		switch now := steps.Load(); {
		case w.run.Ended.IsZero() && slices.Index(w.run.Attempts, a) == len(w.run.Attempts)-1:
			if err := w.refreshRun(ctx); err != nil {
				return err
			}
		case now != before || now%2 == 1:
			before, silent = now, 0
		default:
			silent++
		}
	}
	return fmt.Errorf("node %s has not sent its end", a.Node)
}

// printLine writes the program's standard output to our stdout, and all other lines to stderr.
func (w *jobRunWatcher) printLine(l api.LogLine) error {
	to := w.c.App.ErrWriter
	switch {
	case l.Event == "start":
		return nil
	case l.Source == "stdout":
		to = w.c.App.Writer
	}
	if !l.Partial {
		l.Text += "\n"
	}
	_, err := io.WriteString(to, l.Text)
	return err
}
