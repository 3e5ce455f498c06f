package apply

import (
	"errors"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/spec"
)

// ValidateCommand returns the command validate.
func ValidateCommand() *command.Command {
	return &command.Command{
		Name: "validate", Usage: "check tree files for mistakes, without a cluster", ArgsUsage: "FILE...",
		Group: command.TreeFiles, FlagInsteadOfArgs: "file",
		Description: treefile.FilesHelp + treefile.ComposeHelp,
		Examples:    []command.Example{{Args: "validate shop.yaml", Purpose: "Check a tree file for mistakes"}},
		Flags:       append([]cli.Flag{treefile.FileFlag("check"), flags.JSON()}, treefile.ComposeFlags()...), Action: validateTreeFiles,
	}
}

// validationResult is the output of validate --json for one file.
type validationResult struct {
	File   string            `json:"file"`
	Valid  bool              `json:"valid"`
	Tree   string            `json:"tree,omitempty"`
	Errors []apitype.Mistake `json:"errors,omitempty"`
}

func validateTreeFiles(c *cli.Context) error {
	switch in, err := treefile.FindComposeInput(c); {
	case err != nil:
		return err
	case in != nil:
		return validateCompose(c, in)
	}
	files, err := treefile.FromArgs(c)
	if err != nil {
		return err
	}
	var all []validationResult
	var errs []error
	for _, file := range files {
		tree, _, err := treefile.Read(c, file)
		r := validationResult{File: file, Tree: tree.Name}
		r.Valid = err == nil
		if !r.Valid {
			errs = append(errs, err)
			r.Errors = errorToMistakes(err)
		} else if !c.Bool("json") {
			fmt.Fprintf(c.App.Writer, "%s: tree %s is valid\n", file, r.Tree)
			for _, warning := range upload.LocalWarnings(c.Context, file, tree) { // not an error, because CI may validate before it builds
				treefile.PrintWarnings(c, file, []string{"warning: " + warning})
			}
			warnOfFirstDeploy(c, file, risk.Compare(risk.Comparison{Next: tree}, risk.TreeFileAdvisor{}))
			treefile.WarnOfRoot(c, file, tree)
			treefile.AdviseMemoryLimit(c, file, tree)
		}
		all = append(all, r)
	}
	if c.Bool("json") {
		if err := console.PrintJSON(c, all); err != nil {
			return err
		}
	}
	return errors.Join(errs...)
}

func validateCompose(c *cli.Context, in *treefile.ComposeInput) error {
	p, err := in.ConvertProject(c, nil)
	switch {
	case err != nil && c.Bool("json"):
		return errors.Join(err, console.PrintJSON(c, []validationResult{{File: in.File, Errors: errorToMistakes(err)}}))
	case err != nil:
		return err
	case c.Bool("json"):
		return console.PrintJSON(c, []validationResult{{File: in.File, Valid: true, Tree: p.Tree.Name}})
	}
	fmt.Fprintf(c.App.Writer, "%s: tree %s is valid\n", in.File, p.Tree.Name)
	warnOfFirstDeploy(c, in.File, composedeploy.ListRisks(composedeploy.Comparison{Next: p.Tree, Compose: p.Compose, Services: p.Services, Flags: p.Flags}))
	if _, err := p.ReadSecrets(); err != nil { // not an error, because CI may validate without the secrets
		treefile.PrintWarnings(c, in.File, []string{"warning: " + err.Error()})
	}
	return nil
}

func errorToMistakes(err error) (all []apitype.Mistake) {
	var errs spec.Errors
	if !errors.As(err, &errs) {
		return []apitype.Mistake{{Message: err.Error()}}
	}
	for _, e := range errs {
		all = append(all, apitype.Mistake{
			Message: e.Msg, Line: e.Line, Column: e.Column, Text: e.Text, Hint: e.Hint, Path: e.Path,
		})
	}
	return all
}

// SchemaCommand returns the command schema.
func SchemaCommand() *command.Command {
	return &command.Command{
		Name: "schema", Usage: "print the JSON Schema of tree files, for editors",
		Group:    command.TreeFiles,
		Examples: []command.Example{{Args: "schema > tree.schema.json", Purpose: "Save the schema, so that your editor can check and complete tree files"}},
		Action: func(c *cli.Context) error {
			_, err := fmt.Fprintf(c.App.Writer, "%s\n", spec.Schema())
			return err
		},
	}
}
