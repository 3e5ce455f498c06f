package composedata

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/remote/gitindex"
	"github.com/selfware/selfware/tree"
)

// This file has the rules by which every checkout of a commit gets the same plan.

const withoutRepository = "a service may write to it, and the project has no git repository"

// isCommitted reports whether git tracks a file, or any file in a folder. Without a repository, every file that .gitignore
// does not match counts, as in an archive of a commit.
func (pl *planner) isCommitted(name string) bool {
	if pl.hasRepository || !pl.isRepeatable {
		return pl.git.TracksAny(name)
	}
	info, err := os.Lstat(name)
	if err != nil || gitindex.IsPlaceholder(info.Name()) || pl.ignored.matches(name, info.IsDir()) {
		return false
	}
	if !info.IsDir() {
		return true
	}
	entries, _ := os.ReadDir(name)
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		isLeftOver := isScratchName(info.Name()) && !e.IsDir() && isToolFile(e.Name())
		return !isLeftOver && pl.isCommitted(filepath.Join(name, e.Name()))
	})
}

// mayBeCommitted reports whether only the missing repository could tell if the files of s are code or data.
func (pl *planner) mayBeCommitted(s *source) bool {
	return pl.isRepeatable && !pl.hasRepository && pl.belongsToProject(s) && pl.isCommitted(s.key)
}

// askForKind records an error that asks the user to choose the kind of s.
func (pl *planner) askForKind(s *source, why string) {
	s.chooseKind(Data, why)
	pl.addRefusal(fmt.Errorf("cannot tell whether %q is code or data: %s; add `%s: {%[1]q: shipped}` to upload a read-only copy "+
		"with each deploy, or write `data` in place of `shipped` for a volume", pl.formatPath(s), why, Extension))
}

// formatPath returns the path of s as a Compose file would name it.
func (pl *planner) formatPath(s *source) string {
	name, _ := filepath.Rel(pl.dir, s.path) // both are absolute
	if name != "." && filepath.IsLocal(name) {
		return "./" + name
	}
	return name
}

// keepRunningMounts gives the paths that a service mounts the kinds that they have in its running program, which may be nil.
func (pl *planner) keepRunningMounts(service string, running *tree.Program) {
	if running == nil || running.Container == nil {
		return
	}
	for _, v := range running.Volumes {
		pl.keepVolume(pl.findInnermostUse(service, v.Path), v, running)
	}
	for _, m := range running.Container.Mounts {
		switch u := pl.findInnermostUse(service, m.Path); {
		case u == nil || u.Target != m.Path || !u.IsBind || u.source.kind != Other:
		case m.Host == u.Source:
			u.source.chooseKind(Host, "the running tree has it so")
		case m.Host == "" && pl.belongsToProject(u.source):
			u.source.chooseKind(Shipped, "the running tree has it so")
		}
	}
}

// findInnermostUse returns the mount of a service that shows a path in its container. It returns nil if there is none, or if
// that mount has no source.
func (pl *planner) findInnermostUse(service, target string) (found *use) {
	for _, u := range pl.uses[service] {
		if paths.IsWithin(target, u.Target) && (found == nil || len(u.Target) > len(found.Target)) {
			found = u
		}
	}
	if found == nil || found.source == nil {
		return nil
	}
	return found
}

// keepVolume keeps the volume v of a running program for the path that the mount u, which may be nil, has there.
func (pl *planner) keepVolume(u *use, v tree.Volume, running *tree.Program) {
	switch {
	case u == nil:
		return
	case !u.IsBind:
		if u.Source == "" && u.Target == v.Path {
			pl.keptNames[u.source] = v.Name
		}
		return
	}
	key := u.source.key + v.Path[len(u.Target):]
	mayBeFile := v.Subfolder == filepath.Base(key) && pl.sources[key] != nil && !pl.isInsideMount(key)
	if mayBeFile && !isPresent(key) { // its name need not look like a file name
		pl.sources[key].isFile = true
	}
	isWhole := v.Subfolder == "" || mayBeFile && pl.sources[key].isFile
	if !isWhole || pl.mountsNamedVolume(v.Name) || u.IsReadOnly && (key != u.source.key || hasEntries(key)) {
		return
	}
	s := pl.sourceInside(u.source, key)
	pl.keptNames[s] = v.Name
	if s.kind != Other {
		return
	}
	s.chooseKind(Data, "the running tree has it so")
	s.isImplied = s != u.source
	s.takesAll = !s.isImplied && !pl.git.TracksAny(key) && !pl.isSourceFolder(s)
	if pl.isSourceFolder(s) || !isDataName(filepath.Base(key)) && !slices.ContainsFunc(s.uses, (*use).hasDataTarget) {
		pl.shipCodeOverVolume(s, v.Path, running)
	}
}

// isInsideMount reports whether a service may write to a folder around a path.
func (pl *planner) isInsideMount(key string) bool {
	return pl.findEnclosing(key, (*source).hasWriter) != nil
}

// shipCodeOverVolume ships what git tracks in s, which stays a volume because a running program has a volume at target.
func (pl *planner) shipCodeOverVolume(s *source, target string, running *tree.Program) {
	entries, _ := os.ReadDir(s.key)
	for _, e := range entries {
		isShipped := slices.ContainsFunc(running.Container.Mounts, func(m tree.Mount) bool { return m.Path == path.Join(target, e.Name()) })
		isCode := pl.git.TracksAny(filepath.Join(s.key, e.Name())) && !gitindex.IsDatabaseName(e.Name()) && e.Type()&fs.ModeSymlink == 0
		if isCode || isShipped && !pl.hasRepository {
			s.tracked = append(s.tracked, e.Name())
		}
	}
	if len(s.tracked) > maxTrackedMounts || len(s.tracked) == 0 && pl.isSourceFolder(s) {
		pl.askForKind(s, "it has the project's code, but is a volume in the running tree")
	}
}

// mountsNamedVolume reports whether a service mounts a volume of Docker by this name.
func (pl *planner) mountsNamedVolume(name string) bool {
	for _, uses := range pl.uses {
		if slices.ContainsFunc(uses, func(u *use) bool { return !u.IsBind && u.Source == name }) {
			return true
		}
	}
	return false
}
