package await

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/process/redact"
	"github.com/selfware/selfware/tree"
)

// This file is --wait of apply, and of the other commands that change a revision or a secret.

// The limits for quoting a program's output.
const (
	quotedLines  = 200             // lines to choose from
	QuotedWidth  = 500             // characters per line
	QuoteTimeout = 2 * time.Second // the time to fetch the lines
)

// StableForFlag returns the flag --stable-for.
func StableForFlag() cli.Flag {
	return &cli.DurationFlag{Name: "stable-for", Value: 5 * time.Second, Usage: "with --wait: all children must stay up for this `DURATION` without a crash"}
}

// StableForFromFlags returns the value of --stable-for, or of its environment variable. It also checks
// that the flags which need --wait are not given without it.
func StableForFromFlags(c *cli.Context) (time.Duration, error) {
	if c.IsSet("timeout") && !c.Bool("wait") {
		return 0, exit.Usagef("flag --timeout has no effect without --wait")
	}
	from, text := "--stable-for", c.Duration("stable-for").String()
	switch given := c.IsSet("stable-for"); {
	case given && !c.Bool("wait"):
		return 0, exit.Usagef("flag --stable-for has no effect without --wait")
	case !given && os.Getenv(flags.EnvStable) != "":
		from, text = flags.EnvStable, os.Getenv(flags.EnvStable)
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		return 0, exit.Usagef("cannot use %s %q: write a duration, such as 30s", from, text)
	}
	return d, nil
}

// StableForIfWaiting is like StableForFromFlags, but ignores the environment variable if no flag for waiting is given.
func StableForIfWaiting(c *cli.Context) (time.Duration, error) {
	if !c.Bool("wait") && !c.IsSet("timeout") && !c.IsSet("stable-for") {
		return 0, nil
	}
	return StableForFromFlags(c)
}

// Change is a change to trees for which --wait waits.
type Change struct {
	Index     uint64 // of its log entry
	StableFor time.Duration
	// StableAfterCrash is as in show.Wait.
	StableAfterCrash time.Duration
	// StartTime is how long the children may take to start, if that is known.
	StartTime time.Duration
	// Migrations is as in show.Wait.
	Migrations []string
	// SecretEnv has NAME=value for the encrypted values of the change, which quoted output must not show.
	SecretEnv []string
	// Applied has the trees of a deploy.
	Applied []tree.Spec
	// Observe, if set, is called with each status of a tree.
	Observe func(context.Context, apitype.TreeStatus)
	// Revisions is nil if the change outlasts a new revision, as the value of a secret does.
	Revisions Revisions
	// Confirm, if set, returns an error if the trees have settled without the change.
	Confirm func() error
	// IsRollback is set if the user has asked for a rollback, which created this revision. A reverted update
	// is then no failure, unless the tree has a later revision: then the rollback itself was rolled back.
	IsRollback bool
	Revision   int
	// RevertedEarlier are the trees whose last update was rolled back before this change, which is no failure either.
	RevertedEarlier []string
}

// chooseTimeout returns --timeout. Without that flag, the result is long enough for the children to start and stay up.
func (change Change) chooseTimeout(c *cli.Context) time.Duration {
	if c.IsSet("timeout") {
		return c.Duration("timeout")
	}
	return max(c.Duration("timeout"), 2*change.StableFor, change.StartTime)
}

// newConfirmation returns show.Wait.Confirm. It adds to Change.Confirm that the ports of a new revision must work.
func (change Change) newConfirmation(ctx context.Context, cl *client.Client, trees []string) func() error {
	if change.Revisions == nil {
		return change.Confirm
	}
	return func() error {
		if err := checkPortsWork(ctx, cl, trees); err != nil || change.Confirm == nil {
			return err
		}
		return change.Confirm()
	}
}

