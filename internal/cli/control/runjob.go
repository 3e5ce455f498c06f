package control

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/rtsignal"
)

const (
	jobPollInterval = 50 * time.Millisecond // between two polls of a run that has no process
	jobRetryTimeout = time.Minute           // how long to retry while the cluster does not answer
	timeoutExitCode = 124                   // the exit code of timeout(1)
)

// RunJobCommand returns the command run-job.
func RunJobCommand() *command.Command {
	return &command.Command{
		Name: "run-job", Usage: "run a job or a backup now, print its output, and exit with its exit code", ArgsUsage: "PATH [-- ARGS...]",
		Group: command.ManagePrograms,
		Description: "   ARGS are added to the arguments in the tree file; passing them needs the role admin. The exit code\n" +
			"   is 128 plus the signal number if a signal killed the program, 124 if the run timed out, and 1 if\n" +
			"   it failed in another way. If you interrupt this command, the job keeps running.\n\n" +
			"   To back up the volumes of a child, add /backup to its path, as in shop/db/backup.",
		Examples: []command.Example{
			{Args: "run-job shop/backup", Purpose: "Run a scheduled job now, and watch its output"},
			{Args: "run-job shop/report -- 2029-03", Purpose: "Run a job with an additional argument"},
		},
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "detach", Usage: "only start the run, and print its number", DisableDefaultText: true},
			&cli.BoolFlag{Name: "cancel", Usage: "for a backup: start no run, and cancel those that are under way", DisableDefaultText: true},
			&cli.BoolFlag{Name: "check", Usage: "for a backup: also read and check all data in its repository", DisableDefaultText: true},
			&cli.BoolFlag{Name: "accept-new-repository", Usage: "for a backup whose repository is gone: use the one at its address, or create one", DisableDefaultText: true},
		},
		Action: connect.WithClient(runJob),
	}
}

func runJob(c *cli.Context, cl *client.Client) (err error) {
	w, args := jobRunWatcher{c: c, cl: cl, path: c.Args().First()}, c.Args().Tail()
	if i := slices.IndexFunc(args, func(arg string) bool { return !utf8.ValidString(arg) }); i >= 0 {
		return exit.Usagef("cannot pass the argument %q: it is not UTF-8", args[i])
	}
	request := apitype.RunJob{Path: w.path, Args: args, Check: c.Bool("check"), AcceptNewRepository: c.Bool("accept-new-repository")}
	if c.Bool("cancel") {
		return cancelBackup(c, cl, request)
	}
	if w.run, err = cl.StartRun(c.Context, request); err != nil {
		return err
	}
	if c.Bool("detach") {
		fmt.Fprintln(c.App.Writer, w.run.Number)
		return nil
	}
	if err := w.followToEnd(); err != nil {
		showResult := cmdline.Format("why", w.path)
		if w.isBackup() {
			showResult = cmdline.Format("volumes backups", w.run.Volumes[0])
		}
		return fmt.Errorf("%w\n%s may still be running: `%s` shows its result", signals.AsInterrupted(connect.ExplainError(c, err)), w.runName(), showResult)
	}
	if code := jobExitCode(w.run); code != exit.Done {
		w.printNotice(show.RunEnd(w.run))
		return exit.Code(code)
	}
	if w.isBackup() {
		fmt.Fprintln(c.App.Writer, "The backup is complete.")
	}
	return nil
}

func cancelBackup(c *cli.Context, cl *client.Client, request apitype.RunJob) error {
	if len(request.Args) > 0 || request.Check || request.AcceptNewRepository || c.Bool("detach") {
		return exit.Usagef("--cancel starts no run, so it takes only the path of a backup")
	}
	done, err := cl.CancelBackup(c.Context, request.Path)
	if err == nil {
		fmt.Fprintln(c.App.Writer, done.Message)
	}
	return err
}

// jobExitCode returns the exit code that a shell would give for a finished run.
func jobExitCode(run apitype.JobRun) int {
	switch status := run.Status; {
	case status == tree.RunSucceeded:
		return exit.Done
	case status == tree.RunTimedOut:
		return timeoutExitCode
	case run.ExitCode != nil && *run.ExitCode > 0:
		return *run.ExitCode
	case rtsignal.Number(run.Signal) != 0:
		return 128 + rtsignal.Number(run.Signal)
	case linux.SignalNumber(run.Signal) != 0:
		return 128 + linux.SignalNumber(run.Signal)
	}
	return exit.Failed
}

