package gossip

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	maxSeeds           = 8               // seeds contacted per round
	maxDead            = 8               // dead members contacted per round
	maxIPs             = 8               // addresses used per DNS name
	aloneRetryInterval = time.Second     // between rounds while no other node is alive
	lookupTimeout      = 5 * time.Second // for resolving one DNS name
	warnAfter          = time.Minute     // how long other nodes may be unreachable before a warning is logged
)

// Run joins the cluster through the seeds. Then it contacts seeds and dead members about every 10
// s, because memberlist alone never heals a partition that has lasted over 30 s. While no other
// node is alive, it tries every second.
//
// Run returns nil after Leave or Shutdown, or when ctx ends. The end of ctx acts like Shutdown, so call
// Leave first if other nodes should know that this node is leaving. Joins that are under way end within
// two TCPTimeouts.
func (g *Gossip) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer g.Shutdown()
	var failed joinFailure
	known := map[string]bool{}
	for {
		err := g.rejoinOnce(ctx)
		if ctx.Err() == nil && !g.hasEnded() {
			g.logJoinResult(&failed, err)
		}
		g.reportConflicts(known)
		pause := g.timings.Rejoin*4/5 + rand.N(g.timings.Rejoin*2/5)
		if err != nil && g.isAlone() {
			// Nodes that start at the same time must not wait for the next round.
			pause = aloneRetryInterval/2 + rand.N(aloneRetryInterval)
		}
		select {
		case <-time.After(pause):
		case <-g.ended:
			return nil
		case <-ctx.Done():
			return nil
		}
	}
}

// isAlone reports whether this node sees no other node alive.
func (g *Gossip) isAlone() bool {
	return !slices.ContainsFunc(g.Members(), func(m Member) bool {
		return m.State == Alive && m.NodeID != g.cfg.NodeID
	})
}

// joinFailure says why some nodes cannot be reached at the moment. The zero value means that all nodes
// can be reached.
type joinFailure struct {
	text   string
	since  time.Time
	warned bool
}

// logJoinResult logs a failure once, not in each round, and logs when it is over. The failure becomes a
// warning only if it lasts, because machines that boot together do not find each other at once.
func (g *Gossip) logJoinResult(f *joinFailure, err error) {
	if err == nil {
		if f.text != "" {
			g.log.Info("gossip: joined")
		}
		*f = joinFailure{}
		return
	}
	if f.text == "" {
		f.since = time.Now()
	}
	level := slog.LevelInfo
	if !f.warned && time.Since(f.since) >= warnAfter {
		level, f.warned = slog.LevelWarn, true
	} else if err.Error() == f.text {
		return
	}
	f.text = err.Error()
	g.log.Log(context.Background(), level, "gossip: cannot reach some nodes; still trying", "error", collapseWhitespace(f.text))
}

// reportConflicts logs each new conflict, and wakes the reader of Changed.
func (g *Gossip) reportConflicts(known map[string]bool) {
	for _, m := range g.Members() {
		if m.Conflict && !known[m.NodeID] {
			g.log.Error("gossip: two live processes use one node id; stop one of them and give it a data directory of its own",
				"node", m.NodeID, "newest", m.Addr, "boot", m.BootID)
			g.delegate.signalChange()
		}
		known[m.NodeID] = m.Conflict
	}
}

// rejoinOnce is one round of Run. It contacts some seeds and some members that are not alive.
func (g *Gossip) rejoinOnce(ctx context.Context) error {
	alive := map[string]bool{g.addr: true}
	var dead []string
	for _, m := range g.Members() {
		switch m.State {
		case Alive:
			alive[m.Addr] = true
		case Suspect, Dead:
			dead = append(dead, m.Addr)
		}
	}
	seeds, err := g.resolveAddrs(ctx, g.seedAddrs())
	in := func(a string) bool { return alive[a] }
	targets := append(pickRandom(slices.DeleteFunc(seeds, in), maxSeeds), pickRandom(slices.DeleteFunc(dead, in), maxDead)...)
	slices.Sort(targets)
	_, joinErr := g.joinAll(ctx, slices.Compact(targets))
	return errors.Join(err, joinErr)
}

