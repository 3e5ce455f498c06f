package auth

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/remote/logins"
	"github.com/selfware/selfware/internal/remote/ssh"
)

// LoginCommand returns the command login.
func LoginCommand() *command.Command {
	return &command.Command{
		Name: "login", Usage: "log in to a cluster from this machine, with a login token or through SSH", ArgsUsage: "[WORD...]",
		Group: command.ControlAccess,
		Description: "   WORD is the login token that an admin gets from `access add`. Without WORD, the token is read from\n" +
			"   standard input. If you have root or sudo on the nodes, you need no token: give ssh://[USER@]HOST[:PORT]\n" +
			"   for one or more of them. With --cluster NAME, the login gets that name.\n\n" +
			"   After the login, commands use that cluster, unless --data, --api or their environment variables select a\n" +
			"   node, or you have access to a node in /var/lib/selfware. If you have several logins, commands use the\n" +
			"   latest, or the login that --cluster names. To switch back to an earlier login, run `login CLUSTER` with\n" +
			"   the name or id of its cluster.",
		Examples: []command.Example{
			{Args: "login", Purpose: "Paste the login token at a prompt"},
			{Args: "login --token-file login.txt --via ann@web1", Purpose: "Read the login token from a file, and connect through SSH"},
			{Args: "login ssh://root@web1 ssh://root@web2 --cluster prod", Purpose: "Log in as an admin without a token, and call the cluster prod"},
		},
		Flags: []cli.Flag{
			flags.TokenFile("read the login token from `FILE`"),
			&cli.StringSliceFlag{Name: "via", Usage: "reach the cluster through any SSH account on this node's `HOST`; can be repeated"},
		},
		Action: runLogin,
	}
}

// LogoutCommand returns the command logout.
func LogoutCommand() *command.Command {
	return &command.Command{
		Name: "logout", Usage: "remove the current login from this machine",
		Group:    command.ControlAccess,
		Examples: []command.Example{{Args: "logout", Purpose: "Remove the current login from this machine"}},
		Action:   runLogout,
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
		return connect.ProblemToError(refused)
	case err != nil:
		return err
	}
	if err := saveNewLogin(login, c.String("cluster")); err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "You are %s in the cluster %s, with the role %s.\n", show.Clean(login.Name), show.Clean(login.Label()), describeRole(login.Account))
	connect.WarnIfLoginIsOverridden(c, login)
	return nil
}

// checkLoginArgs checks the command line of login, and returns the machines that it names.
func checkLoginArgs(c *cli.Context) (machines []logins.Machine, err error) {
	words, destinations := c.Args().Slice(), c.StringSlice("via")
	allSSH := len(words) > 0 && !slices.ContainsFunc(words, func(word string) bool { return !isSSHDestination(word) })
	hasFile := c.String("token-file") != ""
	switch {
	case allSSH && (hasFile || len(destinations) > 0):
		return nil, exit.Usagef("cannot use ssh://HOST with --via or --token-file; to use a login token through SSH, give only --via HOST")
	case allSSH:
		destinations = words
	case len(words) > 1:
		return nil, exit.Usagef("unexpected argument: give one login token, one cluster, or only destinations that begin with ssh://")
	case c.Args().First() != "" && hasFile:
		return nil, exit.Usagef("cannot use a login token and a token file together")
	}
	if err := logins.CheckName(c.String("cluster")); err != nil && c.String("cluster") != "" {
		return nil, exit.Usagef("%v", err)
	}
	for _, text := range destinations {
		host, err := ssh.Parse(text)
		if err != nil {
			return nil, exit.Usagef("%v", err)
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
		saved, err := fileio.ReadText(c, file, 4<<10)
		if err != nil {
			return nil, err
		}
		text = saved
	case text == "":
		if console.IsTerminal(os.Stdin) {
			fmt.Fprint(c.App.ErrWriter, "Login token: ")
		}
		fmt.Fscan(c.App.Reader, &text) // ParseLogin reports a missing token
	}
	token, err := access.ParseLogin(text)
	if err != nil {
		return nil, exit.Usagef("%v%s", err, describeSavedLogins())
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
			cl, err := connect.NewClient(connect.Target{Login: login})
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
	connect.WarnIfLoginIsOverridden(c, login)
	return nil
}

func describeRole(a client.Account) string {
	if a.Tree != "" {
		return show.Clean(a.Role + " for the tree " + a.Tree)
	}
	return show.Clean(a.Role)
}

func runLogout(c *cli.Context) error {
	saved, err := logins.Find(flags.ChosenCluster(c))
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
