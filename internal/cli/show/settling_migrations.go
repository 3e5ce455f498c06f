package show

import (
	"fmt"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/tree"
)

// This file makes --wait wait for migrations that the update itself passes while they run.

// findRunningMigration returns the path of a migration that the change has started and that still runs, or "".
func (t *settlingTree) findRunningMigration() string {
	for _, path := range t.Migrations {
		if ch := t.workers[path]; ch.Status == tree.PhaseRunning && t.startedSinceChange(ch) {
			return path
		}
	}
	return ""
}

// checkMigrations reports whether a tree that is up and stable has no migration left to wait for.
func (t *settlingTree) checkMigrations(timedOut bool) (bool, error) {
	path := t.findRunningMigration()
	if path != "" && timedOut {
		return false, fmt.Errorf("%s is still running, so it is not known whether it succeeds; the rest of %s is up; %s\n`%s` shows its output",
			Clean(path), Clean(t.tree.Name), t.describeInstances(), cmdline.Format("logs", path))
	}
	return path == "", nil
}
