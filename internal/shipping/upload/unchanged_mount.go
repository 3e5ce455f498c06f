package upload

import (
	"context"
	"fmt"
	"slices"

	"github.com/selfware/selfware/internal/shipping/folder/source"
	"github.com/selfware/selfware/tree"
)

// keepUnchangedMount gives a child with a volume the folder that it has now, if the new folder differs only by
// File.FormerlyShipped. Otherwise a database would restart although its project has not changed.
func (d *Deploy) keepUnchangedMount(ctx context.Context, t *treeFile, u *folderUse) {
	if len(t.FormerlyShipped) == 0 || len(u.child.Program.Volumes) == 0 || u.mount == nil || u.files.Path == "" {
		return
	}
	for _, current := range t.cluster.Current {
		if current.Path != u.path || current.Mount != u.mount.Path || !current.Present || current.Digest == u.files.Digest {
			continue
		}
		opts := u.sourceOptions(t.Path)
		opts.MountPoints = u.listMountPoints(t.File)
		opts.LeftOut = slices.DeleteFunc(slices.Clone(t.LeftOut), func(name string) bool { return slices.Contains(t.FormerlyShipped, name) })
		former, err := source.Open(ctx, tree.Files{Path: u.files.Path}, opts)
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
