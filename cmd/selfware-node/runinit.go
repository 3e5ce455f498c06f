package main

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/node"
)

func orInitFlag() cli.Flag {
	return &cli.BoolFlag{Name: "or-init", DisableDefaultText: true,
		Usage: "if the data dir has no node, start a new cluster on all addresses of this machine, as the container image does"}
}

// runNode is the action of the run command.
func (a *app) runNode(c *cli.Context) error {
	if dir, err := dataDir(c); err == nil && c.Bool("or-init") && !isDataDir(dir) {
		s, err := node.Init(dir, node.Options{Bind: "0.0.0.0"})
		if err != nil {
			return err
		}
		fmt.Fprintf(c.App.Writer, "%s had no node: %s is the first one of the new cluster %s.\n", dir, s.Name, s.ClusterID)
	}
	return a.runInForeground(c)
}
