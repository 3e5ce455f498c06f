package main

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
)

func promoteVolumeCommand() *cli.Command {
	return &cli.Command{
		Name: "promote", Usage: "use a copy of a mirrored volume that may lack writes", ArgsUsage: "VOLUME",
		Description: "   A standby takes over by itself if it is known to have every confirmed write. Otherwise the child waits.\n" +
			"   This command lets it start on the copy that NODE has. It also promotes the other volumes of the child, and\n" +
			"   of its group. The other node's copy is overwritten when that node returns.",
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "node", Usage: "use the copy on this `NODE`"},
			&cli.BoolFlag{Name: "lose-writes", Usage: "accept that the writes which this copy lacks are lost", DisableDefaultText: true},
		},
		Action: withClient(promoteVolume),
	}
}

func promoteVolume(c *cli.Context, cl *client.Client) error {
	name, err := volumeArgument(c)
	switch {
	case err != nil:
		return err
	case c.String("node") == "":
		return usagef("name the node whose copy you want to use with --node; `selfware-node volumes` lists both nodes")
	case !c.Bool("lose-writes"):
		return usagef("the copy on %s may lack confirmed writes; add --lose-writes to use it anyway", c.String("node"))
	}
	done, err := cl.PromoteVolume(c.Context, name, c.String("node"))
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	return nil
}
