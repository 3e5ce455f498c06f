package apply

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/secrets"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// failoverTimeout limits the reads for the description of what would survive a lost machine.
const failoverTimeout = 10 * time.Second

// composeDeploy is the apply or the plan of a Compose project.
type composeDeploy struct {
	*composedeploy.Project
	c       *cli.Context
	cl      *client.Client
	files   []upload.File
	secrets map[string][]byte
	built   builtImages
	earlier composedeploy.EarlierBuilds // if nothing is built
	// missingSecrets are not in the cluster yet. changedSecrets had another value before this deploy.
	missingSecrets, changedSecrets []string
	review                         *riskReview
}

// newComposeDeploy converts a project, and makes the checks that need no images.
func newComposeDeploy(c *cli.Context, cl *client.Client, in *treefile.ComposeInput) (*composeDeploy, error) {
	p, err := in.ConvertProject(c, cl)
	if err != nil {
		return nil, err
	}
	d := &composeDeploy{Project: p, c: c, cl: cl, files: []upload.File{{
		Path: in.File, Text: p.Text, LeftOut: p.LeftOut, FormerlyShipped: p.FormerlyShipped, OmitsCovered: true,
		HealthChecks: p, PulledImages: p.PulledImages, IsTracked: p.Data.IsCommitted,
		IsFirstContent: p.Data.IsFirstContent, CanContentWait: p.CanContentWait, AdviseOnVolumes: p.AdviseOnVolumes,
	}}}
	d.review = &riskReview{c: c, cl: cl, files: d.files, project: d}
	if len(p.Compose.Files) > 1 {
		d.printNote("merged with " + textutil.AndList(p.Compose.Files[1:]))
	}
	if err := p.CheckVolumes(func() ([]apitype.Volume, error) { return cl.Volumes(c.Context) }); err != nil {
		return nil, err
	}
	d.explainDifferences()
	if d.secrets, err = p.ReadSecrets(); err != nil || len(d.secrets) == 0 {
		return d, err
	}
	existing, err := cl.Secrets(c.Context)
	d.missingSecrets = slices.DeleteFunc(slices.Sorted(maps.Keys(d.secrets)), func(name string) bool {
		return slices.ContainsFunc(existing, func(s apitype.Secret) bool { return s.Name == name })
	})
	return d, err
}

func (d *composeDeploy) printNote(note string) {
	treefile.PrintWarnings(d.c, d.files[0].Path, []string{"note: " + show.Clean(note)})
}

func planCompose(c *cli.Context, cl *client.Client, in *treefile.ComposeInput) error {
	d, err := newComposeDeploy(c, cl, in)
	if err != nil {
		return err
	}
	if len(d.Builds) > 0 {
		d.printNote("plan does not build, so it uses the images that Docker has now")
	}
	if err := d.useEarlierBuilds(); err != nil {
		return err
	}
	if len(d.missingSecrets) > 0 {
		d.printNote("apply will first set " + textutil.AndList(d.missingSecrets) + ", so it will not be refused for these secrets")
	}
	for _, note := range d.DescribePauses() {
		d.printNote(note)
	}
	plans, err := planWithFiles(c, cl, d.files, func(deploy *upload.Deploy, next tree.Spec, p *treePlan) error {
		omitRefusalForSecrets(&p.Plan, d.missingSecrets)
		return d.review.completePlan(deploy, next, p)
	})
	if err != nil {
		return d.explainFailure(err)
	}
	return printPlans(c, plans)
}

// omitRefusalForSecrets removes from a plan a refusal, and its note, that names a secret which apply will set first.
func omitRefusalForSecrets(p *apitype.Plan, secrets []string) {
	if slices.ContainsFunc(strings.Fields(p.Refusal), func(word string) bool { return slices.Contains(secrets, word) }) {
		p.Refusal, p.Notes = "", p.Notes[min(1, len(p.Notes)):]
	}
}

func applyCompose(c *cli.Context, cl *client.Client, in *treefile.ComposeInput, request applyRequest) error {
	d, err := newComposeDeploy(c, cl, in)
	if err != nil {
		return err
	}
	if err := d.buildImages(); err != nil {
		return err
	}
	defer d.finishBuild()
	request.names, request.files = []string{d.Tree.Name}, d.files
	request.deployed = fetchDeployedTrees(c.Context, cl, request.names)
	request.approve, request.consent = d.approveDeploy, d.review.askAbout(request.names)
	request.beforeSearch = d.updateBackupSecrets
	request.beforeSubmit = d.updateSecrets
	request.afterSubmit = d.startFinishedServers
	request.isCompose = true
	request.adjustWait = d.adjustWait
	if err := request.submitAndWait(c, cl.WithVariables(d.Compose.ListSetVariables())); err != nil {
		return d.explainFailure(d.explainReadOnlyError(err))
	}
	previous := request.deployed[d.Tree.Name]
	for _, note := range d.DescribeNewPauses(previous) {
		d.printNote(note)
	}
	d.printFailover(previous)
	return nil
}

// approveDeploy is applyRequest.approve. It sets the missing secrets once the risks are accepted, because the upload is refused
// without them. The other secrets restart services, so they are set as late as possible.
func (d *composeDeploy) approveDeploy(files *upload.Deploy) (tag string, err error) {
	isFirstCall := d.review.accepted == nil
	tag, err = d.review.approveDeploy(files)
	if err == nil && isFirstCall {
		err = d.setSecrets(d.missingSecrets)
	}
	return tag, err
}

// explainFailure adds what the user of a Compose file must know about an error, which may be nil.
func (d *composeDeploy) explainFailure(err error) error {
	if err != nil && len(d.changedSecrets) > 0 {
		return fmt.Errorf("%w\nsecrets are not rolled back, so the new value of %s stays", connect.ExplainError(d.c, err), textutil.AndList(d.changedSecrets))
	}
	return err
}

