package await

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/tree"
)

// maxPortWarnings is how many ports a command warns about.
const maxPortWarnings = 10

// portPatience is how long a port may work on no node. A node tries again every second, and its report takes a moment.
const portPatience = 3 * time.Second

// checkPortsWork returns an error if a port of the trees works on no node. Nothing is rolled back, because nodes keep trying,
// and a rollback would not free a port.
func checkPortsWork(ctx context.Context, cl *client.Client, trees []string) error {
	for deadline := time.Now().Add(portPatience); ; {
		ports := fetchFaultyPorts(ctx, cl, trees)
		if len(ports) == 0 {
			return nil
		}
		nodes, _ := cl.Nodes(ctx) // without them, the ports only get a warning
		p := findDeadPort(ports, nodes)
		if p == nil {
			return nil
		}
		if time.Now().After(deadline) || !wait.Sleep(ctx, portPatience/10) {
			return errors.New(show.Clean(fmt.Sprintf("the port %s:%s works on no node: %s", p.Path, p.Name, p.Faults[0].Reason)) +
				"\nhint:   the revision stays, and the nodes keep trying; free the port, or apply a file with another number")
		}
	}
}

// fetchFaultyPorts returns the ports of the trees that do not work on some node. It ignores errors, because the children are up.
func fetchFaultyPorts(ctx context.Context, cl *client.Client, trees []string) []apitype.Port {
	ctx, cancel := context.WithTimeout(ctx, 2*connect.PreviewTimeout)
	defer cancel()
	ports, _ := cl.Ports(ctx)
	return keepFaultyPorts(ports, trees)
}

func keepFaultyPorts(ports []apitype.Port, trees []string) []apitype.Port {
	return slices.DeleteFunc(ports, func(p apitype.Port) bool { return len(p.Faults) == 0 || !slices.Contains(trees, tree.TreeName(p.Path)) })
}

// findDeadPort returns a port that has a fault on each node that runs, or nil.
func findDeadPort(ports []apitype.Port, nodes []apitype.NodeStatus) *apitype.Port {
	for i, p := range ports {
		servesPort := func(n apitype.NodeStatus) bool {
			return n.Status != apitype.NodeLost && n.Status != apitype.NodeLeft && !slices.ContainsFunc(p.Faults, func(f apitype.Refusal) bool { return f.Node == n.Name })
		}
		if len(nodes) > 0 && !slices.ContainsFunc(nodes, servesPort) {
			return &ports[i]
		}
	}
	return nil
}

func printPortFaults(w io.Writer, ports []apitype.Port) {
	for _, p := range ports[:min(len(ports), maxPortWarnings)] {
		var nodes []string
		for _, f := range p.Faults {
			nodes = append(nodes, f.Node)
		}
		fmt.Fprintln(w, show.Clean(fmt.Sprintf("warning: the port %s:%s does not work on %s: %s", p.Path, p.Name, console.ShortList(slices.Compact(nodes)), p.Faults[0].Reason)))
	}
	if len(ports) > 0 {
		fmt.Fprintln(w, "`selfware-node ports` shows the state of all ports.")
	}
}
