package secrets

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"unicode"
	"unicode/utf8"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/tree"
)

// Command returns the command secret.
func Command() *command.Command {
	return &command.Command{
		Name: "secret", Usage: "manage the encrypted passwords and keys that programs use",
		Group: command.ManagePrograms,
		Subcommands: []*command.Command{
			{
				Name: "set", Usage: "create or change secrets; the programs that use them are restarted", ArgsUsage: "SECRET...",
				Description: "   SECRET starts with the name of the tree whose programs may use it, such as shop/db. The value is\n   read from standard input, or asked for at a terminal. If it is a single line of text, the final\n" +
					"   newline is removed. A program with on_secret receives that signal instead of a restart, unless it\n   has the secret in a variable. Use --dry-run to see first what would restart.\n\n" +
					"   To set several secrets in one step, write each as SECRET=FILE, where FILE contains the value. Either\n" +
					"   all are set or none, and a program that uses several of them restarts once. A value that is\n   unchanged restarts nothing.",
				Examples: []command.Example{
					{Args: "secret set shop/db", Purpose: "Type the value at a prompt"},
					{Args: "secret set shop/tls-key < key.pem", Purpose: "Store a file as a secret"},
					{Args: "secret set shop/db --wait < password", Purpose: "Wait until the programs run with the new value"},
					{Args: "secret set shop/tls-key=key.pem shop/tls-cert=cert.pem", Purpose: "Change two secrets together, with one restart"},
				},
				Flags: []cli.Flag{
					&cli.BoolFlag{Name: "dry-run", Usage: "only show which children would restart; no value is read", DisableDefaultText: true},
					flags.Wait("wait until the programs have restarted and stay up; exit with code 1 if one fails"), flags.UpdateTimeout(), await.StableForFlag(),
				},
				Action: connect.WithClient(setSecrets),
			},
			{
				Name: "list", Usage: "list the secrets and the children that use them; values are never shown",
				IsReadOnly: true,
				Examples:   []command.Example{{Args: "secret list", Purpose: "See which secrets exist, and which programs use them"}},
				Flags:      []cli.Flag{flags.JSON()}, Action: connect.WithClient(listSecrets),
			},
			{
				Name: "remove", Usage: "remove a secret that is no longer in use", ArgsUsage: "SECRET",
				Examples: []command.Example{{Args: "secret remove shop/old-key", Purpose: "Remove a secret that is no longer used"}},
				Action: connect.WithClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
					return cl.RemoveSecret(ctx, c.Args().First())
				}),
			},
		},
	}
}

func setSecrets(c *cli.Context, cl *client.Client) error {
	names, files, err := parseSecretArgs(c.Args().Slice())
	if err != nil {
		return err
	}
	stable, err := await.StableForIfWaiting(c)
	if err != nil {
		return err
	}
	if c.Bool("dry-run") {
		return previewSecrets(c, cl, names)
	}
	values, err := readSecrets(c, names, files)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(c.Context, connect.PreviewTimeout)
	defer cancel()
	workers, unknown := FetchWorkers(ctx, cl, names) // before the children begin to restart
	done, err := cl.SetSecrets(c.Context, values)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	changed := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(done.Unchanged, name) })
	if unknown == nil && len(changed) > 0 {
		PredictEffects(workers, changed).printAffectedWorkers(c.App.Writer, "will")
	}
	if !c.Bool("wait") {
		return nil
	}
	return waitForSecrets(c, cl, await.Change{Index: done.Index, StableFor: stable}, names)
}

// waitForSecrets waits until the trees of the secrets have settled. It skips trees that do not exist yet.
func waitForSecrets(c *cli.Context, cl *client.Client, change await.Change, secrets []string) error {
	var trees []string
	for _, name := range treesOfSecrets(secrets) {
		t, err := cl.Tree(c.Context, name)
		if connect.IsNotFound(err) {
			continue
		}
		if err != nil {
			return err
		}
		trees = append(trees, name)
		if t.Rollout != nil && t.Rollout.Status == tree.RolloutReverted {
			change.RevertedEarlier = append(change.RevertedEarlier, name)
		}
	}
	if len(trees) == 0 {
		return nil
	}
	change.Confirm = func() error { return await.CheckSecretsAreCurrent(c.Context, cl, secrets, change.Index) }
	return await.Settled(c, cl, change, trees...)
}

