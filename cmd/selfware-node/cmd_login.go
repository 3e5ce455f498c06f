package main

import (
	"cmp"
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
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/internal/operator/cmdline"
)

func loginCommand() *cli.Command {
	return &cli.Command{
		Name: "login", Usage: "log in to a cluster from this machine with a login token", ArgsUsage: "[WORD]",
		Description: "   WORD is the login token that an admin gets from `access add`. Without WORD, the token is read from\n" +
			"   standard input.\n\n" +
			"   After the login, commands use that cluster, unless --data, --api or their environment variables select a\n" +
			"   node, or you have access to a node in /var/lib/selfware. If you have several logins, commands use the\n" +
			"   latest. To switch back to an earlier login, run `login CLUSTER` with the id of its cluster.",
		Flags:  []cli.Flag{tokenFileFlag("read the login token from `FILE`"), &cli.StringFlag{Name: "word-file", Hidden: true}},
		Action: runLogin,
	}
}

func logoutCommand() *cli.Command {
	return &cli.Command{
		Name: "logout", Usage: "remove the current login from this machine", Action: runLogout,
	}
}

func runLogin(c *cli.Context) error {
	text := c.Args().First()
	switch file := cmp.Or(c.String("token-file"), c.String("word-file")); {
	case c.IsSet("token-file") && c.IsSet("word-file"):
		return usagef("cannot use --token-file and --word-file together: --word-file is the old name of --token-file")
	case text != "" && file != "":
		return usagef("cannot use a login token and a token file together")
	case text != "" && switchToLogin(text):
		fmt.Fprintf(c.App.Writer, "Commands now use the cluster %s.\n", text)
		return nil
	case file != "":
		data, err := readFile(c, file, 4<<10)
		if err != nil {
			return err
		}
		text = stripBOMAndUTF16(string(data))
	case text == "":
		if isTerminal(os.Stdin) {
			fmt.Fprint(c.App.ErrWriter, "Login token: ")
		}
		fmt.Fscan(c.App.Reader, &text) // ParseLogin reports a missing token
	}
	parsed, err := access.ParseLogin(text)
	if err != nil {
		return usageError{err.Error()}
	}
	account, err := client.Login(c.Context, parsed)
	var refused *apitype.Problem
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
		fmt.Fprintf(c.App.ErrWriter, "Commands will still use %s, because a local node, SELFWARE_DATA and SELFWARE_API take precedence over a login.\n", t.data+t.api)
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
		return errors.New("there is no login on this machine")
	}
	if err := os.Remove(path); err != nil {
		return fmt.Errorf("cannot remove the login: %w", err)
	}
	if a == nil { // it was damaged
		fmt.Fprintf(c.App.Writer, "Removed the damaged login %s.\n", path)
		return nil
	}
	_, err = fmt.Fprintf(c.App.Writer, "Logged out of the cluster %s. If somebody may have copied the login, ask an admin to revoke it: %s\n",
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
		return fmt.Errorf("cannot save the login: %w", err)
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
	var p *apitype.Problem
	if a == nil || !errors.Is(err, client.ErrForeign) && (!errors.As(err, &p) || p.Status != http.StatusUnauthorized) {
		return nil
	}
	flags := []string{"--role=" + a.Role}
	if a.Tree != "" {
		flags = append(flags, "--tree="+a.Tree)
	}
	again := cmdline.FormatWithFlags("access add", []string{a.Name}, flags...)
	return fmt.Errorf("your login to the cluster %s is no longer valid (%w); ask an admin to run\n  %s\nand then run the login command that it prints", show.Clean(a.Cluster), err, again)
}
