package tree

import (
	"maps"
	"strconv"
	"strings"
)

// Address is a port as its clients reach it. With Port.Each, every possible instance has its own
// Address, with the Path of the instance and its own At and Publish.
type Address struct {
	Path string `json:"path"`
	Port
	// EachNode says that the address leads only to the instance on the client's node. Only Publish on a drained node
	// leads to others.
	EachNode bool `json:"each_node,omitempty"`
	// Pool is the path of the named pool that has the port, if any. The address of such a pool leads nowhere. It stands
	// for the addresses of its instances, which OfInstance returns.
	Pool string `json:"pool,omitempty"`
}

// IsOfPool reports whether a belongs to a named pool, and not to one of its instances.
func (a *Address) IsOfPool() bool { return a.Pool == a.Path && a.Pool != "" }

// OfInstance returns the address that leads only to the named instance at path. It returns a itself unless a belongs to
// the pool of that instance.
func (a Address) OfInstance(path string) Address {
	if name, isBelow := strings.CutPrefix(path, a.Path+"/"); a.IsOfPool() && isBelow && ValidInstanceName(name) {
		a.Path = path
	}
	return a
}

// ID names the address: "shop/store:redis".
func (a *Address) ID() string { return a.Path + ":" + a.Name }

// Serves reports whether the address leads to the worker with this path: the child itself, or one of its
// instances.
func (a *Address) Serves(worker string) bool {
	rest, below := strings.CutPrefix(worker, a.Path)
	return below && (rest == "" || rest[0] == '/')
}

// Is reports whether a value of Program.Uses matches the address. A value without a port name matches
// all ports of the child, and refers to the first of them.
func (a *Address) Is(use string) bool {
	path, name, named := strings.Cut(use, ":")
	return path == a.Path && (!named || name == a.Name)
}

// FindAddress returns the address that a value of Program.Uses refers to, or nil if there is none.
func FindAddress(all []Address, use string) *Address {
	for i := range all {
		if all[i].Is(use) {
			return &all[i]
		}
	}
	return nil
}

// Addresses returns the addresses of the tree, in the order of its file. It stops soon after the list
// exceeds MaxAddresses.
func (s *Spec) Addresses() []Address { return appendAddresses(nil, s.Name, s.Children) }

func appendAddresses(all []Address, parent string, children []ChildSpec) []Address {
	for i := 0; i < len(children) && len(all) <= MaxAddresses; i++ {
		switch c := &children[i]; {
		case c.Program == nil:
			all = appendAddresses(all, parent+"/"+c.ID, c.Children)
		case len(c.Program.Ports) > 0:
			all = append(all, c.Addresses(parent+"/"+c.ID)...)
		}
	}
	return all
}

// Addresses returns the addresses of the worker c, whose path is given. It stops soon after the list
// exceeds MaxAddresses.
func (c *ChildSpec) Addresses(path string) (all []Address) {
	for _, p := range c.Program.Ports {
		if c.IsNamedPool() {
			all = append(all, Address{Path: path, Port: p, Pool: path})
			continue
		}
		if !p.Each || !c.Many() {
			all = append(all, Address{Path: path, Port: p, EachNode: c.EachNode})
			continue
		}
		for i := 0; i < c.maxInstances(0) && len(all) <= MaxAddresses; i++ {
			all = append(all, Address{Path: path + "/" + strconv.Itoa(i+1), Port: p.forInstance(i + 1)})
		}
	}
	return all
}

// Numbers records, for each port number, the addresses that use it.
type Numbers map[int][]claim

// claim is one use of a port number.
type claim struct {
	address *Address
	key     string // the key in the tree file: at, publish or listen
}

// Claim adds the port numbers of an address. If one of them conflicts with an earlier claim, Claim
// returns that number and the address that has it.
func (n Numbers) Claim(a *Address) (number int, owner *Address) {
	for i, want := range []int{a.At, a.Publish, a.Listen} {
		if want == 0 {
			continue
		}
		c := claim{a, [...]string{"at", "publish", "listen"}[i]}
		for _, other := range n[want] {
			if owner == nil && c.conflictsWith(other) {
				number, owner = want, other.address
			}
		}
		n[want] = append(n[want], c)
	}
	return number, owner
}

// conflictsWith reports whether two uses of one port number cannot coexist on one machine.
func (c claim) conflictsWith(d claim) bool {
	if p, q := c.address.Protocol, d.address.Protocol; p != q && p != ProtocolBoth && q != ProtocolBoth {
		return false
	}
	if c.key > d.key {
		c, d = d, c
	}
	switch c.key + " " + d.key {
	case "at at":
		return c.address.HostPort() == d.address.HostPort()
	case "at listen":
		return c.address.IP == "" // with another IP, the program can still listen on Localhost only
	case "at publish":
		return c.address != d.address && c.address.Inside == 0 // for a container, the relay lets the two sockets overlap
	case "listen listen":
		return false // placement keeps them apart
	}
	return true
}

// Backend is a life of a worker to which an address leads.
type Backend struct {
	Path string `json:"path"`
	Node string `json:"node"`
	// Generation and Epoch are its fencing token if it is exclusive, and 0 otherwise.
	Generation uint64 `json:"generation,omitempty"`
	Epoch      Epoch  `json:"epoch,omitempty"`
}

// TakenLabel, followed by the ID of an address, is a label of the nodes on which that address does not
// lead to its child. The value of the label says why. UnpublishedLabel is the same for Port.Publish.
// Users cannot set these labels.
const (
	TakenLabel       = "taken:"
	UnpublishedLabel = "unpublished:"
)

// OnlyIPv6 is part of the value of an UnpublishedLabel if the node itself listens on the published port,
// but cannot pass its clients on to one of its workers.
const OnlyIPv6 = "listens only on ::1"

// LabelAddress returns the ID of the address in a TakenLabel or UnpublishedLabel. ok is false for other
// labels.
func LabelAddress(label string) (id string, ok bool) {
	id, ok = strings.CutPrefix(label, TakenLabel)
	if ok {
		return id, true
	}
	return strings.CutPrefix(label, UnpublishedLabel)
}

// WithoutPortLabels returns a copy of a node's labels without any TakenLabel and UnpublishedLabel.
func WithoutPortLabels(labels map[string]string) map[string]string {
	labels = maps.Clone(labels)
	maps.DeleteFunc(labels, func(label, _ string) bool { _, is := LabelAddress(label); return is })
	if len(labels) == 0 {
		return nil
	}
	return labels
}
