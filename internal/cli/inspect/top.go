package inspect

import (
	"os"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/cli/top"
	"github.com/selfware/selfware/internal/remote/ssh"
)

// TopCommand returns the command top.
func TopCommand(sig *signals.Handler) *command.Command {
	return &command.Command{
		Name: "top", Usage: "watch problems, programs and nodes live in the terminal",
		Group:       command.Everyday,
		Description: "   Press ? to list the keys, and q to quit. A single key press never changes anything in the cluster.",
		Examples: []command.Example{
			{Args: "top", Purpose: "Watch the cluster live"},
			{Args: "top --once", Purpose: "Print one screen as text"},
		},
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "readonly", Usage: "disable all actions that change the cluster", DisableDefaultText: true},
			&cli.BoolFlag{Name: "once", Usage: "print one screen and exit; works without a terminal", DisableDefaultText: true},
		},
		Action: connect.WithClient(func(c *cli.Context, cl *client.Client) error { return runTop(c, cl, sig) }),
	}
}

func runTop(c *cli.Context, cl *client.Client, sig *signals.Handler) error {
	cfg := top.Config{Client: cl, By: console.UserName(), ReadOnly: c.Bool("readonly"), Color: console.ShouldUseColor(), In: os.Stdin, Out: os.Stdout}
	switch {
	case c.Bool("once"):
		return top.Once(c.Context, cfg, c.App.Writer)
	case !console.IsTerminal(os.Stdin) || !console.IsTerminal(os.Stdout) || os.Getenv("TERM") == "dumb":
		return exit.Usagef("top needs a terminal for input and output: connect with ssh -t, or run `selfware-node top --once` to print one screen as text")
	}
	sig.ClaimSecondSignal()                            // or a second signal could exit before the terminal is restored
	return top.Run(ssh.WithoutPrompts(c.Context), cfg) // top would read a passphrase as its own keys
}
