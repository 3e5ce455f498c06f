package api

import (
	"fmt"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/wire/applynote"
	"github.com/selfware/selfware/tree"
)

// exclusiveJobNotes returns one note about the jobs that become exclusive with next, or nil if there are none. old is nil for a new
// tree.
func exclusiveJobNotes(old, next *tree.Spec, profile string) []applynote.Note {
	before := make(map[string]bool)
	if old != nil {
		for _, path := range listExclusiveJobs(old.Name, old.Children) {
			before[path] = true
		}
	}
	var paths []string
	for _, path := range listExclusiveJobs(next.Name, next.Children) {
		if !before[path] {
			paths = append(paths, path)
		}
	}
	if len(paths) == 0 {
		return nil
	}
	text := fmt.Sprintf("runs of %s will not overlap, so a run is stopped if its node is without a leader for %s; to keep it running while its node is cut off, set ",
		textutil.AndList(paths), textutil.Duration(decide.TimesOf(gossip.Profile(profile)).Soft))
	return []applynote.Note{{Code: applynote.ExclusiveJob, Text: text + "`exclusive: false`", ComposeText: text + "`exclusive: false` in `x-selfware`"}}
}

// listExclusiveJobs returns the paths of the jobs below parent that are exclusive by their own setting.
func listExclusiveJobs(parent string, children []tree.ChildSpec) (paths []string) {
	for _, c := range children {
		path := parent + "/" + c.ID
		if c.Job != nil && c.Exclusive {
			paths = append(paths, path)
		}
		paths = append(paths, listExclusiveJobs(path, c.Children)...)
	}
	return paths
}
