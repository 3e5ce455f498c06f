package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/metrics"
)

// This file decides who may do what. The node that answers a request decides, from the replicated state
// at that moment. Each node that the request passes through has already checked it (admit.go).

// requestInfo is what a handler knows about its request besides the input.
type requestInfo struct {
	// here is true if this node must answer from its own data (headerHere).
	here   bool
	rights access.Rights
	body   io.Reader // see bulkBodyOf
	// confirmation has the ids of the risks that the caller accepts.
	confirmation string
}

type requestInfoKey struct{}

func requestInfoOf(ctx context.Context) requestInfo {
	v, _ := ctx.Value(requestInfoKey{}).(requestInfo)
	return v
}

// authorizeRequest returns the rights of a request's caller, and a refusal if they are not enough for
// the route.
func (a *admission) authorizeRequest(r *http.Request, need routeRule) (access.Rights, *apitype.Problem) {
	if need.role == access.None {
		return access.Rights{}, nil
	}
	rights, err := a.callerRights(r, need)
	return rights, a.checkRights(r, need, rights, err)
}

// checkRights returns the refusal for a caller whose rights are not enough for a route, or could not be
// determined (err). It returns nil if the caller may use the route.
func (a *admission) checkRights(r *http.Request, need routeRule, rights access.Rights, err error) *apitype.Problem {
	wrongCredential := errors.Is(err, access.ErrUnknown) || errors.Is(err, access.ErrClear)
	switch {
	case wrongCredential && !a.isWorker: // a worker node does not pass on credentials that come in clear
		return a.refuseCredential(r.Context(), rights, err)
	case err != nil && !wrongCredential:
		return a.toProblem(err)
	case rights.Role >= need.role:
		return nil
	case rights.Role == access.None && (a.isWorker || r.Header.Get("Via") == viaWorker):
		return newProblem(http.StatusUnauthorized, apitype.CodeUnauthorized,
			"this is a worker node, where nobody has rights without a login, not even root: ask another node, or run `selfware-node access add NAME` there")
	case rights.Role == access.None:
		return newProblem(http.StatusUnauthorized, apitype.CodeUnauthorized, loginRequiredText)
	}
	return a.refuseRole(r.Context(), rights, need)
}

const loginRequiredText = "this cluster requires a login: run `selfware-node access add NAME` as root on a node, then run the `selfware-node login` command that it prints here; " +
	"a script sends a credential (`access add NAME --print`) in the Authorization header"

// callerRights returns the rights of a request's caller, from the source that suits the kind of request.
func (a *admission) callerRights(r *http.Request, need routeRule) (rights access.Rights, err error) {
	if given := r.Header.Get(headerHere); given != "" { // the leader has decided
		return parseRightsHeader(given), nil
	}
	answeredHere := need.kind == local || need.kind == tunnel
	switch {
	case answeredHere && !a.hasReplica():
		if c := callerOf(r.Context()); c.Credential == nil && (c.Root || c.Account != "") {
			return access.Of(nil, c, 0)
		}
		return a.rightsFromLeader(r.Context())
	case answeredHere || need.acceptsStale(r):
		return a.rightsFromReplica(r.Context())
	case a.cluster.Leads():
		return a.rightsFromState(r.Context(), a.cluster.Machine())
	}
	return rights, cluster.ErrNotLeader
}

// parseRightsHeader decodes the rights that the leader has attached to a request that it redirects to
// another node.
func parseRightsHeader(header string) (rights access.Rights) {
	if json.Unmarshal([]byte(header), &rights) != nil {
		rights.Role = access.Admin // a node asks on its own behalf
	}
	return rights
}

// rightsFromState returns the rights that a state gives to a caller. On the leader it also queues the
// use of the grant for recording.
func (a *admission) rightsFromState(ctx context.Context, m *fsm.Machine) (access.Rights, error) {
	rights, noteUse, err := a.lookUpRights(ctx, m)
	if noteUse && a.cluster.Leads() {
		select {
		case a.usedGrants <- rights.Name:
		default: // the next request tries again
		}
	}
	return rights, err
}

