package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/cmd/selfware-node/progress"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/internal/cmdline"
)

const (
	lookEvery = 200 * time.Millisecond
	// calmLooks is how often in a row children must be found the same, so that one that crashes at
	// once does not count as running.
	calmLooks = 5
)

// movers are children that have to leave their node.
type movers struct {
	was map[string]api.ChildStatus // by path, before they were told to
	to  string                     // name of the only node that will do; empty: any other
}

// moversOf returns the chosen workers among those that run.
func moversOf(trees []api.TreeStatus, chosen func(api.ChildStatus) bool) movers {
	m := movers{was: make(map[string]api.ChildStatus)}
	for _, t := range trees {
		for _, ch := range t.Children {
			if !ch.Supervisor && ch.Job == nil && ch.PID != 0 && chosen(ch) {
				m.was[ch.Path] = ch
			}
		}
	}
	return m
}

// arrive waits until the movers run elsewhere. If one does not when nothing changes any more, or
// when ctx ends, the error says so of each.
func (m movers) arrive(ctx context.Context, look func(context.Context) ([]api.TreeStatus, error)) error {
	wait := progress.Begin(ctx, "the children to run elsewhere")
	defer wait.End()
	var f findings
	for calm := 0; len(m.was) > 0; {
		trees, err := look(ctx)
		switch {
		case err != nil && ctx.Err() == nil:
			return err
		case err == nil:
			if f.runs == "" {
				m.forgetOthers(trees)
			}
			last := f.runs
			if f = m.find(trees); len(f.moving) > 0 {
				wait.For(progress.Left(f.moving, len(m.was), "children to run elsewhere"))
			}
			if calm++; f.runs != last || len(f.moving) > 0 {
				calm = 0
			}
		}
		if calm >= calmLooks {
			return f.fault()
		}
		if !pause(ctx, lookEvery) {
			if cause := context.Cause(ctx); !errors.Is(cause, context.DeadlineExceeded) {
				return cause
			}
			f.wrong = append(f.wrong, f.moving...)
			return f.fault()
		}
	}
	return nil
}

// forgetOthers drops children that were not told to leave, such as those that belong to their node.
func (m movers) forgetOthers(trees []api.TreeStatus) {
	for _, t := range trees {
		for _, ch := range t.Children {
			if was := m.was[ch.Path]; ch.Epoch == was.Epoch && ch.PID == was.PID && ch.Status != "stopping" {
				delete(m.was, ch.Path)
			}
		}
	}
}

// findings are what has become of movers.
type findings struct {
	runs   string   // the same as long as nothing happens to them
	moving []string // on their way
	wrong  []string // run nowhere, or where they should not
}

// fault returns an error if any mover does not run where it should.
func (f findings) fault() error {
	if len(f.wrong) == 0 {
		return nil
	}
	return errors.New(strings.Join(f.wrong, "\n"))
}

func (m movers) find(trees []api.TreeStatus) (f findings) {
	for _, t := range trees {
		for _, ch := range t.Children {
			was, ours := m.was[ch.Path]
			if !ours {
				continue
			}
			f.runs += fmt.Sprintln(ch.Path, ch.Epoch, ch.Status)
			runs := ch.PID != 0
			switch {
			case ch.Status == "failed", ch.Nowhere:
				f.wrong = append(f.wrong, show.Clean(fmt.Sprintf("%s runs nowhere: %s", ch.Path, ch.Reason)))
			case ch.Status == "stopping", !runs && (ch.Status == "pending" || ch.Status == "backoff" || ch.Status == "starting"):
				f.moving = append(f.moving, show.Clean(fmt.Sprintf("%s is %s: %s", ch.Path, ch.Status, ch.Reason)))
			case runs && m.to != "" && ch.Node != m.to, runs && m.to == "" && ch.Node == was.Node:
				f.wrong = append(f.wrong, show.Clean(fmt.Sprintf("%s runs on %s: `%s` says why", ch.Path, ch.Node, cmdline.Format("why", ch.Path))))
			}
		}
	}
	return f
}
