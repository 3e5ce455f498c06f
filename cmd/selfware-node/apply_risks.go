package main

import (
	"errors"
	"fmt"
	"reflect"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/shipping/upload"
	"github.com/selfware/selfware/tree"
)

// This file shows what the deploy of a Compose project takes away or opens, and decides whether the deploy goes on.

// riskReview is the revision against which the risks of a deploy were accepted.
type riskReview struct {
	running tree.Spec
	// tag is the tag that the tree must still have when the deploy is submitted, or "" for any.
	tag string
}

func (d *composeDeploy) listRisks(files *upload.Deploy, running tree.Spec, plan apitype.Plan) ([]composedeploy.Risk, error) {
	envFiles, err := files.ListNewEnvFiles(d.c.Context, composedata.NewTrackedCheck())
	if err != nil {
		return nil, fmt.Errorf("cannot tell which env files are shipped already: %w", err)
	}
	return composedeploy.ListRisks(composedeploy.Comparison{
		Running: running, Next: d.Tree, Services: d.Services, LostPorts: plan.LostPorts, NewEnvFiles: envFiles,
		ImageChoices: d.earlier.Choices, ChangedImages: files.ListChangedImages(), Volumes: files.ListVolumeNames(),
		IsRunningNewer: len(plan.Changes) > 0 && !reflect.DeepEqual(running, d.Running),
	}), nil
}

// reviewRisks returns an error unless the deploy may go on. A further call does nothing, unless the tree has changed meanwhile.
func (d *composeDeploy) reviewRisks(files *upload.Deploy) error {
	running, err := fetchRunningTree(d.c.Context, d.cl, d.Tree.Name)
	if err != nil || d.review != nil && reflect.DeepEqual(running, d.review.running) {
		return err
	}
	plans, err := files.Plans(d.c.Context)
	if err != nil {
		return err
	}
	plan := plans[0]
	if d.review == nil && len(d.missingSecrets) > 0 {
		plan.Refusal = "" // the upload checks again when the secrets are set
	}
	review := &riskReview{running: running, tag: d.c.String("if-match")}
	if err := upload.CheckPlan(plan, review.tag); err != nil {
		return err
	}
	if d.c.Bool("safe") || shouldPrompt(d.c) {
		review.tag = plan.Tag
	}
	risks, err := d.listRisks(files, running, plan)
	if err != nil {
		return err
	}
	if err := d.confirmRisks(risks); err != nil {
		return err
	}
	d.review = review
	return nil
}

// confirmRisks prints the risks. It returns an error if --safe or the user refuses them.
func (d *composeDeploy) confirmRisks(risks []composedeploy.Risk) error {
	for _, risk := range risks {
		printWarnings(d.c, d.files[0].Path, []string{"warning: " + show.Clean(risk.String())})
	}
	switch {
	case len(risks) == 0:
	case d.c.Bool("safe"):
		return errors.New("--safe refuses the changes above, so nothing was applied; if you mean them, deploy once with --yes instead of --safe")
	case shouldPrompt(d.c):
		return askForConfirmation(d.c, "Deploy "+d.Tree.Name+" with these changes?")
	}
	return nil
}
