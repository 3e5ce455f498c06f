package cli

import (
	"fmt"
	"runtime"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/base/release"
)

// buildInfo is the output of `version --json`.
type buildInfo struct {
	Go      string `json:"go"`
	Level   int    `json:"level"` // the highest cluster level that the binary supports
	Version string `json:"version"`
}

func versionCommand() *cli.Command {
	return &cli.Command{
		Name: "version", Usage: "print the version", Flags: []cli.Flag{jsonFlag()},
		Action: func(c *cli.Context) error {
			if c.Bool("json") {
				return printJSON(c, buildInfo{Go: runtime.Version(), Level: release.Level, Version: version})
			}
			_, err := fmt.Fprintln(c.App.Writer, version)
			return err
		},
	}
}