// parseSecretArgs parses arguments of the form SECRET or SECRET=FILE. files has the file of each secret,
// which is "-" for standard input. The errors do not repeat what may be a value, typed by mistake.
func parseSecretArgs(args []string) (names []string, files map[string]string, err error) {
	files = make(map[string]string, len(args))
	for i, arg := range args {
		name, file, hasFile := strings.Cut(arg, "=")
		invalid := tree.CheckSecret(name)
		switch {
		case invalid != nil && i > 0:
			return nil, nil, exit.Usagef("argument %d is not the name of a secret, such as shop/db; a value is never an argument, so write SECRET=FILE", i+1)
		case invalid != nil:
			return nil, nil, exit.Usagef("%v", invalid)
		case files[name] != "":
			return nil, nil, exit.Usagef("the secret %s is named twice", name)
		case !hasFile:
			file = "-"
		case file == "":
			return nil, nil, exit.Usagef("the file is missing after %s=; write the name of the file that contains the value", name)
		}
		names, files[name] = append(names, name), file
	}
	return names, files, nil
}

// previewSecrets prints what new values would do. It does not compare values: a comparison that changes
// nothing would let a caller try passwords.
func previewSecrets(c *cli.Context, cl *client.Client, names []string) error {
	workers, err := FetchWorkers(c.Context, cl, names)
	if err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "dry run, nothing was changed. With a new value of %s:\n", textutil.AndList(names))
	PredictEffects(workers, names).printAffectedWorkers(c.App.Writer, "would")
	return nil
}

// readSecrets reads the value of each secret from its file, from standard input, or at a prompt.
func readSecrets(c *cli.Context, names []string, files map[string]string) (map[string][]byte, error) {
	withoutFile := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return files[name] != "-" })
	if len(withoutFile) > 1 && !console.IsTerminal(os.Stdin) {
		return nil, exit.Usagef("standard input can hold only one value, but %s have no file; write each as SECRET=FILE", textutil.AndList(withoutFile))
	}
	values := make(map[string][]byte, len(names))
	for _, name := range names {
		value, err := readSecret(c, name, files[name])
		if err != nil {
			return nil, err
		}
		values[name] = value
	}
	return values, nil
}

// readSecret reads a secret's value from a file. If the file is "-" and standard input is a terminal, it
// prompts twice, without echo.
func readSecret(c *cli.Context, name, file string) ([]byte, error) {
	if file != "-" || !console.IsTerminal(os.Stdin) {
		value, err := fileio.Read(c, file, tree.MaxSecret)
		var cannotRead *fs.PathError
		if file != "-" && errors.As(err, &cannotRead) { // leave out the file name, which may be the value
			return nil, fmt.Errorf("cannot read the file for %s: %w; nothing was changed\n"+
				"after = comes the name of a file that contains the value, never the value itself", name, cannotRead.Err)
		}
		if textutil.HasByteOrderMark(value) {
			fmt.Fprintf(c.App.ErrWriter, "warning: the value of %s begins with a byte order mark, which is stored with it, as is a final newline; "+
				"if it is a password, save it as UTF-8 without the mark, and set it again\n", show.Clean(name))
		}
		return withoutLineEnd(value), err
	}
	first, err := console.PromptWithoutEcho(c, "Value of "+name+": ")
	if err != nil {
		return nil, err
	}
	again, err := console.PromptWithoutEcho(c, "Repeat the value: ")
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
		return console.PrintJSON(c, all)
	}
	w := tabwriter.NewWriter(c.App.Writer, 0, 8, 2, ' ', 0)
	fmt.Fprintln(w, "SECRET\tVERSION\tUSED BY")
	for _, s := range all {
		users := console.ShortList(s.Users)
		if users == "" {
			users = "-"
		}
		fmt.Fprintf(w, "%s\t%d\t%s\n", s.Name, s.Version, users)
	}
	return w.Flush()
}
