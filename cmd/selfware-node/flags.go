package main

import (
	"log/slog"
	"os"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/journal"
)

func jsonFlag() cli.Flag {
	return &cli.BoolFlag{Name: "json", Usage: "print JSON", DisableDefaultText: true}
}

func staleFlag() cli.Flag {
	return &cli.BoolFlag{Name: "stale", Usage: "do not ask the leader; use this node's copy of the state, which may be out of date", DisableDefaultText: true}
}

func yesFlag() cli.Flag {
	return &cli.BoolFlag{Name: "yes", Aliases: []string{"y"}, Usage: "do not ask for confirmation", DisableDefaultText: true}
}

func waitFlag(usage string) cli.Flag {
	return &cli.BoolFlag{Name: "wait", Usage: usage, DisableDefaultText: true}
}

func timeoutFlag() cli.Flag {
	return &cli.DurationFlag{Name: "timeout", Value: time.Minute, Usage: "with --wait, fail after this `DURATION`"}
}

func followFlag(usage string) cli.Flag {
	return &cli.BoolFlag{Name: "follow", Aliases: []string{"f"}, Usage: usage, DisableDefaultText: true}
}

func groupFlag() cli.Flag {
	return &cli.BoolFlag{Name: "group", Usage: "also restart the siblings that the supervisor's strategy would restart after a crash", DisableDefaultText: true}
}

func ifMatchFlag() cli.Flag {
	return &cli.StringFlag{
		Name: "if-match", Usage: "proceed only if the tree still has this `TAG`, which plan prints; the tag none means that the tree must not exist",
	}
}

func tokenFileFlag(usage string) cli.Flag { return &cli.StringFlag{Name: "token-file", Usage: usage} }

func logLevelFlag() cli.Flag {
	return &cli.StringFlag{Name: "log-level", Value: "info", Usage: "log `LEVEL`: debug, info, warn or error"}
}

func logFormatFlag() cli.Flag {
	return &cli.StringFlag{
		Name: "log-format", Value: "text", Usage: "log `FORMAT`: text or json", EnvVars: []string{journal.FormatEnv},
		Action: func(_ *cli.Context, format string) error {
			if format != "text" && format != "json" && format != "" {
				return usagef("cannot use %q as --log-format or %s: choose text or json", format, journal.FormatEnv)
			}
			return os.Setenv(journal.FormatEnv, format)
		},
	}
}

// loggerFromFlags returns the logger for a running node, at the level of --log-level.
func loggerFromFlags(c *cli.Context) (*slog.Logger, error) { return newLogger(c.String("log-level")) }
