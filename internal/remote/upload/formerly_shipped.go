package upload

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/internal/remote/source"
	"github.com/selfware/selfware/tree"
)

// This file is about File.FormerlyShipped, the env files that version 0.5 shipped inside mounted folders.

func (t *treeFile) mayHaveShippedMore(u folderUse) bool {
	return len(t.FormerlyShipped) > 0 && u.mount != nil && !u.isFirstContent && u.files.Path != ""
}

// formerOptions returns the options with which version 0.5 read a mounted folder.
func (t *treeFile) formerOptions(u folderUse) source.Options {
	opts := u.sourceOptions(t.Path)
	opts.MountPoints = u.listMountPoints(t.File)
	opts.LeftOut = slices.DeleteFunc(slices.Clone(t.LeftOut), func(name string) bool {
		return slices.Contains(t.FormerlyShipped, name)
	})
	return opts
}

// warnOfLeftOutEnvFiles names each tracked file of File.FormerlyShipped that a mounted folder lacks.
func (d *Deploy) warnOfLeftOutEnvFiles(ctx context.Context, t *treeFile, u folderUse) {
	if !t.mayHaveShippedMore(u) || u.local == nil || !slices.ContainsFunc(t.FormerlyShipped, t.IsTracked) {
		return
	}
	former, err := source.List(ctx, tree.Files{Path: u.files.Path}, t.formerOptions(u))
	if err != nil {
		return // version 0.5 could not ship this folder
	}
	for _, e := range former.Manifest.Entries {
		if _, isShipped := u.local.Manifest.Find(e.Path); isShipped || !t.IsTracked(filepath.Join(former.Dir, e.Path)) {
			continue
		}
		name := u.files.Path + "/" + e.Path
		d.warnOfChild(t, u.path, fmt.Sprintf("%s is not shipped, because the project names it as an env file, and it may have "+
			"passwords; if the service reads it, add `%q` to its volumes, or else add the line `/%s` to %s/.selfwareignore",
			name, name+":"+u.mount.Path+"/"+e.Path+":ro", e.Path, u.files.Path))
	}
}

// keepUnchangedMount gives a child with a volume the folder that it has now, if the new folder differs only by
// File.FormerlyShipped. Otherwise a database would restart although its project has not changed.
func (d *Deploy) keepUnchangedMount(ctx context.Context, t *treeFile, u *folderUse) {
	if !t.mayHaveShippedMore(*u) || len(u.child.Program.Volumes) == 0 {
		return
	}
	for _, current := range t.cluster.Current {
		if current.Path != u.path || current.Mount != u.mount.Path || !current.Present || current.Digest == u.files.Digest {
			continue
		}
		former, err := source.Open(ctx, tree.Files{Path: u.files.Path}, t.formerOptions(*u))
		if err != nil {
			return // the new folder is used
		}
		if former.Manifest.Digest() == current.Digest {
			u.local, u.files.Digest = nil, current.Digest
			d.warnOfChild(t, u.path, fmt.Sprintf("%s keeps the env files that an earlier deploy has shipped, because their removal "+
				"would restart the child; they go away with the next change in that folder", u.mount.Path))
		}
		former.Close()
	}
}
