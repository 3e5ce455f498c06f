package apply

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/tree"
)

// This file has the part of apply and plan that is about the `files`, images and `mounts` of children.

func pullFlag() cli.Flag {
	return &cli.BoolFlag{Name: "pull", Usage: "read images from their registries again, even if their names have not changed", DisableDefaultText: true}
}

// prepareFiles reads the sources that tree files name, and prints their warnings.
func prepareFiles(c *cli.Context, cl *client.Client, files []upload.File, shown *console.UploadProgress) (*upload.Deploy, error) {
	return upload.Prepare(c.Context, cl, files, upload.Options{
		Pull:     c.Bool("pull"),
		CacheDir: imageCacheDir(),
		Progress: shown.Update,
		Warn: func(path, warning string) {
			treefile.PrintWarnings(c, path, []string{"warning: " + show.Clean(warning)})
		},
	})
}

// imageCacheDir returns the folder for upload.Options.CacheDir, or "" if the user has no folder for caches.
func imageCacheDir() string {
	dir, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "selfware", "images")
}

// applyWithFiles brings the files of the trees to the nodes. Then it calls apply, perhaps several times, with the tag
// that the tree must have and the texts to send.
func (r applyRequest) applyWithFiles(c *cli.Context, cl *client.Client, apply func(cl *client.Client, tag string, texts []string) error) error {
	shown := &console.UploadProgress{C: c}
	defer shown.End()
	deploy, err := prepareFiles(c, cl, r.files, shown)
	if err != nil {
		return err
	}
	defer deploy.Close()
	tag, submitted := c.String("if-match"), false
	approve := func() (err error) {
		if !submitted {
			shown.End() // the progress line would overwrite a question
			tag, err = r.approve(deploy)
		}
		return err
	}
	if err := approve(); err != nil {
		return err
	}
	result, err := deploy.Submit(c.Context, c.String("if-match"), func(cl *client.Client) error {
		if err := approve(); err != nil {
			return err
		}
		submitted = true
		return apply(cl, tag, deploy.Texts())
	})
	switch {
	case err != nil && submitted:
		return err
	case err != nil:
		return signals.ExplainInterrupt(c, err, "nothing was applied", "run the command again to resume the upload")
	}
	if summary := deploy.Summary(result); summary != "" {
		fmt.Fprintln(c.App.Writer, show.Clean(summary))
	}
	console.WarnAboutFetches(c, result)
	return nil
}

// treePlan is the output of plan for one tree.
type treePlan struct {
	apitype.Plan
	Files []upload.Preview `json:"files,omitempty"`
}

// describeUploads returns the previews of a plan for people. The source of an image also names the architecture and the
// image that is replaced.
func (p treePlan) describeUploads() []upload.Preview {
	all := slices.Clone(p.Files)
	for i, f := range all {
		if !f.Image {
			continue
		}
		all[i].Source = "the image " + f.Source + " for " + f.Arch
		if f.ReplacesImage != "" && f.ReplacesImage != f.Source {
			all[i].Source += ", in place of " + f.ReplacesImage
		}
	}
	return all
}

// planWithFiles returns the plan of each tree file, with what would be uploaded for it. complete adds to each plan.
func planWithFiles(c *cli.Context, cl *client.Client, files []upload.File, complete func(*upload.Deploy, tree.Spec, *treePlan) error) (all []treePlan, err error) {
	shown := &console.UploadProgress{C: c}
	defer shown.End()
	deploy, err := prepareFiles(c, cl, files, shown)
	if err != nil {
		return nil, err
	}
	defer deploy.Close()
	plans, err := deploy.Plans(c.Context)
	if err != nil {
		return nil, err
	}
	previews, err := deploy.Previews(c.Context)
	if err != nil {
		return nil, err
	}
	if len(plans) != len(previews) {
		return nil, fmt.Errorf("cannot understand the answer: it has %d plans for %d trees", len(plans), len(previews))
	}
	specs := deploy.Specs()
	for i, p := range plans {
		all = append(all, treePlan{Plan: p, Files: previews[i]})
		if err := complete(deploy, specs[i], &all[i]); err != nil {
			return nil, err
		}
		all[i].CodedNotes = nil // complete may have changed the notes, and plan --json prints them once
	}
	return all, nil
}
