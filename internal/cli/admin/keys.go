package admin

import (
	"context"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/progress"
)

// RotateCommand returns the command rotate.
func RotateCommand() *cli.Command {
	return &cli.Command{
		Name: "rotate", Usage: "replace all keys of the cluster, including the join token",
		Description: "   The old join token stops working. No child is restarted, and logins stay valid. A node that is down gets\n" +
			"   the new keys when it comes back.",
		Action: connect.WithClientPrintingResult(func(ctx context.Context, _ *cli.Context, cl *client.Client) (apitype.Done, error) {
			defer progress.Begin(ctx, "all nodes to receive the new keys").End()
			return cl.Rotate(ctx)
		}),
	}
}

// RecoveryCodeCommand returns the command recovery-code.
func RecoveryCodeCommand() *cli.Command {
	return &cli.Command{
		Name: "recovery-code", Usage: "create the code that you need to restore secrets from a backup",
		Description: "   Secrets are encrypted, also in the backups that `raft snapshot save` writes. If all machines are lost,\n" +
			"   only the recovery code can decrypt them. The code is shown once and no node stores it, so keep it in a\n" +
			"   safe place, separate from the backups. If the cluster has a code already, the command needs --replace.\n" +
			"   A backup needs the code that was current when it was taken.",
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
