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
)

// outputPatience is how many seconds the log of an attempt that is over may be silent. Its end never comes
// if its node was lost.
const outputPatience = 5

// printAttempt prints the output of an attempt until that ends. If the output cannot be read, it says so:
// the result of the run still counts.
func (w *runWatch) printAttempt(a api.JobAttempt) error {
	if a.Number > 1 {
		w.say(fmt.Sprintf("is repeated on %s: attempt %d", a.Node, a.Number))
	}
	ctx, cancel := context.WithCancelCause(w.c.Context)
	var steps atomic.Int64 // odd while a line is being written, which takes as long as our reader likes
	var watch sync.WaitGroup
	watch.Go(func() { cancel(w.awaitSilence(ctx, a, &steps)) })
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
		w.say(fmt.Sprintf("may have more output: %v", context.Cause(ctx)))
	}
	return fatal
}

// awaitSilence returns when an attempt is over and its output makes no more steps.
func (w *runWatch) awaitSilence(ctx context.Context, a api.JobAttempt, steps *atomic.Int64) error {
	var before int64
	for silent := 0; silent < outputPatience && pause(ctx, time.Second); {
		switch now := steps.Load(); {
		case w.run.Ended.IsZero() && slices.Index(w.run.Attempts, a) == len(w.run.Attempts)-1:
			if err := w.look(ctx); err != nil {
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

// printLine gives our standard output that of the program alone.
func (w *runWatch) printLine(l api.LogLine) error {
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
