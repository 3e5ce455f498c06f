package control

import (
	"context"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/wire/action"
)

func whyFlag() cli.Flag {
	return &cli.StringFlag{Name: "why", Usage: "record this `REASON`; the commands why and events show it"}
}

// PauseCommand returns the command pause.
func PauseCommand() *command.Command {
	return &command.Command{
		Name: "pause", Usage: "suspend supervision of a child, a supervisor or a tree; running programs keep running", ArgsUsage: "PATH",
		Group: command.ManagePrograms,
		Description: "   Until you run resume, a child that exits or loses its node is not restarted or moved. No\n" +
			"   restart is counted, and no supervisor gives up. The commands stop, delete, apply and reset\n" +
			"   still work, but start, restart and move are refused. No health check stops a paused child.",
		Examples: []command.Example{{Args: "pause shop/db --why 'schema migration'", Purpose: "Prevent restarts and moves of shop/db while you work on it"}},
		Flags:    []cli.Flag{whyFlag()},
		Action: connect.WithClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
			return cl.Pause(ctx, c.Args().First(), c.String("why"))
		}),
	}
}

// ResumeCommand returns the command resume.
func ResumeCommand() *command.Command {
	return &command.Command{
		Name: "resume", Usage: "resume supervision after a pause, and start the children that should be running", ArgsUsage: "PATH",
		Group:    command.ManagePrograms,
		Examples: []command.Example{{Args: "resume shop/db", Purpose: "Supervise shop/db normally again"}},
		Flags:    []cli.Flag{whyFlag()},
		Action: connect.WithClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
			return cl.Resume(ctx, c.Args().First(), c.String("why"))
		}),
	}
}

// PauseNodeCommand returns the command pause-node.
func PauseNodeCommand() *command.Command {
	return &command.Command{
		Name: "pause-node", Usage: "suspend supervision on a node, such as for a reboot; its children are not moved", ArgsUsage: "NODE",
		Group: command.MaintainNodes,
		Description: "   Running children keep running, even if a health check fails. Children that exit, or go down\n" +
			"   with the machine, wait for resume-node and then start on this node or another. This does not\n" +
			"   count as a restart.\n" +
			"   To extend the pause, run the command again; --for counts from that moment. To keep the\n" +
			"   children running on other nodes instead, use drain.",
		Examples: []command.Example{{Args: "pause-node n2 --for 15m --why reboot", Purpose: "Reboot n2 without its programs moving to other nodes"}},
		Flags: []cli.Flag{
			&cli.DurationFlag{Name: "for", Value: action.DefaultFor, Usage: "`DURATION` after which the pause ends by itself, at most 168h"},
			whyFlag(),
		},
		Action: connect.WithClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
			if c.Duration("for") <= 0 {
				return apitype.Done{}, exit.Usagef("--for %v", action.InvalidForError(c.Duration("for").String()))
			}
			return cl.PauseNode(ctx, c.Args().First(), c.Duration("for"), c.String("why"))
		}),
	}
}

// ResumeNodeCommand returns the command resume-node.
func ResumeNodeCommand() *command.Command {
	return &command.Command{
		Name: "resume-node", Usage: "resume supervision on a paused node, and start the children that should be running", ArgsUsage: "NODE",
		Group:    command.MaintainNodes,
		Examples: []command.Example{{Args: "resume-node n2", Purpose: "End the pause when n2 is back"}},
		Flags:    []cli.Flag{whyFlag()},
		Action: connect.WithClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
			return cl.ResumeNode(ctx, c.Args().First(), c.String("why"))
		}),
	}
}

// ResetCommand returns the command reset.
func ResetCommand() *command.Command {
	return &command.Command{
		Name: "reset", Usage: "reset the restart count of a child, or of all children of a supervisor or a tree", ArgsUsage: "PATH",
		Group: command.ManagePrograms,
		Description: "   The next crash counts as the first for max_restarts, backoff and move_after. Restarts that are\n" +
			"   reserved for disconnected nodes stay reserved. This starts nothing; use start for that.",
		Examples: []command.Example{{Args: "reset shop/worker", Purpose: "Clear the restart count after you have fixed the cause of the crashes"}},
		Flags:    []cli.Flag{whyFlag()},
		Action: connect.WithClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
			return cl.Reset(ctx, c.Args().First(), c.String("why"))
		}),
	}
}
