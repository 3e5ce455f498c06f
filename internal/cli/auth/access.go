package auth

import (
	"context"
	"errors"
	"fmt"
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
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/problems/grantterms"
)

// maxLoginAddresses is how many node addresses a login token contains. There are several because a node
// may be down, and only a few so that the token stays short.
const maxLoginAddresses = 3

// AccessCommand returns the command access.
func AccessCommand() *command.Command {
	return &command.Command{
		Name: "access", Usage: "manage who may use the cluster, and with which role",
		Group: command.ControlAccess,
		Subcommands: []*command.Command{
			{
				Name: "add", Usage: "give a person or a program access to the cluster, or change their role", ArgsUsage: "NAME",
				Description: "   Prints a login command that the person can use once. The roles are:\n\n" +
					"       view     see trees, nodes and events\n" +
					"       operate  also read logs and tree files, and start, stop and move programs\n" +
					"       admin    do everything\n\n" +
					"   If NAME has access already, the command replaces it. It is refused if it leaves out --tree, --as or\n" +
					"   --for, and NAME has that limit. To drop a limit, first run `access remove`.",
				Completions: []command.Completion{{Flag: "role", Words: []string{"admin", "operate", "view"}}},
				Examples: []command.Example{
					{Args: "access add ann --role operate", Purpose: "Print a login command for a colleague"},
					{Args: "access add ci --role admin --tree shop --as www --print", Purpose: "Create a credential with which CI can deploy only the tree shop"},
				},
				Flags: []cli.Flag{
					&cli.StringFlag{Name: "role", Usage: "`ROLE` to give: view, operate or admin (required)"},
					&cli.StringFlag{Name: "tree", Usage: "limit the access to this `TREE`"},
					&cli.StringFlag{Name: "as", Usage: "`USER` that the tree's programs must run as; required for the role admin with --tree"},
					&cli.StringSliceFlag{Name: "url", Usage: "let the admin of one tree add URLs with this `HOST`, such as shop.example.com or '*.example.com'; can be repeated"},
					&cli.StringFlag{Name: "for", Usage: "let the access expire after this `DURATION`, such as 8h or 90d (default: a login expires after 30 days without use)"},
					&cli.BoolFlag{Name: "print", Usage: "print a credential for a script or another program, instead of a login command", DisableDefaultText: true},
					&cli.BoolFlag{Name: "local", Usage: "give the role to the Unix user NAME on the nodes' machines, who then needs no login there", DisableDefaultText: true},
					&cli.StringFlag{Name: "from", Usage: "allow requests from this `ADDRESS` or network without a login; only for the role view"},
				},
				Action: connect.WithClient(grantAccess),
			},
			{
				Name: "list", Usage: "list who has access, and when they last used it",
				IsReadOnly: true,
				Examples:   []command.Example{{Args: "access list", Purpose: "See who has access, and with which role"}},
				Flags:      []cli.Flag{flags.JSON()}, Action: connect.WithClient(listAccess),
			},
			{
				Name: "remove", Usage: "revoke the access of a person or a program immediately", ArgsUsage: "NAME",
				Examples: []command.Example{{Args: "access remove ann", Purpose: "Revoke the access of ann"}},
				Action: connect.WithClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
					return cl.Ungrant(ctx, c.Args().First())
				}),
			},
			{
				Name: "ca", Usage: "print the cluster's CA certificate, which clients such as curl need to verify the nodes",
				IsReadOnly: true,
				Description: "   With the certificate in the file ca.pem, and a credential from `access add --print` in the file token,\n" +
					"   you can call the API like this:\n\n" +
					"       curl --cacert ca.pem -H \"Authorization: Bearer $(cat token)\" https://10.0.0.1:7402/v1/status",
				Examples: []command.Example{{Args: "access ca > ca.pem", Purpose: "Save the CA certificate for curl or Prometheus"}},
				Action:   printCA,
			},
		},
	}
}

