package main

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/cmd/selfware-node/importer"
)

func importCommand() *cli.Command {
	return &cli.Command{
		Name: "import", Usage: "print a tree file for the programs of another process manager", Category: catTree, ArgsUsage: "FILE",
		Description: "   FILE is a systemd service or timer, a supervisord configuration, a Procfile, a compose file,\n" +
			"   pm2's ecosystem JSON or a crontab; - is standard input. A comment names each thing that is\n" +
			"   not carried over. No node is needed, and nothing is started.",
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "format", Aliases: []string{"from"}, Usage: "`FORMAT` of the file, if its name and content do not tell: " + strings.Join(importer.Formats(), ", ")},
			&cli.StringFlag{Name: "name", Usage: "`NAME` of the tree (default: that of the file or its folder)"},
			&cli.StringFlag{Name: "instance", Usage: "`NAME` of the instance, for a systemd template such as postgresql@.service"},
			&cli.StringFlag{Name: "env", Usage: "`NAME` of the environment, for pm2: production adds env_production"},
		},
		Action: importFile,
	}
}

func importFile(c *cli.Context) error {
	o := importer.Options{Format: strings.ToLower(c.String("format")), Name: c.String("name"), Instance: c.String("instance"), Env: c.String("env")}
	if o.Format != "" && !slices.Contains(importer.Formats(), o.Format) {
		return usageError{fmt.Sprintf("--format takes one of %s, not %q", strings.Join(importer.Formats(), ", "), o.Format)}
	}
	file := c.Args().First()
	data, err := readFile(c, importer.Locate(file), importer.MaxFile)
	if err != nil {
		return err
	}
	result, err := importer.Import(file, data, o)
	if err != nil {
		return err
	}
	if _, err := fmt.Fprint(c.App.Writer, result.Text); err != nil {
		return err
	}
	if result.Skipped > 0 && isTerminal(os.Stderr) {
		fmt.Fprintf(c.App.ErrWriter, "%s: not carried over: %d of its settings. Read the comments before you apply the tree\n", file, result.Skipped)
	}
	return nil
}
