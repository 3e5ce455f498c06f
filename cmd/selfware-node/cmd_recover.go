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
		Name: "recover", Usage: "recover a cluster that has lost the majority of its voters for good, from the data dir of a stopped node", Category: catRaft,
		ArgsUsage: "[OTHER-DIR...]",
		Description: "   Shows what would be lost, asks, and makes the node of --data the only voter.\n" +
			"   Further data dirs (OTHER-DIR, or --data again) show which node reaches furthest.",
		Flags: []cli.Flag{
			&cli.StringSliceFlag{Name: "data", Usage: "data `DIR` of the node to recover; others may follow"},
			yesFlag(), &cli.BoolFlag{Name: "force", Usage: "go on even if it is not needed, or if another data dir would lose less", DisableDefaultText: true},
			&cli.BoolFlag{Name: "json", Usage: "print what the dirs hold as JSON, and change nothing", DisableDefaultText: true},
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
	_, err = io.WriteString(c.App.Writer, "Recovered. Run it:\n  "+start+
		"\nThen let every other node join again, each with an empty data dir.\n")
	return err
}
