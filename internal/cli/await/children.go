package await

import (
	"cmp"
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
	"github.com/selfware/selfware/internal/base/dependency"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/remote/releasedtext"
	"github.com/selfware/selfware/tree"
)

// This file is --wait of stop, start, scale, instances add and instances remove.

// awaitedChildren are the children at and below the paths of such a command.
type awaitedChildren struct {
	c         *cli.Context
	cl        *client.Client
	verb      string // the name of the command
	paths     []string
	stableFor time.Duration
	// onlyExits is set if the command starts nothing, so that only the exits of processes count.
	onlyExits bool
	exits     *ExitCheck
	// before has the children as they were before the command.
	before []apitype.ChildStatus
	// added is nil unless the command adds instances to a named pool.
	added *addedInstances
}

// childrenProgress is the state of the awaited children at one poll.
type childrenProgress struct {
	all, busy, failed, ready []apitype.ChildStatus
}

// SendAndWait calls send, which changes the paths. With --wait, it then waits until the children have followed.
func SendAndWait(c *cli.Context, paths []string, send cli.ActionFunc) error {
	stableFor, err := StableForIfWaiting(c)
	if err != nil {
		return err
	}
	if !c.Bool("wait") {
		return send(c)
	}
	return connect.WithClient(func(c *cli.Context, cl *client.Client) error {
		a := awaitedChildren{c: c, cl: cl, verb: c.Command.Name, paths: paths, stableFor: stableFor, exits: NewExitCheck(cl, paths)}
		a.before, err = a.exits.fetchChildren(c.Context)
		if err != nil {
			return err
		}
		if err := send(c); err != nil {
			return err
		}
		a.onlyExits = a.verb == "stop" || a.verb == "remove" || a.verb == "scale" && isScaledDown(c, a.before)
		if a.verb == "add" {
			a.added = newAddedInstances(c.Context, cl, paths)
		}
		err = a.waitUntilDone()
		return signals.ExplainInterrupt(c, err, a.name()+" continues", "`selfware-node status` shows its progress")
	})(c)
}

// name returns the operation as the subject of a sentence.
func (a *awaitedChildren) name() string {
	switch a.verb {
	case "scale":
		return "the scaling"
	case "add":
		return "the addition"
	case "remove":
		return "the removal"
	}
	return "the " + a.verb
}

// isScaledDown reports whether the size on the command line is 0, or below the number of instances that a child had.
func isScaledDown(c *cli.Context, before []apitype.ChildStatus) bool {
	size, _ := flags.PoolSize(c) // the cluster has accepted it
	instances := slices.DeleteFunc(slices.Clone(before), func(ch apitype.ChildStatus) bool { return ch.Supervisor || ch.Extra || ch.Status == tree.PhaseStopping })
	return size == 0 || size < len(instances)
}

// selectAtOrBelow returns the children that are at or below one of the paths.
func selectAtOrBelow(children []apitype.ChildStatus, paths childpath.Set) []apitype.ChildStatus {
	return slices.DeleteFunc(slices.Clone(children), func(ch apitype.ChildStatus) bool { return !paths.Covers(ch.Path) })
}

// waitUntilDone polls until the children have exited or stay ready, one of them fails, or the time is over.
func (a *awaitedChildren) waitUntilDone() error {
	began, limit := time.Now(), a.chooseTimeout()
	ctx, cancel := context.WithCancel(a.c.Context)
	defer cancel()
	over := time.AfterFunc(limit-time.Since(began), cancel)
	defer over.Stop()
	waiting := progress.Begin(ctx, "the cluster")
	defer waiting.End()
	var p childrenProgress
	var unanswered error
	var changedAt time.Time // when a child was last seen on its way up
	last, fewestBusy := a.checkProgress(a.before), len(a.before)+1
	for {
		children, err := a.exits.fetchChildren(ctx)
		switch {
		case err == nil:
			p, unanswered = a.checkProgress(children), nil
			if a.added != nil {
				p = a.added.requireServing(ctx, p)
			}
		case isRefusedRead(err):
			return err
		case ctx.Err() == nil || p.all == nil:
			unanswered = err
		}
		if len(p.ready) > 0 && (len(p.busy) > 0 || !haveSameRuns(p.ready, last.ready)) {
			changedAt = time.Now()
		}
		last = p
		isStable := time.Since(changedAt) >= a.stableFor
		switch {
		case len(p.failed) > 0:
			return a.reportFailure(p.failed)
		case err == nil && len(p.busy) == 0 && isStable:
			return a.confirmAndPrint(p)
		case len(p.busy) == 0:
			waiting.For(fmt.Sprintf("%s to stay up for %v", console.ShortList(a.paths), a.stableFor))
		default:
			waiting.For(progress.Left(listStatuses(p.busy), len(p.busy)+len(p.ready), "children"))
		}
		isAdvancing := len(p.busy) < fewestBusy || slices.ContainsFunc(p.busy, WaitsForMemory) // children may stop and start one after the other
		if err == nil && isAdvancing && !a.c.IsSet("timeout") {
			fewestBusy = min(fewestBusy, len(p.busy))
			over.Reset(limit)
		}
		if !wait.Sleep(ctx, PollInterval) {
			return a.finishAtTimeout(p, time.Since(began), unanswered)
		}
	}
}

