//go:build linux && !clientonly

package dashboard

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"syscall"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/simulate"
	"github.com/selfware/selfware/internal/server/web"
)

func serveDashboard(c *cli.Context, cl *client.Client) error {
	if _, err := cl.Stale().Problems(c.Context); err != nil { // report an expired login here, not in the browser
		return err
	}
	return ServePages(c, "The dashboard", web.Proxy(cl.Page))
}

// ServePages serves pages at the address of --listen until the user interrupts the command.
func ServePages(c *cli.Context, title string, pages http.Handler) error {
	at, err := netip.ParseAddrPort(c.String("listen"))
	if err != nil || !at.Addr().IsLoopback() {
		return exit.Usagef("cannot use --listen %q: write a loopback address with a port, such as 127.0.0.1:8080; to reach it from another machine, use ssh -L", c.String("listen"))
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

// ServeSimulation plays a simulation in real time and shows it in the dashboard.
func ServeSimulation(c *cli.Context, cfg simulate.Config) error {
	from := c.Duration("at")
	if from < 0 || from > simulate.MaxFor {
		return exit.Usagef("cannot use --at %v: it must be from 0 to %v", from, simulate.MaxFor)
	}
	live, err := simulate.Start(cfg)
	if err != nil {
		return err
	}
	live.RunUntil(from)
	began := time.Now()
	source := web.Offline{Submit: live.Submit, State: func() web.Moment {
		live.RunUntil(from + time.Since(began))
		m, now, reports := live.State()
		return web.Moment{Machine: m, Now: now, Reports: reports, Label: "simulated"}
	}}
	return ServePages(c, "The simulated cluster", web.New(source).For(web.Viewer{Rights: access.Rights{Role: access.Operate}}))
}
