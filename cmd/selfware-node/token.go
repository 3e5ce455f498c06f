package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/progress"
	"github.com/selfware/selfware/internal/wait"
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

// stripBOMAndUTF16 returns the ASCII token or code from a file that may have a byte-order mark or be in
// UTF-16, as PowerShell writes it.
func stripBOMAndUTF16(text string) string {
	return strings.NewReplacer("\ufeff", "", "\xff\xfe", "", "\xfe\xff", "", "\x00", "").Replace(text)
}

// joinAsWorker prepares the data dir of a worker node. If no node answers, it retries for the duration
// of --wait.
func joinAsWorker(c *cli.Context, dir, text string, o node.Options) (node.Settings, error) {
	token, err := access.ParseWorkerToken(text)
	if err != nil {
		return node.Settings{}, fmt.Errorf("cannot join: %w", err)
	}
	patience, cancel := context.WithTimeout(c.Context, c.Duration("wait"))
	defer cancel()
	defer progress.Begin(patience, "the API of a node at "+c.Args().First()).End()
	return node.JoinAsWorker(dir, c.Args().First(), token.Cluster, o, func(addr, name string, public []byte) (got api.Enrolled, err error) {
		for first := true; ; first = false {
			var at *net.TCPAddr // the API accepts all of its IP addresses, but not all of its host names
			if at, err = net.ResolveTCPAddr("tcp", addr); err == nil {
				got, err = client.Enroll(c.Context, at.String(), token, name, public)
			}
			var refused *api.Problem
			switch {
			case err == nil:
				return got, nil
			case errors.Is(err, client.ErrForeign):
				return got, fmt.Errorf("cannot join through %s: the token is of another cluster, or from before its last rotate or lock; `selfware-node token --worker` makes another", addr)
			case errors.As(err, &refused) && refused.Status < http.StatusInternalServerError:
				return got, fmt.Errorf("cannot join through %s: %s", addr, refused.Detail)
			case first && patience.Err() == nil:
				fmt.Fprintf(c.App.ErrWriter, "waiting up to %v for the API of a node at %s\n", c.Duration("wait"), addr)
			}
			if !wait.Sleep(patience, time.Second/2) {
				return got, fmt.Errorf("cannot join: %w; a worker node joins through the API port of another node", err)
			}
		}
	})
}
