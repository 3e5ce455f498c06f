package apply

import (
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/answers/risk"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/model/applynote"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file shows what a deploy takes away or opens, and decides whether the deploy goes on.

// riskReview is the review of the trees of one apply or plan.
type riskReview struct {
	c       *cli.Context
	cl      *client.Client
	files   []upload.File
	project *composeDeploy // nil for tree files
	// accepted has the revisions against which the risks were accepted, in the order of files. It is nil until then.
	accepted []tree.Spec
	// tag is the tag that the tree must still have when the deploy is submitted, or "" for any.
	tag string
}

// listRisks returns the risks of the tree next, which is one of the trees of deploy.
func (r *riskReview) listRisks(deploy *upload.Deploy, running, next tree.Spec, plan apitype.Plan) (risks risk.List, err error) {
	comparison := risk.Comparison{Running: running, Next: next, LostPorts: plan.LostPorts}
	if comparison.Volumes, err = r.fetchVolumeNames(running, next); err != nil {
		return nil, err
	}
	if r.project == nil {
		risks = risk.Compare(comparison, risk.TreeFileAdvisor{})
	} else if risks, err = r.project.listProjectRisks(deploy, comparison, plan); err != nil {
		return nil, err
	}
	ofContent, err := deploy.ReviewFirstContent(r.c.Context, next.Name, running)
	if err != nil {
		return nil, err
	}
	risks = append(risks, ofContent...)
	userChanges, err := deploy.ListUserChanges(r.c.Context, comparison)
	if err != nil {
		return nil, err
	}
	risks = append(risks, userChanges...)
	return risks, nil
}

// listProjectRisks is the part of listRisks for a Compose project.
func (d *composeDeploy) listProjectRisks(deploy *upload.Deploy, c risk.Comparison, plan apitype.Plan) (risk.List, error) {
	variables, err := d.fetchRunningVariables(c.Running)
	if err != nil {
		return nil, err
	}
	c.Next = d.Tree // it still has the paths of this machine
	risks := composedeploy.ListRisks(composedeploy.Comparison{
		Comparison: c, Compose: d.Compose, Services: d.Services, RunningVariables: variables,
		ImageChoices: d.earlier.Choices, ChangedImages: deploy.ListChangedImages(),
		IsRunningNewer: spec.ChangesFile(plan.Changes) && !reflect.DeepEqual(c.Running, d.Running),
	})
	risks = append(risks, d.listRisksOfMounts(plan)...)
	return risks, nil
}

func (d *composeDeploy) fetchRunningVariables(running tree.Spec) ([]string, error) {
	if len(running.Children) == 0 {
		return nil, nil
	}
	revisions, err := d.cl.Versions(d.c.Context, running.Name)
	if err != nil || len(revisions) == 0 {
		return nil, err
	}
	return revisions[0].Variables, nil
}

// fetchVolumeNames returns the full names of the cluster's volumes, unless none of the trees has a volume.
func (r *riskReview) fetchVolumeNames(trees ...tree.Spec) (names []string, _ error) {
	hasVolumes := false
	for _, t := range trees {
		t.EachProgram(func(_ string, p *tree.Program) { hasVolumes = hasVolumes || len(p.Volumes) > 0 })
	}
	if !hasVolumes {
		return nil, nil
	}
	volumes, err := r.cl.Volumes(r.c.Context)
	for _, v := range volumes {
		names = append(names, v.Name)
	}
	return names, err
}

// chooseShownRisks leaves out the mild risks of a tree file, unless --safe refuses them. Its plan shows those changes.
func (r *riskReview) chooseShownRisks(risks risk.List) risk.List {
	if r.project == nil && !r.c.Bool("safe") {
		return risks.KeepHarmful()
	}
	return risks
}

// approveDeploy is applyRequest.approve. A further call does nothing, unless a tree has changed meanwhile.
func (r *riskReview) approveDeploy(deploy *upload.Deploy) (tag string, err error) {
	next := deploy.Specs()
	running := make([]tree.Spec, len(next))
	for i := range next {
		if running[i], err = treefile.FetchRunning(r.c.Context, r.cl, next[i].Name); err != nil {
			return "", err
		}
	}
	if reflect.DeepEqual(running, r.accepted) {
		return r.tag, nil
	}
	plans, err := r.fetchPlans(deploy)
	if err != nil {
		return "", err
	}
	r.tag = r.c.String("if-match")
	if len(plans) == 1 && r.isStrict() {
		r.tag = plans[0].Tag
	}
	var all risk.List
	var names []string
	for i := range next {
		risks, err := r.listRisks(deploy, running[i], next[i], plans[i])
		if err != nil {
			return "", err
		}
		risks = r.chooseShownRisks(risks)
		treefile.PrintWarnings(r.c, r.files[i].Path, formatRisks(risks))
		all, names = append(all, risks...), append(names, next[i].Name)
	}
	if err := confirmRisks(r.c, strings.Join(names, ", "), all); err != nil {
		return "", err
	}
	r.accepted = running
	return r.tag, nil
}

// isStrict reports whether every risk stops the deploy, at least for a question.
func (r *riskReview) isStrict() bool {
	return r.c.Bool("safe") || r.project != nil && console.ShouldPrompt(r.c)
}

// fetchPlans returns an error if a deploy would be refused anyway, so that nobody is asked about it. The plans are empty for
// tree files whose mild risks are not shown, because only those need a plan.
func (r *riskReview) fetchPlans(deploy *upload.Deploy) ([]apitype.Plan, error) {
	if r.project == nil && !r.isStrict() {
		return make([]apitype.Plan, len(r.files)), nil
	}
	plans, err := deploy.Plans(r.c.Context)
	if err != nil {
		return nil, err
	}
	if len(plans) != len(r.files) {
		return nil, fmt.Errorf("cannot understand the answer: it has %d plans for %d trees", len(plans), len(r.files))
	}
	if r.accepted == nil && r.project != nil && len(r.project.missingSecrets) > 0 {
		plans[0].Refusal = "" // the upload checks again when the secrets are set
	}
	for _, plan := range plans {
		if err := upload.CheckPlan(plan, r.c.String("if-match")); err != nil {
			return nil, err
		}
	}
	return plans, nil
}

func formatRisks(risks risk.List) (warnings []string) {
	for _, r := range risks {
		warnings = append(warnings, "warning: "+show.Clean(r.String()))
	}
	return warnings
}

// confirmRisks returns an error if --safe or the user refuses the risks, which have been printed, or if a script lacks --yes.
func confirmRisks(c *cli.Context, treeNames string, risks risk.List) error {
	switch {
	case len(risks) == 0:
	case c.Bool("safe"):
		return errors.New("--safe refuses the changes above, so nothing was applied; if you mean them, deploy once with --yes instead of --safe")
	case console.ShouldPrompt(c):
		return console.Confirm(c, "Deploy "+treeNames+" with these changes?")
	case !c.Bool("yes") && len(risks.KeepHarmful()) > 0:
		return errors.New("the changes above can lose data or open something, so nothing was applied; if you mean them, deploy once with --yes")
	}
	return nil
}

// completePlan adds the risks to the plan of the tree next, and adapts its notes. JSON keeps the notes that the risks replace.
func (r *riskReview) completePlan(deploy *upload.Deploy, next tree.Spec, p *treePlan) error {
	running, err := treefile.FetchRunning(r.c.Context, r.cl, next.Name)
	if err != nil {
		return err
	}
	if p.Risks, err = r.listRisks(deploy, running, next, p.Plan); err != nil {
		return err
	}
	isJSON := r.c.Bool("json")
	p.Notes = applynote.EditTexts(p.Notes, p.CodedNotes, func(n applynote.Note) string {
		if isReplacedByRisk(n) && !isJSON {
			return ""
		}
		return formatNote(n, r.project != nil)
	})
	if isJSON {
		return nil
	}
	p.Notes = append(p.Notes, formatRisks(r.chooseShownRisks(p.Risks))...)
	if len(p.Risks.KeepHarmful()) > 0 {
		p.Notes = append(p.Notes, "a script needs --yes for this deploy")
	}
	return nil
}

// isReplacedByRisk reports whether a node's note says what a risk says too.
func isReplacedByRisk(n applynote.Note) bool {
	return n.Code == applynote.URLOpened || n.Code == applynote.BackupEnded
}

func formatNote(n applynote.Note, isCompose bool) string {
	if isCompose {
		return n.TextForCompose()
	}
	return n.Text
}
