package await

import (
	"context"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/tree"
)

// FetchMigrations returns Change.Migrations for files that are about to be applied. A first deploy has none: all its workers
// are new, so that says nothing about them.
func FetchMigrations(ctx context.Context, cl *client.Client, files []tree.Spec) (migrations []show.Migration, _ error) {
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
		migrations = append(migrations, chooseMigrations(file, paths, before.Children)...)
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

// chooseMigrations returns those of the paths that are new, or whose last runs have finished or failed. A worker that has failed
// is treated like a new one, since the file may fix a migration as well as a service.
func chooseMigrations(file tree.Spec, paths []string, before []apitype.ChildStatus) (migrations []show.Migration) {
	deadline := longestStepOf(file)
	for _, path := range paths {
		switch i := slices.IndexFunc(before, func(ch apitype.ChildStatus) bool { return ch.Path == path }); {
		case i < 0 || before[i].Status == "failed":
			migrations = append(migrations, show.Migration{Path: path, Deadline: deadline})
		case before[i].Status == "finished":
			migrations = append(migrations, show.Migration{Path: path, Deadline: deadline, HasFinishedBefore: true})
		}
	}
	return migrations
}
