//go:build linux && !clientonly

package daemon

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/dev"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/cli/treefile"
)

// DevCommand returns the command dev.
func DevCommand(sig *signals.Handler) *command.Command {
	l := launcher{signals: sig}
	return &command.Command{
		Name: "dev", Usage: "run a temporary cluster on this machine, to try things out",
		ArgsUsage: "[TREE.yaml]",
		Group:     command.SetUpCluster,
		Description: "   Starts the nodes on loopback addresses, applies TREE.yaml if it is given, and prints events as they\n" +
			"   happen. Ctrl-C stops all nodes and their programs.",
		Examples: []command.Example{
			{Args: "dev shop.yaml", Purpose: "Try a tree file on a temporary cluster of three nodes"},
			{Args: "dev --nodes 5 --data ./cluster", Purpose: "Run five nodes, and keep their data for the next time"},
		},
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "nodes", Value: 3, Usage: "`NUMBER` of nodes"},
			&cli.StringFlag{Name: "profile", Value: "fast", Usage: "timeout `PROFILE`: lan, patient, cloud, fast or wan"},
			&cli.StringFlag{Name: "data", Usage: "keep the nodes' data in this `DIR` (default: a temporary folder that is removed at the end)"},
			&cli.BoolFlag{Name: "no-restart", Usage: "do not restart nodes that exit", DisableDefaultText: true},
			logLevelFlag(),
		},
		Action: l.runDevCluster,
	}
}

func (l launcher) runDevCluster(c *cli.Context) error {
	if _, err := loggerFromFlags(c); err != nil {
		return err
	}
	if p := c.String("profile"); !slices.Contains([]string{"lan", "patient", "cloud", "fast", "wan"}, p) {
		return exit.Usagef("cannot use --profile %q: choose lan, patient, cloud, fast or wan", p)
	}
	if n := c.Int("nodes"); n < 1 {
		return exit.Usagef("cannot use --nodes %d: it must be at least 1", n)
	}
	binary, err := os.Executable()
	if err != nil {
		return fmt.Errorf("cannot find the path of this binary: %w", err)
	}
	cfg := dev.Config{
		Binary: binary, Called: ownCommandName(), Nodes: c.Int("nodes"), Profile: c.String("profile"), Data: c.String("data"),
		NoRestart: c.Bool("no-restart"), LogLevel: c.String("log-level"), Out: c.App.Writer, Color: console.ShouldUseColor(),
		AtOnce: l.signals.ClaimSecondSignal(),
	}
	if file := c.Args().First(); file != "" {
		_, text, err := treefile.Read(c, file)
		if err != nil {
			return err
		}
		cfg.TreePath, cfg.Tree = file, text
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
