package upload

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// findVolume returns the volume that gets the folder as its first content.
func (u folderUse) findVolume() (tree.Volume, bool) {
	for _, v := range u.child.Program.Volumes {
		if u.isFirstContent && v.Path == u.mount.Path {
			return v, true
		}
	}
	return tree.Volume{}, false
}

// postponeFirstContent leaves out the content of File.CanContentWait, unless its child restarts for another reason.
// Otherwise a project that an earlier version has deployed would restart although it has not changed.
func (d *Deploy) postponeFirstContent(ctx context.Context, t *treeFile) error {
	canWait := func(u folderUse) bool {
		v, hasVolume := u.findVolume()
		return u.isFirstContent && t.CanContentWait(u.child.ID, u.mount.Path) && (!hasVolume || t.hasExistingVolume(v))
	}
	if t.CanContentWait == nil || !slices.ContainsFunc(t.uses, canWait) {
		return nil
	}
	if err := d.resolveWithoutContent(ctx, t, canWait); err != nil {
		return err
	}
	plan, err := d.client.Plan(ctx, string(spec.Format(t.spec)))
	if err != nil {
		return err
	}
	var status apitype.TreeStatus
	if slices.ContainsFunc(t.uses, func(u folderUse) bool { return canWait(u) && u.isScratchFile() }) {
		status, _ = d.client.Tree(ctx, t.spec.Name) // in doubt, the child counts as running
	}
	waits := func(u folderUse) bool {
		mayBeFix := u.isScratchFile() && isDownAfterFailure(status, u.path)
		return canWait(u) && !mayBeFix && !restartsChild(plan.Changes, u.path)
	}
	if err := d.resolveWithoutContent(ctx, t, waits); err != nil {
		return err
	}
	for _, u := range t.uses {
		switch _, hasVolume := u.findVolume(); {
		case !waits(u):
		case hasVolume:
			t.postponed = append(t.postponed, u)
		case u.isScratchFile():
			d.warnOfChild(t, u.path, fmt.Sprintf("%s is still an empty folder, so that the service need not restart; it becomes "+
				"a copy of %s with the next change to the service, such as a new image or variable", u.mount.Path, u.files.Path))
		default:
			d.warnOfChild(t, u.path, fmt.Sprintf("the files that git tracks in %s are not copied to %s yet, because only they "+
				"would restart the service; they come with the next change to its image or its settings", u.files.Path, u.mount.Path))
		}
	}
	t.uses = slices.DeleteFunc(t.uses, waits)
	return nil
}

// resolveWithoutContent calls omitFirstContent. A scratch file without its content is a folder, and needs another kind of
// mount point. So the shipped folders around such a file are resolved again.
func (d *Deploy) resolveWithoutContent(ctx context.Context, t *treeFile, matches func(folderUse) bool) error {
	t.omitFirstContent(matches)
	for i := range t.uses {
		u := &t.uses[i]
		isFileInside := func(inner folderUse) bool {
			return inner.child == u.child && inner.isScratchFile() && strings.HasPrefix(inner.mount.Path, u.mount.Path+"/")
		}
		if u.mount == nil || u.files.Path == "" || !slices.ContainsFunc(t.uses, isFileInside) {
			continue
		}
		u.files.Digest = ""
		if err := d.resolveUse(ctx, t, u); err != nil {
			return fmt.Errorf("%s: cannot use %s: %w", t.Path, u.describe(), err)
		}
	}
	t.omitFirstContent(matches) // it copies the new digests
	return nil
}

// isScratchFile reports whether u is a single file of which each run gets a copy.
func (u folderUse) isScratchFile() bool {
	return u.isFirstContent && u.mount.File != "" && slices.Contains(u.child.Program.Container.Scratch, u.mount.Path)
}

// omitFirstContent gives the children all first content in t.uses, except for the folders that match.
func (t *treeFile) omitFirstContent(matches func(folderUse) bool) {
	for _, u := range t.images {
		u.child.Program.Container.FirstContent = nil
	}
	for _, u := range t.uses {
		if c := u.child.Program.Container; u.isFirstContent && !matches(u) {
			c.FirstContent = append(c.FirstContent, *u.mount)
		}
	}
}

// isDownAfterFailure reports whether each process of the child at path has failed, or waits to restart after a crash.
func isDownAfterFailure(t apitype.TreeStatus, path string) (isDown bool) {
	for _, ch := range t.Children {
		if ch.Supervisor || !strings.HasPrefix(ch.Path+"/", path+"/") {
			continue
		}
		if ch.Status != tree.PhaseBackoff && ch.Status != tree.PhaseFailed {
			return false
		}
		isDown = true
	}
	return isDown
}

func restartsChild(changes []spec.Change, path string) bool {
	return slices.ContainsFunc(changes, func(c spec.Change) bool {
		return c.Path == path && c.Effect != spec.NoRestart && c.Effect != spec.Grows && c.Effect != spec.Shrinks
	})
}
