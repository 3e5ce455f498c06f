package logs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/tree"
)

const (
	// maxFollowedLogs is how many logs one command follows; a node serves 256 in all.
	maxFollowedLogs = 100
	// maxParallelReads is how many logs are requested at a time without --follow.
	maxParallelReads = 8
	// mergeDelay is how long the first lines of followed logs are buffered, so that they can be merged
	// by time.
	mergeDelay = 400 * time.Millisecond
)

// maxLogLines is the largest value of -n. The API has the same limit.
const maxLogLines = 100_000

// defaultLogTail is how many lines of each stream are printed without -n.
const defaultLogTail = 100

// Command returns the command logs.
func Command() *command.Command {
	return &command.Command{
		Name: "logs", Usage: "print the output of programs, from any node of the cluster", ArgsUsage: "PATH...",
		Group: command.Everyday, IsReadOnly: true, TakesShortNames: true,
		Description: "   PATH is a child, a supervisor or a tree. The lines of several children are merged by time and\n   labelled with their path.\n" +
			"   With --since, --run or --grep, all matching lines are printed unless you give -n.\n" +
			"   Lines from nodes where a child ran earlier are included, and so are instances that are gone.\n   With -f, the earlier lines need --since or --grep.",
		Completions: []command.Completion{{Flag: "stream", Words: []string{"both", "stderr", "stdout"}}},
		Examples: []command.Example{
			{Args: "logs shop/web --follow", Purpose: "Watch the output of all instances of shop/web"},
			{Args: "logs shop --since 1h --grep error", Purpose: "Search the last hour of output of a whole tree"},
		},
		Flags: []cli.Flag{
			flags.Follow("print new lines as they are written"),
			&cli.IntFlag{Name: "lines", Aliases: []string{"n"}, Usage: "print the last `N` lines of each child", DefaultText: "100 lines each of stdout and stderr"},
			&cli.StringFlag{Name: "since", Usage: "print only lines since this `TIME`, such as 10m, 2d, 15:04 or 2026-11-04T03:00:00Z"},
			&cli.IntFlag{Name: "run", Usage: "print only run `N`: 1 is the first, --run=-1 the last, --run=-2 the one before. Runs are counted per node, except for jobs", DefaultText: "all"},
			&cli.StringFlag{Name: "grep", Usage: "print only lines that match this regular expression (`REGEXP`)"},
			&cli.BoolFlag{Name: "timestamps", Aliases: []string{"t"}, Usage: "print the time and source of each line, and mark where runs start and exit; on by default at a terminal"},
			&cli.StringFlag{Name: "stream", Value: "both", Usage: "`STREAM` to print: stdout, stderr or both"},
			&cli.StringFlag{Name: "node", Usage: "read only the logs on this `NODE`"},
			&cli.BoolFlag{Name: "requests", Usage: "print the HTTP requests for the URLs of PATH, instead of the output of its programs", DisableDefaultText: true},
			flags.JSON(), flags.Stale(),
		},
		Action: connect.WithClientOrLastKnown(showLogs),
	}
}

// logOptionsFromFlags validates the flags of the logs command and converts them.
func logOptionsFromFlags(c *cli.Context) (opt client.LogOptions, err error) {
	opt = client.LogOptions{
		Follow: c.Bool("follow"), Tail: defaultLogTail, Last: c.Int("lines"), Stream: c.String("stream"), Node: c.String("node"),
		Run: c.Int("run"), Grep: c.String("grep"), Details: true,
	}
	switch {
	case opt.Stream != "stdout" && opt.Stream != "stderr" && opt.Stream != "both":
		return opt, exit.Usagef("cannot use --stream %q: write stdout, stderr or both", opt.Stream)
	case opt.Last < 0 || opt.Last > maxLogLines:
		return opt, exit.Usagef("cannot use -n %d: the number of lines must be from 0 to %d", opt.Last, maxLogLines)
	case c.IsSet("run") && opt.Run == 0:
		return opt, exit.Usagef("cannot use --run 0: 1 is the first run, and --run=-1 the last")
	case c.IsSet("lines") && opt.Last == 0:
		opt.Tail = -1 // no lines; 0 would mean the default
	}
	if _, err := regexp.Compile(opt.Grep); err != nil {
		return opt, exit.Usagef("cannot use --grep %q: %v; to search for this exact text, write '%s'", opt.Grep, err, regexp.QuoteMeta(opt.Grep))
	}
	opt.All = !c.IsSet("lines") && (c.IsSet("since") || c.IsSet("run") || c.IsSet("grep"))
	if c.IsSet("since") {
		opt.Since, err = flags.ParseSince(c.String("since"), time.Now())
	}
	return opt, err
}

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
	if c.Bool("requests") {
		return showRequests(c, cl, opt)
	}
	if err := connect.AwaitLeader(c.Context, cl); err != nil { // or each of the next requests would wait
		return err
	}
	ctx, cancel := context.WithCancel(c.Context)
	defer cancel()
	printing, output := *c, newBatchedOutput(c.App.Writer, cancel)
	printing.Context = ctx
	err = logReader{&printing, cl, opt, newLogPrinter(c, opt, output)}.printNamedLogs(c.Args().Slice())
	return cmp.Or(output.flush(), err)
}

