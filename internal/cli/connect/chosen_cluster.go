package connect

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/remote/logins"
)

// AnnounceCluster says which cluster a command is about to change, if the user has several logins. It says so once, even
// if the command connects several times.
func AnnounceCluster(c *cli.Context, l *logins.Login) {
	const announced = "announced cluster"
	if c.App.Metadata[announced] != l.Cluster && len(logins.List()) > 1 {
		c.App.Metadata[announced] = l.Cluster
		fmt.Fprintf(c.App.ErrWriter, "Using the cluster %s.\n", l.Label())
	}
}

func mayChangeCluster(c *cli.Context) bool {
	return !c.Bool("dry-run") && !command.Running(c).IsReadOnly
}

// WarnIfLoginIsOverridden warns if later commands would not use the login that was just saved.
func WarnIfLoginIsOverridden(c *cli.Context, login *logins.Login) {
	switch t, err := ResolveTarget("", "", ""); {
	case err != nil:
	case t.Login == nil:
		fmt.Fprintf(c.App.ErrWriter, "Commands will still use %s, because a local node, SELFWARE_DATA and SELFWARE_API take precedence over a login.\n", t.Data+t.API)
	case t.Login.Cluster != login.Cluster:
		fmt.Fprintf(c.App.ErrWriter, "Commands will still use the cluster %s while SELFWARE_CLUSTER is set.\n", t.Login.Label())
	}
}
