package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/bulkio"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/base/textutil"
)

const (
	minRetryDelay             = 10 * time.Millisecond
	maxRetryDelay             = 100 * time.Millisecond
	leaderCheckInterval       = 50 * time.Millisecond  // how often to check that the leader is still the same
	streamLeaderCheckInterval = 500 * time.Millisecond // the same, once a stream has begun
	maxDiscardedBody          = 64 << 10               // bytes to read of an answer that is not passed on
)

// forwarding takes an admitted request to the node that must answer it, which may be this node.
type forwarding struct {
	localState
	admission  *admission // serves requests on this node, and watches the rights of a stream's caller
	otherNodes *otherNodes
	holdFor    time.Duration
	log        *slog.Logger
	stopping   context.Context
}

// newForwarding returns a forwarding that stops waiting for a leader when stopping is canceled.
func newForwarding(stopping context.Context, state localState, admitted *admission, others *otherNodes, cfg Config) *forwarding {
	return &forwarding{localState: state, admission: admitted, otherNodes: others, holdFor: cfg.HoldFor, log: cfg.Logger, stopping: stopping}
}

// attemptResult is the result of one attempt to serve a request.
type attemptResult struct {
	done bool // the answer has been written
	// problem is the error to report if done is false. retry is true if another attempt is safe and may
	// succeed.
	problem *apitype.Problem
	retry   bool
}

// serveWithRetries tries a request until it is answered, for at most Config.HoldFor, so that
// clients do not notice an election. The pauses are random, so that waiting requests do not all
// come at once.
func (f *forwarding) serveWithRetries(w http.ResponseWriter, j *bufferedRequest) {
	ctx := j.r.Context()
	late := time.NewTimer(f.holdFor)
	defer late.Stop()
	for wait := minRetryDelay; ; wait = min(2*wait, maxRetryDelay) {
		v := f.attemptRequest(w, j)
		if v.done {
			return
		}
		v.problem = j.rememberUncertain(v.problem)
		if j.bulk != nil {
			v.retry = j.bulk.endAttempt() && v.retry
		}
		if !v.retry {
			writeProblem(w, v.problem)
			return
		}
		if j.redirect.id != "" {
			continue // now we know which node has the log
		}
		pause := time.NewTimer(wait/2 + rand.N(wait))
		select {
		case <-pause.C:
			continue
		case <-late.C:
			metrics.LimitLeaderWait.Reached()
			v.problem.Detail = fmt.Sprintf("%s (waited %v)", v.problem.Detail, f.holdFor)
		case <-f.stopping.Done():
			v.problem.Detail += " (this node is stopping: ask another node)"
		case <-ctx.Done():
		}
		pause.Stop()
		writeProblem(w, v.problem)
		return
	}
}

// attemptRequest tries a request once, at the node that should answer it as far as this node knows.
func (f *forwarding) attemptRequest(w http.ResponseWriter, j *bufferedRequest) attemptResult {
	to := j.redirect
	switch {
	case to.id != "" && to.id != f.self.ID:
		return f.forwardRequest(w, j, to)
	case to.id != "", j.kind == local, j.kind == tunnel, j.stale && f.hasReplica(), f.cluster.Leads():
		return f.attemptLocally(w, j)
	}
	to.id, to.addr = f.cluster.Leader()
	if to.id == "" || to.id == f.self.ID {
		if j.stale {
			return attemptResult{problem: newProblem(http.StatusServiceUnavailable, apitype.CodeNoLeader,
				"the cluster has no leader at the moment, and this node has no copy of the state, because it has no vote; ask a node that votes")}
		}
		return attemptResult{retry: true, problem: noLeaderProblem("the cluster has no leader at the moment")}
	}
	return f.forwardRequest(w, j, to)
}

func noLeaderProblem(why string) *apitype.Problem {
	return newProblem(http.StatusServiceUnavailable, apitype.CodeNoLeader,
		why+"; "+textutil.NothingWasDone+". If this persists, check that a majority of the voters is running: selfware-node status --stale")
}

