package logs

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/wait"
)

// This file follows the logs of several workers. The cluster's events name the workers that start later, including those that
// are gone again when a suspended command continues.

// eventRetryInterval is the time between two attempts to follow the events.
const eventRetryInterval = 2 * time.Second

// logGroup follows the logs of the workers at and below some paths.
type logGroup struct {
	logReader
	names, paths []string // as the user has written them, and in full
	cancelAll    func(error)
	streams      sync.WaitGroup
	known        map[string]bool // the workers that are followed, or were refused because of maxFollowedLogs
	position     string          // in the events; empty until the workers have been listed
}

// followLogs follows the logs of all workers that the names stand for, including workers that start later.
func (r logReader) followLogs(names, paths []string) error {
	ctx, cancel := context.WithCancelCause(r.c.Context)
	r.opt.Await = true
	g := &logGroup{logReader: r, names: names, paths: paths, cancelAll: cancel, known: make(map[string]bool)}
	defer g.streams.Wait()
	defer cancel(nil)
	g.streams.Go(func() { r.flushAfterDelay(ctx, cancel) })
	for {
		err := g.followNewWorkers(ctx)
		switch p, isProblem := errors.AsType[*apitype.Problem](err); {
		case isProblem && p.Code == apitype.CodeGone:
			g.position = ""
			for _, name := range names {
				g.warn(name, "the cluster no longer knows which children have started meanwhile")
			}
		case isProblem && p.Status < http.StatusNotFound:
			return err
		}
		if !wait.Sleep(ctx, eventRetryInterval) {
			return context.Cause(ctx)
		}
	}
}

// followNewWorkers starts to follow each worker that gets a node, until the events cannot be read.
func (g *logGroup) followNewWorkers(ctx context.Context) error {
	if g.position == "" {
		if err := g.followPresentWorkers(ctx); err != nil {
			return err
		}
	}
	return g.cl.Follow(ctx, g.position, func(e apitype.Event) error {
		g.position = positionOf(e)
		if e.Decision != nil && e.Node != "" && slices.ContainsFunc(g.paths, e.About) {
			g.followWorker(ctx, e.Path, &e)
		}
		return nil
	})
}

// followPresentWorkers starts to follow the workers that exist now, and sets the position from which events name the others.
func (g *logGroup) followPresentWorkers(ctx context.Context) error {
	latest, err := g.cl.Events(ctx, "", 1)
	if err != nil {
		return err
	}
	workers, _, err := g.resolveWorkers(ctx, g.names)
	if err != nil && len(workers) == 0 {
		return err
	}
	for _, path := range workers {
		g.followWorker(ctx, path, nil)
	}
	g.position = "0"
	if len(latest) > 0 {
		g.position = positionOf(latest[0])
	}
	return nil
}

func positionOf(e apitype.Event) string { return fmt.Sprintf("%d.%d", e.Index, e.N) }

// followWorker starts to follow a worker, unless it is followed already. from is as in client.LogOptions.
func (g *logGroup) followWorker(ctx context.Context, path string, from *apitype.Event) {
	if g.known[path] {
		return
	}
	g.known[path] = true
	if len(g.known) > maxFollowedLogs {
		g.warn(path, fmt.Sprintf("one command follows at most %d children", maxFollowedLogs))
		return
	}
	one := g.logReader
	one.opt.From = from
	g.streams.Go(func() { g.cancelAll(one.streamLog(ctx, g.cancelAll, path)) })
}

// warn says that lines of the child at path may be missing.
func (g *logGroup) warn(path, reason string) {
	line := apitype.LogLine{Stream: "selfware", Source: "selfware", Event: apitype.LogMissing, Text: reason}
	if err := g.out.printOrBuffer(pathLine{Path: path, LogLine: line}); err != nil {
		g.cancelAll(err)
	}
}
