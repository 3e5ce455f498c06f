package apply

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/wire/applynote"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// maxMessageLength is the API's limit for the message of a revision, in characters.
const maxMessageLength = 512

// PlanCommand returns the command plan.
func PlanCommand() *command.Command {
	return &command.Command{
		Name: "plan", Usage: "show what apply would change, without changing anything", ArgsUsage: "FILE...",
		Group: command.TreeFiles, IsReadOnly: true, FlagInsteadOfArgs: "file",
		Description: treefile.FilesHelp + treefile.ComposeHelp + "\n   For `files`, images and `mounts`, the plan lists the files that differ and the bytes to upload.\n   Nothing is uploaded." +
			"\n   The exit code is 0 whenever there is a plan, even if it says that apply will be refused.",
		Examples: []command.Example{{Args: "plan shop.yaml", Purpose: "See what would be started, stopped or updated"}},
		Flags:    append([]cli.Flag{treefile.FileFlag("compare"), pullFlag(), flags.JSON()}, treefile.ComposeFlags()...), Action: connect.WithClient(planTrees),
	}
}

func planTrees(c *cli.Context, cl *client.Client) error {
	switch in, err := treefile.FindComposeInput(c); {
	case err != nil:
		return err
	case in != nil:
		return planCompose(c, cl, in)
	}
	_, files, err := treefile.ReadAll(c)
	if err != nil {
		return err
	}
	review := &riskReview{c: c, cl: cl, files: files}
	plans, err := planWithFiles(c, cl, files, review.completePlan)
	if err != nil {
		return err
	}
	return printPlans(c, plans)
}

func printPlans(c *cli.Context, plans []treePlan) error {
	switch {
	case c.Bool("json") && len(plans) > 1:
		return console.PrintJSON(c, plans)
	case c.Bool("json"):
		return console.PrintJSON(c, plans[0])
	}
	for _, p := range plans {
		if len(plans) > 1 || p.Plan.Refusal != "" {
			p.Tag = "" // --if-match is only for one tree, and is no use for an apply that will be refused
		}
		show.PlanWithFiles(c.App.Writer, p.Plan, p.describeUploads(), console.Style())
	}
	return nil
}

// Command returns the command apply.
func Command() *command.Command {
	return &command.Command{
		Name: "apply", Usage: "deploy a tree file or a Compose file: create the tree, or update it", ArgsUsage: "FILE...",
		Group: command.Everyday, FlagInsteadOfArgs: "file",
		Description: treefile.FilesHelp + "\n   Several trees are applied together. If one of them is refused, none is changed.\n" +
			"   The `files` of the children are read from paths relative to FILE, or downloaded. apply uploads the parts\n" +
			"   that the cluster lacks, and waits until the nodes have them. If it is interrupted, run it again to resume.\n" +
			"   Images and `mounts` are uploaded in the same way. An image from a registry is read once, with Docker's stored\n" +
			"   credentials. Later applies keep that image until its name in FILE changes or --pull is given." +
			treefile.ComposeHelp + "\n   apply builds the project's images with Docker Compose, and sets its secrets.\n\n" +
			"   If the deploy can lose data or opens something, apply says so first. At a terminal, it then asks before it\n" +
			"   goes on. A script is refused, unless it passes --yes.",
		Examples: []command.Example{
			{Args: "apply shop.yaml --wait", Purpose: "Deploy or update the tree in shop.yaml, and wait until it is running"},
			{Args: "apply trees/ --wait --timeout 5m", Purpose: "Apply all tree files in a folder, and wait up to five minutes"},
			{Args: "apply compose.yaml --wait", Purpose: "Build a Compose project, run its migration and deploy it"},
			{Args: "apply shop.yaml -m v1.4", Purpose: "After a build: upload the files that changed, and note the version in the history"},
		},
		Flags: append([]cli.Flag{
			treefile.FileFlag("apply"), flags.Wait("wait until the deploy is complete and all children stay up; exit with code 1 if it fails"),
			flags.UpdateTimeout(), await.StableForFlag(), flags.IfMatch(), pullFlag(),
			&cli.StringFlag{Name: "message", Aliases: []string{"m"}, Usage: "store this `TEXT` with the new revision, for rollout history"},
			&cli.BoolFlag{Name: "skip-site-check", DisableDefaultText: true, Usage: "accept this update whatever its sites answer, as for a maintenance page"},
			&cli.BoolFlag{Name: "no-build", DisableDefaultText: true, Usage: "for a Compose file: use the images that Docker already has"},
			&cli.BoolFlag{Name: "safe", DisableDefaultText: true, Usage: "refuse any deploy that takes something away, such as a child or a URL, or opens something"},
			flags.Yes(),
		}, treefile.ComposeFlags()...),
		Action: connect.WithClient(applyTrees),
	}
}

