package admin

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
)

// TokenCommand returns the command token.
func TokenCommand() *command.Command {
	return &command.Command{
		Name: "token", Usage: "print the token that other nodes need to join",
		Group: command.SetUpNodes,
		Description: "   With --worker, the command creates a new token for worker nodes. A worker node runs children. It does not\n" +
			"   vote, and has no copy of the state, no cluster keys and no rights in the API. Unless it is trusted, it gets\n" +
			"   secrets, volumes and backups only for a child that asks for it with needs or nodes.",
		Examples: []command.Example{
			{Args: "token", Purpose: "Print the join token; run this on a node of the cluster"},
			{Args: "token --worker --for 1h --once", Purpose: "Create a token with which one worker node can join in the next hour"},
		},
		Flags: []cli.Flag{
			flags.JSON(),
			&cli.BoolFlag{Name: "rotate", Usage: "first replace the token and all other keys of the cluster", DisableDefaultText: true},
			&cli.BoolFlag{Name: "worker", Usage: "create a token for worker nodes", DisableDefaultText: true},
			&cli.StringSliceFlag{Name: "label", Usage: "with --worker: give the nodes that join the label `KEY=VALUE`; may be repeated"},
			&cli.BoolFlag{Name: "trusted", Usage: "with --worker: let the nodes that join get the secrets and volumes of any child", DisableDefaultText: true},
			&cli.StringFlag{Name: "for", Usage: "with --worker: let the token expire after this `DURATION`, such as 1h (default: valid until the next rotate or lock)"},
			&cli.BoolFlag{Name: "once", Usage: "with --worker: let only one node join with the token", DisableDefaultText: true},
		},
		Action: func(c *cli.Context) error {
			switch worker := c.Bool("worker"); {
			case worker && c.Bool("rotate"):
				return exit.Usagef("cannot use --worker and --rotate together; to revoke all tokens, run `selfware-node rotate`")
			case worker:
				return connect.WithClient(printWorkerToken)(c)
			case c.IsSet("label") || c.IsSet("trusted") || c.IsSet("for") || c.IsSet("once"):
				return exit.Usagef("cannot use --label, --trusted, --for or --once without --worker")
			}
			return printJoinToken(c)
		},
	}
}

func printWorkerToken(c *cli.Context, cl *client.Client) (err error) {
	terms := apitype.WorkerTerms{Once: c.Bool("once"), Trusted: c.Bool("trusted")}
	if terms.Labels, err = flags.ParseLabels(c); err != nil {
		return err
	}
	if terms.For, err = flags.DaysToHours(c.String("for")); err != nil {
		return err
	}
	made, err := cl.WorkerToken(c.Context, terms)
	if err != nil {
		return err
	}
	return printToken(c, made.Token)
}

func printToken(c *cli.Context, token string) error {
	if c.Bool("json") {
		return console.PrintJSON(c, map[string]string{"token": token})
	}
	_, err := fmt.Fprintln(c.App.Writer, token)
	return err
}
