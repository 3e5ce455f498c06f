package cli

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/admin"
	"github.com/selfware/selfware/internal/cli/apply"
	"github.com/selfware/selfware/internal/cli/auth"
	"github.com/selfware/selfware/internal/cli/childpath"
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

// allCommands lists every command. A visible command also needs a place in commandGroups and an entry in commandExamples.
func allCommands(sig *signals.Handler) []*cli.Command {
	return append(daemon.Commands(sig),
		admin.MachinesCommand(), upgrade.Command(), admin.TokenCommand(), admin.TrustCommand(), admin.UntrustCommand(), move.LeaveCommand(),
		apply.ValidateCommand(), apply.PlanCommand(), apply.Command(), apply.DeleteCommand(),
		apply.RolloutCommand(), apply.ImportCommand(), apply.SchemaCommand(), whatif.PolicyCommand(), whatif.SimulateCommand(),
		inspect.StatusCommand(), inspect.TreeCommand(), inspect.NodesCommand(),
		inspect.EventsCommand(), inspect.WhyCommand(), whatif.ExplainCommand(), logs.Command(), inspect.TopCommand(sig),
		control.StartCommand(), control.StopCommand(), control.RestartCommand(), control.ReloadCommand(), move.Command(), move.RebalanceCommand(),
		control.PauseCommand(), control.ResumeCommand(), control.ResetCommand(),
		control.RunJobCommand(), control.ScaleCommand(), control.InstancesCommand(),
		move.DrainCommand(), move.UndrainCommand(), move.ForgetCommand(), control.PauseNodeCommand(), control.ResumeNodeCommand(),
		admin.RaftCommand(), auth.AccessCommand(), auth.LoginCommand(), auth.LogoutCommand(), auth.DialCommand(),
		diagnose.DoctorCommand(), diagnose.BundleCommand(),
		completionCommand(), completeCommand(), versionCommand(),
		dashboard.Command(), admin.LockCommand(), admin.UnlockCommand(), admin.NotifyCommand(),
		ingress.PortsCommand(), ingress.URLsCommand(), ingress.NetworkCommand(), ingress.ConnectCommand(), ingress.ForwardCommand(), control.ExecCommand(sig),
		volumes.Command(), secrets.Command(), admin.RotateCommand(), admin.RecoveryCodeCommand(),
	)
}

func newApp(sig *signals.Handler, version string) *cli.App {
	cli.VersionFlag = &cli.BoolFlag{Name: "version", Usage: "print the version", DisableDefaultText: true}
	cli.HelpFlag = &cli.BoolFlag{Name: "help", Aliases: []string{"h"}, Usage: "show help", DisableDefaultText: true}
	cli.VersionPrinter = func(c *cli.Context) { fmt.Fprintln(c.App.Writer, version) }
	cli.HelpPrinter = printHelp
	commands := allCommands(sig)
	addDryRuns(commands, "")
	childpath.AcceptWithoutSupervisors(commands)
	acceptListWords(commands)
	applyCommandDefaults(commands)
	return &cli.App{
		Name: programName, HelpName: programName,
		Usage:   "keep programs running on a cluster, with Erlang-style supervision",
		Version: version,
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "data", Usage: "use the node on this machine that has this data `DIR` (default: /var/lib/selfware) [$SELFWARE_DATA]"},
			&cli.StringFlag{Name: "api", Usage: "use the node whose API is at this `URL`, host or host:port [$SELFWARE_API]"},
			&cli.StringFlag{Name: "cluster", Usage: "use your login to the cluster with this `NAME` or id [$SELFWARE_CLUSTER]"},
		},
		Commands:                  commands,
		HideHelpCommand:           true,
		DisableSliceFlagSeparator: true,
		OnUsageError:              wrapUsageError,
		ExitErrHandler:            func(*cli.Context, error) {}, // exit.Report prints the error and chooses the exit code
	}
}

// applyCommandDefaults sets on every command the options that package cli does not inherit from the app.
func applyCommandDefaults(commands []*cli.Command) {
	for _, c := range commands {
		c.HideHelpCommand = true
		c.OnUsageError = wrapUsageError
		applyCommandDefaults(c.Subcommands)
	}
}

// wrapUsageError marks an error from parsing a flag's value as a mistake in the command line.
func wrapUsageError(_ *cli.Context, err error, _ bool) error { return exit.Usagef("%v", err) }