// lookUpRights returns the rights that a state gives to a caller, and whether the use of its grant
// should be recorded now.
func (a *admission) lookUpRights(ctx context.Context, m *fsm.Machine) (rights access.Rights, noteUse bool, err error) {
	var stored fsm.Access
	var now time.Duration
	m.View(func(v fsm.View) { stored, now = *v.Access(), v.Clock() })
	now = max(now, a.cluster.Now())
	rights, err = access.Of(stored.Grants, callerOf(ctx), now)
	return rights, rights.Granted && shouldRecordGrantUse(stored.Grants, rights.Name, now), err
}

// grantUseInterval is how often the use of a grant is recorded.
const grantUseInterval = 24 * time.Hour

func shouldRecordGrantUse(grants []access.Grant, name string, now time.Duration) bool {
	return slices.ContainsFunc(grants, func(g access.Grant) bool { return g.Name == name && (g.Unused || now-g.Used >= grantUseInterval) })
}

// recordGrantUses writes the use of grants to the log, until the server stops.
func (a *admission) recordGrantUses() {
	for {
		select {
		case name := <-a.usedGrants:
			var grants []access.Grant
			a.cluster.Machine().View(func(v fsm.View) { grants = v.Access().Grants })
			if !shouldRecordGrantUse(grants, name, a.lastKnownClusterTime()) {
				continue
			}
			cmd := fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Used: []string{name}}}
			if _, err := a.cluster.Submit(a.stopping, cmd); err != nil {
				a.log.Debug("cannot note the use of a grant", "name", name, "why", err)
			}
		case <-a.stopping.Done():
			return
		}
	}
}

// refuseCredential returns the answer to an invalid credential.
func (a *admission) refuseCredential(ctx context.Context, rights access.Rights, why error) *apitype.Problem {
	if p := a.countWrongCredential(callerOf(ctx), rights, why); p != nil {
		return p
	}
	if errors.Is(why, access.ErrClear) {
		return a.refuseClearCredential(ctx)
	}
	return a.refuseExpiredCredential(ctx)
}

// countWrongCredential logs an invalid credential. For an address that sends too many, it returns status 429 instead.
func (a *admission) countWrongCredential(c access.Caller, rights access.Rights, why error) *apitype.Problem {
	if !a.failures.allowFailure(c.Address, time.Now()) {
		metrics.LimitCredentials.Reached()
		return newProblem(http.StatusTooManyRequests, apitype.CodeBusy, "too many credentials from this address were wrong: wait a second")
	}
	a.log.Warn("a credential is refused", "from", c.Address, "name", rights.Name, "why", why)
	return nil
}

// rightsRecheckInterval is how often the rights of a stream's caller are looked up again.
const rightsRecheckInterval = 400 * time.Millisecond

// cancelOnRightsChange returns a context for a stream. It ends when the rights of the caller change, or
// when the rights of a remote caller can no longer be confirmed.
func (a *admission) cancelOnRightsChange(ctx context.Context, had access.Rights) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	var watch sync.WaitGroup
	watch.Go(func() {
		defer cancel()
		look := time.NewTicker(rightsRecheckInterval)
		defer look.Stop()
		for confirmed := time.Now(); ; {
			select {
			case <-look.C:
			case <-ctx.Done():
				return
			}
			has, err := a.recheckRights(ctx, confirmed.Add(trustWithoutLeader))
			switch {
			case err == nil && has == had:
				confirmed = time.Now()
			case err == nil, errors.Is(err, access.ErrUnknown):
				return
			case isRemote(callerOf(ctx)) && (a.hasReplica() || time.Since(confirmed) >= trustWithoutLeader):
				return // a voter has already applied trustWithoutLeader to its replica
			}
		}
	})
	return ctx, func() { cancel(); watch.Wait() }
}

