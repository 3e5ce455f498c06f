package expand

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file fills in $(SELFWARE_INSTANCE), which is the only variable that a path can have. The name of an instance is a valid
// id, so it cannot lead out of its folder.

// rewritePaths returns a copy of p in which each path that may have the variable is replaced by the result of f.
func rewritePaths(p tree.Program, f func(path string) string) *tree.Program {
	all := func(paths []string) []string {
		paths = slices.Clone(paths)
		for i := range paths {
			paths[i] = f(paths[i])
		}
		return paths
	}
	p.Dir, p.PIDFile, p.EnvFile = f(p.Dir), f(p.PIDFile), f(p.EnvFile)
	p.MoreEnvFiles, p.WatchFiles = all(p.MoreEnvFiles), all(p.WatchFiles)
	if p.Writes != nil {
		p.Writes = &tree.Only{List: all(p.Writes.List)}
	}
	if p.Log != nil {
		p.Log = new(*p.Log)
		p.Log.File = f(p.Log.File)
	}
	p.Volumes = slices.Clone(p.Volumes)
	for i := range p.Volumes {
		p.Volumes[i].Subfolder = f(p.Volumes[i].Subfolder)
	}
	if p.Container != nil {
		p.Container = new(*p.Container)
		p.Container.Mounts = slices.Clone(p.Container.Mounts)
		for i := range p.Container.Mounts {
			p.Container.Mounts[i].Host = f(p.Container.Mounts[i].Host)
		}
	}
	return &p
}

// HasInstance reports whether a text has $(SELFWARE_INSTANCE) without an escape.
func HasInstance(text string) bool { return slices.Contains(Names(text), tree.EnvInstance) }

// ListInstancePaths returns the paths of p that have $(SELFWARE_INSTANCE), whether or not p fills it in.
func ListInstancePaths(p *tree.Program) (paths []string) {
	rewritePaths(*p, func(path string) string {
		if HasInstance(path) {
			paths = append(paths, path)
		}
		return path
	})
	return paths
}

// FillPaths returns p with the paths that one of its instances has. It returns p itself, which may be nil, if p lacks
// FillsInstance or if instance is empty.
func FillPaths(p *tree.Program, instance string) *tree.Program {
	if p == nil || !p.FillsInstance || instance == "" {
		return p
	}
	return rewritePaths(*p, func(path string) string {
		return replace(path, func(string) string { return instance })
	})
}

// EscapePaths returns p with its paths as a tree file must write them.
func EscapePaths(p *tree.Program) *tree.Program {
	if p.FillsInstance {
		return p
	}
	return rewritePaths(*p, func(path string) string { return strings.ReplaceAll(path, "$(", "$$(") })
}

// UnescapePaths reverses EscapePaths.
func UnescapePaths(p *tree.Program) *tree.Program {
	if p.FillsInstance {
		return p
	}
	return rewritePaths(*p, func(path string) string { return strings.ReplaceAll(path, "$$(", "$(") })
}
