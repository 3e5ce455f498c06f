package apply

import (
	"errors"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/risk"
)

// This file finds the volumes that a deploy would serve empty, although another cluster has left backups of them. The leader does
// that too, but only after the command has set the secrets that restart services. It is not part of riskReview, because a repository
// can only be read once the deploy has set the secrets of its backups.

// searchEmptyVolumes asks the repositories of the volumes that the trees begin to serve.
func searchEmptyVolumes(c *cli.Context, cl *client.Client, texts []string) (risks risk.List, _ error) {
	files := treefile.ParseAll(texts)
	if !slices.ContainsFunc(files, risk.ServesData) {
		return nil, nil
	}
	for i, next := range files {
		if len(risk.ListNewlyServedVolumes(risk.Comparison{Next: next})) == 0 { // spares most deploys a request
			continue
		}
		running, err := treefile.FetchRunning(c.Context, cl, next.Name)
		if err != nil {
			return nil, err
		}
		volumes := risk.ListNewlyServedVolumes(risk.Comparison{Running: running, Next: next})
		if len(volumes) == 0 {
			continue
		}
		list, err := fetchEarlierBackups(c, cl, texts[i])
		if err != nil {
			return nil, err
		}
		risks = append(risks, risk.ListEmptyVolumes(next.Name, volumes, list)...)
	}
	return risks, nil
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
