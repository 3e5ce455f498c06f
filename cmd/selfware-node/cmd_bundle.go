package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/bundle"
	"github.com/selfware/selfware/cmd/selfware-node/replay"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/journal"
	"github.com/selfware/selfware/node"
)

// bundleLogLines is how many lines of a child's log go into a bundle.
const bundleLogLines = 10_000

func bundleCommand() *cli.Command {
	return &cli.Command{
		Name: "bundle", Usage: "write one archive with problems, events, trees and the logs of all nodes, to send to somebody who helps", Category: catLook,
		ArgsUsage: "[FILE]",
		Description: "   It has no keys or tokens, and of variables, arguments and URLs only the lengths. It needs no leader;\n" +
			"   if the node does not run, its data dir is read. FILE is a new .tar.gz, or - for standard output.",
		Flags:  []cli.Flag{&cli.StringSliceFlag{Name: "logs", Usage: "also the last output of the worker `PATH`, as it is, with any secrets in it; may be repeated"}},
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
	} else if err = writeAtomically(file, archive.Bytes()); err == nil {
		fmt.Fprintf(c.App.Writer, "%s is written (%d KiB); MANIFEST in it says what it has\n", file, archive.Len()>>10+1)
	}
	return err
}

func checkBundleFile(file string) error {
	if file == "-" && isTerminal(os.Stdout) {
		return usagef("cannot write an archive to a terminal: name a file")
	}
	if _, err := os.Lstat(file); err == nil && file != "-" {
		return fmt.Errorf("cannot write %s: it exists; name a new file", file)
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
		Origin: fmt.Sprintf("By selfware %s, from the copy of the state on a running node.", version),
		Names:  []string{version, s.dir, s.settings.ID, s.settings.ClusterID}, Nodes: s.nodes, Children: c.StringSlice("logs"), Progress: c.App.ErrWriter,
		Doctor: func(ctx context.Context) []doctor.Finding { found, _ := s.runChecks(ctx); return found }, // a refusal is among the findings too
	}
	if s.cl == nil {
		return s.bundleConfigFromDataDir(cfg)
	}
	cfg.State, cfg.Details = func() (bundle.State, error) { return s.cl, nil }, s.cl.Details
	cfg.Logs = func(ctx context.Context, path string, each func(api.LogLine) error) error {
		return s.cl.Logs(ctx, path, client.LogOptions{Last: bundleLogLines}, each)
	}
	return cfg, nil
}

func (s inspectionTarget) bundleConfigFromDataDir(cfg bundle.Config) (bundle.Config, error) {
	if len(cfg.Children) > 0 {
		return cfg, fmt.Errorf("cannot use --logs while the node does not answer: the output of its children is in %s", filepath.Join(s.dir, "logs"))
	}
	fmt.Fprintf(cfg.Progress, "the node does not tell about the cluster: reading %s\n", s.dir)
	cfg.Origin = fmt.Sprintf("By selfware %s, from the data dir of %s. The state is that after the last entry of its log, and may be out of date.", version, s.nodes[0])
	cfg.State = func() (bundle.State, error) {
		m, err := replay.LastState(s.dir)
		return api.Stored{Machine: m}, err
	}
	cfg.Details = func(ctx context.Context, _ string, _ bool) (d doctor.NodeDetails, err error) {
		m := node.Machine(s.dir)
		d.System = m.System()
		if m.Unit() == "" {
			d.LogError = "only a running node, or the journal of systemd, has it"
		} else if d.Log, err = journal.OfUnit(ctx, m.Unit()); err != nil {
			d.LogError = err.Error()
		}
		return d, nil
	}
	return cfg, nil
}
