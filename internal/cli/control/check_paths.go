package control

import (
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// checkPaths returns an error if a path does not exist, or if a dry run of the operation is refused. A path
// below an earlier path gets no dry run, because the earlier operation changes what is allowed for it.
func checkPaths(c *cli.Context, cl *client.Client, verb string, paths []string) error {
	trees, earlier := make(map[string]apitype.TreeStatus), childpath.NewSet()
	for _, path := range paths {
		why, err := cl.Why(c.Context, path)
		if err != nil {
			return err
		}
		isCovered := earlier.Covers(path)
		earlier[path] = true
		if isCovered {
			continue
		}
		name := tree.TreeName(path)
		if _, isKnown := trees[name]; !isKnown {
			if trees[name], err = cl.Tree(c.Context, name); err != nil {
				return err
			}
		}
		if !mayBeRefused(trees[name], why.Child) {
			continue
		}
		_, err = cl.DryRun(c.Context, view.Action{Operation: verb, Target: path, Group: c.Bool("group")})
		if connect.IsRefused(err) { // other errors only mean that there is no dry run
			return err
		}
	}
	return nil
}

// mayBeRefused reports whether anything in t could make the cluster refuse a start, a stop or a restart of target. Only then
// is a dry run worth its cost, which is a copy of the whole state of the cluster.
func mayBeRefused(t apitype.TreeStatus, target apitype.ChildStatus) bool {
	// A tree that is being deleted, and a child that was removed from its tree, are stopping.
	isPausedOrStopping := func(ch apitype.ChildStatus) bool { return ch.Paused != nil || ch.Status == tree.PhaseStopping }
	if t.Paused != nil || slices.ContainsFunc(t.Children, isPausedOrStopping) {
		return true
	}
	if target.Path == t.Name {
		return false
	}
	isDown := func(ch apitype.ChildStatus) bool { return ch.Supervisor && ch.Status != tree.PhaseRunning }
	hasSupervisorDown := t.Status != tree.TreeRunning && t.Status != tree.TreeDegraded || slices.ContainsFunc(t.Children, isDown)
	// In a Compose project, a migration keeps running after it was removed.
	return hasSupervisorDown || target.Job != nil || t.Compose
}
