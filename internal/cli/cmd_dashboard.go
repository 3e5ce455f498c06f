package cli

import (
	"github.com/urfave/cli/v2"
)

func dashboardCommand() *cli.Command {
	return &cli.Command{
		Name: "dashboard", Usage: "serve the web dashboard on this machine, using your login or the local node",
		Description: "   Only browsers that run under your own user account can open the dashboard. If a node does not answer,\n" +
			"   the dashboard switches to another node of the cluster that you are logged in to.",
		Flags:  []cli.Flag{dashboardListenFlag()},
		Action: withClient(serveDashboard),
	}
}

func dashboardListenFlag() cli.Flag {
	return &cli.StringFlag{Name: "listen", Value: "127.0.0.1:7409", Usage: "loopback `ADDRESS` to serve the dashboard on; if the default port is in use, a free port is chosen"}
}

func serveFlag(what string) cli.Flag {
	return &cli.BoolFlag{Name: "serve", Usage: "show " + what + " in the dashboard, on this machine", DisableDefaultText: true}
}

// checkServeFlags refuses flags that work only with --serve if it is missing, and printFlags if it is
// given.
func checkServeFlags(c *cli.Context, printFlags ...string) error {
	if !c.Bool("serve") && (c.IsSet("at") || c.IsSet("listen")) {
		return usagef("flags --at and --listen have no effect without --serve")
	}
	for _, flag := range printFlags {
		if c.Bool("serve") && c.IsSet(flag) {
			return usagef("cannot use --serve and --%s together", flag)
		}
	}
	return nil
}
