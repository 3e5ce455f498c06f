package clusterbackup

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// Folder is a folder that a saved tree needs.
type Folder struct {
	Tree, Digest string
	// Current is false if only earlier revisions of the tree need the folder.
	Current bool
}

// Needs is what a saved state refers to but does not contain.
type Needs struct {
	// Folders are sorted by tree. The folders of a tree's current revision come first.
	Folders []Folder
	Volumes int
}

// NeedsOf returns what a sealed snapshot refers to.
func NeedsOf(sealed []byte) (needs Needs, err error) {
	state, err := apitype.OpenSnapshot(sealed)
	if err != nil {
		return needs, err
	}
	m := fsm.New()
	if err := m.Restore(state); err != nil {
		return needs, fmt.Errorf("cannot read the saved state: %w", err)
	}
	m.View(func(v fsm.View) {
		needs.Volumes = len(v.Volumes())
		for _, name := range v.TreeNames() {
			needs.Folders = append(needs.Folders, foldersOf(v.Tree(name))...)
		}
	})
	return needs, nil
}

func foldersOf(t *core.Tree) (all []Folder) {
	seen := make(map[string]bool)
	add := func(s *tree.Spec, current bool) {
		s.EachProgram(func(_ string, p *tree.Program) {
			for _, f := range p.ShippedFolders() {
				if !seen[f.Digest] {
					seen[f.Digest] = true
					all = append(all, Folder{t.Name(), f.Digest, current})
				}
			}
		})
	}
	add(new(t.Spec()), true)
	if base := t.RollbackSpec(); base != nil { // some children still run it
		add(base, true)
	}
	for _, kept := range t.KeptSpecs() {
		add(&kept, true)
	}
	for _, v := range slices.Backward(t.Versions()) {
		add(&v.Spec, false)
	}
	return all
}

// TreesOf returns the names of the trees of folders, which must be sorted by tree.
func TreesOf(folders []Folder) (names []string) {
	for _, f := range folders {
		names = append(names, f.Tree)
	}
	return slices.Compact(names)
}
