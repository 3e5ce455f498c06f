package diagnose

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/cli/bundle"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/fileio"
)

// bundleLogLines is how many lines of a child's log go into a bundle.
const bundleLogLines = 10_000

// BundleCommand returns the command bundle.
func BundleCommand() *command.Command {
	return &command.Command{
		Name: "bundle", Usage: "collect problems, events, trees and node logs in an archive for a bug report",
		ArgsUsage: "[FILE]",
		Group:     command.Troubleshoot,
		Description: "   The archive contains no keys or tokens. Environment variables, arguments and URLs are replaced by their\n" +
			"   lengths. The command works without a leader, and reads the data dir if the node is not running. FILE is\n" +
			"   the name of a new .tar.gz file, or - for standard output.",
		Examples: []command.Example{
			{Args: "bundle", Purpose: "Write an archive to attach to a bug report"},
			{Args: "bundle report.tar.gz --logs shop/web/1", Purpose: "Also include the unfiltered output of one program"},
		},
		Flags:  []cli.Flag{&cli.StringSliceFlag{Name: "logs", Usage: "include the recent output of the program at `PATH`, unfiltered, so it may contain secrets; may be repeated"}},
		Action: writeBundle,
	}
}

func writeBundle(c *cli.Context) error {
	file := c.Args().First()
	if err := checkBundleFile(file); err != nil {
		return err
	}
	cfg, err := bundleConfig(c)
	if err != nil {
		return err
	}
	b := bundle.Collect(c.Context, cfg)
	var archive bytes.Buffer
	if err := cmp.Or(context.Cause(c.Context), b.Pack(&archive)); err != nil {
		return err
	}
	for _, line := range b.Missing() {
		fmt.Fprintln(c.App.ErrWriter, "left out:", line)
	}
	file = cmp.Or(file, b.Name()+".tar.gz")
	if file == "-" {
		_, err = archive.WriteTo(c.App.Writer)
	} else if err = fileio.WriteAtomically(file, archive.Bytes()); err == nil {
		fmt.Fprintf(c.App.Writer, "Wrote %s (%d KiB). The file MANIFEST in the archive lists its contents.\n", file, archive.Len()>>10+1)
	}
	return err
}

func checkBundleFile(file string) error {
	if file == "-" && console.IsTerminal(os.Stdout) {
		return exit.Usagef("cannot write an archive to a terminal: give a file name, or redirect the output")
	}
	if _, err := os.Lstat(file); err == nil && file != "-" {
		return fmt.Errorf("cannot write %s: it exists already; choose another file name", file)
	}
	if _, err := os.Stat(filepath.Dir(file)); err != nil {
		return fmt.Errorf("cannot write %s: %w", file, errors.Unwrap(err))
	}
	return nil
}

func bundleConfig(c *cli.Context) (bundle.Config, error) {
	s, err := findInspectionTarget(c)
	if err != nil {
		return bundle.Config{}, err
	}
	cfg := bundle.Config{
		Origin: fmt.Sprintf("Created by selfware %s from a running node's copy of the state.", c.App.Version),
		Names:  []string{c.App.Version, s.dir, s.settings.ID, s.settings.ClusterID}, Nodes: s.nodes, Children: c.StringSlice("logs"), Progress: c.App.ErrWriter,
		Doctor: func(ctx context.Context) []doctor.Finding { found, _ := s.runChecks(ctx); return found }, // a refusal is among the findings too
	}
	if s.cl == nil {
		return s.bundleConfigFromDataDir(cfg, c.App.Version)
	}
	cfg.State, cfg.Details = func() (bundle.State, error) { return s.cl, nil }, s.cl.Details
	cfg.Logs = func(ctx context.Context, path string, each func(apitype.LogLine) error) error {
		return s.cl.Logs(ctx, path, client.LogOptions{Last: bundleLogLines}, each)
	}
	return cfg, nil
}
