package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptrace"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/metrics"
)

const (
	firstWait       = 10 * time.Millisecond
	lastWait        = 100 * time.Millisecond
	leaderCheck     = 50 * time.Millisecond  // how often to check that the leader is still the same
	leaderCheckSlow = 500 * time.Millisecond // the same, once a stream has begun
	maxKept         = 64 << 10               // bytes to read of an answer that is not passed on
)

// result is the result of one attempt to serve a request.
type result struct {
	done bool // the answer has been written
	// why is the answer if it is not done. retry: another attempt is safe and may succeed.
	why   *Problem
	retry bool
}

// serveWithRetries tries a request until it is answered, for at most Config.HoldFor, so that
// clients do not notice an election. The pauses are random, so that waiting requests do not all
// come at once.
func (s *Server) serveWithRetries(w http.ResponseWriter, j *job) {
	ctx := j.r.Context()
	late := time.NewTimer(s.cfg.HoldFor)
	defer late.Stop()
	for wait := firstWait; ; wait = min(2*wait, lastWait) {
		v := s.attempt(w, j)
		if v.done {
			return
		}
		v.why = j.rememberUncertain(v.why)
		if !v.retry {
			writeProblem(w, v.why)
			return
		}
		if j.goTo.id != "" {
			continue // now we know which node has the log
		}
		pause := time.NewTimer(wait/2 + rand.N(wait))
		select {
		case <-pause.C:
			continue
		case <-late.C:
			metrics.LimitLeaderWait.Reached()
			v.why.Detail = fmt.Sprintf("%s (waited %v)", v.why.Detail, s.cfg.HoldFor)
		case <-s.ending.Done():
			v.why.Detail += " (this node is stopping: ask another)"
		case <-ctx.Done():
		}
		pause.Stop()
		writeProblem(w, v.why)
		return
	}
}

// attempt tries a request once, at the node that should answer it as far as this node knows.
func (s *Server) attempt(w http.ResponseWriter, j *job) result {
	to := j.goTo
	switch {
	case to.id != "" && to.id != s.cfg.Self.ID:
		return s.forward(w, j, to)
	case to.id != "", j.kind == local, j.kind == tunnel, j.stale && s.hasCopy(), s.cfg.Cluster.Leads():
		return s.here(w, j)
	}
	to.id, to.addr = s.cfg.Cluster.Leader()
	if to.id == "" || to.id == s.cfg.Self.ID {
		if j.stale {
			return result{why: newProblem(http.StatusServiceUnavailable, CodeNoLeader,
				"the cluster has no leader at the moment, and this node has no copy of the state, because it has no vote; ask a node that votes")}
		}
		return result{retry: true, why: noLeader("the cluster has no leader at the moment")}
	}
	return s.forward(w, j, to)
}

// hasCopy is true if this node receives the log. A node without a vote does not: its copy of
// the state is empty, or dates from when it lost its vote.
func (s *Server) hasCopy() bool {
	return slices.ContainsFunc(s.cfg.Peers(), func(p RaftServer) bool { return p.ID == s.cfg.Self.ID })
}

func noLeader(why string) *Problem {
	return newProblem(http.StatusServiceUnavailable, CodeNoLeader,
		why+"; nothing was done. If this persists, check that a majority of the voters is running: selfware-node status --stale")
}

// checkAnswer decides by the headers of an answer whether it may be passed on (nil) or not.
func (s *Server) checkAnswer(j *job, h http.Header) *result {
	switch code := h.Get(headerCode); {
	case j.goTo.id != "" && (h.Get(headerGoID) != "" || h.Get("Location") != ""):
		return &result{why: s.unreachable(j.goTo.id, errors.New("it refers to another place, which only the leader may do"))}
	case h.Get(headerGoID) != "":
		j.goTo = place{h.Get(headerGoID), h.Get(headerGoAddr), cmp.Or(h.Get(headerGoRights), "true")}
		return &result{retry: true, why: s.unreachable(j.goTo.id, errors.New("there was no time left to ask it"))}
	case code == CodeNoLeader:
		return &result{retry: true, why: noLeader("the leader has changed, and there is no new one yet")}
	case code == CodeUncertain && j.kind.retry():
		return &result{retry: true, why: uncertain(j, "the leader changed while the request was under way")}
	case j.maybeDone != nil && !settles(code):
		return &result{why: j.maybeDone}
	}
	return nil
}

// rememberUncertain returns the error to report for a write. Once an attempt may have carried
// the write out, the answer stays uncertain: a later failure only tells about its own attempt.
func (j *job) rememberUncertain(p *Problem) *Problem {
	if j.kind == write && p.Code == CodeUncertain && j.maybeDone == nil {
		j.maybeDone = p
	}
	if j.maybeDone != nil {
		return j.maybeDone
	}
	return p
}

func uncertain(j *job, why string) *Problem {
	advice := "send it again"
	switch {
	case j.kind == write:
		advice = "it may or may not have been done; check before you send it again, or send it with the same " + HeaderKey
	case !j.kind.retry():
		advice = checkFirst
	}
	return newProblem(http.StatusServiceUnavailable, CodeUncertain, why+"; "+advice)
}

