package main

import (
	"context"
	"fmt"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
)

func lockCommand() *cli.Command {
	return &cli.Command{
		Name: "lock", Usage: "keep the key to the secrets off all disks", Category: catRaft,
		Description: "   A node that starts gets the key from the others. After all voters were off at once, children that\n" +
			"   need secrets wait for `unlock`, which takes the code that `recovery-code` has printed.",
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "off", Usage: "let each node open the key with its data dir again", DisableDefaultText: true},
			yesFlag(),
		},
		Action: withClient(setClusterLock),
	}
}

func unlockCommand() *cli.Command {
	return &cli.Command{
		Name: "unlock", Usage: "open the keys of a locked cluster with the recovery code, from standard input", Category: catRaft,
		Description: "   At a terminal you are asked for the code. If the keys are open, the code is only checked.",
		Flags:       []cli.Flag{&cli.StringFlag{Name: "recovery-code-file", Value: "-", Usage: "read the code from `FILE`"}},
		Action:      withClientPrintingResult(unlockCluster),
	}
}

func setClusterLock(c *cli.Context, cl *client.Client) error {
	on := !c.Bool("off")
	if on && shouldPrompt(c) {
		if err := askForConfirmation(c, "After all voters were off at once, only the recovery code opens the secrets. Do you have it?"); err != nil {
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
	return adviseReplacingSecrets(c, cl, "Disks and backups may still open values that were set before the lock; set new ones")
}

func unlockCluster(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
	code, err := readRecoveryCode(c)
	if err != nil {
		return api.Done{}, err
	}
	return cl.Unlock(ctx, code)
}

// readRecoveryCode reads the file given by --recovery-code-file. At a terminal it prompts for the code
// without echo.
func readRecoveryCode(c *cli.Context) (string, error) {
	file := c.String("recovery-code-file")
	if file == "-" && isTerminal(os.Stdin) {
		return promptWithoutEcho(c, "Recovery code: ")
	}
	code, err := readFile(c, file, 1<<10)
	return stripBOMAndUTF16(string(code)), err
}
