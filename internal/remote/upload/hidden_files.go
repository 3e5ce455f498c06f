package upload

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/remote/image"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// An image fills a volume only once. This file warns when a later image has other files there, which no container will see.

// warnOfHiddenFiles warns about each volume of a child that hides changes in its image. The warning is only advice, so it is
// left out if the cluster does not answer, or if the caller may not read the previous image.
func (d *Deploy) warnOfHiddenFiles(ctx context.Context, t *treeFile, u imageUse, view *imageView) {
	p := u.child.Program
	previous := t.previousImages(u)
	if slices.Contains(previous, p.Container.Folders[0].Digest) {
		return
	}
	for _, v := range p.Volumes {
		files := listFilesBehind(view.manifest, p, v)
		if len(files) == 0 || !d.isVolumeFilled(ctx, t, v) {
			continue
		}
		var changed []string
		isUnchanged := func(digest string) bool {
			old, err := d.viewStoredImage(ctx, t, digest)
			if err == nil {
				changed = listChangedFiles(listFilesBehind(old.manifest, p, v), files)
			}
			return err != nil || len(changed) == 0
		}
		if slices.ContainsFunc(previous, isUnchanged) {
			continue
		}
		what := "files in " + v.Path
		if len(changed) > 0 {
			what = fmt.Sprintf("other files in %s than the previous image, such as %q", v.Path, changed[0])
		}
		d.warnOfChild(t, u.path, fmt.Sprintf("the image has %s, but the volume %s hides them and keeps its old files, because only an empty volume "+
			"is filled; to update them, mount the volume only where the program writes its data", what, v.FullName(t.spec.Name, "")))
	}
}

// previousImages returns the digest of the image that a child has in the current revision. For a new or renamed child, it
// returns the images of all children.
func (t *treeFile) previousImages(u imageUse) (digests []string) {
	for _, c := range t.cluster.Current {
		switch {
		case c.Image == "" || c.Arch != u.child.Program.Container.Folders[0].Arch:
		case c.Path == u.path:
			return []string{c.Digest}
		default:
			digests = append(digests, c.Digest)
		}
	}
	return digests
}

// isVolumeFilled reports whether a volume exists. If v names a subfolder, the current revision must use that too.
func (d *Deploy) isVolumeFilled(ctx context.Context, t *treeFile, v tree.Volume) bool {
	exists := slices.ContainsFunc(t.volumes, func(other apitype.Volume) bool {
		return strings.HasPrefix(other.Name+"/", v.FullName(t.spec.Name, "")+"/")
	})
	if !exists || v.Subfolder == "" {
		return exists
	}
	text, _ := d.client.Spec(ctx, t.spec.Name)
	current, err := spec.ParseStored("", []byte(text))
	return err == nil && slices.ContainsFunc(appendImageUses(nil, current.Name, current.Children), func(u imageUse) bool {
		return slices.ContainsFunc(u.child.Program.Volumes, func(other tree.Volume) bool {
			return other.Name == v.Name && (other.Subfolder == v.Subfolder || other.Subfolder == "")
		})
	})
}

// listFilesBehind returns the files and links that an image has below the path of the volume v, by their relative paths. It
// leaves out those behind a deeper volume or mount of p.
func listFilesBehind(m *folder.Manifest, p *tree.Program, v tree.Volume) map[string]*folder.Entry {
	top, _ := image.Find(m, v.Path, nil)
	deeper := imageCheck{mounted: slices.DeleteFunc(listMountedPaths(m, p), func(name string) bool { return !strings.HasPrefix(name, top+"/") })}
	files, prefix := make(map[string]*folder.Entry), layout.RootFolder+top+"/"
	for i, e := range m.Entries {
		name, isBelow := strings.CutPrefix(e.Path, prefix)
		if !isBelow || e.Kind == folder.Dir || deeper.isMounted(top+"/"+name) {
			continue
		}
		if e.Kind == folder.HardLink {
			i, _ = m.Find(e.Target)
		}
		files[name] = &m.Entries[i]
	}
	return files
}

// listChangedFiles returns the sorted names of the files that were added or removed, or whose content differs. Times do not
// count, because each build changes them.
func listChangedFiles(before, after map[string]*folder.Entry) []string {
	all := maps.Clone(before)
	maps.Copy(all, after)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(name string) bool {
		a, b := before[name], after[name]
		return a != nil && b != nil && a.Size == b.Size && a.Target == b.Target && slices.Equal(a.Blocks, b.Blocks)
	})
}
