package lab

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/jepsen-lite/vswitch"
)

// Dial connects to an address as a program on a node would.
func Dial(n Node, addr string) (conn net.Conn, err error) {
	keeper, err := n.Keeper()
	if err != nil {
		return nil, err
	}
	dial := func() (err error) {
		conn, err = net.DialTimeout("tcp", addr, requestTimeout)
		return err
	}
	if os.Getuid() != 0 { // then nodes have no namespaces
		err = dial()
		return conn, err
	}
	ns, err := vswitch.OpenNamespace(keeper.PID)
	if err != nil {
		return nil, err
	}
	defer ns.Close()
	err = ns.Do(dial)
	return conn, err
}

// isRelay reports whether a command line of the node's binary is that of a relay.
func isRelay(line string) bool {
	_, args, _ := strings.Cut(line, "\x00")
	return strings.HasPrefix(args, "relay\x00")
}

// Relay finds the relay of a node.
func Relay(n Node) (Proc, error) {
	keeper, err := n.Keeper()
	if err != nil {
		return Proc{}, err
	}
	all, err := listDescendants(keeper.PID)
	for _, s := range all {
		if s.parent == keeper.PID && isRelay(commandLine(s.PID)) {
			return s.Proc, nil
		}
	}
	return Proc{}, errors.Join(fmt.Errorf("%s has no relay now", n.Name()), err)
}

// serverTimeout is how long the child behind a port may take to move to another node.
const serverTimeout = time.Minute

// Server waits for the child behind the cluster's first port, and returns it with its node.
func Server(ctx context.Context, l Lab) (path string, on Node, err error) {
	err = pollUntil(ctx, serverTimeout, "a child behind the port", func() string {
		var ports []apitype.Port
		nodes := Here(l)
		answered := slices.ContainsFunc(nodes, func(n Node) bool {
			return Ask(ctx, n, "/v1/ports", &ports) == nil && len(ports) > 0 && ports[0].Age == 0
		})
		for _, n := range nodes {
			if answered && len(ports[0].Backends) > 0 && ports[0].Backends[0].Node == n.Name() {
				path, on = ports[0].Backends[0].Path, n
				return ""
			}
		}
		return "no node knows of one"
	})
	return path, on, err
}
