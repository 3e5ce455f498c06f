package auth

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/problems/grantterms"
)

// This file keeps `access add` from removing the limits of a grant unnoticed.

// grantLookupTimeout limits the wait for the grant that `access add` replaces. It is longer than an election.
const grantLookupTimeout = 10 * time.Second

// fetchGrant returns the grant with a name. It also returns false if the request fails, because the grant is only for advice.
func fetchGrant(ctx context.Context, cl *client.Client, name string) (apitype.GrantStatus, bool) {
	ctx, cancel := context.WithTimeout(ctx, grantLookupTimeout)
	defer cancel()
	all, err := cl.Access(ctx)
	i := slices.IndexFunc(all.Grants, func(g apitype.GrantStatus) bool { return g.Name == name })
	if err != nil || i < 0 {
		return apitype.GrantStatus{}, false
	}
	return all.Grants[i], true
}

// adviseRenewingGrant returns further lines for an `access add` without a role, or "" if its NAME has no access yet.
func adviseRenewingGrant(c *cli.Context, cl *client.Client) string {
	ctx, cancel := context.WithTimeout(c.Context, connect.PreviewTimeout)
	defer cancel()
	g, exists := fetchGrant(ctx, cl, c.Args().First())
	if !exists || g.Renewal.Role == "" {
		return ""
	}
	return "\nTo renew the access of " + show.Clean(g.Name) + " with all its limits, run\n  " + show.Clean(grantterms.Terms(g.Renewal).Command(g.Name))
}

// warnOfLostLimits names the limits of a grant that its replacement has widened. The node refuses a replacement that leaves
// out a limit.
func warnOfLostLimits(c *cli.Context, old apitype.GrantStatus, next apitype.Grant) {
	for _, clause := range grantterms.ListLostLimits(grantterms.Terms(old.Renewal), grantterms.Terms(next)) {
		fmt.Fprintf(c.App.ErrWriter, "warning: %s\n", show.Clean(old.Name+" "+clause))
	}
}

// warnOfPlaceholderUser warns if a proposed command was run with its placeholder for --as.
func warnOfPlaceholderUser(c *cli.Context, g apitype.Grant) {
	if g.As == grantterms.UserPlaceholder {
		fmt.Fprintf(c.App.ErrWriter, "warning: %s is a placeholder; run the command again, and give --as the Unix user that the programs of %s run as\n",
			g.As, show.Clean(g.Tree))
	}
}
