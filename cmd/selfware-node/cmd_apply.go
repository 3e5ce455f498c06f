package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/internal/process/redact"
	"github.com/selfware/selfware/internal/shipping/upload"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

const (
	// The limits for quoting a program's output: lines to choose from, characters per line, and the time
	// to fetch them.
	quotedLines  = 200
	quotedWidth  = 500
	quoteTimeout = 2 * time.Second

	// previewTimeout limits the reads that only serve to describe the effects of a change.
	previewTimeout = 2 * time.Second

	// maxMessageLength is the API's limit for the message of a revision, in characters.
	maxMessageLength = 512
)

func planCommand() *cli.Command {
	return &cli.Command{
		Name: "plan", Usage: "show what apply would change, without changing anything", ArgsUsage: "FILE...",
		Description: filesHelp + composeHelp + "\n   For `files`, images and `mounts`, the plan lists the files that differ and the bytes to upload.\n   Nothing is uploaded." +
			"\n   The exit code is 0 even if the plan says that apply will be refused.",
		Flags: append([]cli.Flag{fileFlag("compare"), pullFlag(), jsonFlag()}, composeFlags()...), Action: withClient(planTrees),
	}
}

func planTrees(c *cli.Context, cl *client.Client) error {
	switch in, err := findComposeInput(c); {
	case err != nil:
		return err
	case in != nil:
		return planCompose(c, cl, in)
	}
	_, files, err := readTrees(c)
	if err != nil {
		return err
	}
	plans, err := planWithFiles(c, cl, files, nil)
	if err != nil {
		return err
	}
	return printPlans(c, plans)
}

func printPlans(c *cli.Context, plans []treePlan) error {
	switch {
	case c.Bool("json") && len(plans) > 1:
		return printJSON(c, plans)
	case c.Bool("json"):
		return printJSON(c, plans[0])
	}
	for _, p := range plans {
		if len(plans) > 1 || willBeRefused(p.Plan) {
			p.Tag = "" // --if-match is only for one tree, and is no use for an apply that will be refused
		}
		show.PlanWithFiles(c.App.Writer, p.Plan, p.describeUploads(), outputStyle())
	}
	return nil
}

// willBeRefused reports whether a plan says that apply will be refused.
func willBeRefused(p apitype.Plan) bool {
	return p.Refusal != "" || olderNodeNotesRefusal(p)
}

// olderNodeNotesRefusal reads a plan of version 0.2, which announces a refusal only in a note.
func olderNodeNotesRefusal(p apitype.Plan) bool {
	return len(p.Notes) > 0 && strings.HasPrefix(p.Notes[0], "an apply will be ")
}

func applyCommand() *cli.Command {
	return &cli.Command{
		Name: "apply", Usage: "deploy a tree file or a Compose file: create the tree, or update it", ArgsUsage: "FILE...",
		Description: filesHelp + "\n   Several trees are applied together. If one of them is refused, none is changed.\n" +
			"   The `files` of the children are read from paths relative to FILE, or downloaded. apply uploads the parts\n" +
			"   that the cluster lacks, and waits until the nodes have them. If it is interrupted, run it again to resume.\n" +
			"   Images and `mounts` are uploaded in the same way. An image from a registry is read once, with Docker's stored\n" +
			"   credentials. Later applies keep that image until its name in FILE changes or --pull is given." +
			composeHelp + "\n   apply builds the project's images with Docker Compose, and sets its secrets. It lists what the deploy takes\n" +
			"   away or opens, such as a URL or a port. At a terminal, it then asks before it goes on.",
		Flags: append([]cli.Flag{
			fileFlag("apply"), waitFlag("wait until the deploy is complete and all children stay up; exit with code 1 if it fails"),
			timeoutFlag(), stableForFlag(), ifMatchFlag(), pullFlag(),
			&cli.StringFlag{Name: "message", Aliases: []string{"m"}, Usage: "store this `TEXT` with the new revision, for rollout history"},
			&cli.BoolFlag{Name: "skip-site-check", DisableDefaultText: true, Usage: "accept this update whatever its sites answer, as for a maintenance page"},
			&cli.BoolFlag{Name: "no-build", DisableDefaultText: true, Usage: "for a Compose file: use the images that Docker already has"},
			&cli.BoolFlag{Name: "safe", DisableDefaultText: true, Usage: "for a Compose file: refuse a deploy that takes something away or opens something"},
			yesFlag(),
		}, composeFlags()...),
		Action: withClient(applyTrees),
	}
}

