package main

import (
	"context"
	"fmt"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/progress"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/keys"
)

func secureCommand() *cli.Command {
	return &cli.Command{
		Name: "secure", Usage: "give keys to a cluster of an earlier version, and close its API to other machines", Category: catRaft,
		Description: "   A cluster that this version forms needs no such command. In an older one, whoever reaches the\n" +
			"   API may run programs on every node. After this, requests from other machines need a credential,\n" +
			"   which `selfware-node access add NAME` gives, and each node has a key of its own. No child is touched.",
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "keep-api-open", Usage: "give keys to the nodes alone", DisableDefaultText: true},
			yesFlag(),
		},
		Action: withClientPrintingResult(secureCluster),
	}
}

func rotateCommand() *cli.Command {
	return &cli.Command{
		Name: "rotate", Usage: "make all keys of the cluster new, the join token among them", Category: catRaft,
		Description: "   No child is touched, and logins go on. A node that is away gets the new keys when it is back.\n" +
			"   The old join token lets nobody in any more.",
		Action: withClientPrintingResult(func(ctx context.Context, _ *cli.Context, cl *client.Client) (api.Done, error) {
			defer progress.Begin(ctx, "all nodes to take the new keys").End()
			return cl.Rotate(ctx)
		}),
	}
}

func recoveryCodeCommand() *cli.Command {
	return &cli.Command{
		Name: "recovery-code", Usage: "print a new code that opens the secrets in saved states", Category: catRaft,
		Description: "   The cluster keeps the secrets of its programs encrypted, also in what `raft snapshot save` writes.\n" +
			"   If all its machines are lost, only this code opens them. It is shown once, and no node stores it:\n" +
			"   keep it on paper, apart from the saved states. States that were saved before need the code of\n" +
			"   their time.",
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

func secureCluster(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
	open := c.Bool("keep-api-open")
	if !open {
		if err := showUnauthenticatedClients(ctx, c, cl); err != nil {
			return api.Done{}, err
		}
		if err := askForConfirmation(c, "After this, requests from other machines need a credential. Close the API to all others?"); err != nil {
			return api.Done{}, err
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

// adviseReplacingSecrets prints advice with the names of all secrets, if there are any.
func adviseReplacingSecrets(c *cli.Context, cl *client.Client, advice string) error {
	secrets, err := cl.Secrets(c.Context)
	if err != nil || len(secrets) == 0 {
		return err
	}
	var names []string
	for _, s := range secrets {
		names = append(names, s.Name)
	}
	fmt.Fprintf(c.App.Writer, "%s with `selfware-node secret set SECRET`: %s\n", advice, shortList(names))
	return nil
}
