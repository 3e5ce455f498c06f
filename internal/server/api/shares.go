package api

import (
	"context"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/metrics"
)

// This file divides the capacity of the server between classes of callers, so that no class can use up
// the capacity of a more privileged class.

// Limits of the two shares for callers who are not administrators. Each forwarded request takes one of
// the 1,024 connections that the leader accepts from a node, so the requests and streams of these two
// shares must stay well below that.
const (
	maxLimitedRequests = 256
	maxLimitedBodies   = 128 << 20

	maxAnonymousRequests   = 256
	maxAnonymousPerAddress = 128
	maxAnonymousStreams    = 16 // they only last until they are refused
	maxAnonymousBody       = 64 << 10

	// maxLimitedFollowers is how many of the 256 followers of a node's logs may be callers other than
	// administrators.
	maxLimitedFollowers = 192
)

// capacity is the part of Server that limits how much costly work its handlers do at once.
type capacity struct {
	limitedFollowers atomic.Int64  // followers of this node's logs that are not administrators
	execs            atomic.Int64  // commands of exec that run on this node
	previews         chan struct{} // see maxPreviews
	hashing, listing turnQueue
}

func newCapacity() capacity {
	return capacity{hashing: newTurnQueue(), listing: newTurnQueue(), previews: make(chan struct{}, maxPreviews)}
}

// shares are the shares of the three classes of callers.
type shares struct {
	admin     *share // the role admin for the whole cluster
	limited   *share // view, operate, and any role for one tree
	anonymous *share // no role
}

func newShares(streams int) shares {
	anonymous := newShare(maxAnonymousRequests, maxAnonymousStreams, maxAnonymousRequests*maxAnonymousBody)
	anonymous.maxBody, anonymous.byAddress = maxAnonymousBody, make(map[netip.Prefix]int)
	return shares{newAdminShare(streams), newShare(maxLimitedRequests, streams, maxLimitedBodies), anonymous}
}

// forRights returns the share for a caller with these rights.
func (s shares) forRights(rights access.Rights) *share {
	switch {
	case isClusterAdmin(rights):
		return s.admin
	case rights.Role == access.None:
		return s.anonymous
	case rights.Tree != "":
		return s.limited.partForTree(rights.Tree)
	}
	return s.limited
}

// partForTree returns the half of a share that the callers with rights for one tree may use.
func (s *share) partForTree(name string) *share {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byTree == nil {
		s.byTree = make(map[string]*share)
	}
	if s.byTree[name] == nil {
		part := newShare(cap(s.requests)/2, (cap(s.streams)+1)/2, s.maxBodies/2)
		part.whole, part.pageStreams = s, s.pageStreams
		s.byTree[name] = part
	}
	return s.byTree[name]
}

func isClusterAdmin(rights access.Rights) bool {
	return rights.Role == access.Admin && rights.Tree == ""
}

// share limits the simultaneous requests of one class of callers, and the size of their bodies in memory.
type share struct {
	admin              bool
	requests, streams  chan struct{}
	maxBody, maxBodies int64
	bodies             atomic.Int64  // bytes that are reserved
	pageStreams        *atomic.Int64 // streams of the dashboard
	whole              *share        // the share that this one is a part of, or nil

	mu        sync.Mutex
	byAddress map[netip.Prefix]int // open requests; nil if one address may use the whole share
	byTree    map[string]*share    // see partForTree
}

func newShare(requests, streams int, bodies int64) *share {
	return &share{
		requests: make(chan struct{}, requests), streams: make(chan struct{}, streams),
		maxBody: apitype.MaxSnapshot, maxBodies: bodies, pageStreams: new(atomic.Int64),
	}
}

func newAdminShare(streams int) *share {
	s := newShare(maxRequests, streams, maxBodies)
	s.admin = true
	return s
}

// bodyLimit returns the size of the largest body that a request may have.
func (s *share) bodyLimit(k requestKind) int64 { return min(k.maxBody(), s.maxBody) }

