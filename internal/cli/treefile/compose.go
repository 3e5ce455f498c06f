package treefile

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/importer"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file reads a Compose project in place of tree files.

// ComposeHelp is added to FilesHelp for a command that accepts a Compose file.
const ComposeHelp = "\n   FILE may also be a Compose file. Then compose.selfware.yaml beside it and all further files are merged into it."

// ComposeFlags returns the flags with which Compose chooses a project's name, variables and services.
func ComposeFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "project-name", Aliases: []string{"p"}, Usage: "for a Compose file: the `NAME` of the project and of its tree"},
		&cli.StringSliceFlag{Name: "env-file", Usage: "for a Compose file: fill in variables from this `FILE` instead of .env; may be given several times"},
		&cli.StringSliceFlag{Name: "profile", Usage: "for a Compose file: include the services of this `PROFILE`; may be given several times"},
	}
}

// ComposeInput is the Compose project that a command line names.
type ComposeInput struct {
	File  string
	data  []byte
	Flags compose.Flags
}

// FindComposeInput returns nil unless the first file of the command is a Compose file.
func FindComposeInput(c *cli.Context) (*ComposeInput, error) {
	files := slices.Concat(c.Args().Slice(), c.StringSlice("file"))
	data, err := peekFile(c, files[0])
	if err != nil {
		return nil, err
	}
	if !compose.IsFile(data) {
		return nil, flags.Refuse(c, "needs a Compose file, and "+files[0]+" is not one", "project-name", "env-file", "profile", "no-build")
	}
	for _, file := range files[1:] {
		more, _ := peekFile(c, file) // the conversion reports a file that cannot be read
		if _, err := spec.Parse(file, more); err == nil {
			return nil, exit.Usagef("cannot merge the tree file %s into the Compose file %s; use a separate command for each", file, files[0])
		}
	}
	return NewComposeInput(c, files[0], data, files[1:])
}

// peekFile returns the content of a file or of standard input, which can be read again afterwards. It returns nothing for a
// pipe, and for a file that cannot be read.
func peekFile(c *cli.Context, file string) ([]byte, error) {
	if file == "-" {
		data, err := fileio.Read(c, file, spec.MaxFile)
		c.App.Reader = bytes.NewReader(data)
		return data, err
	}
	var data []byte
	if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() {
		data, _ = fileio.Read(c, file, spec.MaxFile)
	}
	return data, nil
}

// NewComposeInput returns the project of a Compose file with the content data, and of the flags in ComposeFlags.
func NewComposeInput(c *cli.Context, file string, data []byte, moreFiles []string) (*ComposeInput, error) {
	flags := compose.Flags{
		ProjectName: c.String("project-name"), Profiles: c.StringSlice("profile"),
		MoreFiles: slices.Clone(moreFiles), EnvFiles: slices.Clone(c.StringSlice("env-file")),
	}
	for _, paths := range [][]string{flags.MoreFiles, flags.EnvFiles} {
		for i := range paths {
			var err error
			if paths[i], err = filepath.Abs(paths[i]); err != nil {
				return nil, err
			}
		}
	}
	return &ComposeInput{File: file, data: data, Flags: flags}, nil
}

// ConvertProject converts the project, and prints its warnings. With a client, mounts keep the kinds that they have in the running tree.
func (in *ComposeInput) ConvertProject(c *cli.Context, cl *client.Client) (*composedeploy.Project, error) {
	o := composedeploy.Options{Flags: in.Flags}
	o.FindLocalNode = func() (string, error) { return findNodeForProject(c, cl) }
	if cl != nil {
		o.FetchRunning = func(name string) (tree.Spec, error) { return FetchRunning(c.Context, cl, name) }
		o.FetchIsProject = func(name string) (bool, error) { return FetchIsProject(c.Context, cl, name) }
		o.FetchLevel = sync.OnceValues(func() (int, error) {
			status, err := cl.Status(c.Context)
			return status.Cluster.Level, err
		})
	}
	p, err := importer.ConvertProject(in.File, in.data, o)
	if err != nil {
		return nil, err
	}
	for i, warning := range p.Warnings {
		if !c.Bool("json") && slices.Index(p.Warnings, warning) == i {
			fmt.Fprintf(c.App.ErrWriter, "%s: warning: %s\n", in.File, show.Clean(warning))
		}
	}
	PrintWarnings(c, in.File, reservedVariableWarnings(p.Tree))
	for _, warning := range p.WarnOfByteOrderMarks() {
		PrintWarnings(c, in.File, []string{"warning: " + show.Clean(warning)})
	}
	return p, nil
}