func (s *Server) unreachable(node string, err error) *Problem {
	return newProblem(http.StatusBadGateway, CodeUnreachable,
		fmt.Sprintf("cannot reach node %s: %v", s.names().of(node), err))
}

// here answers a request at this node, but withholds an answer that must not be passed on.
func (s *Server) here(w http.ResponseWriter, j *job) result {
	r := j.request(j.r.Context())
	if j.goTo.id != "" {
		r.Header.Set(headerHere, j.goTo.rights)
	}
	t := &checkedWriter{w: w, header: make(http.Header), checkAnswer: func(h http.Header) *result { return s.checkAnswer(j, h) }}
	s.inner.ServeHTTP(t, r)
	t.WriteHeader(http.StatusOK) // of an answer without a body
	if t.refused != nil {
		return *t.refused
	}
	return result{done: true}
}

// checkedWriter is a ResponseWriter that passes an answer on only if checkAnswer accepts its
// headers.
type checkedWriter struct {
	w           http.ResponseWriter
	header      http.Header
	checkAnswer func(http.Header) *result
	wrote       bool
	refused     *result
}

// Header is http.ResponseWriter's.
func (t *checkedWriter) Header() http.Header { return t.header }

// WriteHeader is http.ResponseWriter's.
func (t *checkedWriter) WriteHeader(status int) {
	if t.wrote {
		return
	}
	t.wrote = true
	if t.refused = t.checkAnswer(t.header); t.refused == nil {
		pass(t.w, status, t.header)
	}
}

// Write is http.ResponseWriter's.
func (t *checkedWriter) Write(p []byte) (int, error) {
	t.WriteHeader(http.StatusOK)
	if t.refused != nil {
		return len(p), nil
	}
	return t.w.Write(p)
}

// FlushError is for http.ResponseController.
func (t *checkedWriter) FlushError() error {
	t.WriteHeader(http.StatusOK)
	if t.refused != nil {
		return nil
	}
	return http.NewResponseController(t.w).Flush()
}

// Unwrap is for http.ResponseController.
func (t *checkedWriter) Unwrap() http.ResponseWriter { return t.w }

// pass writes the status and headers of an answer, without the headers that are only for nodes.
func pass(w http.ResponseWriter, status int, from http.Header) {
	h := w.Header()
	for name, values := range from {
		switch name {
		case "Connection", "Keep-Alive", "Transfer-Encoding", "Trailer", "Upgrade":
		default:
			h[name] = values
		}
	}
	h.Del(headerGoID)
	h.Del(headerGoAddr)
	h.Del(headerGoRights)
	// Whatever another node has made of the answer, no browser runs it as a page of this one.
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Content-Security-Policy", "sandbox")
	if status == http.StatusSwitchingProtocols {
		h.Set("Connection", "Upgrade")
		h.Set("Upgrade", TunnelProtocol)
	}
	w.WriteHeader(status)
}

// forward sends a request to another node and passes its answer on.
func (s *Server) forward(w http.ResponseWriter, j *job, to place) result {
	if to.addr != "" {
		s.otherNodes.addrs.Store(to.id, to.addr)
	}
	var watch sync.WaitGroup
	defer watch.Wait()
	ctx, cancel := context.WithCancelCause(j.r.Context())
	defer cancel(nil)
	if rights := decidedRights(j.goTo.rights); rights.Granted {
		var end context.CancelFunc
		ctx, end = s.whileAllowed(ctx, rights)
		defer end()
	}
	var sent atomic.Int32 // net/http itself repeats requests that have a key
	traced := httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteHeaders: func() { sent.Add(1) }})
	r, err := j.remote(traced, s.cfg.Self.ID, to.id)
	if err != nil {
		return result{why: s.problem(err)}
	}
	head := make(chan struct{})
	if j.goTo.id == "" && j.kind.retry() {
		watch.Go(func() { s.watchLeader(ctx, cancel, to.id, head, j.kind == follow) })
	}
	res, err := s.otherNodes.transport.RoundTrip(r)
	close(head)
	if err != nil {
		return s.failed(ctx, j, to, sent.Load() > 0, err)
	}
	defer res.Body.Close()
	if sent.Load() > 1 {
		j.rememberUncertain(uncertain(j, fmt.Sprintf("the connection to the leader %s broke", s.names().of(to.id))))
	}
	if v := s.checkAnswer(j, res.Header); v != nil {
		_, _ = io.CopyN(io.Discard, res.Body, maxKept) // so that the connection can be reused
		return *v
	}
	pass(w, res.StatusCode, res.Header)
	if err := copyBody(w, res.Body, j.kind.long()); err != nil && j.kind != follow && j.r.Context().Err() == nil {
		s.log.Debug("a forwarded answer broke off", "node", to.id, "path", j.r.URL.Path, "why", err)
		panic(http.ErrAbortHandler) // the client must notice that the answer is incomplete
	}
	return result{done: true}
}

