package cli

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/ssh"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/remote/logins"
	"github.com/selfware/selfware/internal/status/grantterms"
)

func loginCommand() *cli.Command {
	return &cli.Command{
		Name: "login", Usage: "log in to a cluster from this machine, with a login token or through SSH", ArgsUsage: "[WORD...]",
		Description: "   WORD is the login token that an admin gets from `access add`. Without WORD, the token is read from\n" +
			"   standard input. If you have root or sudo on the nodes, you need no token: give ssh://[USER@]HOST[:PORT]\n" +
			"   for one or more of them. With --cluster NAME, the login gets that name.\n\n" +
			"   After the login, commands use that cluster, unless --data, --api or their environment variables select a\n" +
			"   node, or you have access to a node in /var/lib/selfware. If you have several logins, commands use the\n" +
			"   latest, or the login that --cluster names. To switch back to an earlier login, run `login CLUSTER` with\n" +
			"   the name or id of its cluster.",
		Flags: []cli.Flag{
			tokenFileFlag("read the login token from `FILE`"),
			&cli.StringSliceFlag{Name: "via", Usage: "reach the cluster through any SSH account on this node's `HOST`; can be repeated"},
		},
		Action: runLogin,
	}
}

func logoutCommand() *cli.Command {
	return &cli.Command{
		Name: "logout", Usage: "remove the current login from this machine", Action: runLogout,
	}
}

func runLogin(c *cli.Context) error {
	machines, err := checkLoginArgs(c)
	if err != nil {
		return err
	}
	if word := c.Args().First(); word != "" {
		switch saved, err := logins.Load(word); {
		case err == nil:
			return switchToLogin(c, saved, machines)
		case !errors.Is(err, logins.ErrNotFound):
			return err
		}
	}
	login, err := obtainLogin(c, machines)
	var refused *apitype.Problem
	switch {
	case errors.As(err, &refused):
		return problemToError(refused)
	case err != nil:
		return err
	}
	if err := saveNewLogin(login, c.String("cluster")); err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "You are %s in the cluster %s, with the role %s.\n", show.Clean(login.Name), show.Clean(login.Label()), describeRole(login.Account))
	warnIfLoginIsOverridden(c, login)
	return nil
}

// checkLoginArgs checks the command line of login, and returns the machines that it names.
func checkLoginArgs(c *cli.Context) (machines []logins.Machine, err error) {
	words, destinations := c.Args().Slice(), c.StringSlice("via")
	allSSH := len(words) > 0 && !slices.ContainsFunc(words, func(word string) bool { return !isSSHDestination(word) })
	hasFile := c.String("token-file") != ""
	switch {
	case allSSH && (hasFile || len(destinations) > 0):
		return nil, usagef("cannot use ssh://HOST with --via or --token-file; to use a login token through SSH, give only --via HOST")
	case allSSH:
		destinations = words
	case len(words) > 1:
		return nil, usagef("unexpected argument: give one login token, one cluster, or only destinations that begin with ssh://")
	case c.Args().First() != "" && hasFile:
		return nil, usagef("cannot use a login token and a token file together")
	}
	if err := logins.CheckName(c.String("cluster")); err != nil && c.String("cluster") != "" {
		return nil, usageError{err.Error()}
	}
	for _, text := range destinations {
		host, err := ssh.Parse(text)
		if err != nil {
			return nil, usageError{err.Error()}
		}
		if m := (logins.Machine{SSH: host}); !slices.Contains(machines, m) {
			machines = append(machines, m)
		}
	}
	return machines, nil
}

// isSSHDestination reports whether an argument of login names a machine. No token and no cluster has an @.
func isSSHDestination(word string) bool {
	return strings.HasPrefix(word, ssh.Scheme) || strings.Contains(word, "@")
}

// logInThrough calls logIn with the machines that work, and warns of the others.
func logInThrough(c *cli.Context, machines []logins.Machine, logIn func([]logins.Machine) (*logins.Login, error)) (*logins.Login, error) {
	login, warnings, err := logins.TryMachines(c.Context, machines, logIn)
	for _, warning := range warnings {
		fmt.Fprintf(c.App.ErrWriter, "warning: cannot reach the cluster through %v\n", warning)
	}
	return login, err
}

// obtainLogin logs in as root on one of the machines, or with a token.
func obtainLogin(c *cli.Context, machines []logins.Machine) (*logins.Login, error) {
	text := c.Args().First()
	switch file := c.String("token-file"); {
	case isSSHDestination(text):
		return logInThrough(c, machines, func(working []logins.Machine) (*logins.Login, error) { return logins.Create(c.Context, working) })
	case file != "":
		saved, err := readTextFile(c, file, 4<<10)
		if err != nil {
			return nil, err
		}
		text = saved
	case text == "":
		if isTerminal(os.Stdin) {
			fmt.Fprint(c.App.ErrWriter, "Login token: ")
		}
		fmt.Fscan(c.App.Reader, &text) // ParseLogin reports a missing token
	}
	token, err := access.ParseLogin(text)
	if err != nil {
		return nil, usagef("%v%s", err, describeSavedLogins())
	}
	login, err := logInThrough(c, machines, func(working []logins.Machine) (*logins.Login, error) { return logins.Redeem(c.Context, token, working) })
	if len(machines) == 0 && errors.As(err, new(*net.OpError)) {
		err = fmt.Errorf("%w\nIf you can reach a node with SSH, add --via USER@HOST", err)
	}
	return login, err
}

