package apply

import (
	"context"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/server/outside"
)

// printPublishedPorts says where clients outside the cluster find the children that a deploy has changed. The deploy does not
// depend on that, so errors are ignored.
func printPublishedPorts(ctx context.Context, w io.Writer, cl *client.Client, isChanged func(child string) bool) {
	ctx, cancel := context.WithTimeout(ctx, connect.PreviewTimeout)
	defer cancel()
	ports, _ := cl.Ports(ctx)
	ports = slices.DeleteFunc(ports, func(p apitype.Port) bool {
		return p.Publish == 0 || p.Status == apitype.PortRefusing || !isChanged(p.Path)
	})
	if len(ports) == 0 {
		return
	}
	nodes, _ := cl.Nodes(ctx)
	for _, p := range ports[:min(len(ports), maxAppliedNamed)] {
		fmt.Fprintln(w, show.Clean(describePublishedPort(p, nodes)))
	}
	if len(ports) > maxAppliedNamed {
		fmt.Fprintln(w, "`selfware-node ports` lists the other published ports")
	}
}

// describePublishedPort names a port, and its address on the first node that can serve it.
func describePublishedPort(p apitype.Port, nodes []apitype.NodeStatus) string {
	kind := "port"
	if p.Protocol == "udp" {
		kind = "UDP port"
	}
	text := fmt.Sprintf("%s is published on %s %d of the nodes", p.Path, kind, p.Publish)
	for _, n := range nodes {
		host, _, err := net.SplitHostPort(n.Address)
		hasFault := slices.ContainsFunc(p.Faults, func(f apitype.Refusal) bool { return f.Node == n.Name })
		if err == nil && n.Status == apitype.NodeAlive && !hasFault {
			return text + ", such as " + net.JoinHostPort(host, strconv.Itoa(p.Publish))
		}
	}
	return text
}

// warnAboutOutsideTraffic says if the published ports or the containers of applied tree files are cut off from the internet.
func warnAboutOutsideTraffic(ctx context.Context, w io.Writer, cl *client.Client, texts []string) {
	trees := treefile.ParseAll(texts)
	ctx, cancel := context.WithTimeout(ctx, connect.PreviewTimeout)
	defer cancel()
	for _, warning := range outside.CheckTrees(ctx, cl.Stale(), trees) {
		fmt.Fprintf(w, "warning: %s\n  %s\n", show.Clean(warning.Text), show.Clean(warning.Remedy))
	}
}
