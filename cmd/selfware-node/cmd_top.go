package main

import (
	"os"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/top"
)

func topCommand(a *app) *cli.Command {
	return &cli.Command{
		Name: "top", Usage: "watch problems, children and nodes in the terminal", Category: catLook,
		Description: "   The key ? lists the others, and q quits. No single key changes anything.",
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "readonly", Usage: "offer no actions", DisableDefaultText: true},
			&cli.BoolFlag{Name: "once", Usage: "print the first screen and end; needs no terminal", DisableDefaultText: true},
		},
		Action: withClient(a.runTop),
	}
}

func (a *app) runTop(c *cli.Context, cl *client.Client) error {
	cfg := top.Config{Client: cl, By: currentUserName(), ReadOnly: c.Bool("readonly"), Color: shouldUseColor(), In: os.Stdin, Out: os.Stdout}
	switch {
	case c.Bool("once"):
		return top.Once(c.Context, cfg, c.App.Writer)
	case !isTerminal(os.Stdin) || !isTerminal(os.Stdout) || os.Getenv("TERM") == "dumb":
		return usagef("top needs a terminal that can move its cursor, for input and output: use ssh -t, or `selfware-node top --once` for one screen as text")
	}
	a.signals.claimSecondSignal() // or a second signal could exit before the terminal is restored
	return top.Run(c.Context, cfg)
}
