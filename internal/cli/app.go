package cli

import (
	"fmt"
	"io"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/admin"
	"github.com/selfware/selfware/internal/cli/apply"
	"github.com/selfware/selfware/internal/cli/auth"
	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/control"
	"github.com/selfware/selfware/internal/cli/daemon"
	"github.com/selfware/selfware/internal/cli/dashboard"
	"github.com/selfware/selfware/internal/cli/diagnose"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/ingress"
	"github.com/selfware/selfware/internal/cli/inspect"
	"github.com/selfware/selfware/internal/cli/logs"
	"github.com/selfware/selfware/internal/cli/move"
	"github.com/selfware/selfware/internal/cli/secrets"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/cli/upgrade"
	"github.com/selfware/selfware/internal/cli/volumes"
	"github.com/selfware/selfware/internal/cli/whatif"
)

// allCommands lists every command. Help shows the commands of a group in this order.
func allCommands(root *command.Command, sig *signals.Handler) []*command.Command {
	return slices.Concat([]*command.Command{
		apply.Command(), inspect.StatusCommand(), inspect.TreeCommand(), logs.Command(), inspect.WhyCommand(),
		control.RestartCommand(), apply.RolloutCommand(), inspect.TopCommand(sig),
		daemon.DevCommand(sig), admin.MachinesCommand(), daemon.InitCommand(sig), daemon.JoinCommand(sig), inspect.NodesCommand(),
		apply.ValidateCommand(), apply.PlanCommand(), apply.ImportCommand(), apply.SchemaCommand(),
		control.StartCommand(), control.StopCommand(), control.ReloadCommand(), control.ScaleCommand(), control.InstancesCommand(),
		move.Command(), move.RebalanceCommand(), control.RunJobCommand(), control.PauseCommand(), control.ResumeCommand(),
		control.ResetCommand(), secrets.Command(), volumes.Command(), apply.DeleteCommand(),
		control.ExecCommand(sig), ingress.URLsCommand(), ingress.PortsCommand(), ingress.ForwardCommand(), ingress.ConnectCommand(),
		inspect.EventsCommand(), dashboard.Command(), admin.NotifyCommand(), diagnose.DoctorCommand(), diagnose.BundleCommand(),
		daemon.ReplayCommand(),
		admin.TokenCommand(), admin.TrustCommand(), admin.UntrustCommand(), daemon.RunCommand(sig), ingress.NetworkCommand(),
		move.DrainCommand(), move.UndrainCommand(), control.PauseNodeCommand(), control.ResumeNodeCommand(), upgrade.Command(),
		move.LeaveCommand(), move.ForgetCommand(),
		admin.RaftCommand(), admin.RecoveryCodeCommand(), daemon.RecoverCommand(),
		auth.AccessCommand(), auth.LoginCommand(), auth.LogoutCommand(), admin.RotateCommand(), admin.LockCommand(),
		admin.UnlockCommand(),
		whatif.ExplainCommand(), whatif.PolicyCommand(), whatif.SimulateCommand(),
		completionCommand(), versionCommand(),
		auth.DialCommand(), completeCommand(root),
	}, daemon.InternalCommands(sig))
}

// newRoot declares the program itself. Its flags are the global flags, and its subcommands are all commands.
func newRoot(sig *signals.Handler) *command.Command {
	root := &command.Command{
		Name: programName, Usage: "keep programs running on a cluster, with Erlang-style supervision",
		Examples: []command.Example{
			{Args: "apply shop.yaml --wait", Purpose: "deploy the programs that shop.yaml describes"},
			{Args: "status", Purpose: "see whether anything is wrong"},
			{Args: "logs shop/web --follow", Purpose: "watch the output of one program"},
		},
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "data", Usage: "use the node on this machine that has this data `DIR` (default: /var/lib/selfware) [$SELFWARE_DATA]"},
			&cli.StringFlag{Name: "api", Usage: "use the node whose API is at this `URL`, host or host:port [$SELFWARE_API]"},
			&cli.StringFlag{Name: "cluster", Usage: "use your login to the cluster with this `NAME` or id [$SELFWARE_CLUSTER]"},
			&cli.BoolFlag{Name: "help", Aliases: []string{"h"}, Usage: "show help", DisableDefaultText: true},
			&cli.BoolFlag{Name: "version", Usage: "print the version", DisableDefaultText: true},
		},
	}
	root.Subcommands = allCommands(root, sig)
	addDryRuns(root.Subcommands, "")
	childpath.AcceptWithoutSupervisors(root.Subcommands)
	acceptListWords(root.Subcommands)
	return root
}

// newApp returns the app that runs a command line. Of all commands, it gets only those that the line names.
func newApp(root *command.Command, line commandLine, version string) *cli.App {
	cli.HelpFlag, cli.VersionFlag = findFlagIn(root.Flags, "help"), findFlagIn(root.Flags, "version")
	cli.VersionPrinter = func(c *cli.Context) { fmt.Fprintln(c.App.Writer, version) }
	cli.HelpPrinter = func(w io.Writer, _ string, _ any) { printHelp(w, root, line.chain) }
	app := &cli.App{
		Name: root.Name, HelpName: root.Name, Version: version, Flags: root.Flags,
		Commands:                  convertChain(line.chain),
		Metadata:                  make(map[string]any),
		HideHelpCommand:           true,
		DisableSliceFlagSeparator: true,
		OnUsageError:              wrapUsageError,
		ExitErrHandler:            func(*cli.Context, error) {}, // exit.Report prints the error and chooses the exit code
	}
	if len(line.chain) > 0 {
		command.SetRunning(app, line.chain[len(line.chain)-1])
	}
	return app
}

// convertChain returns the first command of a chain in the form that package cli runs, with the rest of the chain below it.
func convertChain(chain []*command.Command) []*cli.Command {
	if len(chain) == 0 {
		return nil
	}
	c := chain[0]
	return []*cli.Command{{
		Name: c.Name, ArgsUsage: c.ArgsUsage, Flags: c.Flags, Before: c.Before, Action: c.Action, Subcommands: convertChain(chain[1:]),
		SkipFlagParsing: c.IsUnavailable, HideHelpCommand: true, OnUsageError: wrapUsageError,
	}}
}

// wrapUsageError marks an error from parsing a flag's value as a mistake in the command line.
func wrapUsageError(_ *cli.Context, err error, _ bool) error { return exit.Usagef("%v", err) }
