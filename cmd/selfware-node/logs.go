package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/wait"
)

const (
	// maxFollowedLogs is how many logs one command follows; a node serves 256 in all.
	maxFollowedLogs = 100
	// maxParallelReads is how many logs are requested at a time without --follow.
	maxParallelReads = 8
	// rescanInterval is how often a followed tree is searched for newly started children.
	rescanInterval = 2 * time.Second
	// mergeDelay is how long the first lines of followed logs are buffered, so that they can be merged
	// by time.
	mergeDelay = 400 * time.Millisecond
)

// logReader holds the state of one run of the logs command.
type logReader struct {
	c   *cli.Context
	cl  *client.Client
	opt client.LogOptions
	out *logPrinter
}

// showLogs prints the logs of workers, and of all workers below supervisors and trees.
func showLogs(c *cli.Context, cl *client.Client) error {
	opt, err := logOptionsFromFlags(c)
	if err != nil {
		return err
	}
	r, names := logReader{c, cl, opt, newLogPrinter(c)}, c.Args().Slice()
	if len(names) > 1 {
		return r.printWorkerLogs(names)
	}
	err = r.printWorkerLog(names[0])
	var p *api.Problem
	if !errors.As(err, &p) || p.Code != api.CodeNotFound && p.Code != api.CodeBadRequest {
		return err
	}
	// No worker has this path, so it may be a supervisor, a tree or a short name.
	f, unclear := resolveName(c.Context, cl, names[0])
	switch {
	case unclear != nil:
		return unclear
	case len(f.workers) == 0 || f.workers[0] == names[0]:
		return err
	case f.workers[0] == f.path:
		return r.printWorkerLog(f.path)
	}
	return r.printWorkerLogs([]string{f.path})
}

// printWorkerLog prints the log of one worker.
func (r logReader) printWorkerLog(path string) error {
	err := r.cl.Logs(r.c.Context, path, r.optionsForChild(r.c.Context, path), func(l api.LogLine) error { return r.out.printOrBuffer(pathLine{path, l}) })
	if r.opt.Follow {
		return ignoreIfInterrupted(r.c, err)
	}
	if err == nil {
		noteFailedUpdate(r.c, r.cl, path)
	}
	return err
}

// optionsForChild returns the log options for one child. For a job with --run, it looks up the run's
// number and node: the cluster numbers a job's runs and knows where the latest ones ran.
func (r logReader) optionsForChild(ctx context.Context, path string) client.LogOptions {
	opt := r.opt
	if opt.Run == 0 || opt.Node != "" {
		return opt
	}
	y, err := r.cl.Why(ctx, path)
	if err != nil || y.Child.Job == nil {
		return opt
	}
	started := slices.DeleteFunc(y.Child.Job.Runs, func(run api.JobRun) bool { return len(run.Attempts) == 0 })
	for i, run := range started {
		if r.opt.Run == run.Number || r.opt.Run == -1-i {
			opt.Run, opt.Node = run.Number, run.Attempts[len(run.Attempts)-1].Node
		}
	}
	return opt
}

// printWorkerLogs prints the logs of all workers that the names stand for, each line with its path.
func (r logReader) printWorkerLogs(names []string) error {
	workers, err := r.resolveWorkers(r.c.Context, names)
	if err != nil {
		return err
	}
	for _, path := range workers {
		r.out.text.PathWidth = max(r.out.text.PathWidth, len(path))
	}
	r.out.buffering = true
	switch {
	case !r.opt.Follow:
		return r.printMerged(workers)
	case len(workers) > maxFollowedLogs:
		return fmt.Errorf("cannot follow the logs of %d children at once, but of %d at most: name a part of %s", len(workers), maxFollowedLogs, strings.Join(names, ", "))
	}
	return ignoreIfInterrupted(r.c, r.followLogs(names, workers))
}

// resolveWorkers returns the paths of the workers that the names stand for, without duplicates. If some
// names fail, it returns the first error together with the workers of the other names.
func (r logReader) resolveWorkers(ctx context.Context, names []string) (workers []string, err error) {
	for _, name := range names {
		f, failed := resolveName(ctx, r.cl, name)
		if failed == nil && len(f.workers) == 0 {
			failed = fmt.Errorf("cannot read logs of %q: there is no such child; `selfware-node tree` lists all", name)
		}
		workers, err = append(workers, f.workers...), cmp.Or(err, failed)
	}
	slices.Sort(workers)
	return slices.Compact(workers), err
}

// streamLog sends the lines of one of several workers to the printer. If printing fails, it calls
// cancelAll.
func (r logReader) streamLog(ctx context.Context, cancelAll func(error), path string) error {
	return r.cl.Logs(ctx, path, r.optionsForChild(ctx, path), func(l api.LogLine) error {
		err := r.out.printOrBuffer(pathLine{path, l})
		if err != nil {
			cancelAll(err)
		}
		return err
	})
}

// printMerged prints the existing lines of all workers, merged by time. A log that cannot be read, such
// as one on an unreachable node, does not keep the others from being printed.
func (r logReader) printMerged(workers []string) error {
	ctx, cancel := context.WithCancelCause(r.c.Context)
	defer cancel(nil)
	errs, slots := make([]error, len(workers)), make(chan struct{}, maxParallelReads)
	var all sync.WaitGroup
	for i, path := range workers {
		slots <- struct{}{}
		all.Go(func() {
			errs[i] = r.streamLog(ctx, cancel, path)
			<-slots
		})
	}
	all.Wait()
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	first := errs[0]
	errs = slices.DeleteFunc(errs, isNotFound) // those workers may not have run yet
	if len(errs) == 0 && (r.opt.Run != 0 || r.opt.Node != "") {
		return first
	}
	return errors.Join(r.out.flushMerged(), errors.Join(errs...))
}

// followLogs follows the logs of all workers at once, including workers that start later.
func (r logReader) followLogs(names, workers []string) error {
	ctx, cancel := context.WithCancelCause(r.c.Context)
	var all sync.WaitGroup
	defer all.Wait()
	defer cancel(nil)
	all.Go(func() {
		wait.Sleep(ctx, mergeDelay)
		if err := r.out.flushMerged(); err != nil {
			cancel(err)
		}
	})
	reading, done := make(map[string]bool), make(chan string, maxFollowedLogs)
	for {
		for len(done) > 0 {
			delete(reading, <-done)
		}
		for _, path := range workers {
			if reading[path] || len(reading) >= maxFollowedLogs {
				continue
			}
			reading[path] = true
			all.Go(func() {
				var p *api.Problem
				if err := r.streamLog(ctx, cancel, path); errors.As(err, &p) && p.Status < http.StatusNotFound {
					cancel(err) // the request is invalid or not allowed; after other errors the next scan tries again
				}
				done <- path
			})
		}
		if !wait.Sleep(ctx, rescanInterval) {
			return context.Cause(ctx)
		}
		workers, _ = r.resolveWorkers(ctx, names)
	}
}

func isNotFound(err error) bool {
	var p *api.Problem
	return errors.As(err, &p) && p.Code == api.CodeNotFound
}
