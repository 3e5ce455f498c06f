package admin

import (
	"context"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/connect"
)

// TrustCommand returns the command trust.
func TrustCommand() *cli.Command {
	return &cli.Command{
		Name: "trust", Usage: "let worker nodes get the secrets and volumes of any child", ArgsUsage: "NODE...",
		Description: "   A worker node that is not trusted gets secrets, volumes and backups only for a child that asks for it with\n" +
			"   needs or nodes. A trusted worker node still has no vote and no cluster keys.",
		Action: changeTrust((*client.Client).Trust),
	}
}

// UntrustCommand returns the command untrust.
func UntrustCommand() *cli.Command {
	return &cli.Command{
		Name: "untrust", Usage: "stop trusting worker nodes with secrets and volumes", ArgsUsage: "NODE...",
		Description: "   Children with secrets leave the node, unless they ask for it with needs or nodes. Volumes stay until you\n" +
			"   move them, and status lists them.",
		Action: changeTrust((*client.Client).Untrust),
	}
}

func changeTrust(change func(*client.Client, context.Context, string) (apitype.Done, error)) cli.ActionFunc {
	return connect.WithClient(func(c *cli.Context, cl *client.Client) error {
		for _, node := range c.Args().Slice() {
			done, err := change(cl, c.Context, node)
			if err != nil {
				return err
			}
			fmt.Fprintln(c.App.Writer, done.Message)
		}
		return nil
	})
}
