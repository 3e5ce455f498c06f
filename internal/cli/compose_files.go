package cli

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/compose/importer"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file reads a Compose project in place of tree files.

const composeHelp = "\n   FILE may also be a Compose file. Then compose.selfware.yaml beside it and all further files are merged into it."

// composeFlags returns the flags with which Compose chooses a project's name, variables and services.
func composeFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "project-name", Aliases: []string{"p"}, Usage: "for a Compose file: the `NAME` of the project and of its tree"},
		&cli.StringSliceFlag{Name: "env-file", Usage: "for a Compose file: fill in variables from this `FILE` instead of .env; may be given several times"},
		&cli.StringSliceFlag{Name: "profile", Usage: "for a Compose file: include the services of this `PROFILE`; may be given several times"},
	}
}

// composeInput is the Compose project that a command line names.
type composeInput struct {
	file  string
	data  []byte
	flags compose.Flags
}

// findComposeInput returns nil unless the first file of the command is a Compose file.
func findComposeInput(c *cli.Context) (*composeInput, error) {
	files := slices.Concat(c.Args().Slice(), c.StringSlice("file"))
	data, err := peekFile(c, files[0])
	if err != nil {
		return nil, err
	}
	if !compose.IsFile(data) {
		return nil, refuseFlags(c, "needs a Compose file, and "+files[0]+" is not one", "project-name", "env-file", "profile", "no-build")
	}
	for _, file := range files[1:] {
		more, _ := peekFile(c, file) // the conversion reports a file that cannot be read
		if _, err := spec.Parse(file, more); err == nil {
			return nil, usagef("cannot merge the tree file %s into the Compose file %s; use a separate command for each", file, files[0])
		}
	}
	return newComposeInput(c, files[0], data, files[1:])
}

// peekFile returns the content of a file or of standard input, which can be read again afterwards. It returns nothing for a
// pipe, and for a file that cannot be read.
func peekFile(c *cli.Context, file string) ([]byte, error) {
	if file == "-" {
		data, err := readFile(c, file, spec.MaxFile)
		c.App.Reader = bytes.NewReader(data)
		return data, err
	}
	var data []byte
	if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() {
		data, _ = readFile(c, file, spec.MaxFile)
	}
	return data, nil
}

// refuseFlags returns an error if one of the flags is given. why follows the name of the flag.
func refuseFlags(c *cli.Context, why string, names ...string) error {
	if i := slices.IndexFunc(names, c.IsSet); i >= 0 {
		return usagef("flag --%s %s", names[i], why)
	}
	return nil
}

func newComposeInput(c *cli.Context, file string, data []byte, moreFiles []string) (*composeInput, error) {
	flags := compose.Flags{
		ProjectName: c.String("project-name"), Profiles: c.StringSlice("profile"),
		MoreFiles: slices.Clone(moreFiles), EnvFiles: slices.Clone(c.StringSlice("env-file")),
	}
	if c.IsSet("project-name") && flags.ProjectName == "" { // a script for staging would deploy to production
		return nil, usagef("flag --project-name is empty")
	}
	for _, paths := range [][]string{flags.MoreFiles, flags.EnvFiles} {
		for i := range paths {
			var err error
			if paths[i], err = filepath.Abs(paths[i]); err != nil {
				return nil, err
			}
		}
	}
	return &composeInput{file: file, data: data, flags: flags}, nil
}

// convertProject converts the project, and prints its warnings. With a client, mounts keep the kinds that they have in the running tree.
func (in *composeInput) convertProject(c *cli.Context, cl *client.Client) (*composedeploy.Project, error) {
	o := composedeploy.Options{Flags: in.flags}
	o.FindLocalNode = func() (string, error) { return findNodeForProject(c, cl) }
	if cl != nil {
		o.FetchRunning = func(name string) (tree.Spec, error) { return fetchRunningTree(c.Context, cl, name) }
		o.FetchIsProject = func(name string) (bool, error) { return fetchIsProject(c.Context, cl, name) }
		o.FetchLevel = func(name string) (int, error) {
			files, err := upload.Remote{Client: cl, Tree: name}.Describe(c.Context)
			return files.Level, err
		}
	}
	p, err := importer.ConvertProject(in.file, in.data, o)
	if err != nil {
		return nil, err
	}
	for i, warning := range p.Warnings {
		if !c.Bool("json") && slices.Index(p.Warnings, warning) == i {
			fmt.Fprintf(c.App.ErrWriter, "%s: warning: %s\n", in.file, show.Clean(warning))
		}
	}
	printWarnings(c, in.file, reservedVariableWarnings(p.Tree))
	printWarnings(c, in.file, portAndSecretWarnings(p))
	return p, nil
}

// fetchRunningTree returns the current revision of a tree, or an empty spec if there is no such tree.
func fetchRunningTree(ctx context.Context, cl *client.Client, name string) (tree.Spec, error) {
	text, err := cl.Spec(ctx, name)
	switch {
	case isNotFound(err):
		return tree.Spec{}, nil
	case err != nil:
		return tree.Spec{}, err
	}
	return spec.Parse("the running tree "+name, []byte(text))
}

func fetchIsProject(ctx context.Context, cl *client.Client, name string) (bool, error) {
	status, err := cl.Tree(ctx, name)
	return status.Compose, err
}
