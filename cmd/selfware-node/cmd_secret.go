package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"text/tabwriter"
	"unicode"
	"unicode/utf8"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/tree"
)

func secretCommand() *cli.Command {
	return &cli.Command{
		Name: "secret", Usage: "manage the encrypted passwords and keys that programs use",
		Subcommands: []*cli.Command{
			{
				Name: "set", Usage: "create or change a secret; the programs that use it are restarted", ArgsUsage: "SECRET",
				Description: "   SECRET starts with the name of the tree whose programs may use it, such as shop/db. The value is\n   read from standard input, or asked for at a terminal. If it is a single line of text, the final\n" +
					"   newline is removed. A program with on_secret receives that signal instead of a restart, unless it\n   has the secret in a variable. Use --dry-run to see first what would restart.",
				Flags:  []cli.Flag{&cli.BoolFlag{Name: "dry-run", Usage: "only show which children would restart; no value is read", DisableDefaultText: true}},
				Action: withClient(setSecret),
			},
			{Name: "list", Usage: "list the secrets and the children that use them; values are never shown", Flags: []cli.Flag{jsonFlag()}, Action: withClient(listSecrets)},
			{
				Name: "remove", Usage: "remove a secret that is no longer in use", ArgsUsage: "SECRET",
				Action: withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
					return cl.RemoveSecret(ctx, c.Args().First())
				}),
			},
		},
	}
}

func setSecret(c *cli.Context, cl *client.Client) error {
	name := c.Args().First()
	if err := tree.CheckSecret(name); err != nil {
		return usageError{err.Error()}
	}
	if c.Bool("dry-run") {
		return previewSecret(c, cl, name)
	}
	value, err := readSecret(c, name)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(c.Context, previewTimeout)
	defer cancel()
	effects, unknown := fetchSecretEffects(ctx, cl, name) // before the children begin to restart
	done, err := cl.SetSecret(c.Context, name, value)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	if unknown == nil {
		effects.print(c.App.Writer, "will")
	}
	return nil
}

func previewSecret(c *cli.Context, cl *client.Client, name string) error {
	effects, err := fetchSecretEffects(c.Context, cl, name)
	if err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "dry run, nothing was changed. With a new value of %s:\n", name)
	effects.print(c.App.Writer, "would")
	return nil
}

// readSecret reads a secret's value from standard input. At a terminal it prompts twice, without echo.
func readSecret(c *cli.Context, name string) ([]byte, error) {
	if !isTerminal(os.Stdin) {
		value, err := readFile(c, "-", tree.MaxSecret)
		return withoutLineEnd(value), err
	}
	first, err := promptWithoutEcho(c, "Value of "+name+": ")
	if err != nil {
		return nil, err
	}
	again, err := promptWithoutEcho(c, "Repeat the value: ")
	if err == nil && again != first {
		err = errors.New("the two values do not match; nothing was changed")
	}
	return []byte(first), err
}

// withoutLineEnd removes the newline that editors and echo add to a single line of text. Other values
// are returned unchanged.
func withoutLineEnd(value []byte) []byte {
	line, ended := bytes.CutSuffix(value, []byte("\n"))
	line = bytes.TrimSuffix(line, []byte("\r"))
	if !ended || !utf8.Valid(line) || bytes.ContainsFunc(line, func(r rune) bool { return !unicode.IsPrint(r) && r != '\t' }) {
		return value
	}
	return line
}

func listSecrets(c *cli.Context, cl *client.Client) error {
	all, err := cl.Secrets(c.Context)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c, all)
	}
	w := tabwriter.NewWriter(c.App.Writer, 0, 8, 2, ' ', 0)
	fmt.Fprintln(w, "SECRET\tVERSION\tUSED BY")
	for _, s := range all {
		users := shortList(s.Users)
		if users == "" {
			users = "-"
		}
		fmt.Fprintf(w, "%s\t%d\t%s\n", s.Name, s.Version, users)
	}
	return w.Flush()
}
