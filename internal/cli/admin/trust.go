package admin

import (
	"context"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
)

// TrustCommand returns the command trust.
func TrustCommand() *command.Command {
	return &command.Command{
		Name: "trust", Usage: "let worker nodes get the secrets and volumes of any child", ArgsUsage: "NODE...",
		Group: command.SetUpNodes,
		Description: "   A worker node that is not trusted gets secrets, volumes and backups only for a child that asks for it with\n" +
			"   needs or nodes. A trusted worker node still has no vote and no cluster keys.",
		Examples: []command.Example{{Args: "trust n4 n5", Purpose: "Let the worker nodes n4 and n5 run any child"}},
		Action:   changeTrust((*client.Client).Trust),
	}
}

// UntrustCommand returns the command untrust.
func UntrustCommand() *command.Command {
	return &command.Command{
		Name: "untrust", Usage: "stop trusting worker nodes with secrets and volumes", ArgsUsage: "NODE...",
		Group: command.SetUpNodes,
		Description: "   Children with secrets leave the node, unless they ask for it with needs or nodes. Volumes stay until you\n" +
			"   move them, and status lists them.",
		Examples: []command.Example{{Args: "untrust n4", Purpose: "Keep secrets and volumes off n4, unless a child asks for that node"}},
		Action:   changeTrust((*client.Client).Untrust),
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
