package control

import (
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// This file gives named instances the addresses at which this node's clients reach them.

// namedBook gives out the addresses of netmap.NamedRange in turn, so that an address which a container remembers does not lead
// to another instance. The relay remembers the book for the next agent. If both are killed, the next book begins at a random address.
type namedBook struct {
	last   netip.Addr // invalid until the book is used
	byPath map[string]netip.Addr
	inUse  map[netip.Addr]bool
}

func newNamedBook() namedBook {
	return namedBook{byPath: make(map[string]netip.Addr), inUse: make(map[netip.Addr]bool)}
}

// addrOf returns the address of an instance, and chooses it if needed.
func (b *namedBook) addrOf(path string, seed uint64) netip.Addr {
	if addr, has := b.byPath[path]; has {
		return addr
	}
	if !b.last.IsValid() {
		b.last = netmap.NamedAddr(uint32(seed))
	}
	b.last = netmap.NextNamedAddr(b.last)
	for b.inUse[b.last] {
		b.last = netmap.NextNamedAddr(b.last)
	}
	b.byPath[path], b.inUse[b.last] = b.last, true
	return b.last
}

// forgetRemoved drops the addresses of the instances that news removes.
func (b *namedBook) forgetRemoved(news link.NamedInstances) {
	forgetIfRemoved := func(path string) {
		if news.ByPath[path] == nil {
			delete(b.inUse, b.byPath[path])
			delete(b.byPath, path)
		}
	}
	for path := range news.ByPath { // order-free: each is dropped alone
		forgetIfRemoved(path)
	}
	if news.IsComplete {
		for path := range b.byPath { // order-free: each is dropped alone
			forgetIfRemoved(path)
		}
	}
}

// restore takes over the addresses that an earlier agent has sent to a relay, unless the book is in use already.
func (b *namedBook) restore(known link.NamedInstances) {
	if b.last.IsValid() {
		return
	}
	b.last = known.LastAddr
	for path, instance := range known.ByPath { // order-free: a copy
		if instance != nil {
			b.byPath[path], b.inUse[instance.Addr] = instance.Addr, true
		}
	}
}

// restoreNamed takes the book from a relay's first report, and returns the instances that this agent still lacks. The caller holds mu.
func (c *Controller) restoreNamed(r relay.Report) link.NamedInstances {
	if r.Retired { // it may have missed the last addresses
		return link.NamedInstances{}
	}
	c.named.restore(r.Known.Named)
	if c.known.Named.IsComplete {
		c.named.forgetRemoved(c.known.Named)
		return link.NamedInstances{}
	}
	return r.Known.Named
}

// addNamedAddresses completes an update that is about to be sent. It is not done earlier, because the relay may have yet to
// report the book of an earlier agent. The caller holds mu.
func (c *Controller) addNamedAddresses(u *relay.Update) {
	named := &u.Ports.Named
	for path, instance := range named.ByPath { // order-free: any address will do
		if instance != nil {
			own := *instance
			own.Addr = c.named.addrOf(path, c.cfg.Seed)
			named.ByPath[path] = &own
		}
	}
	if len(named.ByPath) > 0 || named.IsComplete {
		named.LastAddr = c.named.last
	}
	if u.Ports.Addresses != nil && slices.ContainsFunc(u.Ports.Addresses.List, func(a link.Address) bool { return a.IsOfPool() }) {
		u.SocketDir, _ = c.cfg.Machine.SocketDir() // a program that needs the folder gets the error when it starts
	}
}

// noteServedNames passes on to the leader which names the active relay serves. The caller holds mu.
func (c *Controller) noteServedNames(s *session, index uint64) {
	if index != c.servedNames && s == c.activeRelay() {
		c.servedNames, c.leaderOutdated = index, true
		wait.Wake(c.changed)
	}
}

// poolVariable returns the value that `uses` gives a program for a port of a named pool.
func (c *Controller) poolVariable(p *tree.Program, a *link.Address) (string, error) {
	folder := netmap.SocketFolder(&a.Address)
	switch {
	case p.HasOwnNetwork():
		return netmap.PoolDomain(&a.Address), nil
	case p.Container != nil || folder == "":
		return "", fmt.Errorf("it uses %s of a named pool; run it from an image, without `network: host`", a.ID())
	}
	dir, err := c.cfg.Machine.SocketDir()
	if err != nil {
		return "", fmt.Errorf("it uses %s, which needs a folder for sockets: %w", a.ID(), err)
	}
	return filepath.Join(dir, folder), nil
}
