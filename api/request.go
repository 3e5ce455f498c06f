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
	"strings"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/web"
	"github.com/selfware/selfware/metrics"
)

// job is a request with its body, so that it can be tried here and on other nodes as often as
// necessary.
type job struct {
	kind  kind
	r     *http.Request // without its body
	body  []byte
	stale bool
	goTo  place // the node that has the log, once it is known
	// maybeDone is the answer to a write that an attempt may have carried out; nil if none has.
	maybeDone *Problem
}

// place is another node.
type place struct{ id, addr, rights string }

// serveClient serves requests that do not come from a node.
func (s *Server) serveClient(w http.ResponseWriter, r *http.Request) {
	defer s.recover(w, r)
	if web.Wants(r) {
		s.servePage(w, r)
		return
	}
	if p := s.guard(r); p != nil {
		writeProblem(w, p)
		return
	}
	dropInternal(r.Header)
	r = fromClient(r)
	k := s.kind(r)
	defer s.timeRequest(k, time.Now())
	sh := s.admit(w, r, s.capacity.fromClients)
	if sh == nil {
		return
	}
	s.serve(w, r, k, sh, func(j *job) {
		if j.kind == write {
			j.name()
		}
		s.serveWithRetries(w, j)
	})
}

// serveNode serves requests that another node forwards. They are never forwarded again: a node
// that cannot answer says so.
func (s *Server) serveNode(w http.ResponseWriter, r *http.Request) {
	defer s.recover(w, r)
	r = fromNode(r)
	if web.Wants(r) {
		s.admitPage(w, r, s.capacity.fromNodes)
		return
	}
	if sh := s.admit(w, r, s.capacity.fromNodes); sh != nil {
		s.serve(w, r, s.kind(r), sh, func(j *job) { s.inner.ServeHTTP(w, j.request(j.r.Context())) })
	}
}

// serve runs a request within the time limits, and within its share's limits on number and size.
func (s *Server) serve(w http.ResponseWriter, r *http.Request, k kind, sh *share, do func(*job)) {
	release, p := sh.reserve(r, k)
	if p != nil {
		s.refuse(w, r, p)
		return
	}
	defer release()
	defer keepConnection(r.Context(), sh.admin)()
	ctx, cancel := s.bounds(w, r, k)
	defer cancel()
	j := &job{kind: k, r: r.WithContext(context.WithValue(ctx, shareKey{}, sh)), stale: k == local || stale(r, k)}
	if p := j.readBody(w, sh.bodyLimit(k)); p != nil {
		writeProblem(w, p)
		return
	}
	do(j)
}

// stale: the client accepts the answer of any replica.
func stale(r *http.Request, k kind) bool {
	if r.URL.Path == problemsPath {
		return r.URL.Query().Get("fresh") != "true"
	}
	return r.URL.Query().Get("stale") == "true" && k.readable()
}

// readable: any replica may answer it, if the client wants that.
func (k kind) readable() bool { return k == read || k == follow || k == readLogs }

// bounds limits the time of a request. A stream ends with the server.
func (s *Server) bounds(w http.ResponseWriter, r *http.Request, k kind) (context.Context, context.CancelFunc) {
	rc := http.NewResponseController(w)
	if k.long() {
		_ = rc.SetWriteDeadline(time.Now().Add(writeTimeout)) // extended with each write
		if k == await {
			_ = rc.SetWriteDeadline(time.Time{}) // the answer is short, and comes at the end
		}
		ctx, cancel := context.WithCancel(r.Context())
		stop := context.AfterFunc(s.ending, cancel)
		return ctx, func() { stop(); cancel() }
	}
	limit := s.cfg.HoldFor + answerTimeout
	if k == restore {
		limit = s.cfg.HoldFor + restoreTimeout
	}
	_ = rc.SetWriteDeadline(time.Now().Add(limit + bodyTimeout)) // some writers have no deadline
	return context.WithTimeout(r.Context(), limit)
}

