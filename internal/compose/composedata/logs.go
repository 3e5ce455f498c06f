package composedata

import (
	"maps"
	"path"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file finds the log folders inside shipped code. Compose keeps their files. Here they are Scratch, because a volume
// would tie replicas to one node, so the user must confirm that.

var isLogName = matcher(`^logs?$`)

// isLogFolder reports whether the project shows that a program writes logs to dir. Most projects that get the folder log
// do not.
func (pl *planner) isLogFolder(dir string, skeleton []string) bool {
	ignoresLogsIn := func(dir string) bool { return pl.ignored.matches(filepath.Join(dir, "new.log"), false) }
	isIgnored := pl.ignored.matches(dir, true) || pl.ignored.matchesContent(dir) || ignoresLogsIn(dir) && !ignoresLogsIn(filepath.Dir(dir))
	return isLogName(filepath.Base(dir)) && (isIgnored || len(skeleton) > 0 || hasEntries(dir))
}

// listNewLogFolders returns Plan.NewLogFolders. mounts and running are by the names of services.
func (pl *planner) listNewLogFolders(mounts map[string][]Mount, running map[string]*tree.Program) []string {
	isWritten, isConfirmed := make(map[string]bool), make(map[string]bool)
	for _, service := range pl.project.Services {
		own := mounts[service.Name]
		for _, m := range own {
			if m.source == nil || !m.source.hasLogs || m.IsReadOnly {
				continue
			}
			isChosen := false
			for v := range service.Settings.Get("x-selfware").All() { // it may have scratch, volumes or mounts for the path
				isChosen = isChosen || v.Text == m.Target || v.Key == m.Target
			}
			isWritten[m.Source] = isWritten[m.Source] || !isChosen
			isConfirmed[m.Source] = isConfirmed[m.Source] || emptiesFolder(running[service.Name], m, own)
		}
	}
	maps.DeleteFunc(isWritten, func(dir string, isWritten bool) bool { return !isWritten || isConfirmed[dir] })
	return slices.Sorted(maps.Keys(isWritten))
}

// emptiesFolder reports whether a program, which may be nil, has the folder of m as scratch. The code around that folder may
// have had another path. mounts has all mounts of the service.
func emptiesFolder(p *tree.Program, m Mount, mounts []Mount) bool {
	if p == nil || p.Container == nil {
		return false
	}
	return slices.ContainsFunc(p.Container.Scratch, func(target string) bool {
		hasMoved := !slices.ContainsFunc(mounts, func(other Mount) bool { return other.Target == target })
		return target == m.Target || hasMoved && path.Base(target) == path.Base(m.Target)
	})
}
