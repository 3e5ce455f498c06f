package volumes

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
)

func promoteVolumeCommand() *command.Command {
	return &command.Command{
		Name: "promote", Usage: "use a copy of a mirrored volume that may lack writes", ArgsUsage: "VOLUME",
		Description: "   A standby takes over by itself if it is known to have every confirmed write. Otherwise the child waits.\n" +
			"   This command lets it start on the copy that NODE has. It also promotes the other volumes of the child, and\n" +
			"   of its group. The other node keeps its copy for a day if it has room. To go back to that copy, stop the\n" +
			"   child and promote that node with --kept.",
		Examples: []command.Example{
			{Args: "volumes promote shop/pgdata --node n2 --lose-writes", Purpose: "Start a database on its standby, although that has fallen behind"},
		},
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "node", Usage: "use the copy on this `NODE`"},
			&cli.BoolFlag{Name: "lose-writes", Usage: "accept that the writes which this copy lacks are lost", DisableDefaultText: true},
			&cli.BoolFlag{Name: "kept", Usage: "use the copy that NODE has kept from before a promotion or a change of standby", DisableDefaultText: true},
			flags.Yes(),
		},
		Action: connect.WithClient(promoteVolume),
	}
}

func promoteVolume(c *cli.Context, cl *client.Client) error {
	name, err := volumeArgument(c)
	switch {
	case err != nil:
		return err
	case c.String("node") == "":
		return exit.Usagef("name the node whose copy you want to use with --node; `selfware-node volumes` lists both nodes")
	}
	node, promote := c.String("node"), cl.PromoteVolume
	volumes, listErr := cl.Volumes(c.Context) // without the list, there is only no warning
	warning := warnOfOverwrittenCopies(volumes, name, node)
	if warning != "" {
		fmt.Fprintln(c.App.ErrWriter, show.Clean(warning))
	}
	if !c.Bool("lose-writes") {
		return exit.Usagef("the copy on %s may lack confirmed writes; add --lose-writes to use it anyway", node)
	}
	if c.Bool("kept") {
		isKept := func(v apitype.Volume) bool {
			return v.Name == name && slices.Contains(v.Mirror.Kept().KeptOn, node)
		}
		if !slices.ContainsFunc(volumes, isKept) {
			return cmp.Or(listErr, fmt.Errorf("%s has kept no earlier copy of %s; `selfware-node volumes` lists the kept copies", node, name))
		}
		promote = cl.PromoteKeptCopy
	}
	if warning != "" && console.ShouldPrompt(c) {
		if err := console.Confirm(c, "Continue?"); err != nil {
			return err
		}
	}
	done, err := promote(c.Context, name, node)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	return nil
}

// warnOfOverwrittenCopies returns a warning if a promotion on a node replaces a copy that cannot be kept, or else "".
func warnOfOverwrittenCopies(volumes []apitype.Volume, name, node string) string {
	i := slices.IndexFunc(volumes, func(v apitype.Volume) bool { return v.Name == name })
	if i < 0 {
		return ""
	}
	var clauses []string
	for _, v := range volumes {
		isPromoted := v.Name == name || v.User != "" && (v.User == volumes[i].User || slices.Contains(volumes[i].MovesWith(), v.User))
		for _, other := range v.Mirror.Kept().NoRoomOn {
			if isPromoted && other != node {
				clauses = append(clauses, other+" has no room to keep its copy of "+v.Name)
			}
		}
	}
	if len(clauses) == 0 {
		return ""
	}
	return "warning: " + textutil.AndList(clauses) + ", so the writes that only that copy has may be overwritten as soon as its node runs"
}
