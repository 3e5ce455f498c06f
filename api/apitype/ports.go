package apitype

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// PortAddress says where a port is reached.
type PortAddress struct {
	Name       string `json:"name"`
	Address    string `json:"address" example:"127.0.0.1:6379" doc:"The same on every node"`
	Publish    int    `json:"publish,omitempty" doc:"Port at the address of every node"`
	Protocol   string `json:"protocol" enum:"tcp,udp,both"`
	HasSockets bool   `json:"has_sockets,omitempty" doc:"The port belongs to a named pool. Programs without an image reach each instance at a Unix socket with its name, in the folder that uses gives them"`
}

// PortState says what happens to a new connection to a port.
type PortState string

const (
	PortServing  PortState = "serving"
	PortHolding  PortState = "holding"
	PortRefusing PortState = "refusing"
)

// Port is a port with the workers that serve it.
type Port struct {
	Path string `json:"path"`
	PortAddress
	Status   PortState     `json:"status" enum:"serving,holding,refusing" doc:"What happens to a new connection"`
	Backends []PortBackend `json:"backends"`
	Faults   []Refusal     `json:"faults,omitempty" doc:"Nodes that cannot listen on this port"`
	Age      time.Duration `json:"age" doc:"How old this is, in nanoseconds: 0 unless the node knows no leader"`
	Clients  *PortClients  `json:"clients,omitempty" doc:"Left out by the API, see /v1/connections; the command line fills it in"`
}

// PortBackend is a worker behind a port.
type PortBackend struct {
	Path   string     `json:"path"`
	Node   string     `json:"node"`
	Status tree.Phase `json:"status"`
}

// PortClients counts the connections of one node to a port.
type PortClients struct {
	Open int `json:"open"`
	Held int `json:"held"`
}

// ClientWaits says how long each fault can make a new connection to a port wait, if no other instance is
// running. It does not include the time that the program takes to start.
type ClientWaits struct {
	Port    string        `json:"port"`
	Of      string        `json:"of" doc:"The child that has the address: this one, or the one that it is an instance of"`
	Hold    time.Duration `json:"hold" doc:"After this time, in nanoseconds, it is reset"`
	Waits   []Gap         `json:"waits"`
	Warning string        `json:"warning,omitempty"`
}
