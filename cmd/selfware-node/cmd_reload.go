package main

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/show"
)

func reloadCommand() *cli.Command {
	return &cli.Command{
		Name: "reload", Usage: "make a child, or all below a supervisor, read their configuration again without a restart", Category: catTree, ArgsUsage: "PATH",
		Description: "   The key reload of the tree file says how. Children reload one after the other, in start order;\n" +
			"   the first one that fails ends the command, so that a bad configuration does not reach the rest.",
		Action: withClient(reloadChildren),
	}
}

func reloadChildren(c *cli.Context, cl *client.Client) error {
	under := c.Args().First()
	workers, err := cl.Reloadable(c.Context, under)
	if err != nil {
		return err
	}
	var running, down []string
	for _, w := range workers {
		if w.Runs {
			running = append(running, w.Path)
		} else {
			down = append(down, w.Path)
		}
	}
	if len(running) == 0 {
		return fmt.Errorf("cannot reload %s: it does not run; see: selfware-node why %[1]s", shortList(down[:1]))
	}
	if len(down) > 0 {
		fmt.Fprintf(c.App.ErrWriter, "not running, so left out: %s\n", shortList(down))
	}
	for i, path := range running {
		done, err := cl.Reload(c.Context, path)
		if err != nil {
			if rest := running[i+1:]; len(rest) > 0 {
				fmt.Fprintf(c.App.ErrWriter, "not tried: %s\n", shortList(rest))
			}
			return err
		}
		fmt.Fprintln(c.App.Writer, show.Clean(done.Message))
	}
	return nil
}
