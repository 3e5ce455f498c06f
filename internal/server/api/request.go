package api

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"runtime/debug"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/bounded"
	"github.com/selfware/selfware/internal/base/bulkio"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/server/web"
)

// bufferedRequest is a request with its body in memory, so that it can be tried here and on other nodes
// as often as necessary. The body of a bulk request is the exception: it can be read only once.
type bufferedRequest struct {
	kind     requestKind
	r        *http.Request // without its body
	body     []byte
	bulk     *bulkConn // nil unless the kind is bulk
	stale    bool
	redirect targetNode // the node that must answer, once a redirect has named it
	// maybeDone is the error to report once an attempt may have carried out a write. It is nil until
	// then.
	maybeDone *apitype.Problem
}

// targetNode is a node that a request is sent to. rights is the value for headerHere.
type targetNode struct{ id, addr, rights string }

// serveClient serves requests that do not come from a node.
func (s *Server) serveClient(w http.ResponseWriter, r *http.Request) {
	defer s.recoverPanic(w, r)
	if web.Wants(r) {
		s.servePage(w, r)
		return
	}
	if p := s.checkHostAndOrigin(r); p != nil {
		writeProblem(w, p)
		return
	}
	rule, _ := s.router.ruleFor(r)
	if p := checkNamesInURL(r, rule); p != nil {
		s.admission.refuseUnadmitted(w, r, p)
		return
	}
	dropInternalHeaders(r.Header)
	r = withClientCaller(r)
	defer s.monitoring.recordRequestTime(rule.kind, time.Now())
	sh := s.admission.admitRequest(w, r, s.admission.fromClients)
	if sh == nil {
		return
	}
	s.admission.serveWithinLimits(w, r, rule, sh, func(w http.ResponseWriter, j *bufferedRequest) {
		if p := checkNamesInBody(j, rule); p != nil {
			writeProblem(w, p)
			return
		}
		if j.kind == write {
			j.setRequestID(rule)
		}
		s.forwarding.serveWithRetries(w, j)
	})
}

// serveNode serves requests that another node forwards. They are never forwarded again: a node that
// cannot answer returns an error.
func (s *Server) serveNode(w http.ResponseWriter, r *http.Request) {
	defer s.recoverPanic(w, r)
	r = withForwardedCaller(r)
	if web.Wants(r) {
		s.admitPage(w, r, s.admission.fromNodes)
		return
	}
	if sh := s.admission.admitRequest(w, r, s.admission.fromNodes); sh != nil {
		rule, _ := s.router.ruleFor(r)
		s.admission.serveWithinLimits(w, r, rule, sh, func(w http.ResponseWriter, j *bufferedRequest) {
			s.admission.serveLocally(w, j.copyForLocal(j.r.Context()))
		})
	}
}

// serveWithinLimits runs a request within the time limits, and within its share's limits on number and
// size.
func (a *admission) serveWithinLimits(w http.ResponseWriter, r *http.Request, rule routeRule, sh *share, do func(http.ResponseWriter, *bufferedRequest)) {
	k := rule.kind
	release, p := sh.reserveRequest(r, k)
	if p != nil {
		a.refuseUnadmitted(w, r, p)
		return
	}
	defer release()
	defer keepConnection(r.Context(), sh.admin)()
	ctx, cancel := a.setTimeLimits(w, r, k)
	defer cancel()
	j := &bufferedRequest{kind: k, r: r.WithContext(context.WithValue(ctx, shareKey{}, sh)), stale: k == local || rule.acceptsStale(r)}
	if k == bulk {
		j.bulk = newBulkConn(w, r)
		defer j.bulk.endReading()
		do(j.bulk, j)
		return
	}
	if p := j.readBody(w, sh.bodyLimit(k)); p != nil {
		writeProblem(w, p)
		return
	}
	do(w, j)
}

// acceptsStale reports whether the client accepts an answer from any replica.
func (rule routeRule) acceptsStale(r *http.Request) bool {
	if rule.staleByDefault {
		return r.URL.Query().Get("fresh") != "true"
	}
	return r.URL.Query().Get("stale") == "true" && rule.kind.canBeStale()
}

// canBeStale reports whether any replica may answer this kind of request, if the client allows it.
func (k requestKind) canBeStale() bool { return k == read || k == follow || k == readLogs }

