package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"strconv"
	"sync"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/metrics"
)

// This file checks the rights of a caller as soon as the head of its request has arrived, before the request
// gets a slot or any memory. The node that answers the request checks them again (rights.go).

// maxRightsQueries is how many new requests may ask the leader for their rights at once. Others wait.
const maxRightsQueries = 32

// admission decides who may send a request (rights.go, grant_advice.go), and how much of the node it may take (shares.go).
type admission struct {
	localState
	router     router
	otherNodes *otherNodes // to ask the leader for rights
	holdFor    time.Duration
	isWorker   bool
	socket     string
	log        *slog.Logger
	stopping   context.Context

	// Requests of clients and of nodes have separate limits: a node that is full of requests
	// waiting for a leader must still be able to become the leader.
	fromClients, fromNodes shares
	fromRoot               *share        // root on this machine; other administrators may come from anywhere
	rightsQueries          chan struct{} // see maxRightsQueries
	recency                replicaRecency
	failures               failureLimiter
	usedGrants             chan string // names of grants whose use is still to be recorded
}

// newAdmission returns the admission for the routes of a router. Streams and waiting requests end when stopping is canceled.
func newAdmission(stopping context.Context, state localState, routes router, others *otherNodes, cfg Config) *admission {
	return &admission{
		localState: state, router: routes, otherNodes: others,
		holdFor: cfg.HoldFor, isWorker: cfg.Worker, socket: cfg.Socket, log: cfg.Logger, stopping: stopping,
		fromClients: newShares(cfg.MaxStreams), fromNodes: newShares(cfg.MaxStreams), fromRoot: newAdminShare(cfg.MaxStreams),
		rightsQueries: make(chan struct{}, maxRightsQueries),
		recency:       replicaRecency{started: time.Now(), comparing: make(chan struct{}, 1)},
		usedGrants:    make(chan string, 16),
	}
}

// admitRequest returns the capacity share that serves a request. If the caller may not use the route, it
// writes the refusal and returns nil.
func (a *admission) admitRequest(w http.ResponseWriter, r *http.Request, from shares) *share {
	need, hasRoute := a.router.ruleFor(r)
	if !hasRoute {
		a.refuseUnadmitted(w, r, noSuchRoute(r))
		return nil
	}
	rights, err := a.rightsOnArrival(r, need, !need.acceptsStale(r))
	if need.role == access.None {
		return a.shareFor(r, from, rights, err)
	}
	p := a.checkRights(r, need, rights, err)
	if p == nil && need.wholeCluster && rights.Tree != "" {
		p = wholeClusterRefusal()
	}
	switch {
	case p == nil:
		return a.shareFor(r, from, rights, nil)
	case p.Code == apitype.CodeNoLeader && r.URL.Path == string(metrics.NodePage) && r.URL.RawQuery == "":
		a.answerUnadmitted(w, r, a.leaderOnlyMetrics(r))
	default:
		a.refuseUnadmitted(w, r, p)
	}
	return nil
}

// shareFor chooses the capacity share for a request. rights and err are the results of rightsOnArrival.
func (a *admission) shareFor(r *http.Request, from shares, rights access.Rights, err error) *share {
	switch {
	case err != nil:
		return from.anonymous
	case isLocalRoot(callerOf(r.Context())) && !isForwarded(r):
		return a.fromRoot
	}
	return from.forRights(rights)
}

// isLocalRoot reports whether a caller has all rights because it uses the unix socket of a node.
func isLocalRoot(c access.Caller) bool { return c.Root && !c.Passed && c.Credential == nil }

// isForwarded reports whether a request came from another node. Clients cannot set these headers.
func isForwarded(r *http.Request) bool {
	return r.Header.Get(headerCaller) != "" || r.Header.Get(headerHere) != ""
}

// rightsOnArrival returns the rights of a caller before its request is served or forwarded. The local replica
// can admit a request for the leader, but only the leader can refuse it, because the replica may lack a new
// grant. If wait is true and there is no leader, it waits for one.
func (a *admission) rightsOnArrival(r *http.Request, need routeRule, wait bool) (access.Rights, error) {
	ctx, c := r.Context(), callerOf(r.Context())
	lacksGrants := !a.hasReplica()
	answeredHere := need.kind == local || need.kind == tunnel
	switch {
	case isLocalRoot(c):
		return access.Rights{Role: access.Admin, Name: c.Account}, nil
	case need.role == access.None:
		return a.locallyKnownRights(ctx, lacksGrants)
	case isForwarded(r), !lacksGrants && (answeredHere || need.acceptsStale(r)):
		return a.callerRights(r, need)
	case lacksGrants && answeredHere && !isRemote(c):
		return access.Of(nil, c, 0)
	}
	rights, err := a.locallyKnownRights(ctx, lacksGrants)
	enough := err == nil && rights.Role >= need.role && (rights.Tree == "" || !need.wholeCluster)
	if enough {
		return rights, nil
	}
	return a.waitForRights(ctx, wait)
}

// locallyKnownRights returns the rights of a caller as far as this node knows them without asking the leader.
func (a *admission) locallyKnownRights(ctx context.Context, lacksGrants bool) (access.Rights, error) {
	if lacksGrants {
		return access.Of(nil, callerOf(ctx), 0)
	}
	rights, _, err := a.lookUpRights(ctx, a.cluster.Machine())
	return rights, err
}

