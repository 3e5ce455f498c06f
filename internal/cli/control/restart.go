package control

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/cli/upgrade"
	"github.com/selfware/selfware/tree"
)

// RestartCommand returns the command restart.
func RestartCommand() *command.Command {
	restart := verbCommand("restart", "stop children and start them again",
		&cli.BoolFlag{Name: "rolling", Usage: "restart the children in turns, by their update policy; this is the default for instances", DisableDefaultText: true},
		&cli.BoolFlag{Name: "all-at-once", Usage: "stop all children together, even instances", DisableDefaultText: true},
		&cli.BoolFlag{Name: "wait", Usage: "wait until all children are ready again, and fail if one of them fails", DisableDefaultText: true},
		&cli.DurationFlag{Name: "timeout", Value: await.TurnsTimeout, Usage: "with --wait, fail after this `DURATION`"},
		flags.Group(),
		&cli.BoolFlag{
			Name: "outdated", DisableDefaultText: true,
			Usage: "after a package update, restart the children on this machine that still use a replaced program or library, one at a time; PATH is optional",
		})
	restart.Group, restart.FlagInsteadOfArgs = command.Everyday, "outdated"
	restart.Examples = []command.Example{
		{Args: "restart shop/web/2", Purpose: "Restart one instance"},
		{Args: "restart shop/web --rolling --wait", Purpose: "Restart all instances without downtime"},
		{Args: "restart shop --dry-run", Purpose: "Preview a restart of the whole tree"},
	}
	restart.Action = func(c *cli.Context) error {
		switch err := checkRestartFlags(c); {
		case err != nil:
			return err
		case c.Bool("outdated"):
			return upgrade.RestartOutdated(c)
		case c.Bool("wait"):
			return connect.WithClient(restartAndWait)(c)
		}
		return sendVerbToAll(c, "restart")
	}
	return restart
}

func checkRestartFlags(c *cli.Context) error {
	for _, pair := range [][2]string{{"rolling", "all-at-once"}, {"rolling", "group"}, {"outdated", "rolling"}, {"outdated", "all-at-once"}, {"outdated", "wait"}} {
		if c.Bool(pair[0]) && c.Bool(pair[1]) {
			return exit.Usagef("cannot use --%s and --%s at once", pair[0], pair[1])
		}
	}
	switch {
	case c.Bool("outdated") && c.NArg() > 1:
		return exit.Usagef("cannot use --outdated with more than one path")
	case c.IsSet("timeout") && !c.Bool("wait"):
		return exit.Usagef("flag --timeout has no effect without --wait")
	}
	return nil
}

// restartAndWait restarts the paths, and waits until their workers are ready again.
func restartAndWait(c *cli.Context, cl *client.Client) error {
	r := restartingChildren{paths: flags.UniqueArgs(c), before: make(map[string]apitype.ChildStatus)}
	fetch := await.NewTreeFetcher(cl)
	trees, err := fetch(c.Context)
	if err != nil {
		return err
	}
	for _, ch := range r.selectWorkers(trees) {
		r.before[ch.Path] = ch
	}
	if err := sendVerbToAll(c, "restart"); err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(c.Context)
	defer cancel(nil)
	over := time.AfterFunc(c.Duration("timeout"), func() { cancel(context.DeadlineExceeded) })
	defer over.Stop()
	ready, err := r.waitUntilReady(ctx, func(ctx context.Context) ([]apitype.TreeStatus, error) {
		trees, err := fetch(ctx)
		if !c.IsSet("timeout") && slices.ContainsFunc(r.selectWorkers(trees), await.WaitsForMemory) {
			over.Reset(c.Duration("timeout"))
		}
		return trees, err
	})
	if err != nil {
		return signals.ExplainInterrupt(c, err, "the restart continues", "`selfware-node status` shows its progress")
	}
	fmt.Fprintf(c.App.Writer, "the restart is finished: %s\n", textutil.Count(ready, "child is ready", "children are ready"))
	return nil
}

// restartingChildren are the workers at and below the paths of a restart.
type restartingChildren struct {
	paths  []string
	before map[string]apitype.ChildStatus // status before the restart, by path
}

