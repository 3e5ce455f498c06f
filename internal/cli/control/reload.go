package control

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/show"
)

// ReloadCommand returns the command reload.
func ReloadCommand() *command.Command {
	return &command.Command{
		Name: "reload", Usage: "make programs reload their configuration, without a restart", ArgsUsage: "PATH",
		Group: command.ManagePrograms,
		Description: "   PATH is a child, a supervisor or a tree. The key reload in the tree file sets how a child reloads.\n" +
			"   Children reload one at a time, in start order. The command stops at the first failure, so that\n   a bad configuration does not reach the other children.",
		Examples: []command.Example{{Args: "reload shop/nginx", Purpose: "Make nginx read its configuration again"}},
		Action:   connect.WithClient(reloadChildren),
	}
}

func reloadChildren(c *cli.Context, cl *client.Client) error {
	under := c.Args().First()
	workers, err := cl.Reloadable(c.Context, under)
	if err != nil {
		return err
	}
	var running, down []string
	for _, w := range workers {
		if w.Runs {
			running = append(running, w.Path)
		} else {
			down = append(down, w.Path)
		}
	}
	if len(running) == 0 {
		return fmt.Errorf("cannot reload %s: it is not running; see: selfware-node why %[1]s", console.ShortList(down[:1]))
	}
	if len(down) > 0 {
		fmt.Fprintf(c.App.ErrWriter, "skipped, because not running: %s\n", console.ShortList(down))
	}
	for i, path := range running {
		done, err := cl.Reload(c.Context, path)
		if err != nil {
			if rest := running[i+1:]; len(rest) > 0 {
				fmt.Fprintf(c.App.ErrWriter, "not tried: %s\n", console.ShortList(rest))
			}
			return err
		}
		fmt.Fprintln(c.App.Writer, show.Clean(done.Message))
	}
	return nil
}
