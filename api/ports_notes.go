package api

import (
	"cmp"
	"fmt"
	"net/netip"
	"path"
	"slices"
	"time"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// This file has what plan, apply and explain say of ports.

const (
	// firstEphemeral is the first port that Linux gives to outgoing connections.
	firstEphemeral = 32768
	// maxPortNotes is how many notes about its ports one tree gets.
	maxPortNotes = 10
)

// portNotes describes what follows from the ports in a file that has not been applied yet. others are the
// trees that are applied with it.
func (s *Server) portNotes(v fsm.View, next *tree.Spec, others map[string]*tree.Spec) (notes []string) {
	note := func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	own := next.Addresses()
	addresses := map[string][]tree.Address{next.Name: own}
	for name, other := range others {
		addresses[name] = other.Addresses()
	}
	next.EachProgram(func(path string, p *tree.Program) {
		for _, use := range p.Used() {
			if all, applied := addresses[tree.TreeName(use)]; tree.FindAddress(all, use) == nil && (applied || v.Address(use) == nil) {
				note("%s will wait for %s, which it uses: there is no such port yet", path, use)
			}
		}
	})
	self, _ := netip.ParseAddrPort(s.cfg.Self.Address)
	for _, a := range own {
		for _, number := range []int{a.At, a.Publish, a.Listen} {
			if number >= firstEphemeral {
				note("%s has the port %d, which an outgoing connection may take first: prefer one below %d", a.ID(), number, firstEphemeral)
			} else if base := int(self.Port()) - 1; self.IsValid() && number >= base && number <= base+3 {
				note("%s has the port %d, which nodes need themselves", a.ID(), number)
			}
		}
	}
	if notes = append(notes, movedAddresses(v, next.Name, own)...); len(notes) > maxPortNotes {
		notes = append(notes[:maxPortNotes], fmt.Sprintf("%d more notes about ports", len(notes)-maxPortNotes))
	}
	return notes
}

// movedAddresses warns of the addresses of a tree that will not be there any more.
func movedAddresses(v fsm.View, name string, next []tree.Address) (notes []string) {
	t := v.Tree(name)
	if t == nil {
		return nil
	}
	now := make(map[string]string, len(next))
	for i := range next {
		now[next[i].ID()] = next[i].HostPort()
	}
	for _, a := range t.Addresses() {
		if to := now[a.ID()]; to != "" && to != a.HostPort() {
			notes = append(notes, fmt.Sprintf("%s moves from %s to %s: restart the programs that use it", a.ID(), a.HostPort(), to))
		}
	}
	return notes
}

// ClientWaits says how long a new connection to a port may wait because of each fault, if no other instance
// runs. The time that the program takes to start comes on top.
type ClientWaits struct {
	Port    string        `json:"port"`
	Of      string        `json:"of" doc:"The child that has the address: this one, or the one that it is an instance of"`
	Hold    time.Duration `json:"hold" doc:"After this time, in nanoseconds, it is reset"`
	Waits   []Gap         `json:"waits"`
	Warning string        `json:"warning,omitempty"`
}

// clientWaits explains the ports of a worker.
func (e *explainer) clientWaits(worker string, c *tree.ChildSpec, gaps []Gap) (all []ClientWaits) {
	for _, p := range c.Program.Ports {
		w := ClientWaits{Port: p.Name, Of: worker, Hold: cmp.Or(p.Hold, tree.DefaultHold(e.profile))}
		if a := tree.FindAddress(e.addresses, path.Dir(worker)+":"+p.Name); a != nil {
			w.Of = a.Path
		}
		for _, g := range gaps {
			longest := g.Longest
			if g.Fault == string(decide.Partition) { // it may run on, but not for the clients on the other side
				longest = gaps[slices.Index(decide.Faults, decide.LeaderLost)].Longest
			}
			if w.Waits = append(w.Waits, Gap{Fault: g.Fault, Longest: longest}); longest > w.Hold && w.Warning == "" {
				w.Warning = fmt.Sprintf("%s may take longer than hold: clients are reset then", g.Fault)
			}
		}
		if c.Stays {
			w.Warning = "until its node is back, clients are reset at the end of hold"
		}
		all = append(all, w)
	}
	return all
}
