package ingress

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/tree"
)

const portPathHelp = "   PATH is a child that has ports. Its first port is used; write PATH:NAME to choose another.\n   The command needs the role operate."

// PortsCommand returns the command ports.
func PortsCommand() *command.Command {
	return &command.Command{
		Name: "ports", Usage: "list the ports of children, their addresses and the nodes that serve them", ArgsUsage: "[PATH]",
		Group: command.ConnectToPrograms, IsReadOnly: true, IsList: true,
		Description: "   OPEN and HELD count client connections on the node that you ask. A held connection is waiting\n   for an instance to become ready.",
		Examples:    []command.Example{{Args: "ports shop", Purpose: "List the ports of the programs in shop"}},
		Flags:       []cli.Flag{flags.JSON(), flags.Stale()}, Action: connect.WithClientOrLastKnown(showPorts),
	}
}

// ConnectCommand returns the command connect.
func ConnectCommand() *command.Command {
	return &command.Command{
		Name: "connect", Usage: "connect standard input and output to a port of a child, wherever it runs", ArgsUsage: "PATH",
		Group:       command.ConnectToPrograms,
		Description: portPathHelp + "\n   The command exits when the program closes the connection.",
		Examples:    []command.Example{{Args: "connect shop/redis", Purpose: "Type commands directly into a connection to shop/redis"}},
		Action:      connect.WithClient(connectPort),
	}
}

// ForwardCommand returns the command forward.
func ForwardCommand() *command.Command {
	return &command.Command{
		Name: "forward", Usage: "forward a local port to a port of a child, until you press Ctrl-C", ArgsUsage: "PATH [LOCAL]",
		Group:       command.ConnectToPrograms,
		Description: portPathHelp + "\n   LOCAL is a port or host:port. The default is the child's port on 127.0.0.1, or a free port if\n   that port is in use.",
		Examples:    []command.Example{{Args: "forward shop/db 15432", Purpose: "Make the database available on this machine at 127.0.0.1:15432"}},
		Action:      connect.WithClient(forwardPort),
	}
}

func showPorts(c *cli.Context, cl *client.Client) error {
	all, err := cl.Ports(c.Context)
	if err != nil {
		return err
	}
	if path := strings.TrimSuffix(c.Args().First(), "/"); path != "" {
		all = slices.DeleteFunc(all, func(p apitype.Port) bool {
			return !strings.HasPrefix(p.Path+"/", path+"/") && !strings.HasPrefix(path, p.Path+"/") && path != p.Path+":"+p.Name
		})
		if len(all) == 0 {
			return connect.NotFoundf("there is no port at or below %q; `selfware-node ports` lists all ports", path)
		}
		if all, err = narrowToNamedInstance(c.Context, cl, path, all); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(c.Context, connect.ChildReportTimeout)
	defer cancel()
	clients, _ := cl.Connections(ctx) // the list is useful without the counts
	for i := range all {
		if n, known := clients[all[i].Path+":"+all[i].Name]; known {
			all[i].Clients = &n
		}
	}
	if c.Bool("json") {
		return console.PrintJSON(c, all)
	}
	show.Ports(c.App.Writer, all, console.Style())
	return nil
}

// narrowToNamedInstance returns the instance's own ports if path is below a named pool, because the status of the pool says
// nothing about one instance. Otherwise it returns ports, which are the ports that match path.
func narrowToNamedInstance(ctx context.Context, cl *client.Client, path string, ports []apitype.Port) ([]apitype.Port, error) {
	if !strings.HasPrefix(path, ports[0].Path+"/") {
		return ports, nil
	}
	if _, err := cl.Instances(ctx, ports[0].Path); connect.IsNotFound(err) {
		return ports, nil
	}
	instance, _, _ := strings.Cut(path, ":")
	why, err := cl.Why(ctx, instance)
	return slices.DeleteFunc(why.Ports, func(p apitype.Port) bool { return p.Path != path && p.Path+":"+p.Name != path }), err
}

func connectPort(c *cli.Context, cl *client.Client) error {
	t, err := cl.Connect(c.Context, c.Args().First())
	if err != nil {
		return err
	}
	var sending sync.WaitGroup
	defer sending.Wait()
	ctx, cancel := context.WithCancel(c.Context)
	defer cancel()
	context.AfterFunc(ctx, func() { t.Close() })
	sending.Go(func() {
		_, _ = io.Copy(t, console.CancelableStdin{Context: ctx})
		if ctx.Err() == nil {
			_ = t.CloseWrite()
		}
	})
	_, err = io.Copy(c.App.Writer, t)
	if errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET) {
		err = fmt.Errorf("the connection to %s was reset, or no instance accepted it in time; `selfware-node ports` shows the status of the port", c.Args().First())
	}
	return signals.IgnoreIfInterrupted(c, err)
}

func forwardPort(c *cli.Context, cl *client.Client) error {
	local, err := parseLocalAddress(c.Args().Get(1))
	if err != nil {
		return err
	}
	port, err := cl.CheckConnect(c.Context, c.Args().First())
	if err != nil {
		return err
	}
	lis, err := listenLocal(local, port)
	if err != nil {
		return fmt.Errorf("cannot forward: %w; give another LOCAL", err)
	}
	defer context.AfterFunc(c.Context, func() { lis.Close() })()
	fmt.Fprintf(c.App.Writer, "forwarding %s to %s; press Ctrl-C to stop\n", lis.Addr(), c.Args().First())
	var clients sync.WaitGroup
	defer clients.Wait()
	for c.Context.Err() == nil {
		conn, err := lis.Accept()
		if err == nil {
			clients.Go(func() { forwardConnection(c, cl, conn.(*net.TCPConn)) })
			continue
		}
		select { // file descriptors may be available again soon
		case <-time.After(100 * time.Millisecond):
		case <-c.Context.Done():
		}
	}
	return nil
}

func forwardConnection(c *cli.Context, cl *client.Client, conn *net.TCPConn) {
	t, err := cl.Connect(c.Context, c.Args().First())
	if err == nil {
		_ = t.Join(c.Context, conn) // the client sees any error on its connection
		return
	}
	_ = conn.SetLinger(0)
	conn.Close()
	exit.Report(c.App.ErrWriter, connect.ExplainError(c, signals.IgnoreIfInterrupted(c, err)))
}

// parseLocalAddress converts the argument LOCAL of forward to host:port. It returns "" if the argument
// is empty.
func parseLocalAddress(arg string) (string, error) {
	if arg == "" {
		return "", nil
	}
	host, port, err := net.SplitHostPort(arg)
	if err != nil {
		port = arg
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return "", exit.Usagef("cannot use %q as LOCAL: give a port up to 65535, such as 6379 or 127.0.0.2:6379", arg)
	}
	host = cmp.Or(host, tree.Localhost)
	return net.JoinHostPort(host, port), nil
}

func listenLocal(local string, port apitype.PortAddress) (net.Listener, error) {
	if local != "" {
		return net.Listen("tcp", local)
	}
	_, number, _ := net.SplitHostPort(port.Address)
	if lis, err := net.Listen("tcp", tree.Localhost+":"+number); err == nil {
		return lis, nil
	}
	return net.Listen("tcp", tree.Localhost+":0")
}