func (g *Gossip) seedAddrs() []string {
	if g.cfg.Seeds == nil {
		return nil
	}
	return g.cfg.Seeds()
}

// pickRandom returns at most k random addresses.
func pickRandom(addrs []string, k int) []string {
	addrs = slices.Clone(addrs)
	rand.Shuffle(len(addrs), func(i, j int) { addrs[i], addrs[j] = addrs[j], addrs[i] })
	return addrs[:min(k, len(addrs))]
}

// Join contacts up to 16 addresses of the form "host:port" at the same time. It returns nil if at least
// one join succeeds. Otherwise the error has a reason for each address: errUnreachable, errWrongKey,
// errWrongCluster, errIncompatible or errJoin.
func (g *Gossip) Join(ctx context.Context, addrs ...string) error {
	found, err := g.resolveAddrs(ctx, addrs)
	found = slices.DeleteFunc(found, func(a string) bool { return a == g.addr })
	if len(found) == 0 && err == nil {
		return fmt.Errorf("cannot join %v: %w: it names no other node", addrs, errJoin)
	}
	joined, joinErr := g.joinAll(ctx, found[:min(len(found), maxSeeds+maxDead)])
	if joined > 0 {
		return nil
	}
	return errors.Join(err, joinErr)
}

// joinAll contacts the addresses concurrently, because each unreachable address takes a full timeout.
func (g *Gossip) joinAll(ctx context.Context, addrs []string) (joined int, err error) {
	results := make(chan error, len(addrs))
	for _, a := range addrs {
		// When ctx ends, nobody waits for this goroutine. memberlist's dials cannot be cancelled, but
		// they end within their timeout.
		go func() { results <- g.joinAddress(a) }()
	}
	var errs []error
	for range addrs {
		select {
		case err := <-results:
			if err != nil {
				errs = append(errs, err)
			} else {
				joined++
			}
		case <-ctx.Done():
			return joined, ctx.Err()
		case <-g.ended:
			return joined, fmt.Errorf("cannot join: %w", errClosed)
		}
	}
	slices.SortFunc(errs, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return joined, errors.Join(errs...)
}

// joinAddress exchanges states with the node at an address. memberlist demands the node's name, which is
// unknown, but does not check the name in this exchange.
func (g *Gossip) joinAddress(addr string) error {
	if _, err := g.list.Join([]string{"seed/" + addr}); err != nil {
		return explainMemberlistJoinError(addr, err)
	}
	return nil
}

// resolveAddrs turns addresses into ip:port. It looks up names each time, because a node may have moved.
func (g *Gossip) resolveAddrs(ctx context.Context, addrs []string) (found []string, err error) {
	var errs []error
	for _, a := range addrs {
		ips, port, err := g.lookupAddr(ctx, a)
		if err != nil {
			errs = append(errs, fmt.Errorf("cannot join %s: %w: %v", a, errUnreachable, err))
			continue
		}
		for _, ip := range ips[:min(len(ips), maxIPs)] {
			found = append(found, net.JoinHostPort(ip, port))
		}
	}
	slices.Sort(found)
	return slices.Compact(found), errors.Join(errs...)
}

// lookupAddr returns the IPs and the port of an address. The port defaults to the port of this node.
func (g *Gossip) lookupAddr(ctx context.Context, addr string) (ips []string, port string, err error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		host, port = addr, strconv.Itoa(g.cfg.BindPort)
	}
	if ip, err := netip.ParseAddr(host); err == nil {
		return []string{ip.String()}, port, nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	if g.cfg.Lookup != nil {
		ips, err = g.cfg.Lookup(ctx, host)
	} else {
		ips, err = net.DefaultResolver.LookupHost(ctx, host)
	}
	return ips, port, err
}