// describeSavedLogins returns an additional line for an error that a mistyped name may have caused, or "".
func describeSavedLogins() string {
	if names := logins.Labels(); len(names) > 0 {
		return "\nYou are logged in to " + strings.Join(names, ", ") + "."
	}
	return ""
}

// saveNewLogin saves a login under a name. If the name is empty, the cluster keeps the name that it had.
func saveNewLogin(login *logins.Login, name string) error {
	previousName := ""
	if previous, err := logins.Load(login.Cluster); err == nil {
		previousName = previous.ClusterName
		copyNodeNames(login.Machines, previous.Machines)
	}
	login.ClusterName = cmp.Or(name, previousName)
	err := login.Save()
	if !errors.Is(err, logins.ErrNameTaken) {
		return err
	}
	login.ClusterName = previousName // the token is used up, so the login must not be lost
	return cmp.Or(login.Save(), fmt.Errorf("%w; it is saved as %s and is now the current login; to rename it, run `%s --cluster NAME`",
		err, login.Label(), cmdline.Format("login", login.Label())))
}

func copyNodeNames(to, from []logins.Machine) {
	for _, known := range from {
		if i := slices.IndexFunc(to, func(m logins.Machine) bool { return m.SSH == known.SSH }); i >= 0 {
			to[i].Node = known.Node
		}
	}
}

// switchToLogin makes a saved login the current login. --cluster renames it, and machines replace those that it had.
func switchToLogin(c *cli.Context, login *logins.Login, machines []logins.Machine) error {
	login.ClusterName = cmp.Or(c.String("cluster"), login.ClusterName)
	if len(machines) > 0 {
		copyNodeNames(machines, login.Machines)
		_, err := logInThrough(c, machines, func(working []logins.Machine) (*logins.Login, error) {
			login.Machines = working
			cl, err := newClient(target{login: login})
			if err != nil {
				return nil, err
			}
			defer cl.Close()
			return login, login.Connect(c.Context, cl)
		})
		if err != nil {
			return err
		}
	}
	if err := login.Save(); err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "Commands now use the cluster %s.\n", login.Label())
	warnIfLoginIsOverridden(c, login)
	return nil
}

func warnIfLoginIsOverridden(c *cli.Context, login *logins.Login) {
	switch t, err := resolveTarget("", "", ""); {
	case err != nil:
	case t.login == nil:
		fmt.Fprintf(c.App.ErrWriter, "Commands will still use %s, because a local node, SELFWARE_DATA and SELFWARE_API take precedence over a login.\n", t.data+t.api)
	case t.login.Cluster != login.Cluster:
		fmt.Fprintf(c.App.ErrWriter, "Commands will still use the cluster %s while SELFWARE_CLUSTER is set.\n", t.login.Label())
	}
}

func describeRole(a client.Account) string {
	if a.Tree != "" {
		return show.Clean(a.Role + " for the tree " + a.Tree)
	}
	return show.Clean(a.Role)
}

func runLogout(c *cli.Context) error {
	saved, err := logins.Find(chosenCluster(c))
	if err != nil {
		return err
	}
	if err := saved.Remove(); err != nil {
		return err
	}
	if saved.Login == nil {
		fmt.Fprintf(c.App.Writer, "Removed the damaged login %s.\n", saved.Path)
	} else {
		fmt.Fprintf(c.App.Writer, "Logged out of the cluster %s. If somebody may have copied the login, ask an admin to revoke it: %s\n",
			show.Clean(saved.Label()), cmdline.Format("access remove", saved.Login.Name))
	}
	if current, err := logins.Load(""); err == nil {
		fmt.Fprintf(c.App.ErrWriter, "The current login is to the cluster %s.\n", current.Label())
	}
	return nil
}

// explainExpiredLogin returns an error that says how to log in again, if err means that the login
// is no longer valid. Otherwise it returns nil.
func explainExpiredLogin(a *logins.Login, err error) error {
	var p *apitype.Problem
	if a == nil || !errors.Is(err, client.ErrForeign) && (!errors.As(err, &p) || p.Status != http.StatusUnauthorized) {
		return nil
	}
	again, isComplete := grantterms.Terms{Role: a.Role, Tree: a.Tree}.Command(a.Name), false
	if p != nil && len(p.Errors) > 0 && p.Errors[0].Location == "header.Authorization" {
		// A node cannot tell a login with --for from a token if the grant was created below level 7.
		again, isComplete = show.Clean(strings.Replace(p.Errors[0].Hint, " --print", "", 1)), true
		err = errors.New(p.Errors[0].Message)
	}
	via := ""
	var destinations []string
	for _, m := range a.Machines {
		via = cmp.Or(via, ", with") + " --via " + cmdline.Quote(m.SSH.String())
		destinations = append(destinations, ssh.Scheme+m.SSH.String())
	}
	advice := fmt.Sprintf("ask an admin to run\n  %s\nand then run the login command that it prints%s", again, via)
	if !isComplete {
		advice += ". The admin must add the other limits that your access had, such as --for"
	}
	if len(destinations) > 0 && a.Role == "admin" && a.Tree == "" {
		advice = fmt.Sprintf("with root or sudo on the machines, log in again with `login ssh://HOST`:\n  %s\nOtherwise, %s", cmdline.Format("login", destinations...), advice)
	}
	return fmt.Errorf("your login to the cluster %s is no longer valid (%w); %s", show.Clean(a.Label()), err, advice)
}
