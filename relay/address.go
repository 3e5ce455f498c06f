package relay

import (
	"context"
	"maps"
	"path"
	"slices"
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

// address is one of the cluster, as the clients of this node use it. It changes under relay.mu.
type address struct {
	link.Address
	id string
	// ctx ends when nothing is to run behind it any more.
	ctx    context.Context
	cancel context.CancelFunc
	used   bool
	// local are the runs on this node that it leads to.
	local      []link.Backend
	open, held int
	changed    signal // there may be something else behind it
	queue      queue
	refused    refusal
}

// refusal is what the connection that keeps asking has found. For a while it holds for new clients too.
type refusal struct {
	network string
	until   time.Time
}

// setAddresses replaces the addresses. Under mu.
func (r *relay) setAddresses(list []link.Address) {
	former, paths := r.addresses, make(map[string]bool)
	r.addresses = make(map[string]*address, len(list))
	for _, in := range list {
		id := in.ID()
		a := former[id]
		if delete(former, id); a == nil {
			a = &address{id: id, queue: queue{lock: &r.mu}}
		}
		if !a.Wanted {
			a.ctx, a.cancel = context.WithCancel(r.ctx)
		}
		if a.Address = in; !a.Wanted {
			a.cancel()
		}
		r.addresses[id], paths[a.Path] = a, true
	}
	for _, a := range former {
		a.cancel()
	}
	maps.DeleteFunc(r.known.Routes, func(id string, _ []link.Backend) bool { return r.addresses[id] == nil })
	r.table.Prune(func(worker string) bool { return paths[worker] || paths[path.Dir(worker)] })
	r.findLocal()
	r.setFrontends(list)
	r.news.fire()
}

// findLocal tells the addresses which runs of this node they lead to. Under mu.
func (r *relay) findLocal() {
	found := make(map[string][]link.Backend)
	for _, worker := range slices.Sorted(maps.Keys(r.runs)) {
		for _, p := range r.runs[worker].Ports {
			for _, child := range []string{worker, path.Dir(worker)} {
				id := (&tree.Address{Path: child, Port: p}).ID()
				found[id] = append(found[id], link.Backend{Backend: tree.Backend{Path: worker, Node: r.node.ID}})
			}
		}
	}
	for id, a := range r.addresses {
		if a.local = found[id]; a.local != nil {
			a.changed.fire()
		}
	}
}

// maxWarmed is the most instances of a route to whose nodes tunnels are opened before a client needs them.
const maxWarmed = 8

// setRoute acts on a new route. Under mu.
func (r *relay) setRoute(id string, route []link.Backend) {
	for _, b := range route {
		r.raise(b.Path, tokenOf(b))
		if b.Node != r.node.ID && b.Gate != "" {
			r.meet(b.Node, b.Gate, len(route) <= maxWarmed)
		}
	}
	if a := r.addresses[id]; a != nil {
		a.changed.fire()
	}
}

// backends returns a copy of the route of an address. Until the leader has sent one, those on this node are known
// all the same. Under mu.
func (r *relay) backends(a *address) (route []link.Backend, complete bool) {
	if !a.used {
		a.used = true
		r.news.fire()
	}
	if route, known := r.known.Routes[a.id]; known && !a.EachNode {
		return slices.Clone(route), true
	}
	return slices.Clone(a.local), a.EachNode
}

// raise notes a run of an exclusive worker, and sees to it that connections to older ones end. Under mu.
func (r *relay) raise(worker string, run fence.Token) {
	if !r.table.Raise(worker, run) {
		return
	}
	time.AfterFunc(StaleTime, func() {
		r.locked(func() {
			r.cutAll(func(f *flow) bool {
				return f.hears && f.path == worker && f.fence != fence.Token{} && f.fence.Compare(run) < 0
			})
		})
	})
}

func tokenOf(b link.Backend) fence.Token {
	return fence.Token{Generation: b.Generation, Epoch: uint64(b.Epoch)}
}