// jobRunWatcher follows one run of a job to its end.
type jobRunWatcher struct {
	c    *cli.Context
	cl   *client.Client
	path string
	run  apitype.JobRun // as it was last seen
}

func (w *jobRunWatcher) runName() string { return fmt.Sprintf("run %d of %s", w.run.Number, w.path) }

func (w *jobRunWatcher) isBackup() bool { return len(w.run.Volumes) > 0 }

// printNotice prints a message about the run on stderr.
func (w *jobRunWatcher) printNotice(what string) {
	fmt.Fprintf(w.c.App.ErrWriter, "selfware-node: %s %s\n", w.runName(), show.Clean(what))
}

// printReason says why the run has not ended yet.
func (w *jobRunWatcher) printReason() {
	if w.isBackup() {
		w.printNotice("is under way: " + w.run.Reason)
	} else {
		w.printNotice("is waiting: " + w.run.Reason)
	}
}

// followToEnd prints the output of each attempt until the run ends. If the run has to wait for a while,
// it also prints the reason.
func (w *jobRunWatcher) followToEnd() error {
	var printed uint64 // epoch of the last attempt
	told, since := "", time.Now()
	for {
		if i := slices.IndexFunc(w.run.Attempts, func(a apitype.JobAttempt) bool { return a.Epoch > printed }); i >= 0 {
			printed = w.run.Attempts[i].Epoch
			if err := w.printAttempt(w.run.Attempts[i]); err != nil {
				return err
			}
			since = time.Now()
			continue
		}
		if !w.run.Ended.IsZero() {
			return nil
		}
		interval := jobPollInterval
		if time.Since(since) > 2*time.Second {
			interval = await.PollInterval
			if w.run.Reason != told && w.run.Reason != "" {
				told = w.run.Reason
				w.printReason()
			}
		}
		wait.Sleep(w.c.Context, interval)
		if err := w.refreshRun(w.c.Context); err != nil {
			return err
		}
	}
}

// refreshRun fetches the state of the run. It retries long enough to outlast an election, or an upgrade
// of the node that it asks.
func (w *jobRunWatcher) refreshRun(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, jobRetryTimeout)
	defer cancel()
	for {
		run, err := w.cl.JobRun(ctx, w.path, w.run.Number)
		var p *apitype.Problem
		switch {
		case err == nil:
			w.run = run
			return nil
		case errors.As(err, &p) && p.Status < http.StatusInternalServerError, !wait.Sleep(ctx, await.PollInterval):
			return err
		}
	}
}

// maxIdleOutputSeconds is how long to wait for more output of a finished attempt. If the attempt's node
// was lost, the end of its log never arrives.
const maxIdleOutputSeconds = 5

// printAttempt prints the output of an attempt until the attempt ends. If the output cannot be read, it
// only prints a notice, because the result of the run still counts.
func (w *jobRunWatcher) printAttempt(a apitype.JobAttempt) error {
	if a.Number > 1 {
		w.printNotice(fmt.Sprintf("is retried on %s: attempt %d", a.Node, a.Number))
	}
	ctx, cancel := context.WithCancelCause(w.c.Context)
	var steps atomic.Int64 // odd while a line is being written, which can block for any time on our reader
	var watch sync.WaitGroup
	watch.Go(func() { cancel(w.waitUntilOutputIdle(ctx, a, &steps)) })
	var unwritten error
	err := w.cl.AttemptLog(ctx, w.path, a, func(l apitype.LogLine) error {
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
func (w *jobRunWatcher) waitUntilOutputIdle(ctx context.Context, a apitype.JobAttempt, steps *atomic.Int64) error {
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
	return fmt.Errorf("node %s has not sent the end of the log", a.Node)
}

// printLine writes the program's standard output to our stdout, and all other lines to stderr.
func (w *jobRunWatcher) printLine(l apitype.LogLine) error {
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
