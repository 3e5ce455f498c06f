//go:build linux && !clientonly

package main

import (
	"errors"
	"fmt"
	"io"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/cmd/selfware-node/recovery"
)

func recoverCommand() *cli.Command {
	return &cli.Command{
		Name: "recover", Usage: "rebuild a cluster that has permanently lost the majority of its voters",
		ArgsUsage: "[OTHER-DIR...]",
		Description: "   Use this only if the lost voters will not come back. The command reads the data dir of a stopped node,\n" +
			"   shows what would be lost, and asks for confirmation. It then makes that node the only voter. To find the\n" +
			"   node with the newest data, add the data dirs of other nodes as OTHER-DIR.",
		Flags: []cli.Flag{
			&cli.StringSliceFlag{Name: "data", Usage: "data `DIR` of the stopped node to recover from; repeat the flag to compare other data dirs"},
			yesFlag(), &cli.BoolFlag{Name: "force", Usage: "recover even if the majority is not lost, or if another data dir has newer data", DisableDefaultText: true},
			&cli.BoolFlag{Name: "json", Usage: "print the report as JSON, and change nothing", DisableDefaultText: true},
		},
		Action: recoverCluster,
	}
}

func recoverCluster(c *cli.Context) error {
	dirs := c.StringSlice("data")
	if len(dirs) == 0 {
		dir, err := dataDirWithoutFlag(c) // here --data is a list, which dataDir cannot read
		if err != nil {
			return err
		}
		dirs = []string{dir}
	}
	r, err := recovery.Read(append(dirs, c.Args().Slice()...))
	if c.Bool("json") {
		return errors.Join(printJSON(c, r), err)
	}
	if err != nil {
		return err
	}
	r.Print(c.App.Writer)
	if !c.Bool("force") {
		err := r.Check()
		if err == nil {
			err = r.CheckLost(c.Context)
		}
		if err != nil {
			return fmt.Errorf("not recovered: %w", err)
		}
	}
	if err := askForConfirmation(c, fmt.Sprintf("Make %s the only voter?", r.Dirs[0].Node)); err != nil {
		return err
	}
	if err := r.Write(); err != nil {
		return err
	}
	start, _ := nodeStartCommands("/", r.Dirs[0].Path)
	_, err = io.WriteString(c.App.Writer, "Recovered. Start the node:\n  "+start+
		"\nThen join every other node again, each with an empty data dir. Until then, keep those machines off.\n"+
		"If this was a mistake, do not start the node. Start the other nodes, and join this one again with an empty data dir.\n")
	return err
}