// recheckRights returns the present rights of a stream's caller. A voter that gets no answer from the leader
// uses its replica. A query about a remote caller ends at the deadline.
func (a *admission) recheckRights(ctx context.Context, deadline time.Time) (access.Rights, error) {
	query := ctx
	if isRemote(callerOf(ctx)) {
		var cancel context.CancelFunc
		query, cancel = context.WithDeadline(ctx, deadline)
		defer cancel()
	}
	rights, err := a.rightsFromLeader(query)
	if err == nil || errors.Is(err, access.ErrUnknown) || !a.hasReplica() {
		return rights, err
	}
	return a.rightsFromReplica(ctx)
}

// rightsFromLeader returns the rights that the leader gives to the caller of ctx.
func (a *admission) rightsFromLeader(ctx context.Context) (access.Rights, error) {
	if a.cluster.Leads() {
		return a.rightsFromState(ctx, a.cluster.Machine())
	}
	rights, _, err := a.askLeaderForRights(ctx)
	switch c := callerOf(ctx); {
	case err != nil, rights.Granted, c.Credential == nil:
		return rights, err
	case c.Clear:
		return access.Rights{}, access.ErrClear
	}
	return access.Rights{}, access.ErrUnknown
}

var errLeaderBusy = fmt.Errorf("cannot ask the leader for your rights: %w", cluster.ErrBusy)

// askLeaderForRights asks the leader for the rights of the caller of ctx. It also returns the leader's log index.
func (a *admission) askLeaderForRights(ctx context.Context) (rights access.Rights, index uint64, err error) {
	rights, header, err := a.fetchLoginFromLeader(ctx)
	if err != nil {
		return rights, 0, err
	}
	index, err = strconv.ParseUint(header.Get(apitype.HeaderIndex), 10, 64)
	return rights, index, err
}

// fetchLoginFromLeader returns the leader's answer to GET /v1/login, for the caller of ctx.
func (a *admission) fetchLoginFromLeader(ctx context.Context) (rights access.Rights, header http.Header, err error) {
	id, addr := a.cluster.Leader()
	if id == "" || id == a.self.ID {
		return rights, nil, cluster.ErrNotLeader
	}
	a.otherNodes.addrs.Store(id, addr)
	var watch sync.WaitGroup
	defer watch.Wait()
	ctx, cancel := context.WithTimeout(ctx, headerTimeout)
	defer cancel()
	watch.Go(func() { a.watchLeader(ctx, func(error) { cancel() }, id, nil, false) })
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "/v1/login", nil)
	if err != nil {
		return rights, nil, err
	}
	r, err = (&bufferedRequest{r: r}).copyForNode(ctx, a.self.ID, id)
	if err != nil {
		return rights, nil, err
	}
	res, err := a.otherNodes.transport.RoundTrip(r)
	if err != nil {
		return rights, nil, a.unreachableProblem(id, err)
	}
	defer res.Body.Close()
	if res.Header.Get(apitype.HeaderCode) == apitype.CodeBusy {
		return rights, nil, errLeaderBusy
	}
	if res.Header.Get(apitype.HeaderIndex) == "" || res.StatusCode != http.StatusOK {
		return rights, nil, a.unreachableProblem(id, fmt.Errorf("it answers %s", res.Status))
	}
	err = json.NewDecoder(res.Body).Decode(&rights)
	return rights, res.Header, err
}

// The code below decides whether a voter's replica is recent enough to authorize remote callers. A voter
// that is cut off, or has restarted with old state, does not know which grants were removed in the
// meantime.

const (
	// trustWithoutLeader is how long a node accepts remote callers without a leader. It is longer than an
	// ordinary election in any profile.
	trustWithoutLeader = 7 * time.Second
	// compareAfter is the age of the last confirmation at which the replica is compared with the leader's
	// again. Comparisons begin at least comparePause apart, and take at most compareTimeout.
	compareAfter   = 3 * time.Second
	comparePause   = 250 * time.Millisecond
	compareTimeout = 2 * time.Second
)

