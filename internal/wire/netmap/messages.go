package netmap

import (
	"maps"
	"net/netip"
	"path"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file has the messages between the nodes and the leader. Nodes of different versions exchange them, so the field
// names must not change.

// MaxRoutes is how many routes a Report has at most.
const MaxRoutes = 256

// The names under which the keeper holds the router, and the socket that owns the machine's table.
const (
	RouterFile = "router"
	TableFile  = "router-table"
)

// Instance is a container with an address.
type Instance struct {
	Path string
	// OfMany is true if the path names one instance of a child, such as shop/web/2.
	OfMany bool `json:",omitempty"`
	Addr   netip.Addr
	// Running is false while the address is kept for the next run, or serves a hook.
	Running, Ready bool `json:",omitempty"`
	// Unreachable is set only in a Directory. It is true if the instance's node does not answer the relay's pings.
	Unreachable bool `json:",omitempty"`
}

// Tree returns the name of the instance's tree.
func (i *Instance) Tree() string { return tree.TreeName(i.Path) }

// Child returns the path of the child to which the instance belongs.
func (i *Instance) Child() string {
	if i.OfMany {
		return path.Dir(i.Path)
	}
	return i.Path
}

// Neighbor is what other nodes need to reach the containers of a node.
type Neighbor struct {
	// Key is the node's public key for WireGuard, and Endpoint the host and UDP port at which it listens.
	Key, Endpoint string     `json:",omitempty"`
	Instances     []Instance `json:",omitempty"`
}

// Equal reports whether two values say the same.
func (n Neighbor) Equal(other Neighbor) bool {
	return n.Key == other.Key && n.Endpoint == other.Endpoint && slices.Equal(n.Instances, other.Instances)
}

// Within returns the part of n that concerns the given trees, which must be sorted.
func (n Neighbor) Within(trees []string) Neighbor {
	n.Instances = slices.DeleteFunc(slices.Clone(n.Instances), func(i Instance) bool {
		_, found := slices.BinarySearch(trees, i.Tree())
		return !found
	})
	return n
}

// Report is what a node tells the leader about its containers.
type Report struct {
	Neighbor
	// Trees names the trees for which the node runs containers, or is about to. It is sorted.
	Trees []string `json:",omitempty"`
	// Routes has the networks that the node's machine reaches without its default route.
	Routes []netip.Prefix `json:",omitempty"`
}

// Mesh is a node's place in the network.
type Mesh struct {
	// Range is the cluster's range, and Block the part from which the node takes addresses. Block is LocalBlock if the
	// cluster cannot give the node a block.
	Range, Block netip.Prefix
	// Trees repeats Report.Trees. The node has received the instances of these trees.
	Trees []string `json:",omitempty"`
	// Blocks has the blocks of the other nodes that are alive or have kept runs, by the id of the node.
	Blocks map[string]netip.Prefix `json:",omitempty"`
	// DockerUser is the cluster's setting.
	DockerUser DockerUser `json:",omitempty"`
}

// DockerUser says whether the new outgoing connections of containers pass through the iptables chain DOCKER-USER.
type DockerUser string

// A node that does not know the setting keeps its firewall as it is.
const (
	DockerUserUnknown DockerUser = ""
	DockerUserOn      DockerUser = "on"
	DockerUserOff     DockerUser = "off"
)

// DockerUserOf converts the setting that the cluster stores.
func DockerUserOf(isOn bool) DockerUser {
	if isOn {
		return DockerUserOn
	}
	return DockerUserOff
}

// Equal reports whether two values say the same.
func (m *Mesh) Equal(other *Mesh) bool {
	if other == nil {
		return false
	}
	return m.Range == other.Range && m.Block == other.Block && m.DockerUser == other.DockerUser &&
		slices.Equal(m.Trees, other.Trees) && maps.Equal(m.Blocks, other.Blocks)
}

// News is what the leader tells a node about containers. Each part that is set replaces its previous value.
type News struct {
	Mesh *Mesh `json:",omitempty"`
	// Neighbors is by the id of the node. It is nil for a node that has no tree in common with this node any more.
	Neighbors map[string]*Neighbor `json:",omitempty"`
}

// Merge merges a later message into n.
func (n *News) Merge(later News) {
	if later.Mesh != nil {
		n.Mesh = later.Mesh
	}
	if n.Neighbors == nil && len(later.Neighbors) > 0 {
		n.Neighbors = make(map[string]*Neighbor)
	}
	maps.Copy(n.Neighbors, later.Neighbors)
}

// Peer is a node to which this node has a tunnel.
type Peer struct {
	ID, Key, Endpoint string
	Block             netip.Prefix
}

// Reachable returns the other nodes that share a tree with this node, and their instances. Both are sorted by node.
func (n *News) Reachable() (peers []Peer, instances []Instance) {
	if n.Mesh == nil || n.Mesh.Block == LocalBlock {
		return nil, nil
	}
	for _, id := range slices.Sorted(maps.Keys(n.Mesh.Blocks)) {
		neighbor, block := n.Neighbors[id], n.Mesh.Blocks[id]
		if neighbor == nil {
			continue
		}
		peers = append(peers, Peer{ID: id, Key: neighbor.Key, Endpoint: neighbor.Endpoint, Block: block})
		for _, i := range neighbor.Instances {
			if block.Contains(i.Addr) {
				instances = append(instances, i)
			}
		}
	}
	return peers, instances
}
