package cli

import (
	"fmt"

	"github.com/urfave/cli/v2"
)

// app holds the state that all commands share.
type app struct {
	signals *signalHandler
}

// allCommands lists every command. Each command is defined in the file cmd_NAME.go, or in the file of its
// family. A visible command also needs a place in commandGroups and an entry in commandExamples.
func allCommands(a *app) []*cli.Command {
	return append(nodeCommands(a),
		machinesCommand(), upgradeCommand(), tokenCommand(), leaveCommand(),
		validateCommand(), planCommand(), applyCommand(), deleteCommand(),
		rolloutCommand(), importCommand(), schemaCommand(), policyCommand(), simulateCommand(),
		statusCommand(), treeCommand(), nodesCommand(),
		eventsCommand(), whyCommand(), explainCommand(), logsCommand(), topCommand(a),
		startCommand(), stopCommand(), restartCommand(), reloadCommand(), moveCommand(), rebalanceCommand(),
		pauseCommand(), resumeCommand(), resetCommand(),
		runJobCommand(), scaleCommand(), instancesCommand(),
		drainCommand(), undrainCommand(), forgetCommand(), pauseNodeCommand(), resumeNodeCommand(),
		raftCommand(), accessCommand(), loginCommand(), logoutCommand(), dialCommand(),
		doctorCommand(), bundleCommand(),
		completionCommand(), completeCommand(), versionCommand(),
		dashboardCommand(), lockCommand(), unlockCommand(), notifyCommand(),
		portsCommand(), urlsCommand(), networkCommand(), connectCommand(), forwardCommand(), execCommand(a),
		volumesCommand(), secretCommand(), rotateCommand(), recoveryCodeCommand(),
	)
}

func newApp(sig *signalHandler) *cli.App {
	cli.VersionFlag = &cli.BoolFlag{Name: "version", Usage: "print the version", DisableDefaultText: true}
	cli.HelpFlag = &cli.BoolFlag{Name: "help", Aliases: []string{"h"}, Usage: "show help", DisableDefaultText: true}
	cli.VersionPrinter = func(c *cli.Context) { fmt.Fprintln(c.App.Writer, version) }
	cli.HelpPrinter = printHelp
	commands := allCommands(&app{signals: sig})
	addDryRuns(commands, "")
	acceptPathsWithoutSupervisors(commands)
	acceptListWords(commands)
	applyCommandDefaults(commands)
	return &cli.App{
		Name: programName, HelpName: programName,
		Usage:   "keep programs running on a cluster, with Erlang-style supervision",
		Version: version,
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "data", Usage: "use the node on this machine that has this data `DIR` (default: /var/lib/selfware) [$SELFWARE_DATA]"},
			&cli.StringFlag{Name: "api", Usage: "use the node whose API is at this `URL`, host or host:port [$SELFWARE_API]"},
			&cli.StringFlag{Name: "cluster", Usage: "use your login to the cluster with this `NAME` or id [$SELFWARE_CLUSTER]", Action: refuseEmptyCluster},
		},
		Commands:                  commands,
		HideHelpCommand:           true,
		DisableSliceFlagSeparator: true,
		OnUsageError:              wrapUsageError,
		ExitErrHandler:            func(*cli.Context, error) {}, // reportError prints the error and chooses the exit code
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

// wrapUsageError marks an error from parsing a flag's value as a usageError.
func wrapUsageError(_ *cli.Context, err error, _ bool) error { return usageError{err.Error()} }
