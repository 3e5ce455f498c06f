package relay

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/tree"
)

// This file finds programs that listen only on ::1 although their port is published. Clients from outside
// are not connected to them: IPv6 has only one loopback address, so these clients would appear to come
// from localhost, which many servers trust.

// startWatchingListeners starts watchListeners when a run with a published port is up for the first time.
// The caller holds mu.
func (r *relay) startWatchingListeners(x *run) {
	if !x.Up || x.watched || x.Netns != "" {
		return
	}
	x.watched = true
	published := Run{Ports: slices.DeleteFunc(slices.Clone(x.Ports), func(p tree.Port) bool { return p.Publish == 0 })}
	if len(published.Ports) > 0 {
		r.wg.Go(func() { r.watchListeners(x, published.Listens()) })
	}
}

// watchListeners keeps x.onlyIPv6 up to date, until it is empty or the run has ended.
func (r *relay) watchListeners(x *run, ports []sockets.Port) {
	for {
		ports = slices.DeleteFunc(slices.Clone(ports), func(p sockets.Port) bool { return !r.cfg.Network.ListensOnlyOnIPv6(p) })
		r.mu.Lock()
		if len(ports) != len(x.onlyIPv6) {
			r.reportChanged.fire()
		}
		x.onlyIPv6 = ports
		ended := r.runs[x.Path] != x
		r.mu.Unlock()
		if ended || len(ports) == 0 || !sleepOrWake(r.ctx, maintenanceInterval, nil) {
			return
		}
	}
}

// listensOnlyOnIPv6 reports whether clients from outside cannot reach a port of the run. The caller holds
// relay.mu.
func (x *run) listensOnlyOnIPv6(p tree.Port) bool {
	return slices.ContainsFunc(x.onlyIPv6, func(s sockets.Port) bool { return s.Number == p.Listen })
}

// ipv6Faults returns a fault for each published address with a run on this node that listens only on ::1.
// The caller holds mu.
func (r *relay) ipv6Faults() (faults []Fault) {
	for _, a := range r.addresses {
		if a.Publish == 0 {
			continue
		}
		q := a.newQuestion(a.Protocol.Networks()[0])
		q.Published = true
		for _, b := range a.local {
			x := r.runs[b.Path]
			if i := x.findPort(q); i >= 0 && x.listensOnlyOnIPv6(x.Ports[i]) {
				why := fmt.Sprintf("%s %s, which clients of the published port %d cannot reach: make it listen on 127.0.0.1", x.Path, tree.OnlyIPv6, a.Publish)
				faults = append(faults, Fault{ID: a.id, Published: true, Why: why})
				break
			}
		}
	}
	return faults
}