// reserveRequest takes a slot for a request and memory for its body, until release is called.
func (s *share) reserveRequest(r *http.Request, k requestKind) (release func(), p *apitype.Problem) {
	size := r.ContentLength
	switch most := s.bodyLimit(k); {
	case k == bulk: // its body is not held in memory
		size = 0
	case size > most:
		return nil, bodyTooLarge(most)
	case size < 0: // not known in advance
		size = most
	}
	releaseSlot, ok := s.takeSlot(k, callerOf(r.Context()).Address)
	if !ok {
		return nil, newProblem(http.StatusServiceUnavailable, apitype.CodeBusy,
			"this node is serving as many requests as it can; retry in a moment, or ask another node")
	}
	release = func() { s.bodies.Add(-size); releaseSlot() }
	reserved := s.bodies.Add(size)
	if size > 0 && reserved > s.maxBodies {
		release()
		metrics.LimitBodies.Reached()
		return nil, newProblem(http.StatusServiceUnavailable, apitype.CodeBusy, "this node is holding as much request data as it can; retry in a moment")
	}
	if s.whole == nil {
		return release, nil
	}
	releaseWhole, p := s.whole.reserveRequest(r, k)
	if p != nil {
		release()
		return nil, p
	}
	releasePart := release
	return func() { releaseWhole(); releasePart() }, nil
}

// takeSlot reserves a slot for a request from an address. ok is false if none is free.
func (s *share) takeSlot(k requestKind, from netip.Addr) (release func(), ok bool) {
	slots, limit := s.requests, metrics.LimitRequests
	if k.isLongLived() {
		slots, limit = s.streams, metrics.LimitStreams
	}
	if s.countAddress(from, 1) <= maxAnonymousPerAddress {
		select {
		case slots <- struct{}{}:
			return func() { <-slots; s.countAddress(from, -1) }, true
		default:
		}
	}
	s.countAddress(from, -1)
	limit.Reached()
	return nil, false
}

// countAddress changes the number of open requests of an address and returns it. It returns 0 if the share
// does not count addresses.
func (s *share) countAddress(from netip.Addr, change int) int {
	if s.byAddress == nil {
		return 0
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	key := clientPrefixOf(from)
	s.byAddress[key] += change
	if s.byAddress[key] == 0 {
		delete(s.byAddress, key)
	}
	return s.byAddress[key]
}

// clientPrefixOf returns the addresses that count as one client. Whoever has one IPv6 address has its whole /64.
func clientPrefixOf(addr netip.Addr) netip.Prefix {
	bits := 64
	if addr.Is4() {
		bits = 32
	}
	source, _ := addr.Prefix(bits) // the zero Prefix for a unix socket
	return source
}

// shareKey is the context key for the share that a request was admitted to.
type shareKey struct{}

// turnQueue lets expensive requests run one at a time. Only one request of a non-administrator is queued
// at a time, and the others wait to enter the queue, so they cannot make an administrator wait long.
type turnQueue struct{ running, inLine chan struct{} }

func newTurnQueue() turnQueue { return turnQueue{make(chan struct{}, 1), make(chan struct{}, 1)} }

// waitForTurn blocks until the request that ctx belongs to may run. The caller must call done
// afterwards.
func (t turnQueue) waitForTurn(ctx context.Context) (done func(), err error) {
	sh, _ := ctx.Value(shareKey{}).(*share)
	if sh == nil || !sh.admin {
		leaveLine, err := acquireSlot(ctx, t.inLine)
		if err != nil {
			return nil, err
		}
		defer leaveLine()
	}
	return acquireSlot(ctx, t.running)
}

// acquireSlot waits for a free slot of a semaphore.
func acquireSlot(ctx context.Context, slots chan struct{}) (release func(), err error) {
	select {
	case slots <- struct{}{}:
		return func() { <-slots }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
