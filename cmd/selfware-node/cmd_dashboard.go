package main

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"syscall"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/api/web"
)

func dashboardCommand() *cli.Command {
	return &cli.Command{
		Name: "dashboard", Usage: "serve the web dashboard on this machine, using your login",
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

func serveDashboard(c *cli.Context, cl *client.Client) error {
	if _, err := cl.Stale().Problems(c.Context); err != nil { // report an expired login here, not in the browser
		return err
	}
	return servePages(c, "The dashboard", web.Proxy(cl.Page))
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

func servePages(c *cli.Context, title string, pages http.Handler) error {
	at, err := netip.ParseAddrPort(c.String("listen"))
	if err != nil || !at.Addr().IsLoopback() {
		return usagef("cannot use --listen %q: write a loopback address with a port, such as 127.0.0.1:8080; to reach it from another machine, use ssh -L", c.String("listen"))
	}
	lis, err := net.Listen("tcp", at.String())
	if errors.Is(err, syscall.EADDRINUSE) && !c.IsSet("listen") {
		lis, err = net.Listen("tcp", netip.AddrPortFrom(at.Addr(), 0).String())
	}
	if err != nil {
		return fmt.Errorf("cannot serve the dashboard: %v; choose another address with --listen", err)
	}
	fmt.Fprintf(c.App.Writer, "%s is at http://%s%s\nPress Ctrl-C to stop.\n", title, lis.Addr(), web.Root)
	return web.ServeLocal(c.Context, lis, pages)
}