// isRefusedRead reports whether asking again cannot help. Other errors may end with an election.
func isRefusedRead(err error) bool {
	p, isAnswer := errors.AsType[*apitype.Problem](err)
	return isAnswer && p.Status < 500 && p.Code != apitype.CodeBusy
}

func haveSameRuns(a, b []apitype.ChildStatus) bool {
	return slices.EqualFunc(a, b, func(x, y apitype.ChildStatus) bool { return x.Path == y.Path && x.Epoch == y.Epoch })
}

// chooseTimeout returns --timeout, plus the time for which a stopping worker may wait for its clients. Without the flag, it
// adds the longest time that the tree files allow for a start or a stop.
func (a *awaitedChildren) chooseTimeout() time.Duration {
	ctx, cancel := context.WithTimeout(a.c.Context, connect.PreviewTimeout)
	defer cancel()
	timeout, added := a.c.Duration("timeout"), time.Duration(0)
	if !a.c.IsSet("timeout") {
		added = a.stableFor + a.fetchLongestStep(ctx)
	}
	if a.verb == "stop" && HasWaitForClients(ctx, a.cl, listTreesOfPaths(a.paths)) {
		added += dependency.MaxStopWait
	}
	return max(timeout, timeout+added) // the sum may overflow
}

// fetchLongestStep returns the longest grace period or start timeout of the children.
func (a *awaitedChildren) fetchLongestStep(ctx context.Context) (longest time.Duration) {
	for _, name := range listTreesOfPaths(a.paths) {
		file, _ := treefile.FetchRunning(ctx, a.cl, name) // --timeout alone will do
		file.EachProgram(func(path string, p *tree.Program) {
			if !slices.ContainsFunc(a.paths, func(awaited string) bool { return childpath.AreInLine(path, awaited) }) {
				return
			}
			longest = max(longest, p.Grace)
			if !a.onlyExits {
				longest = max(longest, p.MinUptime, cmp.Or(p.Probe, &tree.Probe{}).StartTimeout)
			}
		})
	}
	return longest
}

func (a *awaitedChildren) checkProgress(children []apitype.ChildStatus) (p childrenProgress) {
	p.all = children
	for _, ch := range children {
		switch {
		case ch.Supervisor:
			// A single worker that becomes a set of instances has no status of its own while it stops.
			if a.verb == "scale" && ch.Status == tree.PhaseStopping {
				p.busy = append(p.busy, ch)
			}
		case a.verb == "stop" && slices.Contains([]tree.Phase{tree.PhaseStarting, tree.PhaseRunning, tree.PhaseBackoff, tree.PhaseScheduled}, ch.Status):
			p.failed = append(p.failed, ch) // somebody has started it again
		case a.verb == "start" && ch.Job != nil:
		case ch.Status == tree.PhaseStopping, a.verb == "stop" && ch.Status == tree.PhasePending:
			p.busy = append(p.busy, ch)
		case a.onlyExits, ch.Job != nil, ch.Extra, ch.Status == tree.PhaseFinished, ch.Status == tree.PhaseAway:
		case a.verb == "scale" && ch.Status == tree.PhaseStopped: // scale does not undo a stop
		case hasGivenUp(ch), ch.Status == tree.PhaseStopped, ch.Status == tree.PhasePaused:
			p.failed = append(p.failed, ch)
		case IsReady(ch):
			p.ready = append(p.ready, ch)
		default:
			p.busy = append(p.busy, ch)
		}
	}
	return p
}

// hasGivenUp reports whether a worker has failed, or waits for a retry at its restart limit.
func hasGivenUp(ch apitype.ChildStatus) bool {
	return ch.Status == tree.PhaseFailed || ch.Status == tree.PhaseBackoff && ch.Budget.Used > 0 && ch.Budget.Spent()
}

// isDownAfterCrash reports whether a worker is down because it has crashed itself, and not because its supervisor has given up.
func isDownAfterCrash(ch apitype.ChildStatus) bool {
	isTryingAgain := ch.Status == tree.PhaseBackoff || ch.Status == tree.PhaseStarting && ch.Budget.Used > 0
	return !ch.Supervisor && (isTryingAgain || ch.Status == tree.PhaseFailed && !releasedtext.HasSupervisorGivenUp(ch))
}

