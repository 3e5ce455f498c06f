package core

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file has the records of the code that has run on each volume. kept_code.go says when they are written and used.
//
// A record names volumes, not workers. So it still applies to a worker that is renamed, or removed and added again.

// codeRecord says that a program has been started on some volumes that its worker owns. The program has other code than the
// volumes had before.
type codeRecord struct {
	Revision int           `json:"revision"`
	Program  *tree.Program `json:"program"`
	// HasWorked is set if the program has also passed its trial there.
	HasWorked bool `json:"worked,omitempty"`
	// Volumes has full names, and is sorted.
	Volumes []string `json:"volumes"`
}

// codeRecords is replaced, never modified. At most one record of each volume lacks HasWorked.
type codeRecords []codeRecord

// find returns the record with the highest revision among those that have one of the volumes and this value of HasWorked, or nil.
func (all codeRecords) find(volumes []string, hasWorked bool) (found *codeRecord) {
	for i := range all {
		r := &all[i]
		if r.HasWorked == hasWorked && (found == nil || r.Revision > found.Revision) && slices.ContainsFunc(volumes, r.hasVolume) {
			found = r
		}
	}
	return found
}

func (r *codeRecord) hasVolume(volume string) bool {
	_, found := slices.BinarySearch(r.Volumes, volume)
	return found
}

// tried returns the record of the code that has run on the volumes and has not worked yet, or nil.
func (all codeRecords) tried(volumes ...string) *codeRecord { return all.find(volumes, false) }

// worked returns the record of the last code that has worked on the volumes, or nil.
func (all codeRecords) worked(volumes ...string) *codeRecord { return all.find(volumes, true) }

// latest returns the record of the last code that has run on the volumes, or nil.
func (all codeRecords) latest(volumes ...string) *codeRecord {
	if r := all.tried(volumes...); r != nil {
		return r
	}
	return all.worked(volumes...)
}

// with returns the records after adding added. It joins an existing record if only their volumes differ.
func (all codeRecords) with(added codeRecord) codeRecords {
	i := slices.IndexFunc(all, func(r codeRecord) bool {
		return r.Revision == added.Revision && r.HasWorked == added.HasWorked && equalJSON(r.Program, added.Program)
	})
	if i < 0 {
		i, all = len(all), append(slices.Clip(all), codeRecord{added.Revision, added.Program, added.HasWorked, nil})
	}
	volumes := slices.Concat(all[i].Volumes, added.Volumes)
	slices.Sort(volumes)
	all = slices.Clone(all)
	all[i].Volumes = slices.Compact(volumes)
	return all
}

// without returns the records after removing each volume from the records for which isDropped is true.
func (all codeRecords) without(isDropped func(r *codeRecord, volume string) bool) (rest codeRecords) {
	for i, r := range all {
		drops := func(volume string) bool { return isDropped(&all[i], volume) }
		if slices.ContainsFunc(r.Volumes, drops) {
			r.Volumes = slices.DeleteFunc(slices.Clone(r.Volumes), drops)
		}
		if len(r.Volumes) > 0 {
			rest = append(rest, r)
		}
	}
	return rest
}

// withoutTried returns the records after forgetting the code that has not worked on the volumes.
func (all codeRecords) withoutTried(volumes []string) codeRecords {
	return all.without(func(r *codeRecord, volume string) bool { return !r.HasWorked && slices.Contains(volumes, volume) })
}

// upTo returns the records of a revision and of all earlier revisions.
func (all codeRecords) upTo(revision int) codeRecords {
	return all.without(func(r *codeRecord, _ string) bool { return r.Revision > revision })
}

// neededBy returns the records that matter once the tree has the spec with these owners.
func (all codeRecords) neededBy(owners volumeOwners) codeRecords {
	return all.without(func(r *codeRecord, volume string) bool {
		p := owners.of(volume).program
		return p == nil || r.HasWorked && (r != all.worked(volume) || sameCode(r.Program, p))
	})
}

// sameCode reports whether two programs differ only in settings. Code is the image and the shipped files. Without an image,
// the command is code too, because it may be all that tells one version from another.
func sameCode(a, b *tree.Program) bool {
	sameContent := func(x, y tree.Files) bool { return x.Digest == y.Digest }
	switch {
	case !slices.EqualFunc(listCodeFolders(a), listCodeFolders(b), sameContent):
		return false
	case a.Container != nil && b.Container != nil:
		return true
	}
	return slices.Equal(a.Argv, b.Argv) && a.Dir == b.Dir && equalJSON(a.BeforeStart, b.BeforeStart)
}

// listCodeFolders returns the shipped folders of a program without the first content of its volumes, which an existing volume never gets.
func listCodeFolders(p *tree.Program) []tree.Files {
	if p.Container == nil || len(p.Container.FirstContent) == 0 {
		return p.ShippedFolders()
	}
	c := *p.Container
	c.FirstContent = slices.DeleteFunc(slices.Clone(c.FirstContent), func(m tree.Mount) bool { return !slices.Contains(c.Scratch, m.Path) })
	return (&tree.Program{Container: &c}).ShippedFolders()
}

// listOwnVolumes returns the full names of the volumes that the worker at path owns while it has the program p, which may be nil.
func listOwnVolumes(s *tree.Spec, p *tree.Program, path, instance string) (names []string) {
	var owners volumeOwners
	for i := 0; p != nil && i < len(p.Volumes); i++ {
		v := p.Volumes[i]
		if v.Shared && !v.ReadOnly && instance == "" && owners == nil { // only this case needs a walk through the spec
			owners = ownersOf(s)
		}
		if !v.Shared || !v.ReadOnly && owners[v.Name].path == path {
			names = append(names, v.FullName(s.Name, instance))
		}
	}
	return names
}

// ownVolumes returns the full names of the volumes that the worker n owns.
func (up *updates) ownVolumes(n *node) []string {
	if !n.hasVolumes() || n.parent == nil {
		return nil
	}
	return listOwnVolumes(&up.nodes.spec, n.spec.Program, n.path, n.instanceName())
}

// volumeOwner is the child of a spec that owns a volume.
type volumeOwner struct {
	path    string
	program *tree.Program
}

// volumeOwners has the owners of the volumes of a spec, by Volume.Name.
type volumeOwners map[string]volumeOwner

// ownersOf finds the owners of the volumes of s. A volume that is not shared belongs to the worker that has it. A shared volume
// belongs to the only worker that may write to it, so it has no owner if a child with instances may write to it.
func ownersOf(s *tree.Spec) volumeOwners {
	owners := make(volumeOwners)
	s.EachWorker(func(path string, c *tree.ChildSpec) {
		for _, v := range c.Program.Volumes {
			switch other, hasWriter := owners[v.Name]; {
			case v.Shared && v.ReadOnly:
			case v.Shared && (c.Many() || hasWriter && other.path != path):
				owners[v.Name] = volumeOwner{}
			default:
				owners[v.Name] = volumeOwner{path, c.Program}
			}
		}
	})
	return owners
}

// of returns the owner of the volume with a full name, or the zero value.
func (owners volumeOwners) of(volume string) volumeOwner {
	_, name, _ := strings.Cut(volume, "/")
	name, _, _ = strings.Cut(name, "/")
	return owners[name]
}
