package upload

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/remote/gitindex"
	"github.com/selfware/selfware/internal/remote/source"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/treeinfo/volumeuse"
	"github.com/selfware/selfware/tree"
)

// This file reports the changes to first content that do not reach their volume, because that exists already.

// maxNamedFiles limits the files that one message names.
const maxNamedFiles = 10

// untakenFiles is the difference between a use's first content in the new revision and in the running revision.
type untakenFiles struct {
	changed, added, removed fileList
	// uncovered has the files that the running child gets from another mount, which goes away.
	uncovered fileList
}

// fileList has paths inside first content. unlisted counts further files, whose paths are not known.
type fileList struct {
	paths    []string
	unlisted int
}

func (l fileList) isEmpty() bool { return len(l.paths)+l.unlisted == 0 }

// ReviewFirstContent returns the risks of the new and changed files that the existing volumes of the tree with this name do not get.
// It warns of removed files.
func (d *Deploy) ReviewFirstContent(ctx context.Context, name string, running tree.Spec) (risk.List, error) {
	t := d.trees[slices.IndexFunc(d.trees, func(t *treeFile) bool { return t.spec.Name == name })]
	// No revision records postponed content, so as a risk it would refuse every deploy until its child restarts.
	later, err := d.reviewUses(ctx, t, t.postponed, running)
	if err != nil {
		return nil, err
	}
	for _, r := range later {
		d.opts.Warn(t.Path, r.Change+"; "+r.Remedy)
	}
	return d.reviewUses(ctx, t, t.uses, running)
}

// reviewUses returns the risks of the first content among uses.
func (d *Deploy) reviewUses(ctx context.Context, t *treeFile, uses []folderUse, running tree.Spec) (risks risk.List, _ error) {
	for _, u := range uses {
		v, hasVolume := u.findVolume()
		if !hasVolume || u.local == nil || !t.hasExistingVolume(v) {
			continue
		}
		old := findRunningContent(running, u.path, v)
		if old.digest == u.local.digest || old.digest == "" && old.isPartOfOther {
			continue
		}
		preview, err := d.previewUse(ctx, t, u.keepVisibleFiles(), old.digest)
		if err != nil {
			return nil, fmt.Errorf("cannot compare %s with the files in the cluster: %w", u.local.name, err)
		}
		files := u.sortChanges(preview.FilesPreview, old)
		if old.digest != "" && !t.isPresent(old.digest) { // nothing could be compared, so any file may have changed
			files.changed, files.added = files.added, fileList{}
		}
		d.reportUntakenFiles(t, u, files, len(running.Children) == 0, &risks)
	}
	return risks, nil
}

// hasExistingVolume reports whether the cluster has the volume v, for any instance.
func (t *treeFile) hasExistingVolume(v tree.Volume) bool {
	return slices.ContainsFunc(t.volumes, func(other apitype.Volume) bool {
		return other.Status != apitype.VolumeCreating && paths.IsWithin(other.Name, v.FullName(t.spec.Name, ""))
	})
}

// runningContent is the first content that the running revision has for one place in a volume.
type runningContent struct {
	digest string // "" if there is none
	// program has the content for its volume.
	program *tree.Program
	volume  tree.Volume
	// isPartOfOther is true if a folder around the place has first content.
	isPartOfOther bool
}

// findRunningContent looks for the place of v in all children, because a deploy may rename a child or change its paths. It
// prefers the child at childPath.
func findRunningContent(running tree.Spec, childPath string, v tree.Volume) (found runningContent) {
	running.EachProgram(func(otherPath string, p *tree.Program) {
		for _, other := range p.Volumes {
			switch content := volumeuse.Describe(p, other).Content; {
			case other.Name != v.Name || p.Container == nil || content == "":
			case other.Subfolder != v.Subfolder:
				found.isPartOfOther = found.isPartOfOther || other.Subfolder == "" || paths.IsWithin(v.Subfolder, other.Subfolder)
			case found.digest == "" || otherPath == childPath:
				found.digest, found.program, found.volume = content, p, other
			}
		}
	})
	return found
}

// isHidden reports whether an entry of the first content u is a placeholder, or is behind another mount.
func (u folderUse) isHidden(entry string) bool {
	v, _ := u.findVolume()
	return gitindex.IsPlaceholder(path.Base(entry)) || isCovered(u.child.Program, v, entry)
}

// keepVisibleFiles returns u without its hidden files. A preview lists only some files, and must not count those among the rest.
func (u folderUse) keepVisibleFiles() folderUse {
	isHidden := func(e folder.Entry) bool { return e.Kind != folder.Dir && u.isHidden(e.Path) }
	visible := &folder.Manifest{Entries: slices.DeleteFunc(slices.Clone(u.local.Manifest.Entries), isHidden)}
	u.local = &localFolder{Source: &source.Source{Manifest: visible}, name: u.local.name, digest: visible.Digest()}
	return u
}

// sortChanges sorts the visible files of a preview of u by what has happened to them.
func (u folderUse) sortChanges(preview fileapi.FilesPreview, old runningContent) (files untakenFiles) {
	lists := map[string]*fileList{"add": &files.added, "change": &files.changed, "remove": &files.removed}
	files.added.unlisted, files.changed.unlisted, files.removed.unlisted = preview.Added, preview.Changed, preview.Removed
	for _, change := range preview.Changes {
		list := lists[change.Kind]
		list.unlisted--
		switch wasCovered := old.program != nil && isCovered(old.program, old.volume, change.Path); {
		case u.isHidden(change.Path):
		case !wasCovered:
			list.paths = append(list.paths, change.Path)
		case change.Kind != "remove":
			files.uncovered.paths = append(files.uncovered.paths, change.Path)
		}
	}
	return files
}