// failed handles a request that got no answer. sent: it may have arrived.
func (s *Server) failed(ctx context.Context, j *job, to place, sent bool, err error) result {
	if cause := context.Cause(ctx); errors.Is(cause, errMoved) {
		err = cause
	}
	v := result{retry: !sent || j.kind.retry(), why: s.unreachable(to.id, err)}
	if j.goTo.id != "" {
		j.goTo = place{} // the child may have moved
	} else if sent {
		v.why = uncertain(j, fmt.Sprintf("the leader %s did not answer (%v)", s.names().of(to.id), err))
	}
	if j.r.Context().Err() != nil {
		v.retry = false
	}
	return v
}

var errMoved = errors.New("it no longer leads")

// watchLeader cancels a request when the node that was asked no longer leads. A leader that has
// vanished never answers, and a stream from it has ended though nobody says so. watchLeader
// returns when ctx ends or, except for streams, when the headers of the answer have arrived.
func (s *Server) watchLeader(ctx context.Context, cancel context.CancelCauseFunc, id string, head chan struct{}, stream bool) {
	look := time.NewTicker(leaderCheck)
	defer look.Stop()
	for {
		select {
		case <-look.C:
			if now, _ := s.cfg.Cluster.Leader(); now != id {
				cancel(errMoved)
				return
			}
		case <-head:
			if !stream {
				return
			}
			look.Reset(leaderCheckSlow)
			head = nil
		case <-ctx.Done():
			return
		}
	}
}

// copyBody copies a body; for a stream it flushes each piece at once.
func copyBody(w http.ResponseWriter, body io.Reader, long bool) error {
	if !long {
		_, err := io.Copy(w, body)
		return err
	}
	rc := http.NewResponseController(w)
	buf := make([]byte, 32<<10)
	for n := 0; ; {
		_ = rc.SetWriteDeadline(time.Now().Add(writeTimeout))
		if _, err := w.Write(buf[:n]); err != nil {
			return err
		}
		if err := rc.Flush(); err != nil { // at first only the headers
			return err
		}
		var err error
		n, err = body.Read(buf)
		switch {
		case n > 0:
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		}
	}
}

// dial connects to a node, whose id is in the place of the host in the URL.
func (s *Server) dial(ctx context.Context, _, hostport string) (net.Conn, error) {
	node, _, err := net.SplitHostPort(hostport)
	if err != nil {
		return nil, err
	}
	addr := ""
	if v, ok := s.otherNodes.addrs.Load(node); ok {
		addr = v.(string)
	}
	return s.cfg.Cluster.DialHTTP(ctx, node, addr)
}

// spareLifetime is how long a connection to another node stays open if no request has used it.
const spareLifetime = 100 * time.Millisecond

// otherNodes is the part of Server that sends requests to other nodes.
type otherNodes struct {
	transport nodeTransport
	addrs     sync.Map // node id -> last known address
}

// nodeTransport sends requests to other nodes, and does not keep spare connections.
//
// An http.Transport finishes a dial even if the request has meanwhile got another connection, or was
// canceled. It then keeps the new connection in its pool. Versions 0.1 and 0.2 wait 5 s for a connection that
// has never sent a request before they stop, so a spare connection would make their upgrade outlast the lease.
type nodeTransport struct{ pool *http.Transport }

// dialedConn is a connection of a nodeTransport.
type dialedConn struct {
	net.Conn
	used atomic.Bool // it was given to a request
}

// waitingKey is the key for a context that ends when a request no longer waits for a connection.
type waitingKey struct{}

func newNodeTransport(dial func(ctx context.Context, network, addr string) (net.Conn, error)) nodeTransport {
	dialForRequest := func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := dial(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		c := &dialedConn{Conn: conn}
		context.AfterFunc(ctx.Value(waitingKey{}).(context.Context), func() { time.AfterFunc(spareLifetime, c.closeIfUnused) })
		return c, nil
	}
	return nodeTransport{&http.Transport{
		DialContext: dialForRequest, MaxIdleConnsPerHost: 16, IdleConnTimeout: 30 * time.Second, DisableCompression: true,
		MaxResponseHeaderBytes: maxHeader,
	}}
}

// RoundTrip implements http.RoundTripper.
func (t nodeTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	waiting, stopWaiting := context.WithCancel(context.Background())
	defer stopWaiting()
	trace := &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) {
		got.Conn.(*dialedConn).used.Store(true)
		stopWaiting()
	}}
	ctx := httptrace.WithClientTrace(context.WithValue(r.Context(), waitingKey{}, waiting), trace)
	return t.pool.RoundTrip(r.WithContext(ctx))
}

// Close closes the connection without waiting for the other node to read.
func (c *dialedConn) Close() error {
	closeSocket(c.Conn)
	return nil
}

func (c *dialedConn) closeIfUnused() {
	if !c.used.Load() {
		c.Close()
	}
}
