package main

import (
	"fmt"
	"log/slog"
	"slices"

	"github.com/urfave/cli/v2"
)

// moreCommands are commands that other files add.
var moreCommands []*cli.Command

const (
	catNode  = "Nodes"
	catTree  = "Trees"
	catLook  = "Inspect"
	catRaft  = "Cluster"
	catOther = "Other"
)

const commandHelpTemplate = `{{.HelpName}} - {{.Usage}}

USAGE:
   {{.HelpName}}{{if .VisibleFlags}} [flags]{{end}}{{if .ArgsUsage}} {{.ArgsUsage}}{{end}}
{{if .Description}}
{{.Description}}
{{end}}{{if .VisibleFlags}}
FLAGS:{{range .VisibleFlags}}
   {{.}}{{end}}
{{end}}
Every command takes --data DIR or --api URL to say which node is meant.
`

// app holds the state that all commands share.
type app struct {
	signals *signalHandler
}

func newApp(sig *signalHandler) *cli.App {
	cli.VersionFlag = &cli.BoolFlag{Name: "version", Usage: "print the version", DisableDefaultText: true}
	cli.HelpFlag = &cli.BoolFlag{Name: "help", Aliases: []string{"h"}, Usage: "show help", DisableDefaultText: true}
	cli.VersionPrinter = func(c *cli.Context) { fmt.Fprintln(c.App.Writer, version) }
	a := &app{signals: sig}
	commands := slices.Concat(a.nodeCommands(), a.treeCommands(), a.policyCommands(), a.simulateCommands(), a.lookCommands(), a.topCommands(),
		a.changeCommands(), a.raftCommands(), a.accessCommands(), a.loginCommands(), a.replayCommands(), a.otherCommands(), moreCommands)
	addDryRuns(commands, "")
	applyCommandDefaults(commands)
	return &cli.App{
		Name: "selfware-node", HelpName: "selfware-node",
		Usage:   "keeps programs running on a cluster, as Erlang's supervisors do with processes",
		Version: version,
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "data", Usage: "data `DIR` of a node on this machine (default: /var/lib/selfware) [$SELFWARE_DATA]"},
			&cli.StringFlag{Name: "api", Usage: "API of any node, as `URL`, host or host:port [$SELFWARE_API]"},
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
		if len(c.Subcommands) == 0 {
			c.CustomHelpTemplate = commandHelpTemplate
		}
		applyCommandDefaults(c.Subcommands)
	}
}

// wrapUsageError marks an error from parsing a flag's value as a usageError.
func wrapUsageError(_ *cli.Context, err error, _ bool) error { return usageError{err.Error()} }

func jsonFlag() cli.Flag {
	return &cli.BoolFlag{Name: "json", Usage: "print JSON", DisableDefaultText: true}
}

func staleFlag() cli.Flag {
	return &cli.BoolFlag{Name: "stale", Usage: "answer at once from this node's copy of the state, which may be out of date", DisableDefaultText: true}
}

func waitFlag(usage string) cli.Flag {
	return &cli.BoolFlag{Name: "wait", Usage: usage, DisableDefaultText: true}
}

func logLevelFlag() cli.Flag {
	return &cli.StringFlag{Name: "log-level", Value: "info", Usage: "`LEVEL` of the log on stderr: debug, info, warn or error"}
}

// loggerFromFlags returns the logger for a running node, at the level of --log-level.
func loggerFromFlags(c *cli.Context) (*slog.Logger, error) { return newLogger(c.String("log-level")) }
