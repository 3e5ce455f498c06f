package admin

import (
	"context"
	"fmt"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/secrets"
)

// LockCommand returns the command lock.
func LockCommand() *command.Command {
	return &command.Command{
		Name: "lock", Usage: "stop storing the key that decrypts the secrets on disk",
		Group: command.ControlAccess,
		Description: "   In a locked cluster, a starting node gets the key from the running nodes. If all voters were down at the\n" +
			"   same time, children that need secrets wait until you run `unlock` with the code from `recovery-code`.",
		Examples: []command.Example{
			{Args: "lock", Purpose: "Stop storing the key to the secrets on disk"},
			{Args: "lock --off", Purpose: "Store the key on disk again"},
		},
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "off", Usage: "turn the lock off, so that nodes can decrypt the secrets with their data dir again", DisableDefaultText: true},
			flags.Yes(),
		},
		Action: connect.WithClient(setClusterLock),
	}
}

// UnlockCommand returns the command unlock.
func UnlockCommand() *command.Command {
	return &command.Command{
		Name: "unlock", Usage: "unlock the secrets of a locked cluster with the recovery code",
		Group: command.ControlAccess,
		Description: "   The code is read from standard input, or from a prompt at a terminal. If the cluster is already\n" +
			"   unlocked, the command only checks the code.",
		Examples: []command.Example{{Args: "unlock", Purpose: "Enter the recovery code after a power cut of the whole cluster"}},
		Flags:    []cli.Flag{&cli.StringFlag{Name: "recovery-code-file", Value: "-", Usage: "read the recovery code from `FILE`; - is standard input"}},
		Action:   connect.WithClientPrintingResult(unlockCluster),
	}
}

func setClusterLock(c *cli.Context, cl *client.Client) error {
	on := !c.Bool("off")
	if on && console.ShouldPrompt(c) {
		if err := console.Confirm(c, "If all voters are ever down at the same time, you will need the recovery code to unlock the secrets. Do you have it?"); err != nil {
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
	err = secrets.AdviseReplacing(c, cl, "Values that were set before the lock may still be readable from disks and backups. Set new values")
	secrets.AdviseReplacingOtherValues(c, cl, "may still be readable from disks and backups")
	fmt.Fprintln(c.App.Writer, "The lock does not protect tree files, shipped files and volumes. If a password is written in them, change it and keep it in a secret.")
	return err
}

func unlockCluster(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
	code, err := readRecoveryCode(c)
	if err != nil {
		return apitype.Done{}, err
	}
	return cl.Unlock(ctx, code)
}

// readRecoveryCode reads the file given by --recovery-code-file. At a terminal it prompts for the code
// without echo.
func readRecoveryCode(c *cli.Context) (string, error) {
	file := c.String("recovery-code-file")
	if file == "-" && console.IsTerminal(os.Stdin) {
		return console.PromptWithoutEcho(c, "Recovery code: ")
	}
	return fileio.ReadText(c, file, 1<<10)
}
