//go:build linux && !clientonly

package admin

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/node"
)

func printJoinToken(c *cli.Context) error {
	dir, err := datadir.Find(c)
	if err != nil {
		return err
	}
	s, err := node.Load(dir)
	switch {
	case err != nil:
		return datadir.ExplainError(dir, err)
	case s.Worker():
		return fmt.Errorf("%s is a worker node, and has no token: run this command on a full node", s.Name)
	case c.Bool("rotate"):
		if err := connect.WithClient(func(c *cli.Context, cl *client.Client) error { _, err := cl.Rotate(c.Context); return err })(c); err != nil {
			return err
		}
	}
	token, err := node.Token(dir)
	if err != nil {
		return err
	}
	return printToken(c, token)
}
