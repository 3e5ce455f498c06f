package api

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// keptNodeOf returns the id of the lost node on which a worker's run is kept until the worker changes, or "". No change
// ends the run of a migration, and a new program ends no run of a job.
func keptNodeOf(v fsm.View, path string) string {
	t := v.Tree(tree.TreeName(path))
	if t == nil {
		return ""
	}
	if c, found := t.Find(path); found && c.IsKept() && c.Spec().Job == nil && !slices.Contains(t.RunningMigrations(), c) {
		return c.Node()
	}
	return ""
}

// keptRunNotes warns of each kept run that a file will end.
func keptRunNotes(v fsm.View, next *tree.Spec) (notes []string) {
	runs := slices.DeleteFunc(v.KeptRuns(), func(run tree.Backend) bool {
		return tree.TreeName(run.Path) != next.Name || keptNodeOf(v, run.Path) == ""
	})
	if len(runs) == 0 {
		return nil
	}
	t, names := v.Tree(next.Name), nodeNamesOf(v)
	changes := spec.Diff(new(t.Spec()), next)
	for _, run := range runs {
		c, _ := t.Find(run.Path)
		if slices.ContainsFunc(changes, func(change spec.Change) bool { return endsRun(change, c, next) }) {
			notes = append(notes, "warning: this will "+textutil.EndKeptRun(run.Path, names.nameOf(run.Node)))
		}
	}
	return notes
}

// endsRun reports whether one of the changes that lead to next ends the run of a worker.
func endsRun(change spec.Change, c core.Inspected, next *tree.Spec) bool {
	if !strings.HasPrefix(c.Path()+"/", change.Path+"/") {
		return false
	}
	switch change.Effect {
	case spec.Restarts, spec.InTurn:
		return c.Paused() == nil
	case spec.Stops, spec.Reshapes, spec.Scheduled:
		return true
	case spec.Shrinks:
		if after, err := core.NewTree(*next); err == nil {
			_, stays := after.Find(c.Path())
			return !stays
		}
	}
	return false
}
