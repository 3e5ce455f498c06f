package main

import (
	"fmt"
	"runtime"

	"github.com/urfave/cli/v2"
)

func versionCommand() *cli.Command {
	return &cli.Command{
		Name: "version", Usage: "print the version", Category: catOther, Flags: []cli.Flag{jsonFlag()},
		Action: func(c *cli.Context) error {
			if c.Bool("json") {
				return printJSON(c, map[string]string{"version": version, "go": runtime.Version()})
			}
			_, err := fmt.Fprintln(c.App.Writer, version)
			return err
		},
	}
}