// printNamedLogs prints the logs that the arguments of the command stand for.
func (r logReader) printNamedLogs(names []string) error {
	if len(names) > 1 {
		return r.printWorkerLogs(names)
	}
	err := r.printWorkerLog(names[0])
	var p *apitype.Problem
	if !errors.As(err, &p) || p.Code != apitype.CodeNotFound && p.Code != apitype.CodeBadRequest {
		return err
	}
	// No worker has this path, so it may be a supervisor, a tree or a short name.
	f, unclear := childpath.Resolve(r.c.Context, r.cl, names[0])
	switch {
	case unclear != nil:
		return unclear
	case len(f.Workers) == 0 && !r.opt.Follow:
		return r.printRemovedWorkers(f.Path, err)
	case len(f.Workers) == 0 || f.Workers[0] == names[0]:
		return err
	case f.Workers[0] == f.Path:
		return r.printWorkerLog(f.Path)
	}
	return r.printWorkerLogs([]string{f.Path})
}

// printRemovedWorkers prints the logs below a path that has no workers now. If there are no such logs, it returns notFound.
func (r logReader) printRemovedWorkers(path string, notFound error) error {
	earlier, err := r.readEarlierLogs(nil, []string{path})
	if err != nil || !earlier.hasLogs {
		return cmp.Or(err, notFound)
	}
	return r.out.flushMerged()
}

// printWorkerLog prints the log of one worker.
func (r logReader) printWorkerLog(path string) error {
	earlier, err := r.readEarlierLogs([]string{path}, nil)
	switch {
	case err != nil:
		return err
	case earlier.isRemoved:
		return r.out.flushMerged()
	}
	r.out.buffering = earlier.hasLines // a single log is printed as it arrives, whatever its size
	ctx, cancel := context.WithCancelCause(r.c.Context)
	defer cancel(nil)
	if r.opt.Follow {
		var flush sync.WaitGroup
		flush.Go(func() { r.flushAfterDelay(ctx, cancel) })
		err = r.streamLog(ctx, cancel, path)
		cancel(nil)
		flush.Wait()
		return signals.IgnoreIfInterrupted(r.c, err)
	}
	err = r.streamLog(ctx, cancel, path)
	switch {
	case ctx.Err() != nil:
		return err
	case earlier.hasLines && connect.IsNotFound(err): // it has not started on its new node yet
		err = nil
	}
	err = cmp.Or(r.out.flushMerged(), err)
	if err == nil {
		noteFailedUpdate(r.c, r.cl, path)
	}
	return explainUnreachableLogs(err)
}

// flushAfterDelay prints the first lines of followed logs, merged by time. If that fails, it calls
// cancelAll.
func (r logReader) flushAfterDelay(ctx context.Context, cancelAll func(error)) {
	wait.Sleep(ctx, mergeDelay)
	if err := r.out.flushMerged(); err != nil {
		cancelAll(err)
	}
}

// explainUnreachableLogs adds advice if err says that the node with a log cannot be reached.
func explainUnreachableLogs(err error) error {
	var p *apitype.Problem
	if errors.As(err, &p) && p.Code == apitype.CodeUnreachable {
		p.Detail += "\nlogs are stored only on the node where the program ran: try again when that node is back, or read the files in the folder logs of its data dir"
	}
	return err
}

// optionsForChild returns the log options for one child.
func (r logReader) optionsForChild(ctx context.Context, path string) client.LogOptions {
	opt := r.opt
	if opt.Run == 0 || opt.Node != "" {
		return opt
	}
	y, err := r.cl.Why(ctx, path)
	if err != nil {
		return opt
	}
	return optionsForRun(opt, y)
}

// optionsForRun adds the number and the node of the run that --run selects, if the child is a job: the
// cluster numbers a job's runs and knows where the latest ones ran.
func optionsForRun(opt client.LogOptions, y apitype.Why) client.LogOptions {
	if y.Child.Job == nil || opt.Run == 0 {
		return opt
	}
	asked := opt.Run
	started := slices.DeleteFunc(y.Child.Job.Runs, func(run apitype.JobRun) bool { return len(run.Attempts) == 0 })
	for i, run := range started {
		if asked == run.Number || asked == -1-i {
			opt.Run, opt.Node = run.Number, run.Attempts[len(run.Attempts)-1].Node
		}
	}
	return opt
}

