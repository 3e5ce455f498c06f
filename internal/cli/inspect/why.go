package inspect

import (
	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
)

// removedChildDecisions is how many decisions `why` shows for a removed child. It shows as many for an
// existing child.
const removedChildDecisions = 32

// WhyCommand returns the command why.
func WhyCommand() *command.Command {
	return &command.Command{
		Name: "why", Usage: "show why a child is in its current state: its recent starts, crashes and moves", ArgsUsage: "PATH",
		Group: command.Everyday, IsReadOnly: true, TakesShortNames: true,
		Examples: []command.Example{{Args: "why shop/worker", Purpose: "Find out why shop/worker was restarted, or is not running"}},
		Flags:    []cli.Flag{flags.JSON(), flags.Stale()}, Action: connect.WithClientOrLastKnown(showWhy),
	}
}

func showWhy(c *cli.Context, cl *client.Client) error {
	y, err := childpath.ReadByName(c, cl, func(path string) (apitype.Why, error) { return cl.Why(c.Context, path) })
	if err != nil {
		return showRemovedChild(c, cl, err)
	}
	if !c.Bool("stale") {
		connect.FetchChildReport(c.Context, cl, &y.Child)
	}
	if c.Bool("json") {
		return console.PrintJSON(c, y)
	}
	if nodes, err := cl.Nodes(c.Context); err == nil {
		one := []apitype.TreeStatus{{Children: []apitype.ChildStatus{y.Child}}}
		show.Doubt(nodes, one)
		y.Child = one[0].Children[0]
	}
	show.Why(c.App.Writer, y, console.Style())
	await.PrintCheckOutput(c.Context, c.App.Writer, cl, y.Child)
	await.PrintHeldPort(c.Context, c.App.Writer, cl, y.Child)
	await.PrintHeldPortOfRollback(c.Context, c.App.Writer, cl, y)
	return nil
}

// showRemovedChild prints the last decisions about a child that is no longer in any tree, for example
// because its update was rolled back. It always returns err, the error from looking the child up.
func showRemovedChild(c *cli.Context, cl *client.Client, err error) error {
	name := c.Args().First()
	if !connect.IsNotFound(err) || c.Bool("json") {
		return err
	}
	events, failed := cl.EventsOf(c.Context, name, "", removedChildDecisions)
	if failed != nil {
		return err
	}
	y := apitype.Why{Child: apitype.ChildStatus{Path: name, Status: apitype.PhaseRemoved}}
	for _, e := range events {
		if e.Decision != nil && e.Path == name {
			y.Decisions, y.DecidedAt = append(y.Decisions, *e.Decision), append(y.DecidedAt, e.At)
		}
	}
	if len(y.Decisions) > 0 {
		show.Why(c.App.Writer, y, console.Style())
	}
	return err
}