// checkAnswer inspects the headers of an answer. It returns nil if the answer may be sent to the client,
// and otherwise the result of the attempt.
func (f *forwarding) checkAnswer(j *bufferedRequest, h http.Header) *attemptResult {
	switch code := h.Get(apitype.HeaderCode); {
	case j.redirect.id != "" && (h.Get(headerRedirectID) != "" || h.Get("Location") != ""):
		return &attemptResult{problem: f.unreachableProblem(j.redirect.id, errors.New("it answered with a redirect, which only the leader may do"))}
	case h.Get(headerRedirectID) != "":
		j.redirect = targetNode{h.Get(headerRedirectID), h.Get(headerRedirectAddr), cmp.Or(h.Get(headerRedirectRights), "true")}
		return &attemptResult{retry: true, problem: f.unreachableProblem(j.redirect.id, errors.New("there was no time left to ask it"))}
	case code == apitype.CodeNoLeader:
		return &attemptResult{retry: true, problem: noLeaderProblem("the leader has changed, and there is no new one yet")}
	case code == apitype.CodeUncertain && j.kind.isRetryable():
		return &attemptResult{retry: true, problem: uncertainProblem(j, "the leader changed while the request was under way")}
	case j.maybeDone != nil && !(&apitype.Problem{Code: code}).Settles():
		return &attemptResult{problem: j.maybeDone}
	}
	return nil
}

// rememberUncertain returns the error to report for a write. Once an attempt may have carried out the
// write, the error stays "uncertain", because a later failure says nothing about the earlier attempt.
func (j *bufferedRequest) rememberUncertain(p *apitype.Problem) *apitype.Problem {
	if j.kind == write && p.Code == apitype.CodeUncertain && j.maybeDone == nil {
		j.maybeDone = p
	}
	if j.maybeDone != nil {
		return j.maybeDone
	}
	return p
}

func uncertainProblem(j *bufferedRequest, why string) *apitype.Problem {
	advice := textutil.SendAgainAdvice
	switch {
	case j.kind == write:
		advice = checkFirstAdvice + ", or send it with the same " + apitype.HeaderKey
	case !j.kind.isRetryable():
		advice = checkFirstAdvice
	}
	return newProblem(http.StatusServiceUnavailable, apitype.CodeUncertain, why+"; "+advice)
}

func (s *localState) unreachableProblem(node string, err error) *apitype.Problem {
	return newProblem(http.StatusBadGateway, apitype.CodeUnreachable,
		fmt.Sprintf("cannot reach node %s: %v", s.currentNodeNames().nameOf(node), err))
}

// attemptLocally serves a request on this node, but withholds an answer that checkAnswer rejects.
func (f *forwarding) attemptLocally(w http.ResponseWriter, j *bufferedRequest) attemptResult {
	r := j.copyForLocal(j.r.Context())
	if j.redirect.id != "" {
		r.Header.Set(headerHere, j.redirect.rights)
	}
	t := &checkedWriter{w: w, header: make(http.Header), checkAnswer: func(h http.Header) *attemptResult { return f.checkAnswer(j, h) }}
	f.admission.serveLocally(t, r)
	t.WriteHeader(http.StatusOK) // in case the handler wrote nothing
	if t.refused != nil {
		return *t.refused
	}
	return attemptResult{done: true}
}

// checkedWriter is a ResponseWriter that passes an answer on only if checkAnswer accepts its
// headers.
type checkedWriter struct {
	w           http.ResponseWriter
	header      http.Header
	checkAnswer func(http.Header) *attemptResult
	wrote       bool
	refused     *attemptResult
}

// Header implements http.ResponseWriter.
func (t *checkedWriter) Header() http.Header { return t.header }

// WriteHeader implements http.ResponseWriter.
func (t *checkedWriter) WriteHeader(status int) {
	if t.wrote {
		return
	}
	t.wrote = true
	t.refused = t.checkAnswer(t.header)
	if t.refused == nil {
		writeAnswerHeader(t.w, status, t.header)
	}
}

// Write implements http.ResponseWriter.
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

// writeAnswerHeader writes the status and headers of an answer, without the headers that are only for
// nodes.
func writeAnswerHeader(w http.ResponseWriter, status int, from http.Header) {
	h := w.Header()
	for name, values := range from {
		switch name {
		case "Connection", "Keep-Alive", "Transfer-Encoding", "Trailer", "Upgrade":
		default:
			h[name] = values
		}
	}
	h.Del(headerRedirectID)
	h.Del(headerRedirectAddr)
	h.Del(headerRedirectRights)
	// Whatever another node has put into the answer, a browser must not run it as a page of this node.
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Content-Security-Policy", "sandbox")
	if status == http.StatusSwitchingProtocols {
		h.Set("Connection", "Upgrade")
		h.Set("Upgrade", from.Get("Upgrade"))
	}
	w.WriteHeader(status)
}

