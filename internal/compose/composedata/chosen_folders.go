package composedata

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/remote/gitindex"
	"github.com/selfware/selfware/tree"
)

// planChosenFolders decides how services get the tracked files in the folders that Extension makes writable. It sets the
// fields of plan that warn about them.
func (pl *planner) planChosenFolders(plan *Plan, running map[string]*tree.Program) {
	for _, v := range pl.project.Other.Get(Extension).Items {
		if s := pl.sources[gitindex.ResolveLinks(v.PathOf(v.Key))]; pl.isRepeatable && (s.kind == Data || s.kind == Scratch) {
			pl.copyCodeIntoFolder(plan, s, running)
		}
	}
}

// copyCodeIntoFolder makes the tracked files the first content of s, except those that the running tree mounts on top.
func (pl *planner) copyCodeIntoFolder(plan *Plan, s *source, running map[string]*tree.Program) {
	code := pl.listCode(s)
	found := pl.findInRunningTree(s, code, running)
	switch hasDataTarget := slices.ContainsFunc(s.uses, (*use).hasDataTarget); {
	case slices.ContainsFunc(s.uses, (*use).holdsDatabase): // a new database may refuse a folder that is not empty
	case found.hasCode && !hasDataTarget:
		s.tracked = slices.DeleteFunc(slices.Clone(code), func(name string) bool { return !found.isCovered[name] })
		s.takesAll, s.hasFirstContent = false, len(s.tracked) < len(code)
		if s.kind == Data {
			for _, name := range s.tracked {
				plan.StillCovering = append(plan.StillCovering, filepath.Join(s.path, name))
			}
		}
	case pl.git.TracksAny(s.key), found.hasFirstContent:
		s.hasFirstContent = true
	case len(code) > 0 && !found.isWritable && !hasDataTarget: // without git, the files may be data
		plan.Hidden = append(plan.Hidden, filepath.Join(s.path, code[0]))
	}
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
		own := pl.sources[key]
		isChosen := own != nil && own.kind != Other && (own.kind != Data || own.root != s.root)
		canBeShipped := e.Type()&fs.ModeSymlink == 0 && tree.ValidMountFile(e.Name()) && !gitindex.IsDatabaseName(e.Name())
		if !isChosen && canBeShipped && pl.isCommitted(key) && !slices.ContainsFunc(private, func(name string) bool { return gitindex.ResolveLinks(name) == key }) {
			names = append(names, e.Name())
		}
	}
	return names
}

// runningFolder is what the programs of the running tree have for a folder.
type runningFolder struct {
	isWritable      bool // it is a volume or a scratch folder
	hasFirstContent bool
	// hasCode is true if a tracked entry is mounted on top, although the Compose file has no such mount.
	hasCode bool
	// isCovered has the tracked entries at which anything is mounted.
	isCovered map[string]bool
}

// findInRunningTree looks for s in the running programs. code is the result of listCode.
func (pl *planner) findInRunningTree(s *source, code []string, running map[string]*tree.Program) runningFolder {
	found := runningFolder{isCovered: make(map[string]bool)}
	for service, p := range running {
		for _, u := range pl.uses[service] {
			if u.source == nil || !paths.IsWithin(s.key, u.source.key) {
				continue
			}
			target := u.Target + s.key[len(u.source.key):]
			if !hasWritableFolder(p, target) {
				continue
			}
			found.isWritable = true
			found.hasFirstContent = found.hasFirstContent || HasMountAt(p.Container.FirstContent, target)
			for _, name := range code {
				inside := path.Join(target, name)
				isMounted := HasMountAt(p.Container.Mounts, inside)
				found.isCovered[name] = found.isCovered[name] || isMounted || hasWritableFolder(p, inside)
				found.hasCode = found.hasCode || isMounted && !slices.Contains(pl.listTargets(u.service), inside)
			}
		}
	}
	return found
}

// hasWritableFolder reports whether a program, which may be nil, has a volume or a scratch folder at a path in its container.
func hasWritableFolder(p *tree.Program, target string) bool {
	if p == nil || p.Container == nil {
		return false
	}
	return slices.Contains(p.Container.Scratch, target) ||
		slices.ContainsFunc(p.Volumes, func(v tree.Volume) bool { return v.Path == target })
}

// HasMountAt reports whether one of mounts has this path in the container.
func HasMountAt(mounts []tree.Mount, target string) bool {
	return slices.ContainsFunc(mounts, func(m tree.Mount) bool { return m.Path == target })
}
