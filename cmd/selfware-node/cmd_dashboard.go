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
		Name: "dashboard", Usage: "serve the dashboard of the cluster on this machine, with your login", Category: catLook,
		Description: "   Only browsers of your own account get the pages. If a node does not answer, the next one of the login is asked.",
		Flags:       []cli.Flag{dashboardListenFlag()},
		Action:      withClient(serveDashboard),
	}
}

func dashboardListenFlag() cli.Flag {
	return &cli.StringFlag{Name: "listen", Value: "127.0.0.1:7409", Usage: "loopback `ADDRESS` of the pages; if the default is taken, a free port"}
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
			return usagef("cannot use --serve and --%s at once", flag)
		}
	}
	return nil
}

func servePages(c *cli.Context, title string, pages http.Handler) error {
	at, err := netip.ParseAddrPort(c.String("listen"))
	if err != nil || !at.Addr().IsLoopback() {
		return usagef("cannot use --listen %q: write a loopback address with a port, such as 127.0.0.1:8080; ssh -L brings it to another machine", c.String("listen"))
	}
	lis, err := net.Listen("tcp", at.String())
	if errors.Is(err, syscall.EADDRINUSE) && !c.IsSet("listen") {
		lis, err = net.Listen("tcp", netip.AddrPortFrom(at.Addr(), 0).String())
	}
	if err != nil {
		return fmt.Errorf("cannot serve the pages: %v; give another --listen", err)
	}
	fmt.Fprintf(c.App.Writer, "%s is at http://%s%s\nCtrl-C ends it.\n", title, lis.Addr(), web.Root)
	return web.ServeLocal(c.Context, lis, pages)
}
