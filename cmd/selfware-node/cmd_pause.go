package main

import (
	"context"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
)

func whyFlag() cli.Flag {
	return &cli.StringFlag{Name: "why", Usage: "`REASON` to record; why and events show it"}
}

func pauseCommand() *cli.Command {
	return &cli.Command{
		Name: "pause", Usage: "suspend starts, restarts and moves of a child, a supervisor or a tree until resume; what runs keeps running", Category: catTree, ArgsUsage: "PATH",
		Description: "   A child that exits meanwhile, or is lost with its node, is neither restarted nor moved. No\n" +
			"   restart is counted, and no supervisor gives up. stop, delete, apply and reset still work;\n" +
			"   start, restart and move are refused.",
		Flags: []cli.Flag{whyFlag()},
		Action: withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
			return cl.Pause(ctx, c.Args().First(), c.String("why"))
		}),
	}
}

func resumeCommand() *cli.Command {
	return &cli.Command{
		Name: "resume", Usage: "end a pause, and start what should be running; no restart is counted", Category: catTree, ArgsUsage: "PATH",
		Flags: []cli.Flag{whyFlag()},
		Action: withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
			return cl.Resume(ctx, c.Args().First(), c.String("why"))
		}),
	}
}

func pauseNodeCommand() *cli.Command {
	return &cli.Command{
		Name: "pause-node", Usage: "suspend starts, restarts and moves on a node, for maintenance; what runs keeps running", Category: catNode, ArgsUsage: "NODE",
		Description: "   Its children stay: those that run keep running. Those that exit, or go down with the machine,\n" +
			"   wait for resume-node, and then start there or elsewhere. No restart is counted. To extend a\n" +
			"   pause, ask again: --for counts from then on. To run the children elsewhere meanwhile, use\n" +
			"   drain, or move for a single child.",
		Flags: []cli.Flag{
			&cli.DurationFlag{Name: "for", Value: time.Hour, Usage: "`DURATION` after which the pause ends by itself, at most 168h"},
			whyFlag(),
		},
		Action: withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
			if c.Duration("for") <= 0 {
				return api.Done{}, usagef("--for %v is not a valid time for a pause; write 30m or 2h", c.Duration("for"))
			}
			return cl.PauseNode(ctx, c.Args().First(), c.Duration("for"), c.String("why"))
		}),
	}
}

func resumeNodeCommand() *cli.Command {
	return &cli.Command{
		Name: "resume-node", Usage: "end the pause of a node, and start what should be running, there or elsewhere", Category: catNode, ArgsUsage: "NODE",
		Flags: []cli.Flag{whyFlag()},
		Action: withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
			return cl.ResumeNode(ctx, c.Args().First(), c.String("why"))
		}),
	}
}

func resetCommand() *cli.Command {
	return &cli.Command{
		Name: "reset", Usage: "reset the restart count of a child, or of all children of a supervisor or a tree", Category: catTree, ArgsUsage: "PATH",
		Description: "   Its next crash counts as the first again, for max_restarts, backoff and move_after. Restarts\n" +
			"   reserved for disconnected nodes stay reserved. Nothing is started; for that use start.",
		Flags: []cli.Flag{whyFlag()},
		Action: withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
			return cl.Reset(ctx, c.Args().First(), c.String("why"))
		}),
	}
}
