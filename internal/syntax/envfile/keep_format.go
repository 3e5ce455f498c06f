package envfile

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// KeepFormats gives each worker of s without env_format the format that it has in the running revision, which may be nil. So
// a file without that key neither restarts the worker nor changes its variables. A worker with a new path is compared with a
// removed worker that has the same env files.
func KeepFormats(s, running *tree.Spec) {
	if running == nil {
		return
	}
	before := make(map[string]*tree.Program)
	running.EachProgram(func(path string, p *tree.Program) { before[path] = p })
	removed := maps.Clone(before)
	s.EachProgram(func(path string, _ *tree.Program) { delete(removed, path) })
	removedPaths := slices.Sorted(maps.Keys(removed))
	s.EachProgram(func(path string, p *tree.Program) {
		if !p.EitherEnvFormat {
			return
		}
		hasSameFiles := func(other string) bool { return slices.Equal(removed[other].EnvFiles(), p.EnvFiles()) }
		old := before[path]
		if old == nil {
			if i := slices.IndexFunc(removedPaths, hasSameFiles); i >= 0 {
				old = removed[removedPaths[i]]
			}
		}
		if old != nil && len(old.EnvFiles()) > 0 {
			p.EitherEnvFormat, p.ComposeEnv = old.EitherEnvFormat, old.ComposeEnv
		}
	})
}

// ListWithoutFormat returns the paths of the workers that have Program.EitherEnvFormat.
func ListWithoutFormat(s *tree.Spec) (paths []string) {
	s.EachProgram(func(path string, p *tree.Program) {
		if p.EitherEnvFormat {
			paths = append(paths, path)
		}
	})
	return paths
}
