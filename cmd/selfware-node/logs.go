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
)

const (
	// maxFollowed is how many logs one command follows; a node serves 256 in all.
	maxFollowed = 100
	// readAtOnce is how many logs are asked for at a time if they are not followed.
	readAtOnce = 8
	// lookAgain is how often a followed tree is searched for children that have started since.
	lookAgain = 2 * time.Second
	// mergeTime is how long the first lines of followed logs wait to be merged.
	mergeTime = 400 * time.Millisecond
)

// logReader is one call of the command logs.
type logReader struct {
	c   *cli.Context
	cl  *client.Client
	opt client.LogOptions
	out *logPrinter
}

// showLogs prints the logs of workers, and of all workers below supervisors and trees.
func showLogs(c *cli.Context, cl *client.Client) error {
	opt, err := logOptions(c)
	if err != nil {
		return err
	}
	r, names := logReader{c, cl, opt, newLogPrinter(c)}, c.Args().Slice()
	if len(names) > 1 {
		return r.several(names)
	}
	err = r.one(names[0])
	var p *api.Problem
	if !errors.As(err, &p) || p.Code != api.CodeNotFound && p.Code != api.CodeBadRequest {
		return err
	}
	// It is no worker by this name: a supervisor, a tree or a short name.
	f, unclear := find(c.Context, cl, names[0])
	switch {
	case unclear != nil:
		return unclear
	case len(f.workers) == 0 || f.workers[0] == names[0]:
		return err
	case f.workers[0] == f.path:
		return r.one(f.path)
	}
	return r.several([]string{f.path})
}

// one prints the log of one worker.
func (r logReader) one(path string) error {
	err := r.cl.Logs(r.c.Context, path, r.optionsFor(r.c.Context, path), func(l api.LogLine) error { return r.out.add(pathLine{path, l}) })
	if r.opt.Follow {
		return ended(r.c, err)
	}
	if err == nil {
		noteFailedUpdate(r.c, r.cl, path)
	}
	return err
}

// optionsFor finds the node of the run that is asked for, if the child is a job: the cluster counts
// those runs, and knows where the last ones were.
func (r logReader) optionsFor(ctx context.Context, path string) client.LogOptions {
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

// several prints the logs of all workers that some names stand for, each line with its path.
func (r logReader) several(names []string) error {
	workers, err := r.workers(r.c.Context, names)
	if err != nil {
		return err
	}
	for _, path := range workers {
		r.out.text.PathWidth = max(r.out.text.PathWidth, len(path))
	}
	r.out.holding = true
	switch {
	case !r.opt.Follow:
		return r.merge(workers)
	case len(workers) > maxFollowed:
		return fmt.Errorf("cannot follow the logs of %d children at once, but of %d at most: name a part of %s", len(workers), maxFollowed, strings.Join(names, ", "))
	}
	return ended(r.c, r.follow(names, workers))
}

// workers returns each worker once, also if there is an error for some of the names.
func (r logReader) workers(ctx context.Context, names []string) (workers []string, err error) {
	for _, name := range names {
		f, failed := find(ctx, r.cl, name)
		if failed == nil && len(f.workers) == 0 {
			failed = fmt.Errorf("cannot read logs of %q: there is no such child; `selfware-node tree` lists all", name)
		}
		workers, err = append(workers, f.workers...), cmp.Or(err, failed)
	}
	slices.Sort(workers)
	return slices.Compact(workers), err
}

// read passes on the lines of one of several workers. If they cannot be printed, it ends all.
func (r logReader) read(ctx context.Context, endAll func(error), path string) error {
	return r.cl.Logs(ctx, path, r.optionsFor(ctx, path), func(l api.LogLine) error {
		err := r.out.add(pathLine{path, l})
		if err != nil {
			endAll(err)
		}
		return err
	})
}

// merge prints what there is. A log that cannot be read, such as that of a node that is away, keeps
// none of the others back.
func (r logReader) merge(workers []string) error {
	ctx, cancel := context.WithCancelCause(r.c.Context)
	defer cancel(nil)
	errs, slots := make([]error, len(workers)), make(chan struct{}, readAtOnce)
	var all sync.WaitGroup
	for i, path := range workers {
		slots <- struct{}{}
		all.Go(func() {
			errs[i] = r.read(ctx, cancel, path)
			<-slots
		})
	}
	if all.Wait(); ctx.Err() != nil {
		return context.Cause(ctx)
	}
	first := errs[0]
	errs = slices.DeleteFunc(errs, notFound) // they may not have run yet
	if len(errs) == 0 && (r.opt.Run != 0 || r.opt.Node != "") {
		return first
	}
	return errors.Join(r.out.release(), errors.Join(errs...))
}

// follow reads all logs at once, also those of workers that start later.
func (r logReader) follow(names, workers []string) error {
	ctx, cancel := context.WithCancelCause(r.c.Context)
	var all sync.WaitGroup
	defer all.Wait()
	defer cancel(nil)
	all.Go(func() {
		pause(ctx, mergeTime)
		if err := r.out.release(); err != nil {
			cancel(err)
		}
	})
	reading, done := make(map[string]bool), make(chan string, maxFollowed)
	for {
		for len(done) > 0 {
			delete(reading, <-done)
		}
		for _, path := range workers {
			if reading[path] || len(reading) >= maxFollowed {
				continue
			}
			reading[path] = true
			all.Go(func() {
				var p *api.Problem
				if err := r.read(ctx, cancel, path); errors.As(err, &p) && p.Status < http.StatusNotFound {
					cancel(err) // the request is wrong or not allowed; after all else the next look tries again
				}
				done <- path
			})
		}
		if !pause(ctx, lookAgain) {
			return context.Cause(ctx)
		}
		workers, _ = r.workers(ctx, names)
	}
}

func notFound(err error) bool {
	var p *api.Problem
	return errors.As(err, &p) && p.Code == api.CodeNotFound
}