// readBody reads the whole body, since it may be needed more than once.
func (j *job) readBody(w http.ResponseWriter, most int64) *Problem {
	if j.r.Body == nil || j.r.Body == http.NoBody {
		return nil
	}
	rc := http.NewResponseController(w)
	_ = rc.SetReadDeadline(time.Now().Add(bodyTimeout))
	body, err := io.ReadAll(http.MaxBytesReader(w, j.r.Body, most))
	var over *http.MaxBytesError
	switch {
	case errors.As(err, &over):
		return bodyTooLarge(most)
	case err != nil:
		return badRequest("cannot read the request body: %v", err)
	}
	// If the deadline stayed, it would end the request while it waits for a leader.
	_ = rc.SetReadDeadline(time.Time{})
	j.body = body
	if key := j.r.Header.Get(HeaderKey); len(key) > maxKey {
		return badRequest("cannot use an %s of more than %d characters", HeaderKey, maxKey)
	}
	return nil
}

func bodyTooLarge(most int64) *Problem {
	metrics.LimitBody.Reached()
	size := fmt.Sprintf("%d MiB", most>>20)
	if most < 1<<20 {
		size = fmt.Sprintf("%d KiB", most>>10)
	}
	return newProblem(http.StatusRequestEntityTooLarge, CodeTooLarge, "cannot take a request body of more than "+size)
}

// name sets the request id of a write: the client's key, or a new one, followed by a hash of
// the request. So the same key on two different requests makes two requests. The value of a secret is
// not hashed: the state keeps these ids.
func (j *job) name() {
	key := j.r.Header.Get(HeaderKey)
	if key == "" {
		key = rand.Text()
	}
	h := sha256.New()
	fmt.Fprintf(h, "%s %s\n", j.r.Method, j.r.URL.RequestURI())
	if !strings.HasPrefix(j.r.URL.Path, secretsPath) && j.r.URL.Path != notifyPath {
		h.Write(j.body)
	}
	j.r.Header.Set(HeaderKey, key+"."+hex.EncodeToString(h.Sum(nil)[:8]))
}

// request returns a new copy to serve at this node.
func (j *job) request(ctx context.Context) *http.Request {
	r := j.r.Clone(ctx)
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(j.body)), int64(len(j.body))
	return r
}

// remote returns a new copy to send to another node.
func (j *job) remote(ctx context.Context, from, to string) (*http.Request, error) {
	target := "http://" + to + j.r.URL.RequestURI()
	r, err := http.NewRequestWithContext(ctx, j.r.Method, target, bytes.NewReader(j.body))
	if err != nil {
		return nil, fmt.Errorf("cannot forward: %v", err)
	}
	for _, name := range []string{"Accept", "Accept-Encoding", "Content-Type", "Last-Event-Id", "If-Match", "If-None-Match", HeaderBy} {
		if v := j.r.Header.Values(name); len(v) > 0 {
			r.Header[name] = v
		}
	}
	if j.kind == write { // net/http itself repeats requests that have a key
		r.Header.Set(HeaderKey, j.r.Header.Get(HeaderKey))
	}
	r.Header.Set(headerForwarded, from)
	who, err := json.Marshal(callerOf(j.r.Context()))
	if err != nil {
		return nil, fmt.Errorf("cannot forward: %v", err)
	}
	r.Header.Set(headerCaller, string(who))
	if j.goTo.id != "" {
		r.Header.Set(headerHere, j.goTo.rights)
	}
	return r, nil
}

