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
	return &cli.BoolFlag{Name: "stale", Usage: "answer at once from this node's copy of the state, which may be out of date", DisableDefaultText: true}
}

func yesFlag() cli.Flag {
	return &cli.BoolFlag{Name: "yes", Aliases: []string{"y"}, Usage: "do not ask", DisableDefaultText: true}
}

func waitFlag(usage string) cli.Flag {
	return &cli.BoolFlag{Name: "wait", Usage: usage, DisableDefaultText: true}
}

func timeoutFlag() cli.Flag {
	return &cli.DurationFlag{Name: "timeout", Value: time.Minute, Usage: "`DURATION` after which --wait gives up"}
}

func deadlineFlag() cli.Flag {
	return &cli.DurationFlag{Name: "deadline", Value: time.Minute, Usage: "`DURATION` to wait at most; with 0 it does not wait"}
}

func followFlag(usage string) cli.Flag {
	return &cli.BoolFlag{Name: "follow", Aliases: []string{"f"}, Usage: usage, DisableDefaultText: true}
}

func groupFlag() cli.Flag {
	return &cli.BoolFlag{Name: "group", Usage: "also restart the siblings that a crash would restart, by the strategy of the supervisor", DisableDefaultText: true}
}

func ifMatchFlag() cli.Flag {
	return &cli.StringFlag{
		Name: "if-match", Usage: "fail and change nothing unless the tree has this `TAG`, which plan prints; none means that there is no such tree",
	}
}

func tokenFileFlag(usage string) cli.Flag { return &cli.StringFlag{Name: "token-file", Usage: usage} }

func logLevelFlag() cli.Flag {
	return &cli.StringFlag{Name: "log-level", Value: "info", Usage: "`LEVEL` of the log on stderr: debug, info, warn or error"}
}

func logFormatFlag() cli.Flag {
	return &cli.StringFlag{
		Name: "log-format", Value: "text", Usage: "`FORMAT` of the log on stderr: text or json", EnvVars: []string{journal.FormatEnv},
		Action: func(_ *cli.Context, format string) error {
			if format != "text" && format != "json" && format != "" {
				return usagef("cannot use %q as --log-format or %s: text or json", format, journal.FormatEnv)
			}
			return os.Setenv(journal.FormatEnv, format)
		},
	}
}

// loggerFromFlags returns the logger for a running node, at the level of --log-level.
func loggerFromFlags(c *cli.Context) (*slog.Logger, error) { return newLogger(c.String("log-level")) }
