package admin

import (
	"context"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/progress"
)

// RotateCommand returns the command rotate.
func RotateCommand() *command.Command {
	return &command.Command{
		Name: "rotate", Usage: "replace all keys of the cluster, including the join token",
		Group: command.ControlAccess,
		Description: "   The old join token stops working. No child is restarted, and logins stay valid. A node that is down gets\n" +
			"   the new keys when it comes back.",
		Examples: []command.Example{{Args: "rotate", Purpose: "Replace the keys after the join token has leaked"}},
		Action: connect.WithClientPrintingResult(func(ctx context.Context, _ *cli.Context, cl *client.Client) (apitype.Done, error) {
			defer progress.Begin(ctx, "all nodes to receive the new keys").End()
			return cl.Rotate(ctx)
		}),
	}
}

// RecoveryCodeCommand returns the command recovery-code.
func RecoveryCodeCommand() *command.Command {
	return &command.Command{
		Name: "recovery-code", Usage: "create the code that you need to restore secrets from a backup",
		Group: command.BackUp,
		Description: "   Secrets are encrypted, also in the backups that `raft snapshot save` writes. If all machines are lost,\n" +
			"   only the recovery code can decrypt them. The code is shown once and no node stores it, so keep it in a\n" +
			"   safe place, separate from the backups. If the cluster has a code already, the command needs --replace.\n" +
			"   A backup needs the code that was current when it was taken.",
		Examples: []command.Example{
			{Args: "recovery-code", Purpose: "Create a recovery code; write it down, and then take a new backup"},
			{Args: "recovery-code --replace", Purpose: "Replace a code that is lost"},
		},
		Flags:  []cli.Flag{&cli.BoolFlag{Name: "replace", Usage: "replace the code that the cluster has, because it is lost or has leaked", DisableDefaultText: true}},
		Action: connect.WithClient(createRecoveryCode),
	}
}

func createRecoveryCode(c *cli.Context, cl *client.Client) error {
	code, public := keys.NewRecovery()
	set := cl.SetRecovery
	if c.Bool("replace") {
		set = cl.ReplaceRecovery
	}
	done, err := set(c.Context, public)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, code)
	fmt.Fprintln(c.App.ErrWriter, done.Message)
	return nil
}
