package apply

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/tree"
)

// certificateWait is how long apply --wait waits for the first certificate of a host.
const certificateWait = time.Minute

// awaitCertificates waits until each URL of the trees has a certificate or a failed order, and then prints the URLs. A missing
// certificate does not fail a deploy, because the cluster keeps trying, and a rollback would not help.
func awaitCertificates(c *cli.Context, cl *client.Client, trees []string, deployed deployedTrees, isChanged func(child string) bool) {
	ctx, cancel := context.WithTimeout(c.Context, certificateWait)
	defer cancel()
	var own []apitype.URL
	for ctx.Err() == nil {
		all, err := cl.URLs(ctx)
		if err != nil {
			break
		}
		own = slices.DeleteFunc(all.URLs, func(u apitype.URL) bool { return !slices.Contains(trees, tree.TreeName(u.Path)) })
		if !slices.ContainsFunc(own, isWaitingForCertificate) {
			break
		}
		wait.Sleep(ctx, 250*time.Millisecond)
	}
	if links := deployed.listNewLinks(own); len(links) > 0 {
		fmt.Fprintln(c.App.ErrWriter, show.Clean("note: a deploy does not prove that a new URL works, so open "+console.ShortList(links)))
	}
	show.DeployedURLs(c.App.Writer, c.App.ErrWriter, own, isChanged, time.Now())
}

func isWaitingForCertificate(u apitype.URL) bool {
	return u.Certificate != nil && u.Certificate.Expires.IsZero() && u.Certificate.Error == ""
}
