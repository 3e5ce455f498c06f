package composedata

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/tree"
)

// shipCodeOverChosenFolders keeps the tracked files visible in the folders that Extension makes writable.
// It returns Plan.Hidden and Plan.Covering.
func (pl *planner) shipCodeOverChosenFolders(running map[string]*tree.Program) (hidden, covering []string) {
	for _, v := range pl.project.Other.Get(Extension).Items {
		s := pl.sources[resolveLinks(v.PathOf(v.Key))]
		if !pl.isRepeatable || s.kind != Data && s.kind != Scratch || slices.ContainsFunc(s.uses, (*use).hasDataTarget) {
			continue
		}
		code := pl.listCode(s)
		switch isWritable, hasCode := pl.findInRunningTree(s, code, running); {
		case len(code) == 0, isWritable && !hasCode && !pl.git.tracksAny(s.key):
		case len(code) > maxTrackedMounts && hasCode:
			pl.doubts = append(pl.doubts, fmt.Errorf("%s (line %d): %q has more than %d tracked entries; move some of them into a subfolder", Extension, v.Line, v.Key, maxTrackedMounts))
		case len(code) > maxTrackedMounts, !hasCode && (isWritable || !pl.git.tracksAny(s.key)):
			// A running service may have changed its copies of the files. Without git, the files may be data.
			hidden = append(hidden, filepath.Join(s.path, code[0]))
		default:
			s.tracked, s.takesAll = code, false
			if s.kind == Data && !hasCode {
				covering = append(covering, s.path)
			}
		}
	}
	return hidden, covering
}

// listCode returns the names of the committed entries of s that can be shipped, and for which Extension has not chosen.
func (pl *planner) listCode(s *source) (names []string) {
	private := slices.Clone(pl.project.EnvFiles)
	for _, name := range append([]string{".env"}, pl.project.Files...) {
		private = append(private, filepath.Join(pl.dir, name))
	}
	for _, secret := range pl.project.Other.Get("secrets").Items {
		private = append(private, secret.Get("file").PathOf(secret.Get("file").Text))
	}
	entries, _ := os.ReadDir(s.key)
	for _, e := range entries {
		key := filepath.Join(s.key, e.Name())
		isChosen := pl.sources[key] != nil && pl.sources[key].kind != Other
		canBeShipped := e.Type()&fs.ModeSymlink == 0 && tree.ValidMountFile(e.Name()) && !isDatabaseName(e.Name())
		if !isChosen && canBeShipped && pl.isCommitted(key) && !slices.ContainsFunc(private, func(name string) bool { return resolveLinks(name) == key }) {
			names = append(names, e.Name())
		}
	}
	return names
}

// findInRunningTree reports whether a running program has a volume or a scratch folder for s, and whether any of the entries
// in code is shipped on top of that.
func (pl *planner) findInRunningTree(s *source, code []string, running map[string]*tree.Program) (isWritable, hasCode bool) {
	for service, p := range running {
		for _, u := range pl.uses[service] {
			if p.Container == nil || u.source == nil || !IsWithin(s.key, u.source.key) {
				continue
			}
			target := u.Target + s.key[len(u.source.key):]
			if slices.Contains(p.Container.Scratch, target) || slices.ContainsFunc(p.Volumes, func(v tree.Volume) bool { return v.Path == target }) {
				isWritable = true
				hasCode = hasCode || slices.ContainsFunc(p.Container.Mounts, func(m tree.Mount) bool {
					return path.Dir(m.Path) == target && slices.Contains(code, path.Base(m.Path)) && !slices.Contains(pl.listTargets(u.service), m.Path)
				})
			}
		}
	}
	return isWritable, hasCode
}
