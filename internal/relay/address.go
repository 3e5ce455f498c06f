package relay

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/internal/wire/link"
)

// address is an address of the cluster, with the state of this node's clients that use it. It is guarded
// by relay.mu.
type address struct {
	link.Address
	id string
	// ctx ends when the address is removed, or no instance is supposed to run behind it any more.
	ctx    context.Context
	cancel context.CancelFunc
	used   bool
	// local lists the runs on this node that serve the address.
	local      []link.Backend
	open, held int
	changed    signal // fires when the instances behind the address may have changed
	queue      queue
	refused    refusal
	// passesUnready is true if the hold of a port with OnceListening has ended, and its instances are still not ready.
	passesUnready bool
	instance      *link.NamedInstance // nil unless the address belongs to a named instance
}

// newQuestion returns a question for the port behind a. The caller holds relay.mu.
func (a *address) newQuestion(network string) question {
	name, _, _ := strings.Cut(a.Name, "@") // see core.Tree.LingeringAddresses
	return question{Port: name, Network: network, At: a.HostPort(), Publish: a.Publish}
}

// isServedBy reports whether a run has a port for a. The caller holds relay.mu.
func (a *address) isServedBy(x *run) bool {
	return slices.ContainsFunc(a.Protocol.Networks(), func(network string) bool {
		q := a.newQuestion(network)
		q.Published = a.Publish != 0
		return x.findPort(q) >= 0
	})
}

// refusal records that the waiting client which retries has found no program. New clients on the same
// network skip their first attempt until it expires.
type refusal struct {
	network string
	until   time.Time
}

// setAddresses replaces the addresses. The caller holds mu.
func (r *relay) setAddresses(list []link.Address) {
	former, paths := r.addresses, make(map[string]bool)
	for _, in := range list {
		paths[in.Path] = true
	}
	list = slices.DeleteFunc(slices.Clone(list), func(in link.Address) bool { return in.IsOfPool() }) // see updateNamed
	r.addresses = make(map[string]*address, len(list))
	for _, in := range list {
		r.addresses[in.ID()] = r.adoptAddress(former, in)
	}
	for _, a := range former {
		a.cancel()
	}
	maps.DeleteFunc(r.known.Routes, func(id string, _ []link.Backend) bool { return r.addresses[id] == nil })
	r.table.Prune(func(worker string) bool { return paths[worker] || paths[path.Dir(worker)] })
	r.updateLocalBackends()
	r.setFrontends(list)
	r.reportChanged.fire()
}

// adoptAddress takes the address for in out of former, or creates it, and brings it up to date. The caller holds mu.
func (r *relay) adoptAddress(former map[string]*address, in link.Address) *address {
	id := in.ID()
	a := former[id]
	delete(former, id)
	if a == nil {
		a = &address{id: id, queue: queue{lock: &r.mu}}
	}
	if !a.Wanted {
		a.ctx, a.cancel = context.WithCancel(r.ctx)
	}
	a.Address = in
	if !a.Wanted {
		a.cancel()
	}
	return a
}

// updateLocalBackends sets address.local of every address from the runs on this node. The caller holds
// mu.
func (r *relay) updateLocalBackends() {
	found := make(map[string][]*run) // by the path of the worker, and by that of its parent
	for _, worker := range slices.Sorted(maps.Keys(r.runs)) {
		for _, child := range []string{worker, path.Dir(worker)} {
			found[child] = append(found[child], r.runs[worker])
		}
	}
	for _, a := range r.addresses {
		a.local = nil
		for _, x := range found[a.Path] {
			if a.isServedBy(x) {
				a.local = append(a.local, link.Backend{Path: x.Path, Node: r.node.ID})
			}
		}
		if a.local != nil {
			a.changed.fire()
		}
	}
}

// maxPredialedInstances limits dialing in advance: if a route has at most this many instances, tunnels
// to their nodes are opened before a client needs them.
const maxPredialedInstances = 8

// setRoute applies a new route of an address, and wakes the clients that wait for it. The caller holds
// mu.
func (r *relay) setRoute(id string, route []link.Backend) {
	a := r.addresses[id]
	r.noteRoute(route, len(route) <= maxPredialedInstances && (a == nil || !a.EachNode || r.isDrained()))
	if a != nil {
		a.passesUnready = false
		a.changed.fire()
	}
}

// noteRoute records the runs and the gates in a route. The caller holds mu.
func (r *relay) noteRoute(route []link.Backend, predials bool) {
	for _, b := range route {
		r.noteExclusiveRun(b.Path, fenceTokenOf(b))
		if b.Node != r.node.ID && b.Gate != "" {
			r.setPeerGate(b.Node, b.Gate, predials)
		}
	}
}

// backendsOf returns a copy of the route of an address, and marks the address as used. Until the leader
// has sent a route, it returns the instances on this node. The caller holds mu.
func (r *relay) backendsOf(a *address, q question) (route []link.Backend, complete bool) {
	if a.instance != nil {
		return slices.Clone(a.instance.Route), true
	}
	if !a.used {
		a.used = true
		r.reportChanged.fire()
	}
	if route, known := r.known.Routes[a.id]; known && (!a.EachNode || q.Use != "" || r.passesToOtherNodes(a, q)) {
		return slices.Clone(route), true
	}
	return slices.Concat(a.local, r.sleepingBackendsOf(a)), a.EachNode
}

// passesToOtherNodes reports whether a client of an each_node child goes to another node. That is so for a published port,
// once a drain or a shutdown has stopped this node's instance. The caller holds mu.
func (r *relay) passesToOtherNodes(a *address, q question) bool {
	if !a.EachNode || !q.Published || q.Check || !r.isDrained() {
		return false
	}
	return !slices.ContainsFunc(a.local, func(b link.Backend) bool { return !r.runs[b.Path].Shut })
}

// isDrained reports whether this node is drained or shutting down. The caller holds mu.
func (r *relay) isDrained() bool {
	return r.known.Absent != nil && slices.Contains(r.known.Absent.Draining, r.node.ID)
}

// noteExclusiveRun records a run of an exclusive worker. If the run is new, connections to older runs
// are reset after StaleTime. The caller holds mu.
func (r *relay) noteExclusiveRun(worker string, run fence.Token) {
	if !r.table.Raise(worker, run) {
		return
	}
	time.AfterFunc(StaleTime, func() {
		r.withLock(func() {
			r.cutMatchingFlows(func(f *flow) bool {
				return f.admitted && f.path == worker && f.fence != fence.Token{} && f.fence.Compare(run) < 0
			})
		})
	})
}

func fenceTokenOf(b link.Backend) fence.Token {
	return fence.Token{Generation: b.Generation, Epoch: uint64(b.Epoch)}
}
