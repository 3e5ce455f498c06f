package main

import (
	"context"
	"fmt"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/progress"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/keys"
)

func secureCommand() *cli.Command {
	return &cli.Command{
		Name: "secure", Usage: "turn on authentication in a cluster that an earlier version created",
		Description: "   Clusters that this version creates are secure from the start. In an older cluster, anyone who can reach\n" +
			"   the API can run programs on every node. After this command, each node has its own key, and requests from\n" +
			"   other machines need a credential from `selfware-node access add NAME`. No child is restarted.",
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "keep-api-open", Usage: "give the nodes their keys, but keep accepting API requests without a credential", DisableDefaultText: true},
			yesFlag(),
		},
		Action: withClientPrintingResult(secureCluster),
	}
}

func rotateCommand() *cli.Command {
	return &cli.Command{
		Name: "rotate", Usage: "replace all keys of the cluster, including the join token",
		Description: "   The old join token stops working. No child is restarted, and logins stay valid. A node that is down gets\n" +
			"   the new keys when it comes back.",
		Action: withClientPrintingResult(func(ctx context.Context, _ *cli.Context, cl *client.Client) (apitype.Done, error) {
			defer progress.Begin(ctx, "all nodes to receive the new keys").End()
			return cl.Rotate(ctx)
		}),
	}
}

func recoveryCodeCommand() *cli.Command {
	return &cli.Command{
		Name: "recovery-code", Usage: "create the code that you need to restore secrets from a backup",
		Description: "   Secrets are encrypted, also in the backups that `raft snapshot save` writes. If all machines are lost,\n" +
			"   only the recovery code can decrypt them. The code is shown once and no node stores it, so keep it in a\n" +
			"   safe place, separate from the backups. Each run creates a new code; older backups still need the older\n" +
			"   code.",
		Action: withClient(createRecoveryCode),
	}
}

func createRecoveryCode(c *cli.Context, cl *client.Client) error {
	code, public := keys.NewRecovery()
	done, err := cl.SetRecovery(c.Context, public)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, code)
	fmt.Fprintln(c.App.ErrWriter, done.Message)
	return nil
}

func secureCluster(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
	open := c.Bool("keep-api-open")
	if !open {
		if err := showUnauthenticatedClients(ctx, c, cl); err != nil {
			return apitype.Done{}, err
		}
		if err := askForConfirmation(c, "After this, the API refuses requests from other machines that have no credential. Continue?"); err != nil {
			return apitype.Done{}, err
		}
	}
	return cl.Secure(ctx, open)
}

// showUnauthenticatedClients prints the clients that closing the API would lock out, as far as the
// cluster has seen them.
func showUnauthenticatedClients(ctx context.Context, c *cli.Context, cl *client.Client) error {
	all, err := cl.Access(ctx)
	if err != nil {
		return err
	}
	for _, s := range all.Strangers {
		what := "read"
		if s.Changed != "" {
			what = s.Changed
		}
		fmt.Fprintf(c.App.ErrWriter, "%s uses the API without a credential (%s; last at %s)\n", s.From, show.Clean(what), s.Last.Local().Format(time.DateTime))
	}
	return nil
}
