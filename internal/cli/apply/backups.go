package apply

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// earlierBackupsTimeout is how long apply --wait waits for the repositories of new volumes, after the children have started.
const earlierBackupsTimeout = 5 * time.Second

// reportEarlierBackups warns of the new volumes of some trees whose repositories have, or may have, the data of earlier
// volumes. files has the texts of the trees.
func reportEarlierBackups(c *cli.Context, cl *client.Client, trees, files []string) {
	if !slices.ContainsFunc(files, func(text string) bool { return strings.Contains(text, "backup") }) {
		return
	}
	problems, err := awaitEarlierBackups(c.Context, cl, trees)
	if err != nil && len(problems) == 0 && c.Context.Err() == nil {
		fmt.Fprintln(c.App.ErrWriter, "warning: could not ask whether a new volume has earlier backups; see: selfware-node status")
	}
	for _, p := range problems {
		fmt.Fprintln(c.App.ErrWriter, show.Clean("warning: "+textutil.JoinClauses(p.Headline, p.Cause)))
		for _, remedy := range p.Remedies {
			fmt.Fprintln(c.App.ErrWriter, "  "+show.Clean(remedy.Text+": "+remedy.Command))
		}
	}
}

// awaitEarlierBackups returns the problems about earlier backups, once each repository has answered or the time is over.
func awaitEarlierBackups(ctx context.Context, cl *client.Client, trees []string) (problems []view.Problem, err error) {
	ctx, cancel := context.WithTimeout(ctx, earlierBackupsTimeout)
	defer cancel()
	defer progress.Begin(ctx, "the repositories of new volumes").End()
	isPending := func(p view.Problem) bool { return p.Kind == view.RepositoryUnread && p.Cause == "" }
	for {
		overview, err := cl.Problems(ctx)
		if err != nil {
			return problems, err
		}
		problems = slices.DeleteFunc(overview.Problems, func(p view.Problem) bool {
			return p.Kind != view.EarlierBackup && p.Kind != view.RepositoryUnread || !slices.Contains(trees, tree.TreeName(p.Path))
		})
		if !slices.ContainsFunc(problems, isPending) || !wait.Sleep(ctx, await.PollInterval) {
			return problems, nil
		}
	}
}
