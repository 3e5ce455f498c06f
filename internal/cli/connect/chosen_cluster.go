package connect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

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

// readOnlyCommands never change a cluster. Every other command that connects to one announces it.
var readOnlyCommands = []string{
	"status", "tree", "nodes", "events", "logs", "why", "explain", "plan", "rollout history", "rollout diff",
	"secret list", "volumes", "volumes backups", "urls", "urls ca", "ports", "notify show",
	"raft peers", "raft snapshot save", "access list", "access ca", "version",
}

func mayChangeCluster(c *cli.Context) bool {
	name := strings.TrimPrefix(c.Command.HelpName, c.App.HelpName+" ")
	return !c.Bool("dry-run") && !slices.Contains(readOnlyCommands, name)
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