// replicaRecency records when the replica was last known to be up to date with the leader.
type replicaRecency struct {
	started   time.Time
	comparing chan struct{} // held during a comparison
	compared  time.Time     // when the last comparison ended; guarded by comparing

	mu        sync.Mutex
	confirmed time.Time
	behind    bool // the replica did not catch up during the last comparison
}

func (r *replicaRecency) markUpToDate(at time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.confirmed, r.behind = at, false
}

func (r *replicaRecency) markBehind() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.behind = true
}

func (r *replicaRecency) ageAndBehind() (age time.Duration, behind bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Since(r.confirmed), r.behind
}

// isRemote reports whether a caller is anything but a known account on the node's machine.
func isRemote(c access.Caller) bool {
	return c.Credential != nil || c.Passed || !c.Root && c.Account == ""
}

// rightsFromReplica returns the rights that this node's replica gives to a caller. Remote callers get none
// from a replica that may be out of date.
func (a *admission) rightsFromReplica(ctx context.Context) (access.Rights, error) {
	var isReplaying bool // a node with keys has been in a closed cluster, so its replica still lacks the grants
	judge := func() (access.Rights, error) {
		m := a.machineFor(a.stateWithoutLeader(Asked{Stale: true}))
		m.View(func(v fsm.View) { isReplaying = !v.Access().Closed && a.node.HasKeys() })
		return a.rightsFromState(ctx, m)
	}
	rights, err := judge()
	c := callerOf(ctx)
	switch {
	case isLocalRoot(c), !isReplaying && !(rights.Granted && isRemote(c)):
		return rights, err
	case a.replicaIsRecent(ctx):
		return judge() // the replica may have caught up meanwhile
	case !isRemote(c):
		return access.Of(nil, c, 0)
	}
	return access.Rights{}, newProblem(http.StatusServiceUnavailable, apitype.CodeNoLeader, fmt.Sprintf(
		"node %s has not been up to date with a leader in the last %v, so it cannot tell whether your access is still valid; "+
			"ask another node, or run the command as root on this node's machine", a.self.Name, trustWithoutLeader))
}

// replicaIsRecent reports whether the replica was up to date within trustWithoutLeader.
func (a *admission) replicaIsRecent(ctx context.Context) bool {
	if a.cluster.Leads() {
		a.recency.markUpToDate(time.Now())
		return true
	}
	age, behind := a.recency.ageAndBehind()
	if age > compareAfter {
		a.compareWithLeader(ctx)
		age, behind = a.recency.ageAndBehind()
	}
	switch {
	case age < trustWithoutLeader:
		return true
	case behind, time.Since(a.recency.started) < trustWithoutLeader:
		return false
	}
	// Comparisons are only made on demand, so there may have been none before an election began.
	_, sinceLeader := a.cluster.Ages()
	return sinceLeader > 0 && sinceLeader < trustWithoutLeader
}

// compareWithLeader asks the leader for its log index, waits until the replica has reached it, and records
// the result. Callers that arrive during a comparison share its result.
func (a *admission) compareWithLeader(ctx context.Context) {
	if leader, _ := a.cluster.Leader(); leader == "" {
		return
	}
	release, err := acquireSlot(ctx, a.recency.comparing)
	if err != nil {
		return
	}
	defer release()
	if time.Since(a.recency.compared) < comparePause {
		return
	}
	defer func() { a.recency.compared = time.Now() }()
	ctx, cancel := context.WithTimeout(a.stopping, compareTimeout)
	defer cancel()
	asked := time.Now()
	asNode := context.WithValue(ctx, callerKey{}, func() access.Caller { return access.Caller{Root: true} })
	_, index, err := a.askLeaderForRights(asNode)
	if err != nil {
		return
	}
	for changed := a.cluster.Watch(); a.replicaIndex() < index; changed = a.cluster.Watch() {
		select {
		case <-changed:
		case <-ctx.Done():
			a.recency.markBehind()
			return
		}
	}
	a.recency.markUpToDate(asked)
}
