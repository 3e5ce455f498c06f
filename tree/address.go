package tree

import (
	"maps"
	"strconv"
	"strings"
)

// Address is a port as others reach it. With Each, there is one for each instance that there can be: Path is
// that of the instance, and At and Publish are its own.
type Address struct {
	Path string `json:"path"`
	Port
	// EachNode: it leads to the instance on the node of the client, and to no other.
	EachNode bool `json:"each_node,omitempty"`
}

// ID names the address: "shop/store:redis".
func (a *Address) ID() string { return a.Path + ":" + a.Name }

// Serves reports whether a worker is behind the address: the child itself, or an instance of it.
func (a *Address) Serves(worker string) bool {
	rest, below := strings.CutPrefix(worker, a.Path)
	return below && (rest == "" || rest[0] == '/')
}

// Is reports whether a value of Program.Uses may mean the address. It does mean the first such one.
func (a *Address) Is(use string) bool {
	path, name, named := strings.Cut(use, ":")
	return path == a.Path && (!named || name == a.Name)
}

// FindAddress returns the address that a value of Program.Uses means; nil if there is none.
func FindAddress(all []Address, use string) *Address {
	for i := range all {
		if all[i].Is(use) {
			return &all[i]
		}
	}
	return nil
}

// Addresses returns those of the tree, in the order of its file. It stops soon after MaxAddresses.
func (s *Spec) Addresses() []Address { return addressesOf(nil, s.Name, s.Children) }

func addressesOf(all []Address, parent string, children []ChildSpec) []Address {
	for i := 0; i < len(children) && len(all) <= MaxAddresses; i++ {
		switch c := &children[i]; {
		case c.Program == nil:
			all = addressesOf(all, parent+"/"+c.ID, c.Children)
		case len(c.Program.Ports) > 0:
			all = append(all, c.Addresses(parent+"/"+c.ID)...)
		}
	}
	return all
}

// Addresses returns those of the worker at a path. It stops soon after MaxAddresses.
func (c *ChildSpec) Addresses(path string) (all []Address) {
	for _, p := range c.Program.Ports {
		if !p.Each || !c.Many() {
			all = append(all, Address{Path: path, Port: p, EachNode: c.EachNode})
			continue
		}
		for i := 0; i < c.most(0) && len(all) <= MaxAddresses; i++ {
			a := Address{Path: path + "/" + strconv.Itoa(i+1), Port: p}
			if a.At += i; a.Publish != 0 {
				a.Publish += i
			}
			all = append(all, a)
		}
	}
	return all
}

// Numbers says which address has which port numbers.
type Numbers map[int][]claim

// claim is one use of a number.
type claim struct {
	by  *Address
	key string // in the tree file
}

// Claim adds the numbers of an address. If one of them is not free, it returns it, and its owner.
func (n Numbers) Claim(a *Address) (number int, owner *Address) {
	for i, want := range []int{a.At, a.Publish, a.Listen} {
		if want == 0 {
			continue
		}
		c := claim{a, [...]string{"at", "publish", "listen"}[i]}
		for _, other := range n[want] {
			if owner == nil && c.excludes(other) {
				number, owner = want, other.by
			}
		}
		n[want] = append(n[want], c)
	}
	return number, owner
}

// excludes reports whether two uses of one number cannot be on one machine.
func (c claim) excludes(d claim) bool {
	if p, q := c.by.Protocol, d.by.Protocol; p != q && p != ProtocolBoth && q != ProtocolBoth {
		return false
	}
	if c.key > d.key {
		c, d = d, c
	}
	switch c.key + " " + d.key {
	case "at at":
		return c.by.HostPort() == d.by.HostPort()
	case "at listen":
		return c.by.IP == "" // else the program may listen on Localhost alone
	case "at publish":
		return c.by != d.by
	case "listen listen":
		return false // placement keeps them apart
	}
	return true
}

// Backend is a run of a worker that is behind an address.
type Backend struct {
	Path string `json:"path"`
	Node string `json:"node"`
	// Generation and Epoch are its fencing token if it is exclusive, and 0 otherwise.
	Generation uint64 `json:"generation,omitempty"`
	Epoch      Epoch  `json:"epoch,omitempty"`
}

// TakenLabel, followed by the ID of an address, is a label of the nodes where that address does not lead to
// its child; its value says why. UnpublishedLabel is the same for Port.Publish. Users cannot set these labels.
const (
	TakenLabel       = "taken:"
	UnpublishedLabel = "unpublished:"
)

// LabelAddress returns the ID in such a label; ok is false for other labels.
func LabelAddress(label string) (id string, ok bool) {
	if id, ok = strings.CutPrefix(label, TakenLabel); ok {
		return id, true
	}
	return strings.CutPrefix(label, UnpublishedLabel)
}

// WithoutPortLabels returns a copy of the labels of a node without these.
func WithoutPortLabels(labels map[string]string) map[string]string {
	labels = maps.Clone(labels)
	maps.DeleteFunc(labels, func(label, _ string) bool { _, is := LabelAddress(label); return is })
	if len(labels) == 0 {
		return nil
	}
	return labels
}
