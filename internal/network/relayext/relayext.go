package relayext

import (
	"context"
	"net"
	"net/netip"

	"github.com/selfware/selfware/internal/model/link"
	"github.com/selfware/selfware/internal/model/netmap"
	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/network/nodenet"
	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/tree"
)

// ServiceLister is an agent.Ports that gives children addresses for containers.
type ServiceLister interface {
	Services() netns.Services
	// PrepareContainer asks for the names and addresses that a container needs. It returns false while they are on their way.
	PrepareContainer(path string, c *tree.Container) (isReady bool)
}

// PortVariables is an agent.Ports that can return the result of Open again, for a process that is running.
type PortVariables interface {
	Variables(ref tree.Ref, p *tree.Program) (tree.Variables, error)
}

// DrainEnder is an agent.Ports whose Shut can take seconds.
type DrainEnder interface {
	// EndDrain calls the stop functions that were passed to Shut now, even if connections are still in use.
	EndDrain(tree.Ref)
}

// NetworkFinder is a control.Machine that can run containers.
type NetworkFinder interface {
	// NetworkOf returns the value of sockets.Port.Netns for the ports of a container.
	NetworkOf(tree.Ref) string
}

// ListenerInspector is a relay.Network that can tell on which addresses a program listens.
type ListenerInspector interface {
	// ListensOnlyOnIPv6 reports whether a port has a listener on ::1, and none that 127.0.0.1 reaches.
	ListensOnlyOnIPv6(sockets.Port) bool
}

// ContainerHost is a control.Machine whose containers have a network.
type ContainerHost interface {
	// Containers returns the node's containers, sorted by path.
	Containers() []netmap.Container
	ContainerNetwork() *nodenet.Network
}

// RouterGroup, followed by the ID of a router, is the group of the sockets that a RouterNetwork binds in that router.
const RouterGroup = "router "

// RouterNetwork is a relay.Network that can reach the containers in a router.
type RouterNetwork interface {
	// SetRouter opens the router with this ID, and closes the previous router. Both arguments are empty if there is none.
	SetRouter(id, link string) error
	// DialContainer connects to the port of a container, which sees the address of the client.
	DialContainer(ctx context.Context, port sockets.Port, client netip.Addr) (net.Conn, error)
}

// SocketHost is a control.Machine that has a place for the Unix sockets of named instances.
type SocketHost interface {
	// SocketDir creates a folder that all programs of the node can enter, and that lasts as long as they do.
	SocketDir() (string, error)
}

// SocketNetwork is a relay.Network that has Unix sockets.
type SocketNetwork interface {
	// ListenUnix creates a socket to which every account can connect. Closing the listener removes it.
	ListenUnix(folder, name string) (net.Listener, error)
	// PublishSockets makes new folders visible, in place of the folders of an earlier relay. So a client finds all sockets
	// at any moment of an upgrade.
	PublishSockets() error
}

// HasServiceAddress reports whether containers reach a port through the relay.
func HasServiceAddress(a *link.Address) bool { return a.At != 0 || a.Inside != 0 && !a.Lingering }