// setTimeLimits sets the deadlines of a request and returns its context. A stream ends when the server
// stops.
func (a *admission) setTimeLimits(w http.ResponseWriter, r *http.Request, k requestKind) (context.Context, context.CancelFunc) {
	rc := http.NewResponseController(w)
	if k.isLongLived() {
		_ = rc.SetWriteDeadline(time.Now().Add(writeTimeout)) // extended with each write
		if k == await || k == execute || k == bulk {
			_ = rc.SetWriteDeadline(time.Time{}) // the answer may come late
		}
		ctx, cancel := context.WithCancel(r.Context())
		stop := context.AfterFunc(a.stopping, cancel)
		return ctx, func() { stop(); cancel() }
	}
	limit := a.holdFor + answerTimeout
	if k == restore {
		limit = a.holdFor + restoreTimeout
	} else if isContainerTrial(r) {
		limit = a.holdFor + containerTrialTimeout
	}
	_ = rc.SetWriteDeadline(time.Now().Add(limit + bodyTimeout)) // some writers have no deadline
	return context.WithTimeout(r.Context(), limit)
}

// readBody reads the whole body, since it may be needed more than once.
func (j *bufferedRequest) readBody(w http.ResponseWriter, limit int64) *apitype.Problem {
	if j.r.Body == nil || j.r.Body == http.NoBody {
		return nil
	}
	rc := http.NewResponseController(w)
	_ = rc.SetReadDeadline(time.Now().Add(bodyTimeout))
	body, err := bounded.ReadAll(http.MaxBytesReader(w, j.r.Body, limit), limit)
	var over *http.MaxBytesError
	switch {
	case errors.As(err, &over):
		return bodyTooLarge(limit)
	case err != nil:
		return badRequest("cannot read the request body: %v", err)
	}
	// If the deadline stayed, it would end the request while it waits for a leader.
	_ = rc.SetReadDeadline(time.Time{})
	j.body = body
	if key := j.r.Header.Get(apitype.HeaderKey); len(key) > maxKey {
		return badRequest("cannot use an %s of more than %d characters", apitype.HeaderKey, maxKey)
	}
	return nil
}

func bodyTooLarge(limit int64) *apitype.Problem {
	metrics.LimitBody.Reached()
	size := fmt.Sprintf("%d MiB", limit>>20)
	if limit < 1<<20 {
		size = fmt.Sprintf("%d KiB", limit>>10)
	}
	return newProblem(http.StatusRequestEntityTooLarge, apitype.CodeTooLarge, "cannot accept a request body of more than "+size)
}

// setRequestID sets the request id of a write: the client's key, or a new key, followed by a hash of the
// request. So two different requests with the same key get different ids. A body with secrets or with
// values to encrypt is not hashed, because the state stores these ids.
func (j *bufferedRequest) setRequestID(rule routeRule) {
	key := j.r.Header.Get(apitype.HeaderKey)
	if key == "" {
		key = rand.Text()
	}
	h := sha256.New()
	fmt.Fprintf(h, "%s %s\n", j.r.Method, j.r.URL.RequestURI())
	if !rule.secretBody && !encryptKey.Match(j.body) {
		h.Write(j.body)
	}
	j.r.Header.Set(apitype.HeaderKey, key+"."+hex.EncodeToString(h.Sum(nil)[:8]))
}

// copyForLocal returns a new copy of the request to serve on this node.
func (j *bufferedRequest) copyForLocal(ctx context.Context) *http.Request {
	r := j.r.Clone(ctx)
	if j.bulk != nil {
		r.Body = j.bulk.openBody()
		return r
	}
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(j.body)), int64(len(j.body))
	return r
}

// copyForNode returns a new copy of the request to send to another node.
func (j *bufferedRequest) copyForNode(ctx context.Context, from, to string) (*http.Request, error) {
	target := "http://" + to + j.r.URL.RequestURI()
	r, err := http.NewRequestWithContext(ctx, j.r.Method, target, bytes.NewReader(j.body))
	if err != nil {
		return nil, fmt.Errorf("cannot forward: %v", err)
	}
	for _, name := range []string{"Accept", "Accept-Encoding", "Content-Type", "Last-Event-Id", "If-Match", "If-None-Match", apitype.HeaderBy} {
		if v := j.r.Header.Values(name); len(v) > 0 {
			r.Header[name] = v
		}
	}
	if j.bulk != nil && j.r.ContentLength != 0 {
		r.Body, r.GetBody, r.ContentLength = bulkio.Body(j.bulk.openBody()), nil, j.r.ContentLength
		r.Header.Set("Expect", "100-continue")
	}
	if j.kind == write { // net/http itself repeats requests that have a key
		r.Header.Set(apitype.HeaderKey, j.r.Header.Get(apitype.HeaderKey))
	}
	if protocol := j.r.Header.Get("Upgrade"); j.kind == execute && protocol != "" {
		r.Header.Set("Connection", "Upgrade")
		r.Header.Set("Upgrade", protocol)
	}
	r.Header.Set(headerForwarded, from)
	who, err := json.Marshal(callerOf(j.r.Context()))
	if err != nil {
		return nil, fmt.Errorf("cannot forward: %v", err)
	}
	r.Header.Set(headerCaller, string(who))
	if j.redirect.id != "" {
		r.Header.Set(headerHere, j.redirect.rights)
	}
	return r, nil
}

