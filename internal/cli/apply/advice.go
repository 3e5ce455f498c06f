package apply

import (
	"context"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// deployedTrees has the revisions that were running before a deploy, by the name of the tree. The deploy does not repeat the
// advice that their own deploys have given.
type deployedTrees map[string]tree.Spec

// fetchDeployedTrees leaves out a tree that cannot be read or is not running, because its deploy may have failed before it gave
// any advice.
func fetchDeployedTrees(ctx context.Context, cl *client.Client, names []string) deployedTrees {
	ctx, cancel := context.WithTimeout(ctx, connect.PreviewTimeout)
	defer cancel()
	deployed := make(deployedTrees)
	for _, name := range names {
		if status, err := cl.Tree(ctx, name); err != nil || status.Status != tree.TreeRunning {
			continue
		}
		if running, err := treefile.FetchRunning(ctx, cl, name); err == nil {
			deployed[name] = running
		}
	}
	return deployed
}

// repeatsBackupAdvice reports whether all volumes of the files that have no backup had no backup before either.
func (d deployedTrees) repeatsBackupAdvice(files []tree.Spec) bool {
	for _, next := range files {
		previous := d[next.Name]
		previousBackups := previous.BackupsByVolume()
		for volume, backup := range next.BackupsByVolume() {
			previousBackup, existed := previousBackups[volume]
			if backup == nil && (!existed || previousBackup != nil) {
				return false
			}
		}
	}
	return true
}

// isChanged reports whether a deploy with these plans changes a child. Without a plan or a running revision, it may change any.
func (d deployedTrees) isChanged(child string, plans []apitype.Plan) bool {
	if _, wasRunning := d[tree.TreeName(child)]; !wasRunning || len(plans) == 0 {
		return true
	}
	return slices.ContainsFunc(plans, func(p apitype.Plan) bool {
		return slices.ContainsFunc(p.Changes, func(ch spec.Change) bool { return ch.Path == child })
	})
}

// listNewLinks returns the links of the URLs that the trees did not serve before, without redirects.
func (d deployedTrees) listNewLinks(urls []apitype.URL) (links []string) {
	for _, u := range urls {
		previous := d[tree.TreeName(u.Path)]
		wasServed := slices.ContainsFunc(previous.Routes(), func(r site.Route) bool { return r.URL.String() == u.URL })
		switch {
		case wasServed || u.RedirectTo != "":
		case show.IsLinkOfPool(u.Link):
			links = append(links, show.ReadableLink(u.Link)+" for one of the names")
		default:
			links = append(links, u.Link)
		}
	}
	return links
}
