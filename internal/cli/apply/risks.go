package apply

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/internal/wire/applynote"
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
	consent *console.Consent
	// accepted has the revisions against which the risks were accepted, in the order of files. It is nil until then.
	accepted []tree.Spec
	// tag is the tag that the tree must still have when the deploy is submitted, or "" for any.
	tag string
	// volumeNames has the names of the cluster's volumes, by tree. It is nil until a review needs them.
	volumeNames map[string][]string
}

// askAbout prepares the review of an apply. names has the tree of each file.
func (r *riskReview) askAbout(names []string) *console.Consent {
	r.consent = console.NewConsent(r.c, "Deploy "+strings.Join(names, ", ")+" with these changes?")
	r.consent.Label = func(tree string) string { return r.files[max(0, slices.Index(names, tree))].Path }
	return r.consent
}

// listRisks returns the risks of the tree next, which is one of the trees of deploy: those that this machine finds, and any others
// in the leader's plan.
func (r *riskReview) listRisks(deploy *upload.Deploy, running, next tree.Spec, plan apitype.Plan) (risks risk.List, err error) {
	comparison := risk.Comparison{Running: running, Next: next, LostPorts: plan.LostPorts}
	if comparison.Volumes, err = r.fetchVolumeNames(running, next); err != nil {
		return nil, err
	}
	if risks, err = deploy.ListUserChanges(r.c.Context, comparison); err != nil { // it says more than Compare, so it comes first
		return nil, err
	}
	if r.project == nil {
		risks.Add(risk.Compare(comparison, risk.TreeFileAdvisor{})...)
	} else {
		ofProject, err := r.project.listProjectRisks(deploy, comparison, plan)
		if err != nil {
			return nil, err
		}
		risks.Add(ofProject...)
	}
	ofContent, err := deploy.ReviewFirstContent(r.c.Context, next.Name, running)
	if err != nil {
		return nil, err
	}
	risks = append(risks, ofContent...).InTree(next.Name)
	for _, ofLeader := range plan.Risks {
		if r.project == nil || ofLeader.Code != string(risk.PortOpened) { // a plan does not know that a new tree is a Compose project
			risks.Add(ofLeader)
		}
	}
	return risks, nil
}

// listProjectRisks is the part of listRisks for a Compose project.
func (d *composeDeploy) listProjectRisks(deploy *upload.Deploy, c risk.Comparison, plan apitype.Plan) (risk.List, error) {
	variables, err := d.fetchRunningVariables(c.Running)
	if err != nil {
		return nil, err
	}
	others, err := d.fetchOtherProjects()
	if err != nil {
		return nil, err
	}
	c.Next = d.Tree // it still has the paths of this machine
	risks := composedeploy.ListRisks(composedeploy.Comparison{
		Comparison: c, Compose: d.Compose, Services: d.Services, RunningVariables: variables, Flags: d.Flags, OtherProjects: others,
		MentionedBy: d.MentionedBy, ImageChoices: d.earlier.Choices, ChangedImages: deploy.ListChangedImages(),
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

// fetchOtherProjects returns composedeploy.Comparison.OtherProjects.
func (d *composeDeploy) fetchOtherProjects() (others []composedeploy.OtherProject, _ error) {
	if len(d.Flags.EnvFiles) == 0 {
		return nil, nil
	}
	trees, err := d.cl.Trees(d.c.Context)
	if err != nil {
		return nil, err
	}
	for _, t := range trees {
		if !t.Compose || t.Name == d.Tree.Name {
			continue
		}
		var other composedeploy.OtherProject
		if other.Tree, err = treefile.FetchRunning(d.c.Context, d.cl, t.Name); err != nil {
			return nil, err
		}
		if other.Variables, err = d.fetchRunningVariables(other.Tree); err != nil {
			return nil, err
		}
		others = append(others, other)
	}
	return others, nil
}

// fetchVolumeNames returns the full names of a tree's volumes, unless neither revision has a volume. The trees of one review
// share one request.
func (r *riskReview) fetchVolumeNames(running, next tree.Spec) ([]string, error) {
	hasVolumes := false
	for _, t := range []tree.Spec{running, next} {
		t.EachProgram(func(_ string, p *tree.Program) { hasVolumes = hasVolumes || len(p.Volumes) > 0 })
	}
	if !hasVolumes {
		return nil, nil
	}
	if r.volumeNames == nil {
		volumes, err := r.cl.Volumes(r.c.Context)
		if err != nil {
			return nil, err
		}
		r.volumeNames = make(map[string][]string)
		for _, v := range volumes {
			r.volumeNames[tree.TreeName(v.Name)] = append(r.volumeNames[tree.TreeName(v.Name)], v.Name)
		}
	}
	return r.volumeNames[next.Name], nil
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
	r.volumeNames = nil // they may have changed with the trees
	var all risk.List
	for i := range next {
		risks, err := r.listRisks(deploy, running[i], next[i], plans[i])
		if err != nil {
			return "", err
		}
		all = append(all, r.chooseShownRisks(risks)...)
	}
	if err := r.consent.Ask(all); err != nil {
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
		warnings = append(warnings, console.FormatRisk(r))
	}
	return warnings
}

// completePlan adds the risks of this machine to the plan of the tree next, and adapts its notes.
func (r *riskReview) completePlan(deploy *upload.Deploy, next tree.Spec, p *treePlan) error {
	running, err := treefile.FetchRunning(r.c.Context, r.cl, next.Name)
	if err != nil {
		return err
	}
	risks, err := r.listRisks(deploy, running, next, p.Plan)
	if err != nil {
		return err
	}
	p.Risks = risks
	p.Notes = applynote.EditTexts(p.Notes, p.CodedNotes, func(n applynote.Note) string { return formatNote(n, r.project != nil) })
	if r.c.Bool("json") {
		return nil
	}
	p.Notes = append(p.Notes, formatRisks(r.chooseShownRisks(risks))...)
	if len(risks.KeepHarmful()) > 0 {
		p.Notes = append(p.Notes, "a script needs --yes for this deploy")
	}
	return nil
}

// warnOfFirstDeploy prints what a valid file would open in a cluster that lacks its tree.
func warnOfFirstDeploy(c *cli.Context, file string, risks risk.List) {
	treefile.PrintWarnings(c, file, formatRisks(risks.KeepHarmful()))
}

func formatNote(n applynote.Note, isCompose bool) string {
	if isCompose {
		return n.TextForCompose()
	}
	return n.Text
}
