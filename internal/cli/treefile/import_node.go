package treefile

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/cli/flags"
)

// This file finds the node to which an imported program is pinned.

// localNodeTimeout limits the wait for the node of this machine to give its name.
const localNodeTimeout = 3 * time.Second

// NameOfImportNode returns --node, or else the name of the node on this machine. It returns "" if neither is known.
func NameOfImportNode(c *cli.Context) string {
	if name := c.String("node"); name != "" {
		return name
	}
	return findLocalNode(c).Name
}

// findLocalNode returns the name of the node that runs or is prepared on this machine, and its id if this user may read
// that. Both are empty if there is no such node.
func findLocalNode(c *cli.Context) datadir.Settings {
	dir := cmp.Or(c.String("data"), os.Getenv(flags.EnvData), datadir.Default)
	if settings, err := datadir.LoadSettings(dir); err == nil {
		return settings
	}
	cl, err := connect.NewClient(connect.Target{Data: dir}) // a user other than root may still have a socket
	if err != nil {
		return datadir.Settings{}
	}
	ctx, cancel := context.WithTimeout(c.Context, localNodeTimeout)
	defer cancel()
	health, _ := cl.Health(ctx) // the name stays empty if the node does not answer
	return datadir.Settings{Name: health.Node}
}

// findNodeForProject returns the node that has the folders which a Compose project mounts from the machine: the node on this
// machine, or else the only node of the cluster. cl is nil for a command that uses no cluster.
func findNodeForProject(c *cli.Context, cl *client.Client) (string, error) {
	if cl == nil {
		return NameOfImportNode(c), nil
	}
	nodes, err := cl.Nodes(c.Context)
	if err != nil {
		return "", fmt.Errorf("cannot list the nodes: %w", err)
	}
	nodes = slices.DeleteFunc(nodes, func(n apitype.NodeStatus) bool { return n.Status == apitype.NodeLeft })
	local := findLocalNode(c)
	var names []string
	for _, n := range nodes {
		if len(nodes) == 1 || n.ID == local.ID || local.ID == "" && n.Name == local.Name {
			return n.Name, nil
		}
		names = append(names, n.Name)
	}
	return "", fmt.Errorf("this machine is none of the nodes %s", textutil.AndList(names))
}