// printWorkerLogs prints the logs of all workers that the names stand for, each line with its path.
func (r logReader) printWorkerLogs(names []string) error {
	workers, parents, err := r.resolveWorkers(r.c.Context, names)
	if err != nil {
		return err
	}
	for _, path := range workers {
		r.out.text.PathWidth = max(r.out.text.PathWidth, len(path))
	}
	if r.opt.Follow && len(workers) > maxFollowedLogs {
		return fmt.Errorf("cannot follow the logs of %d children at once, the limit is %d: name only a part of %s", len(workers), maxFollowedLogs, strings.Join(names, ", "))
	}
	r.out.buffering = true
	earlier, err := r.readEarlierLogs(workers, parents)
	switch {
	case err != nil:
		return err
	case !r.opt.Follow:
		return r.printMerged(workers, earlier)
	}
	return signals.IgnoreIfInterrupted(r.c, r.followLogs(names, slices.Concat(workers, parents)))
}

// resolveWorkers returns the paths of the workers that the names stand for, without duplicates. If some
// names fail, it returns the first error together with the workers of the other names. parents has the
// full paths of the names that are not workers themselves.
func (r logReader) resolveWorkers(ctx context.Context, names []string) (workers, parents []string, err error) {
	for _, name := range names {
		f, failed := childpath.Resolve(ctx, r.cl, name)
		if failed == nil && len(f.Workers) == 0 {
			failed = fmt.Errorf("cannot read logs of %q: there is no such child; `selfware-node tree` lists all children", name)
		}
		if failed == nil && f.Workers[0] != f.Path {
			parents = append(parents, f.Path)
		}
		workers, err = append(workers, f.Workers...), cmp.Or(err, failed)
	}
	slices.Sort(workers)
	return slices.Compact(workers), parents, err
}

// streamLog sends the lines of a worker on its current node to the printer. If printing fails, it calls
// cancelAll.
func (r logReader) streamLog(ctx context.Context, cancelAll func(error), path string) error {
	return r.cl.Logs(ctx, path, r.optionsForChild(ctx, path), func(l apitype.LogLine) error {
		err := r.out.printOrBuffer(pathLine{Path: path, LogLine: l})
		if err != nil {
			cancelAll(err)
		}
		return err
	})
}

// printMerged prints the existing lines of all workers, merged by time. A log that cannot be read, such
// as one on an unreachable node, does not keep the others from being printed, and does not delay them.
func (r logReader) printMerged(workers []string, earlier earlierResult) error {
	ctx, cancel := context.WithCancelCause(r.c.Context)
	defer cancel(nil)
	errs := make([]error, len(workers))
	forEachInParallel(len(workers), func(i int) {
		if node := earlier.unreachable[workers[i]]; node != "" {
			errs[i] = &apitype.Problem{Code: apitype.CodeUnreachable, Detail: "cannot read the log of " + workers[i] + ": its node " + node + " does not answer"}
			return
		}
		errs[i] = r.streamLog(ctx, cancel, workers[i])
	})
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	first := errs[0]
	errs = slices.DeleteFunc(errs, connect.IsNotFound) // those workers may not have run yet
	if len(errs) == 0 && !earlier.hasLines && (r.opt.Run != 0 || r.opt.Node != "") {
		return first
	}
	return explainUnreachableLogs(errors.Join(r.out.flushMerged(), errors.Join(errs...)))
}

// noteFailedUpdate tells a person who reads a child's log that a failed update of the child ran on
// another node, and how to read the log there.
func noteFailedUpdate(c *cli.Context, cl *client.Client, name string) {
	if !console.IsTerminal(os.Stderr) || c.Bool("json") || c.String("node") != "" {
		return
	}
	y, err := cl.Why(c.Context, name)
	if err != nil {
		return
	}
	ran, failed := "", ""
	for _, d := range y.Decisions {
		if d.Cause.Kind == tree.CauseRevert && d.Verdict == tree.VerdictRestart {
			failed = ran
		}
		if d.Verdict == tree.VerdictUp {
			ran = d.Node
		}
	}
	if failed != "" && failed != y.Child.Node {
		logs := cmdline.FormatWithFlags("logs", []string{name}, "--node="+failed)
		fmt.Fprintf(c.App.ErrWriter, "an update of %s failed on %s: `%s` shows its output\n", name, failed, logs)
	}
}
