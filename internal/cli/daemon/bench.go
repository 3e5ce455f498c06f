//go:build linux && !clientonly

package daemon

import (
	"errors"
	"fmt"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/bench"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
)

func benchCommand() *cli.Command {
	return &cli.Command{
		Name: "bench", Usage: "run benchmarks with three nodes on this machine",
		ArgsUsage: "[ROW...]",
		Description: "   ROW is the letter of a benchmark, as shown by `selfware-node bench list`, or all, which takes several\n" +
			"   minutes. Each result is shown next to what the machine can do without selfware. The benchmarks start\n" +
			"   processes on loopback addresses (from 127.0.91.1, ports 7400 to 7416) and stop them afterwards.",
		Flags: []cli.Flag{
			flags.JSON(),
			&cli.StringFlag{Name: "markdown", Usage: "write the results as a table between the markers in this Markdown `FILE`"},
			&cli.StringFlag{Name: "child", Usage: "supervise `PROGRAM` instead of the built-in child (the Go package bench documents what it must do)"},
			&cli.IntFlag{Name: "percent", Value: 100, Usage: "run the benchmarks l2 to l4, n2, q to r and u to z6 at `N` percent of their size"},
			&cli.StringFlag{Name: "logs", Usage: "keep the nodes' logs and exit codes from the benchmarks q to r in `DIR`"},
		},
		Action: runBench,
	}
}

// benchPartCommand is the hidden command with which bench starts its helper processes.
func benchPartCommand() *cli.Command {
	return &cli.Command{
		Name: bench.Hidden, Hidden: true, ArgsUsage: "ROLE [ARG...]",
		Action: func(c *cli.Context) error { return bench.Part(c.Args().Slice()) },
	}
}

func runBench(c *cli.Context) error {
	if c.NArg() == 1 && flags.IsListWord(c.Args().First()) {
		return bench.List(c.App.Writer)
	}
	report, err := bench.Run(c.Context, bench.Config{
		Rows: c.Args().Slice(), Child: c.String("child"), Percent: c.Int("percent"), Logs: c.String("logs"), Progress: os.Stderr,
	})
	switch {
	case errors.Is(err, bench.ErrRow):
		return exit.Usagef("%v", err)
	case report == nil:
		return err
	}
	if path := c.String("markdown"); path != "" {
		if err := report.WriteMarkdown(path); err != nil {
			return err
		}
	}
	show := report.Text
	if c.Bool("json") {
		show = report.JSON
	}
	if err := show(c.App.Writer); err != nil {
		return err
	}
	if n := report.Missed(); n > 0 {
		fmt.Fprintf(os.Stderr, "goals missed: %d\n", n)
	}
	return err
}
