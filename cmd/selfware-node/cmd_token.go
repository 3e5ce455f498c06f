package main

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/node"
)

func tokenCommand() *cli.Command {
	return &cli.Command{
		Name: "token", Usage: "print the token that other nodes need to join", Category: catNode,
		Description: "   With --worker it is a new token for worker nodes. They run children, and get the secrets of those,\n" +
			"   but have no vote, no copy of the state, no key of the cluster, and no rights in its API.",
		Flags: []cli.Flag{
			jsonFlag(),
			&cli.BoolFlag{Name: "rotate", Usage: "first make it new, with all other keys", DisableDefaultText: true},
			&cli.BoolFlag{Name: "worker", Usage: "make a token for worker nodes", DisableDefaultText: true},
			&cli.StringSliceFlag{Name: "label", Usage: "with --worker: label `KEY=VALUE` of these nodes; may be repeated"},
			&cli.StringFlag{Name: "for", Usage: "with --worker: the token ends after this `DURATION`, such as 1h (default: with the next rotate or lock)"},
			&cli.BoolFlag{Name: "once", Usage: "with --worker: only one node can join with it", DisableDefaultText: true},
		},
		Action: func(c *cli.Context) error {
			switch worker := c.Bool("worker"); {
			case worker && c.Bool("rotate"):
				return usagef("cannot use --worker and --rotate at once; `selfware-node rotate` ends all tokens")
			case worker:
				return withClient(printWorkerToken)(c)
			case c.IsSet("label") || c.IsSet("for") || c.IsSet("once"):
				return usagef("cannot use --label, --for or --once without --worker")
			}
			return printJoinToken(c)
		},
	}
}

func printJoinToken(c *cli.Context) error {
	dir, err := dataDir(c)
	if err != nil {
		return err
	}
	s, err := node.Load(dir)
	switch {
	case err != nil:
		return explainDataDirError(dir, err)
	case s.Worker():
		return fmt.Errorf("%s is a worker node, and has no token: ask on another node", s.Name)
	case c.Bool("rotate"):
		if err := withClient(func(c *cli.Context, cl *client.Client) error { _, err := cl.Rotate(c.Context); return err })(c); err != nil {
			return err
		}
	}
	token, err := node.Token(dir)
	if err != nil {
		return err
	}
	return printToken(c, token)
}

func printWorkerToken(c *cli.Context, cl *client.Client) (err error) {
	terms := api.WorkerTerms{Once: c.Bool("once")}
	if terms.Labels, err = labelsFromFlags(c); err != nil {
		return err
	}
	if terms.For, err = daysToHours(c.String("for")); err != nil {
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
		return printJSON(c, map[string]string{"token": token})
	}
	_, err := fmt.Fprintln(c.App.Writer, token)
	return err
}
