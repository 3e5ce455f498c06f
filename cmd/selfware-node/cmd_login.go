package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/internal/cmdline"
)

func loginCommand() *cli.Command {
	return &cli.Command{
		Name: "login", Usage: "use a cluster from this machine, with the word that `access add` has printed", Category: catRaft, ArgsUsage: "[WORD]",
		Description: "   Without WORD it is read from standard input. From then on commands ask that cluster, unless\n" +
			"   --data, --api or their variables name a node, or this machine has one in /var/lib/selfware that\n" +
			"   you may use. With several logins the last one counts; `login CLUSTER`, with the id of a cluster,\n" +
			"   returns to an earlier one.",
		Flags:  []cli.Flag{&cli.StringFlag{Name: "word-file", Usage: "read the word from `FILE`"}},
		Action: runLogin,
	}
}

func logoutCommand() *cli.Command {
	return &cli.Command{
		Name: "logout", Usage: "forget the login that commands use at present", Category: catRaft, Action: runLogout,
	}
}

func runLogin(c *cli.Context) error {
	text := c.Args().First()
	switch file := c.String("word-file"); {
	case text != "" && file != "":
		return usagef("cannot use a word and --word-file at once")
	case text != "" && switchToLogin(text):
		fmt.Fprintf(c.App.Writer, "Commands ask the cluster %s now.\n", text)
		return nil
	case file != "":
		data, err := readFile(c, file, 4<<10)
		if err != nil {
			return err
		}
		text = stripBOMAndUTF16(string(data))
	case text == "":
		if isTerminal(os.Stdin) {
			fmt.Fprint(c.App.ErrWriter, "Login word: ")
		}
		fmt.Fscan(c.App.Reader, &text) // ParseLogin reports a missing token
	}
	parsed, err := access.ParseLogin(text)
	if err != nil {
		return usageError{err.Error()}
	}
	account, err := client.Login(c.Context, parsed)
	var refused *api.Problem
	switch {
	case errors.As(err, &refused):
		return problemToError(refused)
	case err != nil:
		return err
	}
	if err := saveLogin(account); err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "You are %s in the cluster %s, with the role %s.\n", show.Clean(account.Name), show.Clean(account.Cluster), describeRole(account))
	if t, err := resolveTarget("", ""); err == nil && t.login == nil {
		fmt.Fprintf(c.App.ErrWriter, "Commands on this machine go on to ask %s: a node that is named, or of this machine, comes first.\n", t.data+t.api)
	}
	return nil
}

func describeRole(a client.Account) string {
	if a.Tree != "" {
		return show.Clean(a.Role + " for the tree " + a.Tree)
	}
	return show.Clean(a.Role)
}

func runLogout(c *cli.Context) error {
	path, a, err := loadCurrentLogin()
	switch {
	case err != nil && path == "":
		return err
	case path == "":
		return errors.New("there is no login to forget")
	}
	if err := os.Remove(path); err != nil {
		return fmt.Errorf("cannot forget the login: %w", err)
	}
	if a == nil { // it was damaged
		fmt.Fprintf(c.App.Writer, "%s is removed.\n", path)
		return nil
	}
	_, err = fmt.Fprintf(c.App.Writer, "The login at the cluster %s is forgotten here. If somebody else may have it, an admin ends it: %s\n",
		show.Clean(a.Cluster), cmdline.Format("access remove", a.Name))
	return err
}

// loginDir returns the directory of saved logins, with one file for each cluster. Commands use the
// newest file.
func loginDir() (string, error) {
	dir, err := os.UserConfigDir()
	return filepath.Join(dir, "selfware"), err
}

func loginFile(dir, cluster string) string {
	return filepath.Join(dir, url.PathEscape(cluster)+".json")
}

func saveLogin(a client.Account) error {
	dir, err := loginDir()
	if err == nil {
		err = os.MkdirAll(dir, 0o700)
	}
	if err != nil {
		return fmt.Errorf("cannot keep the login: %w", err)
	}
	data, err := json.MarshalIndent(a, "", "  ")
	if err != nil {
		return err
	}
	return writeAtomically(loginFile(dir, a.Cluster), append(data, '\n'))
}

// switchToLogin makes the saved login for a cluster the current login. It returns false if there is
// none.
func switchToLogin(cluster string) bool {
	dir, err := loginDir()
	now := time.Now()
	return err == nil && os.Chtimes(loginFile(dir, cluster), now, now) == nil
}

// loadCurrentLogin returns the login that commands use, and the path of its file. All results are zero
// if there is no login.
func loadCurrentLogin() (path string, a *client.Account, err error) {
	dir, err := loginDir()
	if err != nil {
		return "", nil, nil // without a home there is no login
	}
	files, _ := os.ReadDir(dir)
	var newest time.Time
	for _, f := range files {
		if st, err := f.Info(); err == nil && filepath.Ext(f.Name()) == ".json" && !st.ModTime().Before(newest) {
			path, newest = filepath.Join(dir, f.Name()), st.ModTime()
		}
	}
	if path == "" {
		return "", nil, nil
	}
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrPermission) {
		return "", nil, nil // the file belongs to another user, as after su without a new home
	}
	a = new(client.Account)
	if err == nil {
		err = json.Unmarshal(data, a)
	}
	if err != nil {
		return path, nil, fmt.Errorf("cannot use the login in %s: %w; `selfware-node logout` removes it", path, err)
	}
	return path, a, nil
}

// explainExpiredLogin returns an error that says what to ask an admin for, if err means that the login
// is no longer valid. Otherwise it returns nil.
func explainExpiredLogin(a *client.Account, err error) error {
	var p *api.Problem
	if a == nil || !errors.Is(err, client.ErrForeign) && (!errors.As(err, &p) || p.Status != http.StatusUnauthorized) {
		return nil
	}
	flags := []string{"--role=" + a.Role}
	if a.Tree != "" {
		flags = append(flags, "--tree="+a.Tree)
	}
	again := cmdline.FormatWithFlags("access add", []string{a.Name}, flags...)
	return fmt.Errorf("your login at the cluster %s does not hold any more (%w); ask an admin of it to type\n  %s\nand log in with the word that this prints", show.Clean(a.Cluster), err, again)
}
