//go:build linux && !clientonly

package daemon

import (
	"errors"
	"fmt"
	"io"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/recovery"
	"github.com/selfware/selfware/internal/node"
)

// RecoverCommand returns the command recover.
func RecoverCommand() *command.Command {
	return &command.Command{
		Name: "recover", Usage: "rebuild a cluster that has permanently lost the majority of its voters",
		ArgsUsage: "[OTHER-DIR...]",
		Group:     command.BackUp,
		Description: "   Use this only if the lost voters will not come back. The command reads the data dir of a stopped node,\n" +
			"   shows what would be lost, and asks for confirmation. It then makes that node the only voter. To find the\n" +
			"   node with the newest data, add the data dirs of other nodes as OTHER-DIR.\n\n" +
			"   The other nodes retire when they reach the recovered node, and then refuse to start. If the recovery was\n" +
			"   a mistake, stop the recovered node, and run this command with --undo on each retired node.",
		Examples: []command.Example{
			{Args: "recover --data /var/lib/selfware", Purpose: "Rebuild the cluster from the stopped node on this machine"},
			{Args: "recover --undo", Purpose: "Let this node start again after a mistaken recovery on another machine"},
		},
		Flags: []cli.Flag{
			&cli.StringSliceFlag{Name: "data", Usage: "data `DIR` of the stopped node to recover from; repeat the flag to compare other data dirs"},
			flags.Yes(), &cli.BoolFlag{Name: "force", Usage: "recover even if the majority is not lost, or if another data dir has newer data", DisableDefaultText: true},
			&cli.BoolFlag{Name: "undo", Usage: "let a node start again that a mistaken recovery has retired", DisableDefaultText: true},
			&cli.BoolFlag{Name: "json", Usage: "print the report as JSON, and change nothing", DisableDefaultText: true},
		},
		Action: recoverCluster,
	}
}

func recoverCluster(c *cli.Context) error {
	dirs := c.StringSlice("data")
	if len(dirs) == 0 {
		dir, err := datadir.FindWithoutFlag(c) // here --data is a list, which datadir.Find cannot read
		if err != nil {
			return err
		}
		dirs = []string{dir}
	}
	dirs = append(dirs, c.Args().Slice()...)
	if c.Bool("undo") {
		if len(dirs) > 1 || c.Bool("json") {
			return exit.Usagef("--undo takes one data dir, and cannot be used with --json")
		}
		return undoRecovery(c, dirs[0])
	}
	r, err := recovery.Read(dirs)
	if c.Bool("json") {
		return errors.Join(console.PrintJSON(c, r), err)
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
	if err := console.Confirm(c, fmt.Sprintf("Make %s the only voter?", r.Dirs[0].Node)); err != nil {
		return err
	}
	if err := r.Write(); err != nil {
		return err
	}
	start, _ := datadir.StartCommands("/", r.Dirs[0].Path)
	_, err = io.WriteString(c.App.Writer, "Recovered. Start the node:\n  "+start+
		"\nThen join every other node again, each with an empty data dir. Until then, keep those machines off.\n"+
		"If this was a mistake, do not start the node. Start the other nodes, and join this one again with an empty data dir.\n")
	return err
}

// undoRecovery lets the retired node of dir start again. It succeeds for a node that has not retired, so that the user can run
// it on every old node.
func undoRecovery(c *cli.Context, dir string) error {
	s, err := node.Load(dir)
	if err != nil {
		return datadir.ExplainError(dir, err)
	}
	retired := node.Retired(dir)
	if retired == nil {
		_, err := fmt.Fprintf(c.App.Writer, "Nothing to undo: %s has not retired. The command is for old nodes that refuse to start.\n", s.Name)
		return err
	}
	fmt.Fprintf(c.App.Writer, "%s will continue with the cluster as it was before the recovery.\n"+
		"First stop %s and every node that has joined it, and move their data dirs away.\n"+
		"Otherwise there are two clusters, and even an exclusive child runs twice.\n", s.Name, datadir.DescribeSurvivor(retired))
	if err := console.Confirm(c, "Are they stopped?"); err != nil {
		return err
	}
	if err := node.ForgetRemoval(dir); err != nil {
		return fmt.Errorf("cannot undo the recovery: %w", err)
	}
	start, _ := datadir.StartCommands("/", dir)
	_, err = io.WriteString(c.App.Writer, "Undone. Start the node:\n  "+start+"\n")
	return err
}
