package apply

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/internal/importer"
)

// ImportCommand returns the command import.
func ImportCommand() *command.Command {
	return &command.Command{
		Name: "import", Usage: "convert a systemd unit, compose file, Procfile, crontab or similar file to a tree file", ArgsUsage: "FILE",
		Group: command.TreeFiles,
		Description: "   FILE is a systemd service or timer, a supervisord configuration, a Procfile, a compose file,\n" +
			"   a pm2 ecosystem file in JSON or a crontab. Use - for standard input. The tree file is printed,\n" +
			"   with a comment for each setting that was not carried over. No cluster is needed, and nothing is started.\n\n" +
			"   Each program without an image is pinned to the node on this machine, or to the one that --node names, so\n" +
			"   that it never starts without its data. A comment in the file says how to let it run on any node.\n\n" +
			"   Each service of a compose file becomes a child that runs its image, with its\n" +
			"   ports, host names, volumes and health check. Save the tree file beside the compose file. Its first\n" +
			"   comments say what to do before you apply it, such as building images and copying data.\n\n" +
			"   apply accepts a compose file without an import. --flat prints the tree that it deploys, including passwords.",
		Completions: []command.Completion{{Flag: "format", Words: importer.Formats()}},
		Examples: []command.Example{
			{Args: "import Procfile --name shop > shop.yaml", Purpose: "Convert a Procfile to a tree file"},
			{Args: "import /etc/systemd/system/api.service > api.yaml", Purpose: "Convert a systemd service"},
		},
		Flags: append([]cli.Flag{
			&cli.StringFlag{Name: "format", Aliases: []string{"from"}, Usage: "`FORMAT` of the file, if it is not detected: " + strings.Join(importer.Formats(), ", ")},
			&cli.StringFlag{Name: "name", Usage: "`NAME` of the tree (default: the name of the file or its folder)"},
			&cli.StringFlag{Name: "instance", Usage: "`NAME` of the instance, for a systemd template such as postgresql@.service"},
			&cli.StringFlag{Name: "env", Usage: "`NAME` of a pm2 environment; for example, production adds the variables of env_production"},
			&cli.StringFlag{Name: "node", Usage: "`NAME` of the node to which the programs are pinned (default: the node on this machine)"},
			&cli.BoolFlag{Name: "flat", DisableDefaultText: true, Usage: "convert a Compose file as apply does: with x-selfware, and with starts_after instead of stages"},
			&cli.StringSliceFlag{Name: "merge", Aliases: []string{"f"}, Usage: "with --flat: merge this Compose `FILE` too; may be given several times"},
		}, treefile.ComposeFlags()...),
		Action: importFile,
	}
}

func importFile(c *cli.Context) error {
	o := importer.Options{Format: strings.ToLower(c.String("format")), Name: c.String("name"), Instance: c.String("instance"), Env: c.String("env")}
	if o.Format != "" && !slices.Contains(importer.Formats(), o.Format) {
		return exit.Usagef("--format takes one of %s, not %q", strings.Join(importer.Formats(), ", "), o.Format)
	}
	file := c.Args().First()
	data, err := fileio.Read(c, importer.Locate(file), importer.MaxFile)
	if err != nil {
		return err
	}
	if c.Bool("flat") {
		return importFlatTree(c, file, data, o)
	}
	if err := flags.Refuse(c, "needs --flat", "merge", "project-name", "env-file", "profile"); err != nil {
		return err
	}
	o.Node = treefile.NameOfImportNode(c)
	result, err := importer.Import(file, data, o)
	if err != nil {
		return err
	}
	if _, err := fmt.Fprint(c.App.Writer, result.Text); err != nil {
		return err
	}
	for warning := range strings.Lines(result.Warnings) {
		fmt.Fprintf(c.App.ErrWriter, "%s: warning: %s", file, warning)
	}
	if note := describeDataToCopy(result.Data); note != "" {
		fmt.Fprintf(c.App.ErrWriter, "%s: %s\n", file, show.Clean(note))
	}
	if result.Skipped > 0 && console.IsTerminal(os.Stderr) {
		fmt.Fprintf(c.App.ErrWriter, "%s: %s not carried over. Read the comments before you apply the tree\n", file, textutil.Count(result.Skipped, "setting was", "settings were"))
	}
	return nil
}

// importFlatTree prints the tree that apply makes of a Compose project which does not run yet.
func importFlatTree(c *cli.Context, file string, data []byte, o importer.Options) error {
	if cmp.Or(o.Format, "compose") != "compose" || o.Instance+o.Env != "" {
		return exit.Usagef("flag --flat converts only a Compose file")
	}
	in, err := treefile.NewComposeInput(c, file, data, c.StringSlice("merge"))
	if err != nil {
		return err
	}
	in.Flags.ProjectName = cmp.Or(in.Flags.ProjectName, o.Name)
	p, err := in.ConvertProject(c, nil)
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(c.App.Writer, p.Text)
	return err
}

// describeDataToCopy reminds the user to copy the data of a Compose project. plan may be nil. Whether Docker's volumes have
// data is not known here, so only a person at a terminal is reminded of those.
func describeDataToCopy(plan *composedata.Plan) string {
	if plan == nil || plan.CopyCommand == "" {
		return ""
	}
	var paths []string
	for _, v := range plan.Volumes {
		if v.HasContent {
			paths = append(paths, strings.Replace(v.Path, plan.Dir+"/", "./", 1))
		}
	}
	switch {
	case len(paths) > 0:
		return fmt.Sprintf("the volumes start empty. Before you apply the tree, copy the data in %s with `%s`", console.ShortList(paths), plan.CopyCommand)
	case console.IsTerminal(os.Stderr):
		return fmt.Sprintf("the volumes start empty. If the project has data, copy it with `%s` before you apply the tree", plan.CopyCommand)
	}
	return ""
}
