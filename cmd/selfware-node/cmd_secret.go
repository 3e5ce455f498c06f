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
		Name: "secret", Usage: "give programs passwords and keys that nobody else can read", Category: catTree,
		Subcommands: []*cli.Command{
			{
				Name: "set", Usage: "give a secret a new value, from standard input; programs that use it restart, or get their signal", ArgsUsage: "SECRET",
				Description: "   SECRET begins with the name of the tree whose programs may use it, such as shop/db. At a terminal\n" +
					"   you are asked for the value. The line end of a single line of text is left out; files stay as they are.",
				Action: withClientPrintingResult(setSecret),
			},
			{Name: "list", Usage: "list the names of all secrets, and who uses them; no command shows a value", Flags: []cli.Flag{jsonFlag()}, Action: withClient(listSecrets)},
			{
				Name: "remove", Usage: "remove a secret that nobody uses", ArgsUsage: "SECRET",
				Action: withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
					return cl.RemoveSecret(ctx, c.Args().First())
				}),
			},
		},
	}
}

func setSecret(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
	name := c.Args().First()
	if err := tree.CheckSecret(name); err != nil {
		return api.Done{}, usageError{err.Error()}
	}
	value, err := readSecret(c, name)
	if err != nil {
		return api.Done{}, err
	}
	return cl.SetSecret(ctx, name, value)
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
	again, err := promptWithoutEcho(c, "Once more: ")
	if err == nil && again != first {
		err = errors.New("these are two different values: nothing was changed")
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