func applyTrees(c *cli.Context, cl *client.Client) error {
	stable, err := await.StableForFromFlags(c)
	if err != nil {
		return err
	}
	message, err := revisionMessage(c)
	if err != nil {
		return err
	}
	request := applyRequest{message: message, stableFor: stable}
	switch in, err := treefile.FindComposeInput(c); {
	case err != nil:
		return err
	case in != nil:
		return applyCompose(c, cl.ForCompose(), in, request)
	}
	request.names, request.files, err = treefile.ReadAll(c)
	if err != nil {
		return err
	}
	if err := checkIfMatchHasOneTree(c, request.names); err != nil {
		return err
	}
	request.deployed = fetchDeployedTrees(c.Context, cl, request.names)
	review := &riskReview{c: c, cl: cl, files: request.files}
	request.approve, request.consent = review.approveDeploy, review.askAbout(request.names)
	return request.submitAndWait(c, cl)
}

// applyRequest is a set of valid tree files to apply.
type applyRequest struct {
	names     []string
	files     []upload.File
	message   string
	stableFor time.Duration
	deployed  deployedTrees
	consent   *console.Consent
	// approve is called before the upload and again after it. It returns the tag that the tree must have, or "".
	approve func(*upload.Deploy) (tag string, err error)
	// beforeSearch, if set, is called after the upload, before the repositories of new volumes are asked for earlier backups.
	beforeSearch func() error
	// beforeSubmit, if set, is called after the upload, before each attempt to apply the trees.
	beforeSubmit func() error
	// afterSubmit, if set, is called when the trees are applied.
	afterSubmit func() error
	// isCompose is set if the file was converted from a Compose project.
	isCompose bool
	// adjustWait, if set, may change what --wait waits for. plans is the result of previewApply.
	adjustWait func(change *await.Change, plans []apitype.Plan)
}

func (r applyRequest) submitAndWait(c *cli.Context, cl *client.Client) error {
	names, message := r.names, r.message
	var plans []apitype.Plan
	var done apitype.Done
	var applied []string
	var repeatedPauses []applynote.Note
	hasCheckedVolumes := false
	migrations, err := r.fetchMigrations(c, cl)
	if err != nil {
		return err
	}
	backups := listAddedBackups(c.Context, cl, treefile.ParseAll(treefile.ListTexts(r.files)))
	err = r.applyWithFiles(c, cl, func(cl *client.Client, tag string, texts []string) (err error) {
		applied = texts
		if c.Bool("skip-site-check") {
			cl = cl.WithoutSiteCheck()
		}
		if plans == nil { // a repeated attempt may find the change already made
			plans = previewApply(c.Context, cl, texts)
			repeatedPauses = r.deployed.listRepeatedPauseNotes(c.Context, cl, treefile.ParseAll(texts), plans)
		}
		if !hasCheckedVolumes {
			if err := r.checkNewVolumes(c, cl, texts, plans); err != nil {
				return err
			}
			hasCheckedVolumes = true
		}
		if r.beforeSubmit != nil {
			if err := r.beforeSubmit(); err != nil {
				return err
			}
		}
		done, err = r.consent.Send(cl.WithMessage(message), func(cl *client.Client) (apitype.Done, error) {
			if len(names) > 1 {
				return noteNoneChanged(cl.ApplyAll(c.Context, texts))
			}
			return cl.If(tag).Apply(c.Context, names[0], texts[0], "")
		})
		return err
	})
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, r.formatAnswer(done, treefile.ParseAll(applied), repeatedPauses))
	printApplyEffects(c.App.Writer, plans)
	warnAboutOutsideTraffic(c.Context, c.App.ErrWriter, cl, applied)
	if r.afterSubmit != nil {
		if err := r.afterSubmit(); err != nil {
			return err
		}
	}
	if !c.Bool("wait") {
		printFirstBackups(c, cl, names, backups)
		return nil
	}
	return r.waitForDeploy(c, cl, submittedDeploy{done: done, texts: applied, plans: plans, backups: backups, migrations: migrations})
}

