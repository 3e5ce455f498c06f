package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/show"
)

// maxLoginAddresses is how many node addresses a login token contains. There are several because a node
// may be down, and only a few so that the token stays short.
const maxLoginAddresses = 3

func accessCommand() *cli.Command {
	return &cli.Command{
		Name: "access", Usage: "say who may use the cluster from other machines", Category: catRaft,
		Subcommands: []*cli.Command{
			{
				Name: "add", Usage: "let a person or a program use the cluster, or change what it may do", ArgsUsage: "NAME",
				Description: "   Prints the command with which a person logs in, once. view sees trees, nodes and events;\n" +
					"   operate also reads logs and tree files, and starts, stops and moves; admin may do everything.",
				Flags: []cli.Flag{
					&cli.StringFlag{Name: "role", Usage: "`ROLE`: view, operate or admin"},
					&cli.StringFlag{Name: "tree", Usage: "for this `TREE` only"},
					&cli.StringFlag{Name: "as", Usage: "`USER` that all programs of the tree must have; the admin of a tree needs one"},
					&cli.StringFlag{Name: "for", Usage: "`TIME` after which it ends, such as 8h or 90d (default: a login ends after 30 days without use)"},
					&cli.BoolFlag{Name: "print", Usage: "for a program: print a credential, and nothing else, on standard output", DisableDefaultText: true},
					&cli.BoolFlag{Name: "local", Usage: "for the account NAME on the machines of the nodes, which needs no login there", DisableDefaultText: true},
					&cli.StringFlag{Name: "from", Usage: "for all requests from this `ADDRESS` or network, without a login; they may view at most"},
				},
				Action: withClient(grantAccess),
			},
			{Name: "list", Usage: "list who may use the cluster, and when they last did", Flags: []cli.Flag{jsonFlag()}, Action: withClient(listAccess)},
			{
				Name: "remove", Usage: "let a person or a program use the cluster no more, from now on", ArgsUsage: "NAME",
				Action: withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
					return cl.Ungrant(ctx, c.Args().First())
				}),
			},
			{
				Name: "ca", Usage: "print the certificate by which other programs, such as curl, know the nodes",
				Description: "   With it in ca.pem, and what `access add --print` has printed in token:\n\n" +
					"       curl --cacert ca.pem -H \"Authorization: Bearer $(cat token)\" https://10.0.0.1:7402/v1/status",
				Action: withClient(printCA),
			},
		},
	}
}

func grantAccess(c *cli.Context, cl *client.Client) error {
	if c.String("role") == "" {
		return usagef("say what %s may do: --role view, operate or admin", c.Args().First())
	}
	if _, err := access.ParseRole(c.String("role")); err != nil {
		return usagef("cannot use --role %q: view, operate or admin", c.String("role"))
	}
	long, err := daysToHours(c.String("for"))
	if err != nil {
		return err
	}
	name := c.Args().First()
	got, err := cl.Grant(c.Context, name, api.Grant{
		Role: c.String("role"), Tree: c.String("tree"), As: c.String("as"), For: long,
		Local: c.Bool("local"), From: c.String("from"), Print: c.Bool("print"),
	})
	switch {
	case err != nil:
		return err
	case got.CA == "" && got.Credential+got.Invitation != "":
		return errNoKeys
	case got.Credential != "":
		fmt.Fprintln(c.App.Writer, got.Credential)
		fmt.Fprintf(c.App.ErrWriter, "%s. The credential is not shown again.\n", show.Clean(got.Message))
		if len(got.Addresses) > 0 {
			fmt.Fprintf(c.App.ErrWriter, "With the output of `selfware-node access ca` in ca.pem, and this one in token:\n"+
				"  curl --cacert ca.pem -H \"Authorization: Bearer $(cat token)\" %s\n", shellQuote("https://"+got.Addresses[0]+"/v1/status"))
		}
		return nil
	case got.Invitation == "":
		fmt.Fprintln(c.App.Writer, show.Clean(got.Message))
		return nil
	}
	return printLoginCommand(c, got)
}

var errNoKeys = errors.New("this cluster has no keys yet, so nobody can use it over TLS: `selfware-node secure` makes them")

// printLoginCommand prints the command with which the invited person logs in.
func printLoginCommand(c *cli.Context, granted api.Granted) error {
	var addresses []string
	for _, a := range granted.Addresses[:min(len(granted.Addresses), maxLoginAddresses)] {
		addresses = append(addresses, strings.TrimSuffix(a, ":7402"))
	}
	login, err := access.NewLogin(addresses, granted.CA, granted.Invitation)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(c.App.Writer, "On the machine of %s, within %s:\n  selfware-node login %s\n",
		show.Clean(granted.Name), show.Clean(strings.TrimSuffix(granted.Within, "0m0s")), login.Encode())
	return err
}

// daysToHours converts a duration in days, such as 90d, to hours, which package time can parse. Other
// valid durations and the empty string are returned unchanged.
func daysToHours(duration string) (string, error) {
	if days, ok := strings.CutSuffix(duration, "d"); ok {
		if n, err := strconv.ParseUint(days, 10, 16); err == nil && n > 0 {
			return fmt.Sprintf("%dh", 24*n), nil
		}
	}
	if d, err := time.ParseDuration(duration); duration != "" && (err != nil || d <= 0) {
		return "", usagef("cannot use --for %q: write 8h or 90d", duration)
	}
	return duration, nil
}

func listAccess(c *cli.Context, cl *client.Client) error {
	all, err := cl.Access(c.Context)
	switch {
	case err != nil:
		return err
	case c.Bool("json"):
		return printJSON(c, all)
	}
	show.Access(c.App.Writer, all, outputStyle())
	return nil
}

func printCA(c *cli.Context, cl *client.Client) error {
	t, err := findTarget(c)
	if err != nil {
		return err
	}
	if t.login != nil { // the saved login has the CA, so no permission is needed
		_, err = fmt.Fprint(c.App.Writer, t.login.CA)
		return err
	}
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