// updateSecrets sets the secrets that the cluster already has.
func (d *composeDeploy) updateSecrets() error {
	if err := d.updateBackupSecrets(); err != nil {
		return err
	}
	return d.setSecrets(slices.Sorted(maps.Keys(d.secrets)))
}

// updateBackupSecrets sets the secrets of backups, which restart nothing. A token for one tree may not set them.
func (d *composeDeploy) updateBackupSecrets() error {
	ofBackups := slices.DeleteFunc(slices.Sorted(maps.Keys(d.secrets)), func(name string) bool { return !d.IsBackupSecret(name) })
	err := d.setSecrets(ofBackups)
	if p, isAnswer := errors.AsType[*apitype.Problem](err); isAnswer && p.Code == apitype.CodeForbidden {
		d.printNote("only an administrator may set the secrets of backups, so these keep their values: " + textutil.AndList(ofBackups))
		maps.DeleteFunc(d.secrets, func(name string, _ []byte) bool { return d.IsBackupSecret(name) })
		return nil
	}
	return err
}

// setSecrets sets some of the project's secrets. A secret that keeps its value restarts nothing.
func (d *composeDeploy) setSecrets(names []string) error {
	if len(names) == 0 {
		return nil
	}
	values := make(map[string][]byte)
	for _, name := range names {
		values[name] = d.secrets[name]
	}
	workers, _ := secrets.FetchWorkers(d.c.Context, d.cl, names) // only for a warning
	done, err := d.cl.SetSecrets(d.c.Context, values)
	if err != nil {
		return err
	}
	for _, name := range names {
		delete(d.secrets, name)
		if slices.Contains(done.Unchanged, name) {
			continue
		}
		fmt.Fprintf(d.c.App.Writer, "Set the secret %s.\n", name)
		secrets.PredictEffects(workers, []string{name}).PrintEndedRuns(d.c.App.Writer, "will")
		if !slices.Contains(d.missingSecrets, name) {
			d.changedSecrets = append(d.changedSecrets, name)
		}
	}
	return nil
}

// startFinishedServers starts the servers that have exited with code 0, as "docker compose up" does. It only
// names the migrations that an operator has stopped.
func (d *composeDeploy) startFinishedServers() error {
	if len(d.Running.Children) == 0 {
		return nil
	}
	status, err := d.cl.Tree(d.c.Context, d.Tree.Name)
	if err != nil {
		d.printNote("cannot tell whether a server has finished: " + connect.ExplainError(d.c, err).Error())
		return nil
	}
	d.printEachWarning(d.AdviseOnStoppedMigrations(status.Children))
	for _, path := range d.ListFinishedServers(status.Children) {
		if _, err := d.cl.Verb(d.c.Context, "start", path, ""); err != nil {
			return fmt.Errorf("%s is applied, but cannot start %s, which has finished: %w", d.Tree.Name, path, err)
		}
		fmt.Fprintf(d.c.App.Writer, "Starting %s again, because it had finished.\n", path)
	}
	return nil
}

// adjustWait gives the services the time that they may take to start, and shows the output of migrations.
func (d *composeDeploy) adjustWait(change *await.Change, plans []apitype.Plan) {
	d.startRenamingImages()
	change.StartTime = d.StartTime()
	output := &migrationOutput{w: d.c.App.Writer, cl: d.cl, project: d.Project, index: change.Index, runs: make(map[migrationRun]*printedOutput)}
	change.Observe = output.printNewLines
	isRolling := len(plans) > 0 && slices.ContainsFunc(plans[0].Changes, func(ch spec.Change) bool { return ch.Effect == spec.InTurn })
	if isRolling && d.Tree.Update != nil && !d.c.IsSet("stable-for") { // the update has watched each service for min_ready
		change.StableAfterCrash = change.StableFor
		change.StableFor = max(0, change.StableFor-d.Tree.Update.MinReady)
	}
}

// printFailover says what would survive a lost machine, unless all nodes are in service and the services fail over as in the
// previous revision.
func (d *composeDeploy) printFailover(previous tree.Spec) {
	ctx, cancel := context.WithTimeout(d.c.Context, failoverTimeout)
	defer cancel()
	nodes, err := d.cl.Nodes(ctx)
	isOutOfService := func(n apitype.NodeStatus) bool { return n.Status != apitype.NodeAlive && n.Status != apitype.NodeLeft }
	if !d.ChangesFailover(previous) && !slices.ContainsFunc(nodes, isOutOfService) {
		return
	}
	var volumes []apitype.Volume
	if err == nil {
		volumes, err = d.cl.Volumes(ctx)
	}
	var leaving []apitype.Leaving
	if err == nil {
		leaving, err = d.fetchLeaving(ctx, nodes)
	}
	if err != nil {
		d.printNote("cannot tell what would survive a lost machine: " + connect.ExplainError(d.c, err).Error())
		return
	}
	fmt.Fprintln(d.c.App.Writer, d.DescribeFailover(nodes, volumes, leaving))
}

// fetchLeaving asks placement, for each node that runs a service, whether other nodes could take its children.
func (d *composeDeploy) fetchLeaving(ctx context.Context, nodes []apitype.NodeStatus) (all []apitype.Leaving, _ error) {
	status, err := d.cl.Tree(ctx, d.Tree.Name)
	if err != nil {
		return nil, err
	}
	for _, n := range nodes {
		if slices.ContainsFunc(status.Children, func(ch apitype.ChildStatus) bool { return ch.Node == n.Name }) {
			leaving, err := d.cl.Leaving(ctx, n.ID)
			if err != nil {
				return nil, err
			}
			all = append(all, leaving...)
		}
	}
	return all, nil
}
