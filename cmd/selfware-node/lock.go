package main

import (
	"context"
	"fmt"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
)

func init() {
	moreCommands = append(moreCommands,
		&cli.Command{
			Name: "lock", Usage: "keep the key to the secrets off all disks", Category: catRaft,
			Description: "   A node that starts gets the key from the others. After all voters were off at once, children that\n" +
				"   need secrets wait for `unlock`, which takes the code that `recovery-code` has printed.",
			Flags: []cli.Flag{
				&cli.BoolFlag{Name: "off", Usage: "let each node open the key with its data dir again", DisableDefaultText: true},
				yesFlag(),
			},
			Action: speak(lock),
		},
		&cli.Command{
			Name: "unlock", Usage: "open the keys of a locked cluster with the recovery code, from standard input", Category: catRaft,
			Description: "   At a terminal you are asked for the code. If the keys are open, the code is only checked.",
			Flags:       []cli.Flag{&cli.StringFlag{Name: "recovery-code-file", Value: "-", Usage: "read the code from `FILE`"}},
			Action:      write(unlock),
		})
}

func lock(c *cli.Context, cl *client.Client) error {
	on := !c.Bool("off")
	if on && asks(c) {
		if err := confirm(c, "After all voters were off at once, only the recovery code opens the secrets. Do you have it?"); err != nil {
			return err
		}
	}
	done, err := cl.SetLock(c.Context, on)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	if !on {
		return nil
	}
	return nameSecrets(c, cl, "Disks and backups may still open values that were set before the lock; set new ones")
}

func unlock(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
	code, err := readRecoveryCode(c)
	if err != nil {
		return api.Done{}, err
	}
	return cl.Unlock(ctx, code)
}

// readRecoveryCode reads the file of --recovery-code-file; at a terminal nobody sees what is typed.
func readRecoveryCode(c *cli.Context) (string, error) {
	file := c.String("recovery-code-file")
	if file == "-" && isTerminal(os.Stdin) {
		return askSecret(c, "Recovery code: ")
	}
	code, err := readFile(c, file, 1<<10)
	return asASCII(string(code)), err
}