// recover limits the damage of a panic to one answer.
func (s *Server) recover(w http.ResponseWriter, r *http.Request) {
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
func (s *Server) setCommonHeaders(h http.Header) {
	h.Set(HeaderIndex, fmt.Sprint(s.index()))
	h.Set("Cache-Control", "no-store")
	h.Set("X-Content-Type-Options", "nosniff")
}

func noSuchRoute(r *http.Request) *Problem {
	return notFound("there is no %s %s; /openapi.json lists what there is", r.Method, r.URL.Path)
}

// serveHere answers a request at this node.
func (s *Server) serveHere(w http.ResponseWriter, r *http.Request) {
	s.setCommonHeaders(w.Header())
	_, pattern := s.mux.Handler(r)
	if pattern == "" {
		writeProblem(w, noSuchRoute(r))
		return
	}
	need := s.ruleOf(pattern)
	rights, p := s.allowed(r, need)
	if p != nil {
		writeProblem(w, p)
		return
	}
	ctx := context.WithValue(r.Context(), visitKey{}, visit{here: r.Header.Get(headerHere) != "", rights: rights})
	watched := visitOf(ctx).here && r.Header.Get(headerForwarded) != "" // by the node that forwards it
	if need.kind.long() && rights.Granted && !watched {
		var end context.CancelFunc
		ctx, end = s.whileAllowed(ctx, rights)
		defer end()
	}
	if rights.Role == access.View {
		w = redactor{w}
	}
	s.mux.ServeHTTP(w, r.WithContext(ctx))
}

// rule is what holds for the requests of a route.
type rule struct {
	kind kind
	role access.Role // that the caller must have
	// wholeCluster: a caller whose rights are for one tree may not use the route at all.
	wholeCluster bool
}

// ruleOf returns the rule of a route. A route without one is for administrators only.
func (s *Server) ruleOf(pattern string) rule {
	need, known := s.rules[pattern]
	if !known {
		need.role = access.Admin
	}
	return need
}

// kind tells which node answers a request, and whether the request may be repeated.
type kind int

const (
	// local requests are answered by the node that received them.
	local kind = iota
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
)

// long: the request lasts as long as its client wants.
func (k kind) long() bool { return k == follow || k == readLogs || k == await || k == tunnel }

// retry is true if a request may be repeated although it may have been carried out.
func (k kind) retry() bool { return k != once && k != restore && k != await }

func (k kind) maxBody() int64 {
	if k == restore {
		return MaxSnapshot
	}
	return maxBody
}

// kind returns the kind of a request by its route. Requests without a route are local.
func (s *Server) kind(r *http.Request) kind {
	_, pattern := s.mux.Handler(r)
	return s.rules[pattern].kind
}

// Headers of the API.
const (
	// HeaderIndex is the log index of an answer. The answer may include later entries as well.
	HeaderIndex = "X-Selfware-Index"
	// HeaderBy says who asks. It is recorded with the decision; "api" if absent.
	HeaderBy = "X-Selfware-By"
	// HeaderKey is the id of a write. A write is carried out once for each id and content,
	// however often it is sent. If there is no id, the node creates one.
	HeaderKey = "Idempotency-Key"
	// HeaderNode is the name of the node that a log comes from.
	HeaderNode = "X-Selfware-Node"

	// headerCode is the code of a Problem.
	headerCode = "X-Selfware-Code"
)

// Headers between nodes. They are accepted only on the cluster port, whose peers have proven
// who they are, and removed from all other requests.
const (
	// headerForwarded is the id of the node that forwards. Such a request is never forwarded
	// again.
	headerForwarded = "X-Selfware-Forwarded"
	// headerCaller says who has sent a request to the node that forwards it: an access.Caller.
	headerCaller = "X-Selfware-Caller"
	// headerHere asks for what this very node has: its log, or what its children report. Its value
	// are the access.Rights of the caller, or "true" if everybody has all.
	headerHere = "X-Selfware-Here"
	// headerGoID and headerGoAddr name the node that has what was asked for, and headerGoRights what
	// the caller may do there.
	headerGoID     = "X-Selfware-Go-Id"
	headerGoAddr   = "X-Selfware-Go-Addr"
	headerGoRights = "X-Selfware-Go-Rights"
)

// KeepAlive is how often a stream sends something if there is nothing to report.
const KeepAlive = 15 * time.Second
