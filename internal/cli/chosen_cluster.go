package cli

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/remote/logins"
)

// chosenCluster returns the name or id of the login that the user has asked for, or "".
func chosenCluster(c *cli.Context) string { return cmp.Or(c.String("cluster"), os.Getenv(envCluster)) }

// refuseEmptyCluster keeps a script whose variable is unset from changing the current cluster instead.
func refuseEmptyCluster(_ *cli.Context, name string) error {
	if name == "" {
		return usagef("flag --cluster needs a value")
	}
	return nil
}

// announceCluster says which cluster a command is about to change, if the user has several logins. It says so once, even
// if the command connects several times.
func announceCluster(c *cli.Context, l *logins.Login) {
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
	name := strings.TrimPrefix(c.Command.HelpName, programName+" ")
	return !c.Bool("dry-run") && !slices.Contains(readOnlyCommands, name)
}
