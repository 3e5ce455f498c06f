package upload

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/storage/folder"
)

// Apply applies one tree file with its files.
func Apply(ctx context.Context, cl *client.Client, file File, opts Options) (done apitype.Done, result Result, err error) {
	d, err := Prepare(ctx, cl, []File{file}, opts)
	if err != nil {
		return done, result, err
	}
	defer d.Close()
	result, err = d.Submit(ctx, "", func(cl *client.Client) (err error) {
		done, err = cl.Apply(ctx, d.trees[0].spec.Name, d.trees[0].Text, "")
		if refusal, needsConfirmation := errors.AsType[*client.UnconfirmedError](err); needsConfirmation && opts.AcceptRisks != nil {
			opts.AcceptRisks(refusal.Risks)
			done, err = cl.Confirm(refusal.Risks).Apply(ctx, d.trees[0].spec.Name, d.trees[0].Text, "")
		}
		return err
	})
	return done, result, err
}

// Submit brings the folders to the nodes, and then calls apply, which must apply Texts with the client that it is given.
// apply may be called several times; the client makes sure that it takes effect once. If tag is not empty, the only tree
// must have this tag.
func (d *Deploy) Submit(ctx context.Context, tag string, apply func(*client.Client) error) (Result, error) {
	if !d.HasFiles() {
		return Result{}, apply(d.client)
	}
	if err := d.checkApplicable(ctx, tag); err != nil {
		return Result{}, err
	}
	var all []Delivery
	for _, t := range d.trees {
		if len(t.uses) > 0 {
			all = append(all, t.newDelivery())
		}
	}
	once, submitted := d.client.Once(rand.Text()), false
	result, err := d.deliverWithRoom(ctx, all, func() error {
		submitted = true
		d.opts.Progress("the leader to apply the change")
		return apply(once)
	})
	if _, changed := errors.AsType[*folder.ChangedError](err); changed {
		err = fmt.Errorf("%w; apply again when the build has finished", err)
	}
	if err != nil && !submitted {
		// Without %w, so that an upload that may have been carried out is not taken for an apply.
		err = fmt.Errorf("%v; nothing was applied", err)
	}
	return result, err
}

// checkApplicable returns the error that the apply would get, so that nothing is uploaded in vain.
func (d *Deploy) checkApplicable(ctx context.Context, tag string) error {
	plans, err := d.Plans(ctx)
	if err != nil {
		return err
	}
	for _, p := range plans {
		if err := CheckPlan(p, tag); err != nil {
			return err
		}
	}
	return nil
}

// CheckPlan returns an error if the plan predicts a refusal, or if tag is neither empty nor the tag of the tree.
func CheckPlan(p apitype.Plan, tag string) error {
	switch {
	case p.Refusal != "":
		return fmt.Errorf("%s; nothing was uploaded or applied", p.Refusal)
	case tag != "" && tag != p.Tag:
		return fmt.Errorf("the tree %s has changed: its tag is %s, not %s; nothing was uploaded or applied", p.Tree, p.Tag, tag)
	}
	return nil
}

// Plans returns what applying each tree would change.
func (d *Deploy) Plans(ctx context.Context) ([]apitype.Plan, error) {
	plans, err := FetchPlans(ctx, d.client, d.Texts())
	p, answered := errors.AsType[*apitype.Problem](err)
	if !answered || !d.HasFiles() || len(p.Errors) == 0 {
		return plans, err
	}
	// The leader's version is stricter than this one. Its line numbers are not those of the user's file.
	var mistakes []string
	for _, m := range p.Errors {
		mistakes = append(mistakes, textutil.JoinClauses(strings.TrimPrefix(m.Path+": "+m.Message, ": "), m.Hint))
	}
	return nil, errors.New("the leader does not accept the tree file, probably because it has another version than this command:\n" +
		strings.Join(mistakes, "\n") + "\nfinish the upgrade of the cluster, or use the command of the leader's version")
}

// FetchPlans returns the plan of each tree file, or nil and an error.
func FetchPlans(ctx context.Context, cl *client.Client, texts []string) ([]apitype.Plan, error) {
	if len(texts) > 1 {
		return cl.PlanAll(ctx, texts)
	}
	plan, err := cl.Plan(ctx, texts[0])
	if err != nil {
		return nil, err
	}
	return []apitype.Plan{plan}, nil
}

func (t *treeFile) newDelivery() Delivery {
	d := Delivery{Tree: t.spec.Name, Stage: fileapi.FilesToStage{File: t.Text}}
	for _, u := range t.uses {
		local := u.local
		if local == nil || slices.ContainsFunc(d.Folders, func(f Folder) bool { return f.Digest == local.digest }) {
			continue
		}
		d.Folders = append(d.Folders, Folder{
			Name: local.name, Digest: local.digest, Base: t.replacedFolder(u).Digest, Present: t.isPresent(local.digest), ReadBlock: local.readBlock,
			Open: func() (*folder.Manifest, error) { return local.Manifest, nil },
		})
	}
	return d
}

// Summary returns a sentence about an upload that has succeeded, or "" if the cluster had all folders already.
func (d *Deploy) Summary(r Result) string {
	var names []string
	var size int64
	counted := make(map[*localFolder]bool)
	for _, t := range d.trees {
		for _, u := range t.uses {
			if u.local != nil && !t.isPresent(u.local.digest) && !counted[u.local] {
				counted[u.local] = true
				names, size = append(names, u.local.name), size+u.local.Manifest.Size()
			}
		}
	}
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf("Uploaded %s: %s of %s had to be sent.", listNames(names), textutil.Bytes(min(r.Sent, size)), textutil.Bytes(size))
}
