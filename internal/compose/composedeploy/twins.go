package composedeploy

import (
	"slices"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/treeinfo/twins"
	"github.com/selfware/selfware/tree"
)

// adviseOnTwins returns a sentence for each set of twins that an update may stop together, unless that was so in the previous
// revision too.
func (p *Project) adviseOnTwins(previous tree.Spec) (notes []string) {
	if !updatesTogether(p.Tree) {
		return nil
	}
	var named []string
	for _, c := range p.Tree.Children {
		ids := p.listTwins(p.Tree, c)
		if len(ids) == 0 || slices.Contains(named, c.ID) {
			continue
		}
		named = append(append(named, c.ID), ids...)
		at := slices.IndexFunc(previous.Children, func(old tree.ChildSpec) bool { return old.ID == c.ID })
		if at >= 0 && updatesTogether(previous) && isSubset(ids, p.listTwins(previous, previous.Children[at])) {
			continue
		}
		notes = append(notes, textutil.AndList(slices.Insert(ids, 0, c.ID))+" have the same image, and an update may stop them together. "+
			"If they are copies of each other, put `x-selfware: {update: {per_child: false}}` at the top of the file.")
	}
	return notes
}

func updatesTogether(s tree.Spec) bool { return s.Update != nil && s.Update.PerChild }

func isSubset(part, whole []string) bool {
	return !slices.ContainsFunc(part, func(id string) bool { return !slices.Contains(whole, id) })
}

// listTwins returns the ids of the services in a revision that may be copies of c.
func (p *Project) listTwins(revision tree.Spec, c tree.ChildSpec) (ids []string) {
	if !p.isSingleWithData(c) {
		return nil
	}
	for _, other := range revision.Children {
		if other.ID == c.ID || !p.isSingleWithData(other) || shareVolume(c.Program, other.Program) {
			continue
		}
		if twins.HaveSameImage(c.Program, other.Program) || p.areBuiltAlike(c.ID, other.ID) {
			ids = append(ids, other.ID)
		}
	}
	return ids
}

// isSingleWithData reports whether c is a service with one process that writes to a volume.
func (p *Project) isSingleWithData(c tree.ChildSpec) bool {
	if c.Program == nil || c.Many() || c.Job != nil || p.IsMigration(c.ID) {
		return false
	}
	return slices.ContainsFunc(c.Program.Volumes, func(v tree.Volume) bool { return !v.ReadOnly })
}

func shareVolume(a, b *tree.Program) bool {
	return slices.ContainsFunc(a.Volumes, func(own tree.Volume) bool {
		return slices.ContainsFunc(b.Volumes, func(other tree.Volume) bool { return own.Name == other.Name })
	})
}

// areBuiltAlike compares the settings of two builds, because the project's tree lacks the content of its images.
func (p *Project) areBuiltAlike(first, second string) bool {
	a, b := p.Services[first], p.Services[second]
	if a == nil || b == nil || !a.HasBuild || !b.HasBuild {
		return false
	}
	return p.hashSettings(Build{Service: a}, nil) == p.hashSettings(Build{Service: b}, nil)
}