// selectWorkers returns the workers that the restart waits for. Their field Nowhere is the result of await.FitsNowhere.
func (r restartingChildren) selectWorkers(trees []apitype.TreeStatus) (workers []apitype.ChildStatus) {
	selected := childpath.NewSet(r.paths...)
	for _, t := range trees {
		for _, ch := range t.Children {
			if !ch.Supervisor && !ch.StandIn && ch.Job == nil && ch.Paused == nil && selected.Covers(ch.Path) {
				ch.Nowhere = await.FitsNowhere(t, ch)
				workers = append(workers, ch)
			}
		}
	}
	return workers
}

// waitUntilReady waits until the workers have restarted and stay ready, and returns their number. It returns an error
// as soon as one of them fails.
func (r restartingChildren) waitUntilReady(ctx context.Context, fetchTrees func(context.Context) ([]apitype.TreeStatus, error)) (int, error) {
	waiting := progress.Begin(ctx, "the children to restart")
	defer waiting.End()
	var p restartProgress
	for calm := 0; ; {
		trees, err := fetchTrees(ctx)
		if err != nil && ctx.Err() == nil {
			return 0, err
		}
		if err == nil {
			p, calm = r.checkProgress(trees), calm+1
		}
		switch {
		case len(p.failed)+len(p.skipped) > 0:
			return 0, p.failure()
		case len(p.busy) > 0:
			calm = 0
			waiting.For(progress.Left(p.busy, len(r.before), "children to restart"))
		case calm >= await.StablePolls:
			return p.ready, nil
		}
		if wait.Sleep(ctx, await.PollInterval) {
			continue
		}
		if cause := context.Cause(ctx); !errors.Is(cause, context.DeadlineExceeded) {
			return 0, cause
		}
		return 0, errors.New(strings.Join(append([]string{"the restart did not finish in time, and continues"}, p.busy...), "\n"))
	}
}

// restartProgress is the state of the restarting workers at one poll.
type restartProgress struct {
	ready           int
	busy            []string // a line for each worker that waits for its turn or is not ready yet
	failed, skipped []apitype.ChildStatus
}

func (r restartingChildren) checkProgress(trees []apitype.TreeStatus) (p restartProgress) {
	for _, ch := range r.selectWorkers(trees) {
		was, known := r.before[ch.Path]
		unchanged := known && ch.Epoch == was.Epoch
		crashed := !unchanged && ch.Status == tree.PhaseBackoff || was.Status == tree.PhaseRunning && ch.Budget.Used > was.Budget.Used
		switch {
		case ch.Status == tree.PhaseStopped, ch.Status == tree.PhaseFinished, ch.Status == tree.PhaseAway:
		case ch.WaitsFor != "" && unchanged:
			p.busy = append(p.busy, await.DescribeUnready(ch))
		case ch.RestartFailed != "", ch.Status == tree.PhaseFailed, ch.Nowhere && !ch.Extra && !was.Nowhere, crashed:
			p.failed = append(p.failed, ch)
		case ch.Nowhere && was.Nowhere:
		case await.WaitsForMemory(ch): // first, because the progress line names only a few
			p.busy = slices.Insert(p.busy, 0, await.DescribeUnready(ch))
		case !await.IsReady(ch), ch.Planned == string(tree.CauseOperator):
			p.busy = append(p.busy, await.DescribeUnready(ch))
		case ch.Extra:
		case unchanged:
			p.skipped = append(p.skipped, ch)
		default:
			p.ready++
		}
	}
	return p
}

// failure names the workers that have failed, and those that were not restarted because of that.
func (p restartProgress) failure() error {
	lines := []string{"the restart has failed:"}
	for _, ch := range p.failed {
		line := ch.Reason
		if ch.RestartFailed != "" {
			line = ch.Path + " failed after its restart: " + ch.RestartFailed
		}
		lines = append(lines, show.Clean(line+"; see `"+cmdline.Format("logs", ch.Path)+"`"))
	}
	var paths []string
	for _, ch := range p.skipped {
		paths = append(paths, show.Clean(ch.Path))
	}
	if len(p.failed) == 0 { // an extra instance has failed, and is gone already
		lines = append(lines, show.Clean(p.skipped[0].Reason))
	}
	if len(paths) > 0 {
		lines = append(lines, "not restarted, and still running: "+console.ShortList(paths))
	}
	return errors.New(strings.Join(lines, "\n"))
}
