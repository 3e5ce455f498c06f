package dashboard

import (
	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/exit"
)

// Command returns the command dashboard.
func Command() *command.Command {
	return &command.Command{
		Name: "dashboard", Usage: "serve the web dashboard on this machine, using your login or the local node",
		Group: command.Troubleshoot,
		Description: "   Only browsers that run under your own user account can open the dashboard. If a node does not answer,\n" +
			"   the dashboard switches to another node of the cluster that you are logged in to.",
		Examples: []command.Example{{Args: "dashboard", Purpose: "Serve the dashboard at http://127.0.0.1:7409/ui/"}},
		Flags:    []cli.Flag{ListenFlag()},
		Action:   connect.WithClient(serveDashboard),
	}
}

// ListenFlag returns the flag --listen, which ServePages reads.
func ListenFlag() cli.Flag {
	return &cli.StringFlag{Name: "listen", Value: "127.0.0.1:7409", Usage: "loopback `ADDRESS` to serve the dashboard on; if the default port is in use, a free port is chosen"}
}

// ServeFlag returns the flag --serve, for a command that can show what in the dashboard.
func ServeFlag(what string) cli.Flag {
	return &cli.BoolFlag{Name: "serve", Usage: "show " + what + " in the dashboard, on this machine", DisableDefaultText: true}
}

// CheckServeFlags refuses flags that work only with --serve if it is missing, and printFlags if it is
// given.
func CheckServeFlags(c *cli.Context, printFlags ...string) error {
	if !c.Bool("serve") && (c.IsSet("at") || c.IsSet("listen")) {
		return exit.Usagef("flags --at and --listen have no effect without --serve")
	}
	for _, flag := range printFlags {
		if c.Bool("serve") && c.IsSet(flag) {
			return exit.Usagef("cannot use --serve and --%s together", flag)
		}
	}
	return nil
}
