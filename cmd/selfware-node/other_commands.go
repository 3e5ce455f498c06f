package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/cmd/selfware-node/dev"
	"github.com/selfware/selfware/cmd/selfware-node/recovery"
)

func (a *app) otherCommands() []*cli.Command {
	return []*cli.Command{
		{
			Name: "dev", Usage: "run several nodes on this machine, to try it out; Ctrl-C leaves nothing behind", Category: catNode,
			ArgsUsage: "[TREE.yaml]",
			Flags: []cli.Flag{
				&cli.IntFlag{Name: "nodes", Value: 3, Usage: "`NUMBER` of nodes"},
				&cli.StringFlag{Name: "profile", Value: "fast", Usage: "`PROFILE` of timeouts: lan, fast or wan"},
				&cli.StringFlag{Name: "data", Usage: "`DIR` to keep the nodes' data in (default: a temporary one)"},
				&cli.BoolFlag{Name: "no-restart", Usage: "do not restart nodes that end", DisableDefaultText: true},
				logLevelFlag(),
			},
			Action: a.runDevCluster,
		},
		{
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
		},
		doctorCommand(), bundleCommand(),
		completionCommand(), completeCommand(),
		{
			Name: "version", Usage: "print the version", Category: catOther, Flags: []cli.Flag{jsonFlag()},
			Action: func(c *cli.Context) error {
				if c.Bool("json") {
					return printJSON(c, map[string]string{"version": version, "go": runtime.Version()})
				}
				_, err := fmt.Fprintln(c.App.Writer, version)
				return err
			},
		},
	}
}

func (a *app) runDevCluster(c *cli.Context) error {
	if _, err := loggerFromFlags(c); err != nil {
		return err
	}
	if p := c.String("profile"); !slices.Contains([]string{"lan", "fast", "wan"}, p) {
		return usagef("cannot use --profile %q: lan, fast or wan", p)
	}
	if n := c.Int("nodes"); n < 1 {
		return usagef("cannot use --nodes %d: at least 1", n)
	}
	binary, err := os.Executable()
	if err != nil {
		return fmt.Errorf("cannot find the own binary: %w", err)
	}
	cfg := dev.Config{
		Binary: binary, Called: ownCommandName(), Nodes: c.Int("nodes"), Profile: c.String("profile"), Data: c.String("data"),
		NoRestart: c.Bool("no-restart"), LogLevel: c.String("log-level"), Out: c.App.Writer, Color: shouldUseColor(),
		AtOnce: a.signals.claimSecondSignal(),
	}
	if file := c.Args().First(); file != "" {
		tree, text, err := readTreeFile(c, file)
		if err != nil {
			return err
		}
		cfg.TreeName, cfg.Tree = tree.Name, text
	}
	return dev.Run(c.Context, cfg)
}

// ownCommandName returns the command with which the user can run this program again from any folder.
func ownCommandName() string {
	if name := os.Args[0]; filepath.Base(name) != name {
		if whole, err := filepath.Abs(name); err == nil {
			return whole
		}
		return name
	}
	return "selfware-node"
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
