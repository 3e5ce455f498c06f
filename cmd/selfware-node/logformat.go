package main

import (
	"os"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/journal"
)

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