// isCovered reports whether a mount, another volume or a scratch path of a container hides a relative path in its volume v.
func isCovered(p *tree.Program, v tree.Volume, name string) bool {
	covers := func(mounted string) bool {
		return len(mounted) > len(v.Path) && paths.IsWithin(path.Join(v.Path, name), mounted)
	}
	return slices.ContainsFunc(p.Container.Scratch, covers) ||
		slices.ContainsFunc(p.Container.Mounts, func(m tree.Mount) bool { return covers(m.Path) }) ||
		slices.ContainsFunc(p.Volumes, func(other tree.Volume) bool { return other.Name != v.Name && covers(other.Path) })
}

// reportUntakenFiles warns, and adds to risks. Children that share the volume get each message once.
func (d *Deploy) reportUntakenFiles(t *treeFile, u folderUse, files untakenFiles, isFirstDeploy bool, risks *risk.List) {
	v, _ := u.findVolume()
	volume := v.FullName(t.spec.Name, "")
	if !files.changed.isEmpty() {
		risks.AddHarmful(risk.FirstContent, "the volume "+volume+" does not get the changes to "+u.nameFiles(files.changed)+", because files enter "+
			"a volume only while it is new", t.adviseLeavingOut()+"; only if the program never writes them, "+
			t.adviseShipping(u, files.changed)+"; "+t.adviseNewVolume(v))
	}
	if !files.uncovered.isEmpty() {
		risks.AddHarmful(risk.FirstContent, "no mount covers "+u.nameFiles(files.uncovered)+" any more, and the volume "+volume+" may have an old "+
			"or an empty file there, because files enter a volume only while it is new", "keep that mount")
	}
	if !files.added.isEmpty() {
		remedy := t.adviseLeavingOut() + "; if the program needs such a file and never writes it, " + t.adviseShipping(u, files.added)
		if isFirstDeploy { // the tree may have been deleted to begin again
			remedy += "; " + t.adviseNewVolume(v)
		}
		risks.AddHarmful(risk.FirstContent, "the volume "+volume+" exists already, so it does not get "+u.nameFiles(files.added), remedy)
	}
	if len(files.removed.paths) > 0 {
		files.removed.unlisted = 0 // hidden files count as removed
		d.warnOfChild(t, volume, "the removal of "+u.nameFiles(files.removed)+" deletes nothing in the volume, because the program may be using its files")
	}
}

// adviseLeavingOut is the advice for files that hold the program's data. Shipping those would hide that data.
func (t *treeFile) adviseLeavingOut() string {
	place := "out of first_content"
	if t.IsFirstContent != nil {
		place = "out of git with `git rm --cached`"
	}
	return "take these files " + place + " if the program writes them, as a database does (the volume keeps its data, also with --yes)"
}

// adviseShipping says how each deploy can update the first of some files of u.
func (t *treeFile) adviseShipping(u folderUse, files fileList) string {
	const effect = ", which gives the child a read-only copy in place of the volume's, and deploy once with --yes"
	name := "FILE"
	if len(files.paths) > 0 {
		name = files.paths[0]
	}
	local, target := quoteForYAML(u.nameFile(name)), u.mount.Path
	if u.local.File == "" {
		target = path.Join(target, name)
	}
	setting := "`mounts: {" + quoteForYAML(target) + ": " + local + "}`"
	isOneFile := len(files.paths)+files.unlisted == 1
	switch {
	case t.IsFirstContent != nil && isOneFile:
		return "set `" + local + ": shipped` in x-selfware-volumes" + effect
	case t.IsFirstContent != nil:
		return "list each file, or a folder that has no data, in x-selfware-volumes, as in `" + local + ": shipped`" + effect
	case u.local.File != "":
		return "replace that volume and its first_content in " + u.path + " by " + setting + effect
	case u.files.Path == "":
		return "list each file in the `mounts` of " + u.path + effect
	case isOneFile:
		return "add " + setting + " to " + u.path + effect
	}
	return "mount each file, or a folder that has no data, in " + u.path + ", as with " + setting + effect
}

// adviseNewVolume says how to begin again with a new volume.
func (t *treeFile) adviseNewVolume(v tree.Volume) string {
	var users, commands []string
	t.spec.EachProgram(func(childPath string, p *tree.Program) {
		if slices.ContainsFunc(p.Volumes, func(other tree.Volume) bool { return other.Name == v.Name }) {
			users = append(users, childPath)
		}
	})
	for _, other := range t.volumes {
		if paths.IsWithin(other.Name, v.FullName(t.spec.Name, "")) {
			commands = append(commands, "`selfware-node volumes remove "+other.Name+"`")
		}
	}
	return fmt.Sprintf("or, if all data in the volume may be lost, as after a failed first deploy, `stop` %s, run %s, deploy, and "+
		"`start` what you have stopped", textutil.AndList(users), textutil.AndList(commands))
}

// nameFile returns the path on this machine of an entry of u.
func (u folderUse) nameFile(entry string) string {
	if u.local.File != "" {
		return u.local.name
	}
	return strings.TrimSuffix(u.local.name, "/") + "/" + entry
}

// nameFiles lists the first few of some files of u.
func (u folderUse) nameFiles(files fileList) string {
	var names []string
	for _, entry := range files.paths[:min(len(files.paths), maxNamedFiles)] {
		names = append(names, u.nameFile(entry))
	}
	if more := len(files.paths) - len(names) + files.unlisted; more > 0 {
		names = append(names, textutil.Count(more, "more file", "more files")+" in "+u.local.name)
	}
	return strings.Join(names, ", ")
}

func quoteForYAML(name string) string {
	if quoted := strconv.Quote(name); strings.ContainsAny(quoted, `:#,[]{}\`) {
		return quoted
	}
	return name
}