// fetchMigrations returns the migrations that --wait must wait for. It must be called before the trees are applied.
func (r applyRequest) fetchMigrations(c *cli.Context, cl *client.Client) ([]string, error) {
	if !c.Bool("wait") {
		return nil, nil
	}
	return await.FetchMigrations(c.Context, cl, treefile.ParseAll(treefile.ListTexts(r.files)))
}

// checkNewVolumes asks about volumes that would start empty, unless the plans say that the cluster will refuse the deploy anyway.
func (r applyRequest) checkNewVolumes(c *cli.Context, cl *client.Client, texts []string, plans []apitype.Plan) error {
	if slices.ContainsFunc(plans, func(p apitype.Plan) bool { return p.Refusal != "" }) {
		return nil
	}
	if r.beforeSearch != nil {
		if err := r.beforeSearch(); err != nil {
			return err
		}
	}
	if c.Bool("yes") && !c.Bool("safe") {
		return nil
	}
	risks, err := searchEmptyVolumes(c, cl, texts)
	if err != nil {
		return err
	}
	return r.consent.Ask(risks)
}

// formatAnswer returns the answer to the apply of files, without the advice that earlier deploys have given.
func (r applyRequest) formatAnswer(done apitype.Done, files []tree.Spec, repeatedPauses []applynote.Note) string {
	return applynote.EditMessage(done.Message, done.CodedNotes, func(n applynote.Note) string {
		isRepeated := slices.Contains(repeatedPauses, n) || n.Code == applynote.NoBackup && r.deployed.repeatsBackupAdvice(files)
		if isRepeated {
			return ""
		}
		return formatNote(n, r.isCompose)
	})
}

// submittedDeploy is what is known about an applyRequest that the cluster has accepted.
type submittedDeploy struct {
	done       apitype.Done
	texts      []string       // the tree files as they were sent
	plans      []apitype.Plan // the result of previewApply
	backups    []addedBackup
	migrations []string
}

func (r applyRequest) waitForDeploy(c *cli.Context, cl *client.Client, d submittedDeploy) error {
	names := r.names
	isChanged := func(child string) bool {
		return slices.Contains(names, tree.TreeName(child)) && r.deployed.isChanged(child, d.plans)
	}
	defer reportEarlierBackups(c, cl, names, d.texts) // an empty volume may also be why the deploy fails
	change := await.Change{Index: d.done.Index, StableFor: r.stableFor, Revisions: await.Revisions{names[0]: d.done.Revision}, Applied: treefile.ParseAll(d.texts)}
	change.Confirm = func() error {
		if err := await.CheckFilesAreCurrent(c.Context, cl, d.texts); err != nil {
			return err
		}
		printPublishedPorts(c.Context, c.App.Writer, cl, isChanged) // before the result, which scripts read from the last line
		printFirstBackups(c, cl, names, d.backups)
		d.backups = nil // the conversion of a volume causes a second call
		return nil
	}
	change.SecretEnv, change.Migrations = listValuesToEncrypt(r.files), d.migrations
	if r.adjustWait != nil {
		r.adjustWait(&change, d.plans)
	}
	if err := await.Settled(c, cl, change, names...); err != nil {
		return err
	}
	awaitCertificates(c, cl, names, r.deployed, isChanged)
	return await.CheckDeployedMirrors(c, cl, names)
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
		return "", exit.Usagef("cannot use --message: the text is not valid UTF-8")
	case length > maxMessageLength:
		return "", exit.Usagef("cannot use --message: the text has %d characters, and the limit is %d", length, maxMessageLength)
	}
	return message, nil
}

// previewApply returns the plans that describe what applying the files will do. A plan assumes that its
// tree is running, so there are none if a tree is stopped, paused or has failed. The apply reports any error.
func previewApply(ctx context.Context, cl *client.Client, texts []string) []apitype.Plan {
	ctx, cancel := context.WithTimeout(ctx, connect.PreviewTimeout)
	defer cancel()
	plans, _ := upload.FetchPlans(ctx, cl, texts)
	for _, p := range plans {
		if p.New || len(p.Changes) == 0 {
			continue
		}
		t, err := cl.Tree(ctx, p.Tree)
		if err != nil || t.Paused != nil || t.Status != tree.TreeRunning && t.Status != tree.TreeDegraded {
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
		return exit.Usagef("cannot use --if-match with %d trees: each tree has its own tag", len(names))
	}
	return nil
}