// recoverPanic limits the damage of a panic to one answer. It must be deferred.
func (s *Server) recoverPanic(w http.ResponseWriter, r *http.Request) {
	v := recover()
	if v == nil {
		return
	}
	if _, ours := v.(runtime.Error); ours {
		s.log.Error("a request failed", "method", r.Method, "path", r.URL.Path, "why", v, "stack", string(debug.Stack()))
	} else if v != http.ErrAbortHandler { // huma panics when it cannot write
		s.log.Debug("an answer broke off", "method", r.Method, "path", r.URL.Path, "why", v)
	}
	panic(http.ErrAbortHandler) // net/http closes the connection: the answer is incomplete
}

// setCommonHeaders sets the headers that every answer of this node's API has.
func (s *localState) setCommonHeaders(h http.Header) {
	h.Set(apitype.HeaderIndex, fmt.Sprint(s.replicaIndex()))
	h.Set(apitype.HeaderLevel, fmt.Sprint(release.Level))
	h.Set("Cache-Control", "no-store")
	h.Set("X-Content-Type-Options", "nosniff")
}

func noSuchRoute(r *http.Request) *apitype.Problem {
	return notFound("there is no %s %s; /openapi.json lists all routes", r.Method, r.URL.Path)
}

// serveLocally answers a request at this node.
func (a *admission) serveLocally(w http.ResponseWriter, r *http.Request) {
	a.setCommonHeaders(w.Header())
	need, hasRoute := a.router.ruleFor(r)
	if !hasRoute {
		writeProblem(w, noSuchRoute(r))
		return
	}
	rights, p := a.authorizeRequest(r, need)
	if p != nil {
		writeProblem(w, p)
		return
	}
	info := requestInfo{here: r.Header.Get(headerHere) != "", rights: rights, body: r.Body, confirmation: takeConfirmation(r)}
	ctx := context.WithValue(r.Context(), requestInfoKey{}, info)
	watched := requestInfoOf(ctx).here && r.Header.Get(headerForwarded) != "" // by the node that forwards it
	if need.kind.isLongLived() && rights.Granted && !watched {
		var end context.CancelFunc
		ctx, end = a.cancelOnRightsChange(ctx, rights)
		defer end()
	}
	if !need.kind.isLongLived() {
		w = &restingWriter{ResponseWriter: w, ctx: ctx}
	}
	if rights.Role == access.View {
		w = outputRedactor{w}
	}
	a.router.mux.ServeHTTP(w, r.WithContext(ctx))
}

// requestKind determines which node answers a request, and whether the request may be repeated.
type requestKind int

const (
	// local requests are answered by the node that received them.
	local requestKind = iota
	// read requests go to the leader; with stale=true they are answered here.
	read
	// write requests go to the leader with a request id. If one is repeated, it gets the answer
	// of the first.
	write
	// once requests go to the leader and are never repeated after they were sent.
	once
	// restore is like once, with a large body.
	restore
	// follow requests are reads that do not end by themselves.
	follow
	// readLogs requests go to the node that has the log.
	readLogs
	// await is like once, for work at the node of a child that has time limits of its own.
	await
	// tunnel is like local, and lasts as long as its client wants.
	tunnel
	// execute is like await, and then switches protocols for as long as its client wants.
	execute
	// bulk is like once, with a body and an answer that are streamed. It may take any time; see bulk.go.
	bulk
)

// isLongLived reports whether a request of this kind has no overall time limit.
func (k requestKind) isLongLived() bool {
	switch k {
	case follow, readLogs, await, tunnel, execute, bulk:
		return true
	}
	return false
}

// isRetryable reports whether a request may be repeated although it may have been carried out.
func (k requestKind) isRetryable() bool {
	return k != once && k != restore && k != await && k != execute && k != bulk
}

func (k requestKind) maxBody() int64 {
	if k == restore {
		return apitype.MaxSnapshot
	}
	return maxBody
}

// Headers between nodes. They are accepted only on the cluster port, whose peers have proven
// who they are, and removed from all other requests.
const (
	// headerForwarded is the id of the node that forwards. Such a request is never forwarded
	// again.
	headerForwarded = "X-Selfware-Forwarded"
	// headerCaller says who has sent a request to the node that forwards it: an access.Caller.
	headerCaller = "X-Selfware-Caller"
	// headerHere tells the receiving node to answer from its own data, such as its logs or its
	// children's reports. Its value is the access.Rights of the caller, or "true" if everyone has all
	// rights.
	headerHere = "X-Selfware-Here"
	// headerRedirectID and headerRedirectAddr name the node that has the requested data.
	// headerRedirectRights holds the rights of the caller, for that node.
	headerRedirectID     = "X-Selfware-Go-Id"
	headerRedirectAddr   = "X-Selfware-Go-Addr"
	headerRedirectRights = "X-Selfware-Go-Rights"
)
