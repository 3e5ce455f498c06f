package fsm

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file holds what the containers' network needs from the log: addresses that no two nodes share, and one setting for
// the firewalls. Everything else about that network is a hint (package internal/wire/netmap).

// ContainerNetwork is the range from which containers get their addresses, and its division among the nodes. A value
// is replaced, never modified.
type ContainerNetwork struct {
	// Range is a prefix such as 10.208.0.0/12. It is empty until an operator or the first container has set it.
	Range string `cbor:"1,keyasint,omitempty"`
	// Blocks is how many blocks of addresses the range has.
	Blocks int `cbor:"2,keyasint,omitempty"`
	// Owners has the id of a node for each block that has been used, in the order of the blocks.
	Owners []string `cbor:"3,keyasint,omitempty"`
	// DockerUser is true if the iptables chain DOCKER-USER applies to the new outgoing connections of containers.
	DockerUser bool `cbor:"4,keyasint,omitempty"`
}

// NetworkChange is the body of TypeNetwork. With Node, it gives that node a block, and sets the range only if there is
// none yet. Without Node, it replaces the range. All nodes then lose their blocks, unless the new range begins at the same
// address and has room for them.
type NetworkChange struct {
	Range  string `cbor:"1,keyasint,omitempty"`
	Blocks int    `cbor:"2,keyasint,omitempty"`
	Node   string `cbor:"3,keyasint,omitempty"`
	// DockerUser, if it is set, replaces ContainerNetwork.DockerUser. The other fields are then ignored.
	DockerUser *bool `cbor:"4,keyasint,omitempty" level:"4" key:"--docker-user"`
}

// ContainerNetwork returns the range of addresses for containers. The caller must not change the result.
func (v View) ContainerNetwork() ContainerNetwork { return v.s.network }

func (s *state) changeNetwork(c *NetworkChange, by string) Result {
	if c.DockerUser != nil {
		return s.setDockerUser(*c.DockerUser, by)
	}
	if c.Range != s.network.Range && (c.Node == "" || s.network.Range == "") {
		next := ContainerNetwork{Range: c.Range, Blocks: c.Blocks, DockerUser: s.network.DockerUser}
		if firstAddressOf(c.Range) == firstAddressOf(s.network.Range) && len(s.network.Owners) <= c.Blocks {
			next.Owners = s.network.Owners // or a node could get the addresses that the containers of another node still have
		}
		s.network = next
		s.nodesChanged = true
		if c.Node == "" {
			s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(newMessage("network.range", plainText(c.Range), plainText(by)))})
		}
	}
	if c.Node == "" || slices.Contains(s.network.Owners, c.Node) {
		return Result{}
	}
	return s.assignBlock(c.Node)
}

func (s *state) setDockerUser(isOn bool, by string) Result {
	if isOn == s.network.DockerUser {
		return Result{}
	}
	s.network.DockerUser = isOn
	s.nodesChanged = true
	event := newMessage("network.docker_user.off", plainText(by))
	if isOn {
		event = newMessage("network.docker_user.on", plainText(by))
	}
	s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(event)})
	return Result{}
}

// enableDockerUserInNewCluster turns the setting on if no node has joined yet. In an existing cluster, the rules of the chain
// could cut running containers off.
func (s *state) enableDockerUserInNewCluster() {
	if s.oldRulesLackDockerUser() {
		return
	}
	if len(s.nodes) == 0 {
		s.network.DockerUser = true
	}
}

func firstAddressOf(prefix string) string {
	address, _, _ := strings.Cut(prefix, "/")
	return address
}

// assignBlock gives a node an unused block. If there is none, it reuses the block of a node that has left.
func (s *state) assignBlock(nodeID string) Result {
	hasLeft := func(id string) bool { return s.nodes[id] == nil || s.nodes[id].State == NodeGone }
	owners := slices.Clone(s.network.Owners)
	switch free := slices.IndexFunc(owners, hasLeft); {
	case hasLeft(nodeID):
		return Result{Err: tree.ErrStale}
	case len(owners) < s.network.Blocks:
		owners = append(owners, nodeID)
	case free >= 0:
		owners[free] = nodeID
	default:
		return Result{Err: refusalError("network.full", plainText(s.network.Range))}
	}
	s.network.Owners = owners
	s.nodesChanged = true
	return Result{}
}
