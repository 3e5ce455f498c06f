package show

import (
	"fmt"
	"time"

	"github.com/selfware/selfware/internal/base/cmdline"
)

// This file makes --wait wait for migrations that the update itself passes while they run.

// Migration is a worker that a change runs, and that may be meant to run only once.
type Migration struct {
	Path string
	// HasFinishedBefore is set if the worker's previous run has finished. Otherwise the worker is new, and may be a service.
	HasFinishedBefore bool
	// Deadline is how long a new worker gets to exit.
	Deadline time.Duration
}

// listRunningMigrations returns the tree's migrations that the change has started, and that still run.
func (t *settlingTree) listRunningMigrations() (running []Migration) {
	for _, m := range t.Migrations {
		if ch := t.workers[m.Path]; ch.Status == "running" && t.startedSinceChange(ch) {
			running = append(running, m)
		}
	}
	return running
}

// checkMigrations reports whether a tree that is up and stable has no migration left to wait for. A new worker that
// outlasts the wait is only named, because nothing tells it from a service.
func (t *settlingTree) checkMigrations(timedOut bool) (bool, error) {
	running := t.listRunningMigrations()
	for _, m := range running {
		switch {
		case m.HasFinishedBefore && timedOut:
			return false, fmt.Errorf("%s is still running, so it is not known whether it succeeds; the rest of %s is up\n`%s` shows its output",
				Clean(m.Path), Clean(t.tree.Name), cmdline.Format("logs", m.Path))
		case m.HasFinishedBefore:
			t.printOnce("%s has finished before, so this command waits for its exit", m.Path)
			return false, nil
		case !timedOut && time.Since(t.began) < m.Deadline:
			t.printOnce("%s may be a migration, so this command waits for its exit until the deadline; a service should always be restarted", m.Path)
			return false, nil
		}
	}
	for _, m := range running {
		t.printOnce("%s is still running, and counts as a service; if it is a migration, its result is not known yet", m.Path)
	}
	return true, nil
}

// printOnce prints a line about a worker, unless it has been printed before.
func (t *settlingTree) printOnce(format, path string) {
	if line := fmt.Sprintf(format, Clean(path)); !t.printedLines[line] {
		t.printedLines[line] = true
		fmt.Fprintln(t.W, "  "+line)
	}
}
