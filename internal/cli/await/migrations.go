package await

import (
	"context"
	"slices"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/tree"
)

// FetchMigrations returns Change.Migrations for files that are about to be applied: the workers that have finished before. A new
// worker is never among them, because nothing tells it from a service.
func FetchMigrations(ctx context.Context, cl *client.Client, files []tree.Spec) (migrations []string, _ error) {
	for _, file := range files {
		paths := listPossibleMigrations(file)
		if len(paths) == 0 {
			continue
		}
		before, err := cl.Tree(ctx, file.Name)
		if connect.IsNotFound(err) {
			continue
		}
		if err != nil {
			return nil, err
		}
		for _, ch := range before.Children {
			if ch.Status == tree.PhaseFinished && slices.Contains(paths, ch.Path) {
				migrations = append(migrations, ch.Path)
			}
		}
	}
	return migrations, nil
}

// listPossibleMigrations returns the single workers that stay down after a normal exit, and show no sign of being a service.
func listPossibleMigrations(file tree.Spec) (paths []string) {
	file.EachProgram(func(path string, p *tree.Program) {
		c := treefile.FindChild(file, path)
		isSingle := !c.Many() && !c.IsNamedPool() && c.Job == nil
		if isSingle && c.RestartType != tree.Permanent && len(p.Ports) == 0 && p.Readiness == nil {
			paths = append(paths, path)
		}
	})
	return paths
}
