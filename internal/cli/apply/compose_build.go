package apply

import (
	"fmt"
	"sync"

	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/remote/upload"
)

// This file provides the images of a Compose project, and explains what its services will find in their mounts.

// builtImages is the state of the images that a deploy has built.
type builtImages struct {
	images   *composedeploy.BuiltImages // nil once the renaming has started
	renaming sync.WaitGroup
	err      error // of the renaming
}

// buildImages builds the images, unless --no-build is given. The caller must call finishBuild after the upload.
func (d *composeDeploy) buildImages() error {
	if len(d.Builds) == 0 || d.c.Bool("no-build") {
		return d.useEarlierBuilds()
	}
	cluster, err := upload.Remote{Client: d.cl, Tree: d.Tree.Name}.Describe(d.c.Context)
	if err != nil {
		return err
	}
	d.built.images, err = d.BuildImages(d.c.Context, cluster.Architectures, d.c.App.ErrWriter)
	if err != nil {
		return err
	}
	d.files[0].DaemonNames = d.built.images.Names
	return nil
}

// startRenamingImages gives the images their lasting names in the background, so that the deploy takes no longer.
func (d *composeDeploy) startRenamingImages() {
	if images := d.built.images; images != nil {
		d.built.images = nil
		d.built.renaming.Go(func() { d.built.err = d.RenameImages(d.c.Context, images) })
	}
}

func (d *composeDeploy) finishBuild() {
	d.startRenamingImages()
	d.built.renaming.Wait()
	if err := d.built.err; err != nil {
		d.printEachWarning([]string{"plan and --no-build may not find the new images: " + err.Error()})
	}
}

func (d *composeDeploy) useEarlierBuilds() error {
	if len(d.Builds) == 0 {
		return nil
	}
	cluster, err := upload.Remote{Client: d.cl, Tree: d.Tree.Name}.Describe(d.c.Context)
	if err != nil {
		return err
	}
	d.earlier = d.FindEarlierBuilds(d.c.Context, cluster.Architectures)
	d.files[0].DaemonNames = d.earlier.Names
	d.printEachWarning(d.earlier.Warnings)
	return nil
}

// explainDifferences names the new mounts that work differently than under Compose.
func (d *composeDeploy) explainDifferences() {
	if note := d.DescribeNewReadOnlyCode(); note != "" {
		d.printNote(note)
	}
	if note := d.DescribeFirstContent(); note != "" {
		d.printNote(note)
	}
}

func (d *composeDeploy) printEachWarning(warnings []string) {
	for _, warning := range warnings {
		treefile.PrintWarnings(d.c, d.files[0].Path, []string{"warning: " + show.Clean(warning)})
	}
}

// explainReadOnlyError adds advice to an error that quotes a service which could not write.
func (d *composeDeploy) explainReadOnlyError(err error) error {
	if advice := d.AdviseOnReadOnlyError(err.Error()); advice != "" {
		return fmt.Errorf("%w\nnote:   %s", err, advice)
	}
	return err
}