func applyTrees(c *cli.Context, cl *client.Client) error {
	stable, err := stableForFromFlags(c)
	if err != nil {
		return err
	}
	message, err := revisionMessage(c)
	if err != nil {
		return err
	}
	request := applyRequest{message: message, stableFor: stable}
	switch in, err := findComposeInput(c); {
	case err != nil:
		return err
	case in != nil:
		return applyCompose(c, cl.ForCompose(), in, request)
	}
	request.names, request.files, err = readTrees(c)
	if err != nil {
		return err
	}
	if err := checkIfMatchHasOneTree(c, request.names); err != nil {
		return err
	}
	request.deployed = fetchDeployedTrees(c.Context, cl, request.names)
	return request.submitAndWait(c, cl)
}

// applyRequest is a set of valid tree files to apply.
type applyRequest struct {
	names     []string
	files     []upload.File
	message   string
	stableFor time.Duration
	deployed  deployedTrees
	// approve, if set, is called before the upload and again after it. It returns the tag that the tree must have, or "".
	approve func(*upload.Deploy) (tag string, err error)
	// beforeSubmit, if set, is called after the upload, before each attempt to apply the trees.
	beforeSubmit func() error
	// afterSubmit, if set, is called when the trees are applied.
	afterSubmit func() error
	// rewriteAnswer, if set, changes the answer of the cluster before it is printed.
	rewriteAnswer func(string) string
	// adjustWait, if set, may change what --wait waits for. plans is the result of previewApply.
	adjustWait func(change *awaitedChange, plans []apitype.Plan)
}

func (r applyRequest) submitAndWait(c *cli.Context, cl *client.Client) error {
	names, message := r.names, r.message
	var plans []apitype.Plan
	var done apitype.Done
	var applied []string
	err := r.applyWithFiles(c, cl, func(cl *client.Client, tag string, texts []string) (err error) {
		applied = texts
		if c.Bool("skip-site-check") {
			cl = cl.WithoutSiteCheck()
		}
		if plans == nil { // a repeated attempt may find the change already made
			plans = previewApply(c.Context, cl, texts)
		}
		if r.beforeSubmit != nil {
			if err := r.beforeSubmit(); err != nil {
				return err
			}
		}
		if len(names) > 1 {
			done, err = noteNoneChanged(cl.WithMessage(message).ApplyAll(c.Context, texts))
		} else {
			done, err = cl.WithMessage(message).If(tag).Apply(c.Context, names[0], texts[0], "")
		}
		return err
	})
	if err != nil {
		return err
	}
	if r.rewriteAnswer != nil {
		done.Message = r.rewriteAnswer(done.Message)
	}
	fmt.Fprintln(c.App.Writer, r.deployed.omitRepeatedBackupAdvice(done.Message, applied))
	printApplyEffects(c.App.Writer, plans)
	warnAboutOutsideTraffic(c.Context, c.App.ErrWriter, cl, applied)
	if message != "" && len(names) == 1 && done.Revision == 0 {
		fmt.Fprintln(c.App.ErrWriter, "warning: the message was not stored, because the leader runs an older version")
	}
	if r.afterSubmit != nil {
		if err := r.afterSubmit(); err != nil {
			return err
		}
	}
	if !c.Bool("wait") {
		return nil
	}
	defer reportEarlierBackups(c, cl, names, applied) // an empty volume may also be why the deploy fails
	change := awaitedChange{index: done.Index, stableFor: r.stableFor, revisions: awaitedRevisions{names[0]: done.Revision}}
	change.confirm = func() error {
		if err := checkFilesAreCurrent(c.Context, cl, applied); err != nil {
			return err
		}
		printPublishedPorts(c.Context, c.App.Writer, cl, names) // before the result, which scripts read from the last line
		return nil
	}
	change.secretEnv = listValuesToEncrypt(r.files)
	if r.adjustWait != nil {
		r.adjustWait(&change, plans)
	}
	if err := waitUntilSettled(c, cl, change, names...); err != nil {
		return err
	}
	awaitCertificates(c, cl, names, r.deployed)
	return checkDeployedMirrors(c, cl, names)
}

// listValuesToEncrypt returns NAME=value for each variable with {encrypt: value} in valid tree files.
func listValuesToEncrypt(files []upload.File) (env []string) {
	for _, file := range files {
		parsed, _ := spec.Parse("", []byte(file.Text))
		parsed.EachProgram(func(_ string, p *tree.Program) {
			for name, value := range p.EncryptEnv {
				env = append(env, name+"="+value)
			}
		})
	}
	slices.Sort(env)
	return slices.Compact(env)
}

// revisionMessage returns the value of --message.
func revisionMessage(c *cli.Context) (string, error) {
	message := strings.TrimSpace(c.String("message"))
	switch length := utf8.RuneCountInString(message); {
	case !utf8.ValidString(message):
		return "", usagef("cannot use --message: the text is not valid UTF-8")
	case length > maxMessageLength:
		return "", usagef("cannot use --message: the text has %d characters, and the limit is %d", length, maxMessageLength)
	}
	return message, nil
}