func grantAccess(c *cli.Context, cl *client.Client) error {
	if c.String("role") == "" {
		return exit.Usagef("--role is missing: give %s the role view, operate or admin%s", c.Args().First(), adviseRenewingGrant(c, cl))
	}
	if _, err := access.ParseRole(c.String("role")); err != nil {
		return exit.Usagef("cannot use --role %q: choose view, operate or admin", c.String("role"))
	}
	if err := grantterms.CheckTree(c.String("tree")); err != nil { // a leader of version 0.9 would accept it
		return exit.Usagef("%v", err)
	}
	long, err := flags.DaysToHours(c.String("for"))
	if err != nil {
		return err
	}
	name := c.Args().First()
	grant := apitype.Grant{
		Role: c.String("role"), Tree: c.String("tree"), As: c.String("as"), For: long,
		Local: c.Bool("local"), From: c.String("from"), Print: c.Bool("print"), Hosts: strings.Join(c.StringSlice("url"), ","),
	}
	old, isReplaced := fetchGrant(c.Context, cl, name)
	got, err := cl.Grant(c.Context, name, grant)
	if err != nil {
		return err
	}
	defer warnOfPlaceholderUser(c, grant)
	if isReplaced {
		defer warnOfLostLimits(c, old, grant)
	}
	summary := describeGrant(name, grant)
	switch {
	case got.CA == "" && got.Credential+got.Invitation != "":
		return errNoKeys
	case got.Credential != "":
		fmt.Fprintln(c.App.Writer, got.Credential)
		fmt.Fprintf(c.App.ErrWriter, "%s. Save the credential now: it is not shown again.\n", summary)
		if len(got.Addresses) > 0 {
			fmt.Fprintf(c.App.ErrWriter, "To use it, save it in the file token, save the output of `selfware-node access ca` in ca.pem, and run:\n"+
				"  curl --cacert ca.pem -H \"Authorization: Bearer $(cat token)\" %s\n", cmdline.Quote("https://"+got.Addresses[0]+"/v1/status"))
		}
		return nil
	case got.Invitation == "":
		fmt.Fprintln(c.App.Writer, summary)
		return nil
	}
	return printLoginCommand(c, summary, got)
}

// describeGrant says which role a grant gives, and to which tree and user it is limited.
func describeGrant(name string, g apitype.Grant) string {
	text := name + " has the role " + g.Role
	if g.Tree != "" {
		text += " for the tree " + g.Tree
	}
	if g.As != "" {
		text += ", whose programs must run as the user " + g.As
	}
	if g.Hosts != "" {
		text += ", and whose URLs may use " + g.Hosts
	}
	return show.Clean(text)
}

var errNoKeys = errors.New("this cluster has no keys yet, so it does not accept TLS connections; it creates them when its leader runs this version")

// printLoginCommand prints the command with which the invited person logs in.
func printLoginCommand(c *cli.Context, summary string, granted apitype.Granted) error {
	var addresses []string
	for _, a := range granted.Addresses[:min(len(granted.Addresses), maxLoginAddresses)] {
		addresses = append(addresses, strings.TrimSuffix(a, ":7402"))
	}
	login, err := access.NewLogin(addresses, granted.CA, granted.Invitation)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(c.App.Writer, "%s. To log in, run this on the machine of %s within %s:\n  selfware-node login %s\n",
		summary, show.Clean(granted.Name), show.Clean(strings.TrimSuffix(granted.Within, "0m0s")), login.Encode())
	return err
}

func listAccess(c *cli.Context, cl *client.Client) error {
	all, err := cl.Access(c.Context)
	switch {
	case err != nil:
		return err
	case c.Bool("json"):
		return console.PrintJSON(c, all)
	}
	show.Access(c.App.Writer, all, console.Style())
	return nil
}

func printCA(c *cli.Context) error {
	t, err := connect.FindTarget(c)
	if err != nil {
		return err
	}
	if t.Login != nil { // the saved login has the CA, so no permission is needed
		_, err = fmt.Fprint(c.App.Writer, t.Login.CA)
		return err
	}
	return connect.WithClient(fetchAndPrintCA)(c)
}

func fetchAndPrintCA(c *cli.Context, cl *client.Client) error {
	all, err := cl.Access(c.Context)
	switch {
	case err != nil:
		return err
	case all.CA == "":
		return errNoKeys
	}
	_, err = fmt.Fprint(c.App.Writer, all.CA)
	return err
}