// waitForRights asks the leader for the rights of a caller. If wait is true, it retries for up to
// Config.HoldFor.
func (a *admission) waitForRights(ctx context.Context, wait bool) (access.Rights, error) {
	ctx, cancel := context.WithTimeout(ctx, a.holdFor)
	defer cancel()
	defer context.AfterFunc(a.stopping, cancel)()
	for pause := minRetryDelay; ctx.Err() == nil; pause = min(2*pause, maxRetryDelay) {
		rights, err := a.queryRights(ctx)
		switch {
		case err == nil, errors.Is(err, access.ErrUnknown), errors.Is(err, access.ErrClear), errors.Is(err, errLeaderBusy):
			return rights, err
		case !wait:
			return rights, noLeaderProblem("this node has no vote, so it has no copy of the state, and it cannot reach a leader; ask a node that votes")
		}
		select {
		case <-time.After(pause/2 + rand.N(pause)):
		case <-ctx.Done():
		}
	}
	if a.stopping.Err() != nil {
		return access.Rights{}, noLeaderProblem("this node is stopping: ask another node")
	}
	metrics.LimitLeaderWait.Reached()
	return access.Rights{}, noLeaderProblem(fmt.Sprintf("the cluster has no leader at the moment, or this node cannot reach it (waited %v)", a.holdFor))
}

// queryRights calls rightsFromLeader, for at most maxRightsQueries callers at once.
func (a *admission) queryRights(ctx context.Context) (access.Rights, error) {
	release, err := acquireSlot(ctx, a.rightsQueries)
	if err != nil {
		return access.Rights{}, err
	}
	defer release()
	return a.rightsFromLeader(ctx)
}

// leaderOnlyMetrics returns a metrics page that only says whether a leader is known. It is for a caller
// whose rights cannot be checked without a leader. The alert about a missing leader needs this series,
// and /v1/health gives the same information to everyone.
func (a *admission) leaderOnlyMetrics(r *http.Request) *bufferedAnswer {
	leader, _ := a.cluster.Leader()
	scraped := Scraped{Accept: r.Header.Get("Accept")}
	page := scraped.renderPage(func(w *metrics.Writer) { w.Flag(metrics.LeaderKnown, leader != "") })
	return &bufferedAnswer{status: http.StatusOK, header: http.Header{"Content-Type": {page.ContentType}}, body: page.Body}
}

// refuseUnadmitted answers a request that was not admitted with a problem.
func (a *admission) refuseUnadmitted(w http.ResponseWriter, r *http.Request, p *apitype.Problem) {
	answer := &bufferedAnswer{header: make(http.Header)}
	writeProblem(answer, p)
	a.answerUnadmitted(w, r, answer)
}

// answerUnadmitted answers a request whose body has not been read. It does not wait for the body before it answers.
// Afterwards it discards the body for a short time, because a client that is still sending would otherwise
// get a broken connection instead of the answer.
func (a *admission) answerUnadmitted(w http.ResponseWriter, r *http.Request, answer *bufferedAnswer) {
	maps.Copy(w.Header(), answer.header)
	a.setCommonHeaders(w.Header())
	w.Header().Set("Content-Length", strconv.Itoa(len(answer.body)))
	rc := http.NewResponseController(w)
	_ = rc.SetWriteDeadline(time.Now().Add(writeTimeout))
	if r.ContentLength != 0 {
		w.Header().Set("Connection", "close")
		_ = rc.EnableFullDuplex()
		_ = rc.SetReadDeadline(time.Now().Add(discardTimeout))
	}
	w.WriteHeader(answer.status)
	_, _ = w.Write(answer.body) // Flush returns the same error
	if err := rc.Flush(); err == nil && r.Body != nil {
		_, _ = io.CopyN(io.Discard, r.Body, apitype.MaxSnapshot)
	}
}

// Rate limits for wrong credentials.
const (
	maxFailures         = 10 // burst for one address; after that, one per failureInterval
	failureInterval     = time.Second
	maxFailureAddresses = 10_000 // addresses that are tracked; all others share one limit
)

// failureLimiter limits the rate of wrong credentials for each address. The zero value is ready to use.
type failureLimiter struct {
	mu sync.Mutex
	// clearsAt holds, for each address, the time at which all of its failures are forgotten.
	clearsAt map[netip.Prefix]time.Time
}

// allowFailure counts a failure and reports whether the address is still within its limit.
func (f *failureLimiter) allowFailure(from netip.Addr, now time.Time) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.clearsAt == nil {
		f.clearsAt = make(map[netip.Prefix]time.Time)
	}
	who := clientPrefixOf(from)
	if _, known := f.clearsAt[who]; !known && len(f.clearsAt) >= maxFailureAddresses {
		maps.DeleteFunc(f.clearsAt, func(_ netip.Prefix, at time.Time) bool { return !at.After(now) })
		if len(f.clearsAt) >= maxFailureAddresses {
			who = netip.Prefix{}
		}
	}
	at := f.clearsAt[who]
	if at.Before(now) {
		at = now
	}
	if at.Sub(now) > (maxFailures-1)*failureInterval {
		return false
	}
	f.clearsAt[who] = at.Add(failureInterval)
	return true
}