// previewApply returns the plans that describe what applying the files will do. A plan assumes that its
// tree is running, so there are none if a tree is stopped, paused or has failed. The apply reports any error.
func previewApply(ctx context.Context, cl *client.Client, texts []string) []apitype.Plan {
	ctx, cancel := context.WithTimeout(ctx, previewTimeout)
	defer cancel()
	plans, _ := upload.FetchPlans(ctx, cl, texts)
	for _, p := range plans {
		if p.New || len(p.Changes) == 0 {
			continue
		}
		t, err := cl.Tree(ctx, p.Tree)
		if err != nil || t.Paused != nil || t.Status != "running" && t.Status != "degraded" {
			return nil
		}
	}
	return plans
}

// noteNoneChanged adds to the refusal of one tree that the other trees have not changed either.
func noteNoneChanged(done apitype.Done, err error) (apitype.Done, error) {
	var p *apitype.Problem
	if errors.As(err, &p) && !client.Uncertain(err) {
		p.Detail += "; none of the trees was changed"
	}
	return done, err
}

// checkIfMatchHasOneTree refuses --if-match for several trees, because each tree has its own tag.
func checkIfMatchHasOneTree(c *cli.Context, names []string) error {
	if c.IsSet("if-match") && len(names) > 1 {
		return usagef("cannot use --if-match with %d trees: each tree has its own tag", len(names))
	}
	return nil
}

func stableForFlag() cli.Flag {
	return &cli.DurationFlag{Name: "stable-for", Value: 5 * time.Second, Usage: "with --wait: all children must stay up for this `DURATION` without a crash"}
}

// stableForFromFlags returns the value of --stable-for, or of its environment variable. It also checks
// that the flags which need --wait are not given without it.
func stableForFromFlags(c *cli.Context) (time.Duration, error) {
	if c.IsSet("timeout") && !c.Bool("wait") {
		return 0, usagef("flag --timeout has no effect without --wait")
	}
	from, text := "--stable-for", c.Duration("stable-for").String()
	switch given := c.IsSet("stable-for"); {
	case given && !c.Bool("wait"):
		return 0, usagef("flag --stable-for has no effect without --wait")
	case !given && os.Getenv(envStable) != "":
		from, text = envStable, os.Getenv(envStable)
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		return 0, usagef("cannot use %s %q: write a duration, such as 30s", from, text)
	}
	return d, nil
}

// stableForIfWaiting is like stableForFromFlags, but ignores the environment variable if no flag for waiting is given.
func stableForIfWaiting(c *cli.Context) (time.Duration, error) {
	if !c.Bool("wait") && !c.IsSet("timeout") && !c.IsSet("stable-for") {
		return 0, nil
	}
	return stableForFromFlags(c)
}

// awaitedChange is a change to trees for which --wait waits.
type awaitedChange struct {
	index     uint64 // of its log entry
	stableFor time.Duration
	// stableAfterCrash is as in show.Wait.
	stableAfterCrash time.Duration
	// startTime is how long the children may take to start, if that is known.
	startTime time.Duration
	// secretEnv has NAME=value for the encrypted values of the change, which quoted output must not show.
	secretEnv []string
	// observe, if set, is called with each status of a tree.
	observe func(context.Context, apitype.TreeStatus)
	// revisions is nil if the change outlasts a new revision, as the value of a secret does.
	revisions awaitedRevisions
	// confirm, if set, returns an error if the trees have settled without the change.
	confirm func() error
	// isRollback is set if the user has asked for a rollback, which created this revision. A reverted update
	// is then no failure, unless the tree has a later revision: then the rollback itself was rolled back.
	isRollback bool
	revision   int
	// revertedEarlier are the trees whose last update was rolled back before this change, which is no failure either.
	revertedEarlier []string
}

