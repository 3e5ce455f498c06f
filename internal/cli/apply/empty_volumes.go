package apply

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/answers/risk"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
)

// This file stops a deploy that would serve an empty volume, although another cluster has left backups of that volume. It is
// not part of riskReview, because a repository can only be read once the deploy has set its secrets.

// confirmEmptyVolumes returns an error if the trees would serve such a volume, unless the user agrees. A repository that cannot
// be read may have such backups.
func confirmEmptyVolumes(c *cli.Context, cl *client.Client, texts []string) error {
	if c.Bool("yes") && !c.Bool("safe") {
		return nil
	}
	found, err := searchEarlierBackups(c, cl, texts)
	if err != nil || len(found.Backups)+len(found.Faults) == 0 {
		return err
	}
	fmt.Fprintln(c.App.ErrWriter, describeEarlierBackups(found))
	if console.ShouldPrompt(c) && !c.Bool("safe") {
		return console.Confirm(c, "Start with empty volumes?")
	}
	return errors.New("the deploy would serve empty volumes, so nothing was applied; to start empty, deploy once with --yes")
}

// searchEarlierBackups asks the repositories of the volumes that the trees begin to serve.
func searchEarlierBackups(c *cli.Context, cl *client.Client, texts []string) (found apitype.Backups, _ error) {
	files := treefile.ParseAll(texts)
	if !slices.ContainsFunc(files, risk.ServesData) {
		return found, nil
	}
	for i, next := range files {
		if len(risk.ListNewlyServedVolumes(risk.Comparison{Next: next})) == 0 { // spares most deploys a request
			continue
		}
		running, err := treefile.FetchRunning(c.Context, cl, next.Name)
		if err != nil {
			return found, err
		}
		volumes := risk.ListNewlyServedVolumes(risk.Comparison{Running: running, Next: next})
		if len(volumes) == 0 {
			continue
		}
		list, err := fetchEarlierBackups(c, cl, texts[i])
		if err != nil {
			return found, err
		}
		found.Faults = append(found.Faults, list.Faults...)
		for _, b := range list.Backups {
			if slices.ContainsFunc(volumes, func(name string) bool { return paths.IsWithin(b.Volume, name) }) {
				found.Backups = append(found.Backups, b)
			}
		}
	}
	return found, nil
}

// fetchEarlierBackups finds nothing if the caller has rights for one tree only. Such a caller cannot name a repository, so
// an administrator has deployed the tree before.
func fetchEarlierBackups(c *cli.Context, cl *client.Client, text string) (apitype.Backups, error) {
	defer progress.Begin(c.Context, "the repositories of new volumes").End()
	list, err := cl.SearchBackups(c.Context, text)
	if p, isAnswer := errors.AsType[*apitype.Problem](err); isAnswer && p.Code == apitype.CodeForbidden {
		return apitype.Backups{}, nil
	}
	return list, err
}

// describeEarlierBackups says what the search has found, and what to do next. It offers no backup, because this cluster may
// have made newer ones.
func describeEarlierBackups(found apitype.Backups) string {
	var lines, volumes []string
	for _, fault := range found.Faults {
		lines = append(lines, show.Clean("warning: it is not known whether a new volume has earlier backups: "+fault))
	}
	if len(found.Faults) > 0 {
		lines = append(lines, "Check the repository's address and password, and apply this file again.")
	}
	for _, b := range found.Backups {
		if name := strings.Join(strings.Split(b.Volume, "/")[:2], "/"); !slices.Contains(volumes, name) {
			volumes = append(volumes, name)
		}
	}
	if len(volumes) > 0 {
		lines = append(lines,
			show.Clean("warning: "+textutil.AndList(volumes)+" would start empty, but the repository has backups from another cluster. To restore them:"),
			"  1. Apply only the children that have `backup`, without URLs and published ports, unless you have done that already.",
			"     In a Compose file, give the other services `profiles: [later]`.",
			"  2. Run `"+cmdline.Format("volumes backups")+"`, and give the name of a backup to `"+cmdline.Format("volumes restore")+"`.",
			"  3. Apply this file again.")
	}
	return strings.Join(lines, "\n")
}