// Settled waits until the trees have settled, for at most --timeout. Unless that flag is given,
// the time begins again while a rolling update or the conversion of a volume advances, and while a start waits for memory.
func Settled(c *cli.Context, cl *client.Client, change Change, trees ...string) error {
	problems := newWaitProblems(c.App.Writer, cl, trees, change.SecretEnv)
	problems.printNew(c.Context, time.Now()) // before the timeout begins, because a lost node may delay the answer
	limit := change.chooseTimeout(c)
	ctx, cancel := context.WithCancelCause(c.Context)
	defer cancel(nil)
	over := time.AfterFunc(limit, func() { cancel(context.DeadlineExceeded) })
	defer over.Stop()
	restartTimeout := func() {
		if !c.IsSet("timeout") {
			over.Reset(limit)
		}
	}
	latest := make(map[string]apitype.TreeStatus)
	slow := newSlowStarts(c.App.Writer, cl)
	conversions := newConversionFollower(c.App.Writer, cl, trees)
	updates := newUpdateSteps(limit, change.Applied, func(ctx context.Context, name string) (tree.Spec, error) { return treefile.FetchRunning(ctx, cl, name) })
	var quoted quotedRun
	w := show.Wait{
		W: c.App.Writer, Style: console.Style(), Index: change.Index, Events: newEventPoller(cl), Migrations: change.Migrations,
		Stable: change.StableFor, StableAfterCrash: change.StableAfterCrash, Confirm: change.newConfirmation(c.Context, cl, trees),
		Tree: func(ctx context.Context, name string) (apitype.TreeStatus, error) {
			t, err := cl.Tree(ctx, name)
			if connect.IsNotFound(err) {
				return t, deletedTreeError(name)
			}
			if err == nil && change.Revisions != nil {
				err = change.Revisions.checkNotReplaced(ctx, cl, t)
			}
			if err != nil {
				return t, err
			}
			if conversions.poll(ctx) || slices.ContainsFunc(t.Children, WaitsForMemory) {
				updates.restartSteps()
				restartTimeout()
			}
			if updates.isAdvancing(ctx, t) {
				restartTimeout()
			}
			expectsRevert := change.IsRollback && t.Revision == change.Revision || slices.Contains(change.RevertedEarlier, name)
			if expectsRevert && t.Rollout != nil && t.Rollout.Status == tree.RolloutReverted {
				t.Rollout = nil
			}
			latest[name] = t
			slow.explainWaits(ctx, t)
			problems.recordProgress(t, time.Now())
			problems.printNew(ctx, time.Now())
			if change.Observe != nil {
				change.Observe(ctx, t)
			}
			return t, nil
		},
		LastLines: func(path, node string) []string {
			hasExited := !isInFirstStart(latest[tree.TreeName(path)], path)
			return quoted.remember(path, change.fetchLastLogLines(c.Context, cl, path, client.LogOptions{Node: node}, hasExited))
		},
		LastLinesOfRun: func(path, node string, epoch uint64) []string {
			return quoted.remember(path, change.fetchLastLogLines(c.Context, cl, path, client.LogOptions{Node: node, Epoch: epoch}, true))
		},
	}
	if err := conversions.waitForTreesAndConversions(ctx, w, latest, restartTimeout); err != nil {
		err = quoted.addHeldPortHint(c.Context, cl, change.Applied, err)
		whatContinues := "the deploy of " + strings.Join(trees, ", ") + " continues"
		return signals.ExplainInterrupt(c, explainLostContact(err, whatContinues), whatContinues, "`selfware-node status` shows its progress")
	}
	for _, name := range trees {
		if t := latest[name]; t.CheckedAnswers != nil && hasRestartedSite(c.Context, cl, t, change.Index) {
			printCheckedAnswers(c.App.Writer, t.Name, *t.CheckedAnswers)
		}
	}
	printPortFaults(c.App.ErrWriter, fetchFaultyPorts(c.Context, cl, trees))
	return nil
}

// explainLostContact returns err. If the cluster could not answer a read, the error says that the change itself has been made.
func explainLostContact(err error, whatContinues string) error {
	if p, isAnswer := errors.AsType[*apitype.Problem](err); isAnswer && show.IsOutage(err) {
		cause, _, _ := strings.Cut(p.Detail, " (waited ") // that is only the time of the last attempt
		p.Detail = whatContinues + ", but this command cannot follow it: " + textutil.OmitAdviceToRepeat(cause)
	}
	return err
}

// isInFirstStart reports whether a worker is starting and has not crashed recently. Its earlier runs then
// say nothing about why it is not up.
func isInFirstStart(t apitype.TreeStatus, path string) bool {
	return slices.ContainsFunc(t.Children, func(ch apitype.ChildStatus) bool {
		return ch.Path == path && ch.Status == tree.PhaseStarting && ch.Budget.Used == 0
	})
}

// newEventPoller returns a function that fetches the events since its last call. On the first call, and
// when it has fallen too far behind, the function fetches the latest events.
func newEventPoller(cl *client.Client) func(context.Context) ([]apitype.Event, error) {
	since := ""
	return func(ctx context.Context) ([]apitype.Event, error) {
		events, err := cl.Events(ctx, since, connect.EventPageSize)
		var p *apitype.Problem
		if errors.As(err, &p) && p.Code == apitype.CodeGone {
			events, err = cl.Events(ctx, "", connect.EventPageSize)
		}
		if n := len(events); n > 0 {
			since = fmt.Sprintf("%d.%d", events[n-1].Index, events[n-1].N)
		}
		return events, err
	}
}

// fetchLastLogLines returns the end of the output of a child's last run. If exited is true, it prefers the
// last run that has exited. The lines only help to explain a failure, so errors in reading them are ignored.
func (change Change) fetchLastLogLines(ctx context.Context, cl *client.Client, path string, where client.LogOptions, exited bool) []string {
	ctx, cancel := context.WithTimeout(ctx, QuoteTimeout)
	defer cancel()
	var lastRun, lastExitedRun []string
	sawExit := false
	where.Last, where.Details = quotedLines, true
	_ = cl.Logs(ctx, path, where, func(l apitype.LogLine) error {
		switch l.Event {
		case apitype.LogStart:
			lastRun = nil
		case apitype.LogEnd:
			lastExitedRun, sawExit = lastRun, true
		default:
			lastRun = append(lastRun, fmt.Sprintf("%.*s", QuotedWidth, redact.Values(l.Text, change.SecretEnv)))
		}
		return nil
	})
	if sawExit && (exited || len(lastRun) == 0) {
		return lastExitedRun
	}
	return lastRun
}
