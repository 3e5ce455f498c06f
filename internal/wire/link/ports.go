package link

import (
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// Address is an address of the cluster. Wanted is false if nothing is meant to run behind it.
type Address struct {
	tree.Address
	Wanted bool `cbor:"wanted,omitempty"`
	// Lingering is true if only a rolling update still needs the address. Its At may be 0.
	Lingering bool `cbor:"lingering,omitempty"`
	// UnhealthyWhenDrained is true if the health route must fail on the nodes in Absent.Draining.
	UnhealthyWhenDrained bool `cbor:"unhealthy_when_drained,omitempty"`
	// WasReady is true if a port with OnceListening has had a ready instance.
	WasReady bool `cbor:"was_ready,omitempty"`
	// Updating is true while an update replaces the child behind a port with HoldForUpdate.
	Updating bool `cbor:"updating,omitempty"`
	// DefaultDrain is the default of tree.Port.Drain in the address's tree. 0 means relay.DrainTime.
	DefaultDrain time.Duration `cbor:"default_drain,omitempty"`
	// HasURL is true if a route of PortsDown.Sites leads to the address.
	HasURL bool `cbor:"has_url,omitempty"`
	// ClosesListen is true if nodes close Listen to other machines. See core.Tree.ClosesListen.
	ClosesListen bool `cbor:"closes_listen,omitempty"`
	// IsClosedToContainers is true if containers must not reach the closed ports of the address's tree either.
	IsClosedToContainers bool `cbor:"closed_to_containers,omitempty"`
}

// HasServiceAddress reports whether containers reach the port through the relay.
func (a *Address) HasServiceAddress() bool { return a.At != 0 || a.Inside != 0 && !a.Lingering }

// Addresses lists all addresses of a cluster. Equal lists have the same Sum. The Sum of an empty list is
// empty.
type Addresses struct {
	Sum  string    `cbor:"sum,omitempty"`
	List []Address `cbor:"list,omitempty"`
	// Containers has the paths of the children with images, which need a service address even without ports.
	Containers []string `cbor:"containers,omitempty"`
	// NamedPools has the paths of the named pools with an image or with ports. Such a pool gets no service address.
	NamedPools []string `cbor:"named_pools,omitempty"`
	// Networks says what the containers of trees with networks may reach.
	Networks netmap.Networks `cbor:"networks,omitempty"`
}

// Backend is a run behind an address. Gate is the host:port of the relay on its node, or empty if that
// node has not reported it to the leader yet.
type Backend struct {
	tree.Backend
	Gate string `cbor:"gate,omitempty"`
	// Outdated is true if the worker waits for its update. It is set only behind an address with HasURL.
	Outdated bool `cbor:"outdated,omitempty"`
	// Kept is true if the node is lost. The run gets a client only if no other instance accepts it.
	Kept bool `cbor:"kept,omitempty"`
}

// Absent has the ids of the nodes that are lost, and of the nodes that have left for good.
type Absent struct {
	Lost []string `cbor:"lost,omitempty"`
	Gone []string `cbor:"gone,omitempty"`
	// Suspect has the nodes that are alive, but that the leader suspects. A relay avoids those that it cannot reach either.
	Suspect []string `cbor:"suspect,omitempty"`
	// Draining has the nodes that are drained or shutting down. They still pass connections on.
	Draining []string `cbor:"draining,omitempty"`
	// Kept has the runs on lost nodes that may still serve the nodes that reach them.
	Kept []Backend `cbor:"kept,omitempty"`
	// Members has the cluster addresses of all nodes that have not left.
	Members []string `cbor:"members,omitempty"`
}

// IsKept reports whether the worker at path has a kept run on a node.
func (a *Absent) IsKept(path, nodeID string) bool {
	return slices.ContainsFunc(a.Kept, func(b Backend) bool { return b.Path == path && b.Node == nodeID })
}

// PortsDown is what the leader sends a node about ports. Each part that is set replaces its previous
// value.
type PortsDown struct {
	Addresses *Addresses `cbor:"addresses,omitempty"`
	// Routes has the backends of the addresses that the node follows, by address ID.
	Routes map[string][]Backend `cbor:"routes,omitempty"`
	Absent *Absent              `cbor:"absent,omitempty"`
	// Named is sent to all nodes.
	Named NamedInstances `cbor:"named,omitzero"`
	// Network is for nodes with containers.
	Network netmap.News `cbor:"network,omitzero"`
	// Sites is sent while an address has HasURL. Certificates has those that are new to the node, by the values of
	// site.CertificateNames. It also has the password files, by site.PasswordFileNames, and the certificates of names, by host.
	// An empty value withdraws the certificate of a name.
	Sites        *site.Table             `cbor:"sites,omitempty"`
	Certificates map[string]site.KeyPair `cbor:"certificates,omitempty"`
}

// Merge merges a later message into d.
func (d *PortsDown) Merge(later PortsDown) {
	if later.Addresses != nil {
		d.Addresses = later.Addresses
	}
	if later.Absent != nil {
		d.Absent = later.Absent
	}
	d.Named.Merge(later.Named)
	d.Network.Merge(later.Network)
	for id, route := range later.Routes {
		if d.Routes == nil {
			d.Routes = make(map[string][]Backend)
		}
		d.Routes[id] = route
	}
	d.mergeSites(later)
}

// mergeSites merges the sites and certificates of a later message into d, and drops those that are no longer needed.
func (d *PortsDown) mergeSites(later PortsDown) {
	if len(later.Certificates) > 0 && d.Certificates == nil {
		d.Certificates = make(map[string]site.KeyPair)
	}
	if later.Named.IsComplete && d.Sites != nil { // a new leader does not know what to withdraw
		d.Sites.DropCertificatesOfRemovedNames(d.Certificates, func(instance string) bool { return d.Named.ByPath[instance] != nil })
	}
	for name, pair := range later.Certificates { // order-free: a copy
		d.Certificates[name] = pair
		if len(pair) == 0 && d.Named.IsComplete { // d is not just a list of changes
			delete(d.Certificates, name)
		}
	}
	if later.Sites != nil {
		d.Sites = later.Sites
		d.Sites.DropUnused(d.Certificates)
	}
	isNews := later.Addresses != nil || later.Sites != nil
	if isNews && d.Addresses != nil && !slices.ContainsFunc(d.Addresses.List, func(a Address) bool { return a.HasURL }) {
		d.Sites, d.Certificates = nil, nil
	}
}

// PortsUp is what a node sends the leader about ports, with its Hello and after each change.
type PortsUp struct {
	// Seq grows within a session, so that a repeated message does not undo a later message.
	Seq uint64 `cbor:"seq,omitempty"`
	// Sum is the Addresses.Sum of the addresses that the node knows.
	Sum string `cbor:"sum,omitempty"`
	// Gate is the host:port of the node's relay.
	Gate string `cbor:"gate,omitempty"`
	// Follow lists the IDs of the addresses whose routes the node wants.
	Follow []string `cbor:"follow,omitempty"`
	// NamedIndex is the NamedInstances.Index that the node's relay serves. Nodes of version 0.9 do not send it.
	NamedIndex uint64 `cbor:"named_index,omitempty"`
	// Network is nil if the node cannot run containers, or has nothing new to say about them.
	Network *netmap.Report `cbor:"network,omitempty"`
}
