package core

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file has the records of the code that has run on each volume. kept_code.go says when they are written and used.
//
// A record names volumes, not workers. So it still applies to a worker that is renamed, or removed and added again.

// codeRecord says that a program has been started on some volumes that are not shared. The program has other code than the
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

// listOwnVolumes returns the full names of the volumes of a program that are not shared. p may be nil.
func listOwnVolumes(p *tree.Program, treeName, instance string) (names []string) {
	for i := 0; p != nil && i < len(p.Volumes); i++ {
		if v := p.Volumes[i]; !v.Shared {
			names = append(names, v.FullName(treeName, instance))
		}
	}
	return names
}

// ownVolumes returns the full names of the volumes of the worker n that are not shared.
func (n *node) ownVolumes() []string {
	if !n.hasVolumes() || n.parent == nil {
		return nil
	}
	return listOwnVolumes(n.spec.Program, tree.TreeName(n.path), n.instanceName())
}

// volumeOwner is the child of a spec that has a volume.
type volumeOwner struct {
	path    string
	program *tree.Program
}

// volumeOwners has the owner of each volume of a spec that is not shared, by Volume.Name.
type volumeOwners map[string]volumeOwner

func ownersOf(s *tree.Spec) volumeOwners {
	owners := make(volumeOwners)
	s.EachProgram(func(path string, p *tree.Program) {
		for _, v := range p.Volumes {
			if !v.Shared {
				owners[v.Name] = volumeOwner{path, p}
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