func listStatuses(children []apitype.ChildStatus) (items []string) {
	for _, ch := range children {
		items = append(items, ch.Path+" ("+show.ShortStatus(ch)+")")
	}
	return items
}

// confirmAndPrint prints the result. It returns an error instead if a process counts as stopped only because its node is lost.
func (a *awaitedChildren) confirmAndPrint(p childrenProgress) error {
	if len(p.all) == 0 && a.verb == "start" {
		if _, err := a.cl.Why(a.c.Context, a.paths[0]); err != nil {
			return fmt.Errorf("the start did not finish: %v", err)
		}
	}
	if a.onlyExits {
		a.exits.mayStay = func(path string) bool {
			return a.verb == "scale" && slices.ContainsFunc(p.all, func(ch apitype.ChildStatus) bool { return ch.Path == path && !ch.Supervisor })
		}
		if err := a.exits.ConfirmExits(a.c.Context, a.name()); err != nil {
			return err
		}
	}
	if a.added != nil && a.added.hasHTTPS {
		if err := a.added.awaitCertificates(a.c); err != nil {
			return err
		}
	}
	result := textutil.Count(len(p.ready), "child is ready", "children are ready")
	switch {
	case a.verb == "stop":
		result = "no process is left"
	case a.verb == "remove" && len(a.before) == 0:
		result = "there was no such instance, so nothing was stopped"
	case a.onlyExits:
		result = "the removed instances have exited"
	case len(p.ready) == 0:
		result = "no child has to run now"
	}
	fmt.Fprintf(a.c.App.Writer, "%s is finished: %s\n", a.name(), result)
	return nil
}

func (a *awaitedChildren) reportFailure(failed []apitype.ChildStatus) error {
	if a.verb == "stop" {
		return fmt.Errorf("the stop did not finish: %s was started again in the meantime\n`selfware-node events` shows who started it", failed[0].Path)
	}
	return a.reportChildren(a.name()+" has failed:", failed)
}

// finishAtTimeout is called when the time is over. As for apply, it is then enough that all children are ready and none has
// crashed. unanswered is the error of the last poll, or nil.
func (a *awaitedChildren) finishAtTimeout(p childrenProgress, waited time.Duration, unanswered error) error {
	headline := fmt.Sprintf("timed out after %v, and %s continues:", waited.Round(time.Second), a.name())
	crashed := slices.IndexFunc(p.ready, func(ch apitype.ChildStatus) bool { return ch.Budget.Used > 0 })
	switch {
	case a.c.Context.Err() != nil:
		return context.Cause(a.c.Context)
	case unanswered != nil:
		return fmt.Errorf("%s the cluster has not answered (%v)", headline, unanswered)
	case len(p.busy) > 0:
		return a.reportChildren(headline, p.busy)
	case crashed >= 0:
		path := p.ready[crashed].Path
		return fmt.Errorf("%s %s has crashed, and has not stayed up for %v since\nnext:   `%s` shows its output", headline, path, a.stableFor, cmdline.Format("logs", path))
	}
	return a.confirmAndPrint(p)
}

// reportChildren returns an error that lists the first few children, and quotes the output of the first that has crashed.
func (a *awaitedChildren) reportChildren(headline string, children []apitype.ChildStatus) error {
	const most = 3
	var run quotedRun
	if i := slices.IndexFunc(children, isDownAfterCrash); i >= 0 {
		children[0], children[i] = children[i], children[0]
		run = fetchFailedRun(a.c.Context, a.cl, children[0])
	}
	lines := []string{headline}
	for _, ch := range children[:min(len(children), most)] {
		lines = append(lines, DescribeUnready(ch))
	}
	if more := len(children) - most; more > 0 {
		lines = append(lines, fmt.Sprintf("… and %d more", more))
	}
	lines = append(lines, show.QuoteLastOutput(run.path, run.lines)...)
	lines = append(lines, "next:   `"+cmdline.Format("why", children[0].Path)+"` shows the details")
	if first := children[0]; a.isEarlierFailure(first) {
		lines = append(lines, fmt.Sprintf("note:   this is an earlier failure, and %s has not been tried since; `%s` tries it now",
			first.Path, cmdline.Format("restart", first.Path)))
	}
	return run.addHeldPortHint(a.c.Context, a.cl, nil, errors.New(strings.Join(lines, "\n")))
}

// isEarlierFailure reports whether a worker is still down from a crash before the command. start does not shorten the delay
// before a restart.
func (a *awaitedChildren) isEarlierFailure(ch apitype.ChildStatus) bool {
	return isDownAfterCrash(ch) && ch.Status != tree.PhaseStarting && slices.ContainsFunc(a.before, func(was apitype.ChildStatus) bool {
		return was.Path == ch.Path && was.Epoch == ch.Epoch && was.Status == ch.Status
	})
}
