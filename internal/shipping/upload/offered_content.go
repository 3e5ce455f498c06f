package upload

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/container/firstcontent"
	"github.com/selfware/selfware/internal/shipping/fileapi"
	"github.com/selfware/selfware/internal/shipping/folder"
	"github.com/selfware/selfware/internal/textutil"
)

// This file warns of first content that is new for a volume which exists already, and so may have data.

// maxNamedFiles limits the files that one warning names.
const maxNamedFiles = 10

// warnOfOfferedContent names the files that starts will copy into an existing volume from now on.
func (d *Deploy) warnOfOfferedContent(ctx context.Context, t *treeFile) {
	for _, u := range t.uses {
		v, hasVolume := u.findVolume()
		if !hasVolume || u.local == nil {
			continue
		}
		name, old := v.FullName(t.spec.Name, ""), t.findOfferedFolder(u) // services that share the volume get one warning
		exists := func(other apitype.Volume) bool { return strings.HasPrefix(other.Name+"/", name+"/") }
		if old == u.local.digest || !slices.ContainsFunc(t.volumes, exists) {
			continue
		}
		preview, err := d.previewUse(ctx, t, u, old)
		if err != nil {
			d.warnOfChild(t, name, "cannot list the files of "+u.local.name+" that will be copied into the volume: "+err.Error())
			continue
		}
		for _, warning := range u.describeOfferedFiles(preview.FilesPreview) {
			d.warnOfChild(t, name, warning)
		}
	}
}

// findOfferedFolder returns the digest of the first content that the current revision has for the place of u in its volume,
// or "". It may belong to another child that shares the volume.
func (t *treeFile) findOfferedFolder(u folderUse) string {
	v, _ := u.findVolume()
	for _, other := range append([]folderUse{u}, t.uses...) {
		w, hasVolume := other.findVolume()
		if old := t.replacedFolder(other); hasVolume && w.Name == v.Name && w.Subfolder == v.Subfolder && old.FirstContent {
			return old.Digest
		}
	}
	return ""
}

// describeOfferedFiles returns the warnings about the files that a preview of u lists as added.
func (u folderUse) describeOfferedFiles(preview fileapi.FilesPreview) (warnings []string) {
	var offered, stray []string
	unlisted := preview.Added
	for _, change := range preview.Changes {
		if change.Kind != "add" {
			continue
		}
		unlisted--
		name := u.local.name
		if u.local.File == "" {
			name += "/" + change.Path
		}
		switch {
		case u.hasMountAt(path.Join(u.mount.Path, change.Path)): // it is only a mount point
		case firstcontent.IsStray(change.Path, u.local.hasContent):
			stray = append(stray, name)
		default:
			offered = append(offered, name)
		}
	}
	if len(offered)+unlisted > 0 {
		warnings = append(warnings, "from now on, these files are copied into the volume at each start that finds them missing "+
			"or empty there: "+nameFiles(offered, unlisted)+describeRisk(offered))
	}
	if len(stray) > 0 {
		warnings = append(warnings, "these side files of a database are not copied into the volume, because they would damage "+
			"its database; remove them from git: "+nameFiles(stray, 0))
	}
	return warnings
}

// describeRisk returns the end of the warning about offered files.
func describeRisk(offered []string) string {
	risk := "; if they belong to a database or another store, that can overwrite its data"
	if slices.ContainsFunc(offered, func(name string) bool { return firstcontent.DatabaseOf(name) != "" }) {
		risk += ", but no side file of SQLite or DuckDB is copied beside an existing database"
	}
	return risk
}

// hasContent is as in firstcontent.IsStray.
func (f *localFolder) hasContent(name string) bool {
	i, found := f.Manifest.Find(name)
	return found && (f.Manifest.Entries[i].Size > 0 || f.Manifest.Entries[i].Kind == folder.Symlink)
}

// nameFiles lists the first few names. unlisted is the number of further files, whose names are not known.
func nameFiles(names []string, unlisted int) string {
	shown := slices.Clone(names[:min(len(names), maxNamedFiles)])
	if more := len(names) - len(shown) + unlisted; more > 0 {
		shown = append(shown, textutil.Count(more, "more file", "more files"))
	}
	return strings.Join(shown, ", ")
}
