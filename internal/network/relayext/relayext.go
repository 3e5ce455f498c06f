package relayext

import (
	"github.com/selfware/selfware/internal/container/netns"
	"github.com/selfware/selfware/relay/sockets"
	"github.com/selfware/selfware/tree"
)

// ServiceLister is an agent.Ports that gives children addresses for containers.
type ServiceLister interface {
	Services() netns.Services
}

// PortVariables is an agent.Ports that can return the result of Open again, for a process that is running.
type PortVariables interface {
	Variables(ref tree.Ref, p *tree.Program) (tree.Variables, error)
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