// forwardRequest sends a request to another node and copies the answer to the client.
func (f *forwarding) forwardRequest(w http.ResponseWriter, j *bufferedRequest, to targetNode) attemptResult {
	if to.addr != "" {
		f.otherNodes.addrs.Store(to.id, to.addr)
	}
	var watch sync.WaitGroup
	defer watch.Wait()
	ctx, cancel := context.WithCancelCause(j.r.Context())
	defer cancel(nil)
	if rights := parseRightsHeader(j.redirect.rights); rights.Granted {
		var end context.CancelFunc
		ctx, end = f.admission.cancelOnRightsChange(ctx, rights)
		defer end()
	}
	var sent atomic.Int32 // net/http itself repeats requests that have a key
	traced := httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteHeaders: func() { sent.Add(1) }})
	r, err := j.copyForNode(traced, f.self.ID, to.id)
	if err != nil {
		return attemptResult{problem: f.toProblem(err)}
	}
	head := make(chan struct{})
	if j.redirect.id == "" && (j.kind.isRetryable() || j.kind == bulk) {
		watch.Go(func() { f.watchLeader(ctx, cancel, to.id, head, j.kind == follow || j.kind == bulk) })
	}
	res, err := f.otherNodes.transport.RoundTrip(r)
	close(head)
	if err != nil {
		return f.handleForwardError(ctx, j, to, sent.Load() > 0, err)
	}
	defer res.Body.Close()
	if sent.Load() > 1 {
		j.rememberUncertain(uncertainProblem(j, fmt.Sprintf("the connection to the leader %s broke", f.currentNodeNames().nameOf(to.id))))
	}
	if v := f.checkAnswer(j, res.Header); v != nil {
		_, _ = io.CopyN(io.Discard, res.Body, maxDiscardedBody) // so that the connection can be reused
		return *v
	}
	if conn, switched := res.Body.(io.ReadWriteCloser); switched && j.kind == execute {
		passOnExec(ctx, w, conn)
		return attemptResult{done: true}
	}
	writeAnswerHeader(w, res.StatusCode, res.Header)
	if j.kind == readLogs {
		defer letReaderPause(ctx, w)()
	}
	err = copyBody(w, res.Body, j.kind)
	if err != nil && j.kind != follow && (j.kind == readLogs || j.r.Context().Err() == nil) { // a log has no mark at its end
		f.log.Debug("a forwarded answer broke off", "node", to.id, "path", j.r.URL.Path, "why", err)
		panic(http.ErrAbortHandler) // the client must notice that the answer is incomplete
	}
	return attemptResult{done: true}
}

// handleForwardError returns the result for a forwarded request that got no answer. sent is true if the
// request may have arrived.
func (f *forwarding) handleForwardError(ctx context.Context, j *bufferedRequest, to targetNode, sent bool, err error) attemptResult {
	if cause := context.Cause(ctx); errors.Is(cause, errLeaderChanged) {
		err = cause
	}
	v := attemptResult{retry: !sent || j.kind.isRetryable(), problem: f.unreachableProblem(to.id, err)}
	if j.redirect.id != "" {
		v.retry = v.retry && j.kind != execute // the leader would record each attempt as an event
		j.redirect = targetNode{}              // the child may have moved
	} else if sent {
		v.problem = uncertainProblem(j, fmt.Sprintf("the leader %s did not answer (%v)", f.currentNodeNames().nameOf(to.id), err))
	}
	if j.r.Context().Err() != nil {
		v.retry = false
	}
	return v
}

var errLeaderChanged = errors.New("it no longer leads")

// watchLeader cancels a request when the node that it was sent to no longer leads. A leader that has
// vanished never answers, and never closes its streams. watchLeader returns when ctx ends or, except for
// streams, when head is closed because the headers of the answer have arrived.
func (s *localState) watchLeader(ctx context.Context, cancel context.CancelCauseFunc, id string, head chan struct{}, stream bool) {
	look := time.NewTicker(leaderCheckInterval)
	defer look.Stop()
	for {
		select {
		case <-look.C:
			if now, _ := s.cluster.Leader(); now != id {
				cancel(errLeaderChanged)
				return
			}
		case <-head:
			if !stream {
				return
			}
			look.Reset(streamLeaderCheckInterval)
			head = nil
		case <-ctx.Done():
			return
		}
	}
}

// copyBody copies a body; for a stream it flushes each piece at once.
func copyBody(w http.ResponseWriter, body io.Reader, k requestKind) error {
	if !k.isLongLived() {
		_, err := io.Copy(w, body)
		return err
	}
	rc := http.NewResponseController(w)
	size := 32 << 10
	if k == bulk {
		size = bulkio.BufferSize
	}
	buf := make([]byte, size)
	for n := 0; ; {
		if k != readLogs {
			_ = rc.SetWriteDeadline(time.Now().Add(writeTimeout))
		}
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
