package main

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
	"github.com/selfware/selfware/api/web"
	"github.com/selfware/selfware/cmd/selfware-node/replay"
	"github.com/selfware/selfware/node"
	"github.com/selfware/selfware/simulate"
)

func init() {
	moreCommands = append(moreCommands, &cli.Command{
		Name: "dashboard", Usage: "serve the dashboard of the cluster on this machine, with your login", Category: catLook,
		Description: "   Only browsers of your own account get the pages. If a node does not answer, the next one of the login is asked.",
		Flags:       []cli.Flag{dashboardListenFlag()},
		Action:      withClient(serveDashboard),
	})
}

func dashboardListenFlag() cli.Flag {
	return &cli.StringFlag{Name: "listen", Value: "127.0.0.1:7409", Usage: "loopback `ADDRESS` of the pages; if the default is taken, a free port"}
}

func serveFlag(what string) cli.Flag {
	return &cli.BoolFlag{Name: "serve", Usage: "show " + what + " in the dashboard, on this machine", DisableDefaultText: true}
}

func apiNameFlag() cli.Flag {
	return &cli.StringSliceFlag{Name: "api-name", Usage: "one more host `NAME` by which browsers and other clients call this node; it is kept; may be repeated"}
}

func checkAPINames(c *cli.Context) error {
	for _, name := range c.StringSlice("api-name") {
		if err := node.CheckAPIName(name); err != nil {
			return usageError{err.Error()}
		}
	}
	return nil
}

// saveAPINames writes the values of --api-name into the prepared data dir.
func saveAPINames(c *cli.Context) error {
	if err := checkAPINames(c); err != nil || !c.IsSet("api-name") {
		return err
	}
	dir, err := dataDir(c)
	if err != nil {
		return err
	}
	return node.AddAPINames(dir, c.StringSlice("api-name")...)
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

// serveSimulation plays a simulation in real time and shows it in the dashboard.
func serveSimulation(c *cli.Context, cfg simulate.Config) error {
	from := c.Duration("at")
	if from < 0 || from > simulate.MaxFor {
		return usagef("cannot use --at %v: 0 to %v", from, simulate.MaxFor)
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
	return servePages(c, "The simulated cluster", web.New(source).For(web.Viewer{Rights: access.Rights{Role: access.Operate}}))
}

func serveReplay(c *cli.Context, cfg replay.Config) error {
	at, err := replay.ParsePoint(c.String("at"), time.Local)
	if err != nil {
		return usagef("cannot use --at %q: %v", c.String("at"), err)
	}
	m, now, err := replay.StateAt(cfg, at)
	if err != nil {
		return err
	}
	source := web.Offline{State: func() web.Moment { return web.Moment{Machine: m, Now: now, Label: "replayed"} }}
	who := web.Viewer{Rights: access.Rights{Role: access.Operate}, LooksOnly: "This is the past, so there are no actions."}
	return servePages(c, "The replayed cluster", web.New(source).For(who))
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
