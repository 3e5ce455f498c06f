package await

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/tree"
)

// maxPortWarnings is how many ports a command warns about.
const maxPortWarnings = 10

// warnAboutPortFaults names the ports of the trees that do not work on some node. They do not fail a deploy,
// because nodes keep trying, and a rollback would not free a port. Errors are ignored for the same reason.
func warnAboutPortFaults(ctx context.Context, w io.Writer, cl *client.Client, trees []string) {
	ctx, cancel := context.WithTimeout(ctx, 2*connect.PreviewTimeout)
	defer cancel()
	ports, _ := cl.Ports(ctx)
	printPortFaults(w, ports, trees)
}

func printPortFaults(w io.Writer, ports []apitype.Port, trees []string) {
	ports = slices.DeleteFunc(ports, func(p apitype.Port) bool { return len(p.Faults) == 0 || !slices.Contains(trees, tree.TreeName(p.Path)) })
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
