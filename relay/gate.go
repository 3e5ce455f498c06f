package relay

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/relay/sockets"
	"github.com/selfware/selfware/tree"
)

// This file decides which connections enter the programs of this node.

const (
	// programTime bounds the connecting to a program, whose queue may be full.
	programTime = 1500 * time.Millisecond
	// young is the age up to which a connection is waited for, within DrainTime.
	young     = time.Second
	drainStep = time.Millisecond
	// waitTime bounds question.Wait. The relay that asks does not follow its route meanwhile.
	waitTime = 20 * time.Millisecond
)

// question is what a gate is asked. Relays of different versions ask each other, so the names of fields stay.
type question struct {
	Path, Port, Network string
	// Floor is the oldest run that the client may hear.
	Floor     fence.Token `json:",omitzero"`
	Published bool        `json:",omitzero"`
	// From and To are the ends of the client's connection.
	From, To netip.AddrPort
	// Check: there is no client.
	Check bool `json:",omitzero"`
	// Wait: the client has no other instance. If this one is starting, the gate tries again before it says no.
	Wait bool `json:",omitzero"`
}

// answer is that of a gate.
type answer struct {
	Yes   bool
	Fence fence.Token `json:",omitzero"`
}

// run is a Run with its connections. It changes under relay.mu.
type run struct {
	Run
	// entered has the time at which each connection came that the program has not closed yet.
	entered map[*flow]time.Time
	drained bool
}

// setRuns replaces the runs. Under mu.
func (r *relay) setRuns(list []Run) {
	former := r.runs
	r.runs = make(map[string]*run, len(list))
	for _, in := range list {
		x := former[in.Path]
		if x != nil && x.Ref == in.Ref && slices.Equal(x.Ports, in.Ports) && (in.Shut || !x.Shut) {
			delete(former, in.Path)
		} else {
			x = &run{entered: make(map[*flow]time.Time)}
		}
		if in.Shut && !x.Shut {
			r.wg.Go(func() { r.drain(x, in.Listens()) })
		}
		x.Run, r.runs[in.Path] = in, x
	}
	for _, x := range former {
		x.dropSenders()
	}
	r.findLocal()
}

// dropSenders has the clients of UDP look for another run: no kernel tells them that this one ends. Under mu.
func (x *run) dropSenders() {
	for f := range x.entered {
		if f.packets && f.server != nil {
			f.server.abort()
		}
	}
}

// drain reports when a run that is shut may get its stop signal. A program that closes its listener resets
// what is queued there, and many drop a connection whose request is still on its way.
func (r *relay) drain(x *run, ports []sockets.Port) {
	ctx, cancel := context.WithTimeout(r.ctx, DrainTime)
	defer cancel()
	for r.undrained(x, ports) && sleep(ctx, drainStep, nil) {
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	x.drained = true
	x.dropSenders()
	r.news.fire()
}

func (r *relay) undrained(x *run, ports []sockets.Port) bool {
	r.mu.Lock()
	open, fresh := len(x.entered) > 0, false
	for f, at := range x.entered {
		fresh = fresh || !f.packets && time.Since(at) < young
	}
	r.mu.Unlock()
	return fresh || open && slices.ContainsFunc(ports, r.cfg.Network.Queued)
}

// leased tells whether exclusive runs may be heard now.
func (r *relay) leased() bool { return r.cfg.Clock() < time.Duration(r.lease.Load()) }

// setLease extends the lease. Connections that are idle at its end are reset too. Under mu.
func (r *relay) setLease(until time.Duration) {
	if int64(until) <= r.lease.Load() {
		return
	}
	if r.lease.Store(int64(until)); r.expiry != nil {
		r.expiry.Stop()
	}
	r.expiry = time.AfterFunc(until-r.cfg.Clock(), func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.lease.Load() == int64(until) {
			r.cutAll(func(f *flow) bool { return f.needsLease() && !f.run.entered[f].IsZero() })
		}
	})
}

// allow returns a flow without ends if the gate is open for a question, and the port that it is for.
func (r *relay) allow(q question) (*flow, tree.Port) {
	r.mu.Lock()
	defer r.mu.Unlock()
	x := r.runs[q.Path]
	if x == nil || x.Shut || !x.Up && (x.Checked || q.Check || q.Network == "udp") {
		return nil, tree.Port{}
	}
	f := &flow{path: q.Path, fence: x.Fence, run: x, packets: q.Network == "udp"}
	i := slices.IndexFunc(x.Ports, func(p tree.Port) bool { return p.Name == q.Port && slices.Contains(p.Protocol.Networks(), q.Network) })
	if i < 0 || f.needsLease() && (!r.leased() || x.Fence.Compare(q.Floor) < 0) {
		return nil, tree.Port{}
	}
	if !q.Check {
		x.entered[f] = time.Now()
	}
	return f, x.Ports[i]
}

// enter connects to a program of this node; nil if the gate says no.
func (r *relay) enter(ctx context.Context, q question) *flow {
	for began := time.Now(); ; {
		if f := r.tryEnter(q); f != nil || !q.Wait || time.Since(began) >= waitTime || !r.starting(q.Path) || !sleep(ctx, quickStep, nil) {
			return f
		}
	}
}

// starting tells whether a worker has a process on this node that is not up yet.
func (r *relay) starting(path string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	x := r.runs[path]
	return x != nil && !x.Up && !x.Shut
}

func (r *relay) tryEnter(q question) *flow {
	f, port := r.allow(q)
	if f == nil || q.Check {
		return f
	}
	ctx, cancel := context.WithTimeout(r.ctx, programTime)
	defer cancel()
	conn, err := r.cfg.Network.DialProgram(ctx, sockets.Port{Network: q.Network, Number: port.Listen}, q.Published)
	var server end
	if err == nil {
		if server = newStream(conn, f.packets); port.Proxy {
			_, err = conn.Write(proxyHeader(q.From, q.To))
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if f.server = server; err != nil || f.run.drained || r.runs[q.Path] != f.run {
		f.cut()
		r.forget(f)
		return nil
	}
	r.flows[f] = true
	return f
}