// waitUntilSettled waits until the trees have settled, for at most --timeout. Unless that flag is given,
// time spent in a rolling update does not count, since the update's policy already limits the time for
// each child. Neither does the conversion of a volume.
func waitUntilSettled(c *cli.Context, cl *client.Client, change awaitedChange, trees ...string) error {
	problems := newWaitProblems(c.App.Writer, cl, trees, change.secretEnv)
	problems.printNew(c.Context, time.Now()) // before the timeout begins, because a lost node may delay the answer
	limit := c.Duration("timeout")
	if !c.IsSet("timeout") {
		limit = max(limit, 2*change.stableFor, change.startTime)
	}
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
	w := show.Wait{
		W: c.App.Writer, Style: outputStyle(), Index: change.index, Events: newEventPoller(cl), Confirm: change.confirm,
		Stable: change.stableFor, StableAfterCrash: change.stableAfterCrash,
		Tree: func(ctx context.Context, name string) (apitype.TreeStatus, error) {
			t, err := cl.Tree(ctx, name)
			if isNotFound(err) {
				return t, deletedTreeError(name)
			}
			if err == nil && change.revisions != nil {
				err = change.revisions.checkNotReplaced(ctx, cl, t)
			}
			if err != nil {
				return t, err
			}
			isConverting := conversions.poll(ctx)
			if isConverting || t.Rollout != nil && len(t.Rollout.Trying) > 0 {
				restartTimeout()
			}
			expectsRevert := change.isRollback && t.Revision == change.revision || slices.Contains(change.revertedEarlier, name)
			if expectsRevert && t.Rollout != nil && t.Rollout.Status == "reverted" {
				t.Rollout = nil
			}
			latest[name] = t
			slow.explainWaits(ctx, t)
			problems.printNew(ctx, time.Now())
			if change.observe != nil {
				change.observe(ctx, t)
			}
			return t, nil
		},
		LastLines: func(path, node string) []string {
			return change.fetchLastLogLines(c.Context, cl, path, client.LogOptions{Node: node}, !isInFirstStart(latest[tree.TreeName(path)], path))
		},
		LastLinesOfRun: func(path, node string, epoch uint64) []string {
			return change.fetchLastLogLines(c.Context, cl, path, client.LogOptions{Node: node, Epoch: epoch}, true)
		},
	}
	if err := conversions.waitForTreesAndConversions(ctx, w, latest, restartTimeout); err != nil {
		whatContinues := "the deploy of " + strings.Join(trees, ", ") + " continues"
		return explainInterrupt(c, explainLostContact(err, whatContinues), whatContinues, "`selfware-node status` shows its progress")
	}
	for _, name := range trees {
		printCheckedAnswers(c.App.Writer, latest[name])
	}
	warnAboutPortFaults(c.Context, c.App.ErrWriter, cl, trees)
	return nil
}

// explainLostContact returns err. If the cluster could not answer a read, the error says that the change itself has been made.
func explainLostContact(err error, whatContinues string) error {
	p, isAnswer := errors.AsType[*apitype.Problem](err)
	if isAnswer && slices.Contains([]string{apitype.CodeNoLeader, apitype.CodeUnreachable, apitype.CodeBusy}, p.Code) {
		p.Detail = whatContinues + ", but this command cannot follow it: " + strings.Replace(p.Detail, "; nothing was done", "", 1)
	}
	return err
}

// printCheckedAnswers says on how many answers the success of a tree's update rests.
func printCheckedAnswers(w io.Writer, t apitype.TreeStatus) {
	switch count := t.CheckedAnswers; {
	case count == nil:
	case *count == 0:
		fmt.Fprintf(w, "the update of %s was accepted without a good answer of its sites: they did not change, the check was off, or they failed before too\n", t.Name)
	case *count == 1:
		fmt.Fprintf(w, "the update of %s was checked with 1 answer of its sites\n", t.Name)
	default:
		fmt.Fprintf(w, "the update of %s was checked with %d answers of its sites\n", t.Name, *count)
	}
}

// isInFirstStart reports whether a worker is starting and has not crashed recently. Its earlier runs then
// say nothing about why it is not up.
func isInFirstStart(t apitype.TreeStatus, path string) bool {
	return slices.ContainsFunc(t.Children, func(ch apitype.ChildStatus) bool {
		return ch.Path == path && ch.Status == "starting" && ch.Budget.Used == 0
	})
}

// newEventPoller returns a function that fetches the events since its last call. On the first call, and
// when it has fallen too far behind, the function fetches the latest events.
func newEventPoller(cl *client.Client) func(context.Context) ([]apitype.Event, error) {
	since := ""
	return func(ctx context.Context) ([]apitype.Event, error) {
		events, err := cl.Events(ctx, since, eventPageSize)
		var p *apitype.Problem
		if errors.As(err, &p) && p.Code == apitype.CodeGone {
			events, err = cl.Events(ctx, "", eventPageSize)
		}
		if n := len(events); n > 0 {
			since = fmt.Sprintf("%d.%d", events[n-1].Index, events[n-1].N)
		}
		return events, err
	}
}

// fetchLastLogLines returns the end of the output of a child's last run. If exited is true, it prefers the
// last run that has exited. The lines only help to explain a failure, so errors in reading them are ignored.
func (change awaitedChange) fetchLastLogLines(ctx context.Context, cl *client.Client, path string, where client.LogOptions, exited bool) []string {
	ctx, cancel := context.WithTimeout(ctx, quoteTimeout)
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
			lastRun = append(lastRun, fmt.Sprintf("%.*s", quotedWidth, redact.Values(l.Text, change.secretEnv)))
		}
		return nil
	})
	if sawExit && (exited || len(lastRun) == 0) {
		return lastExitedRun
	}
	return lastRun
}
