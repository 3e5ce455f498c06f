package proxy

import (
	"context"
	"errors"
	"net/http"
	"net/netip"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/relay/share"
)

// This file has the state of one request, and writes its answer.

const (
	retryAfterSeconds = 5
	// A visitor who leaves within minHeldTime may have interrupted the connection to a healthy instance.
	minHeldTime = 250 * time.Millisecond
)

// exchange is one request and its answer. It is the http.ResponseWriter of the request, and a value in its context.
type exchange struct {
	http.ResponseWriter
	server *Server
	conn   *clientConn
	route  *route
	page   visitedPage
	began  time.Time
	// name is the first label of the host if the route is Named, and nameState and nameEpoch come from Gates.LookUpName.
	name      string
	nameState NameState
	nameEpoch uint64
	// peer is the other end of the connection. client differs from it if peer is a trusted proxy.
	peer, client netip.Addr
	isTrusted    bool
	isSecure     bool
	isHTTP2      bool
	user         string // whose password was right
	use          Use
	run          site.Run // that has answered
	notFoundOn   site.Run // whose 404 another instance has replaced
	status       int
	bytes        int64
	// foundNoInstance is set if the visitor has left while the request was held.
	foundNoInstance bool
	// hasSeenOutage is set if the request has waited for an unreachable node. Its result then says nothing about any run.
	hasSeenOutage atomic.Bool

	holder   share.Holder
	place    place
	progress progress
	// expectsContinue is true for "Expect: 100-continue". net/http refuses other expectations with HTTP/1.
	expectsContinue bool
	// isUploading is true until the whole body of the request has been read.
	isUploading, hasBadUpload atomic.Bool
	// gaveWay is set, and cancel is called, if a full node ends the request.
	gaveWay atomic.Pointer[share.Blame]
	cancel  context.CancelFunc

	ending   sync.Mutex
	hasEnded bool
}

func (s *Server) newExchange(w http.ResponseWriter, r *http.Request) *exchange {
	x := &exchange{ResponseWriter: w, server: s, began: time.Now(), use: useOf(r), isHTTP2: r.ProtoMajor == 2}
	x.conn = r.Context().Value(clientKey{}).(*clientConn)
	x.conn.sinceIdle.requests.Add(1)
	x.isUploading.Store(r.ContentLength != 0)
	x.expectsContinue = r.ProtoAtLeast(1, 1) && r.Header.Get("Expect") != ""
	return x
}

type exchangeKey struct{}

func exchangeOf(r *http.Request) *exchange { return r.Context().Value(exchangeKey{}).(*exchange) }

// answerFailure answers a request for which no program has sent an answer.
func answerFailure(w http.ResponseWriter, r *http.Request, err error) {
	x := exchangeOf(r)
	switch blame := x.gaveWay.Load(); {
	case blame != nil:
		x.run = site.Run{} // the answer is the proxy's own
		answerOverload(w, *blame)
	case r.Context().Err() != nil:
		x.foundNoInstance = errors.Is(err, ErrNoInstance) && time.Since(x.began) >= minHeldTime
		w.WriteHeader(site.StatusClientLeft)
	case x.hasBadUpload.Load():
		http.Error(w, "The body of the request is malformed.", http.StatusBadRequest)
	case errors.Is(err, errResponseTimeout):
		http.Error(w, "The site's program did not answer in time.", http.StatusGatewayTimeout)
	case errors.Is(err, ErrNoInstance):
		w.Header().Set("Retry-After", strconv.Itoa(retryAfterSeconds))
		http.Error(w, "This site is not available right now. Try again in a moment.", http.StatusServiceUnavailable)
	default:
		http.Error(w, "The site's program did not answer.", http.StatusBadGateway)
	}
}

// WriteHeader implements http.ResponseWriter.
func (x *exchange) WriteHeader(status int) {
	if status == http.StatusContinue { // net/http sends its own when the body is first read
		return
	}
	if status >= http.StatusOK {
		x.recordStatus(status)
		if _, isSet := x.Header()["Content-Type"]; !isSet {
			x.Header()["Content-Type"] = nil // or net/http would guess one
		}
		if x.isEarlyAnswer() {
			x.prepareEarlyAnswer()
		}
		if x.server.isLeaving.Load() {
			x.Header().Set("Connection", "close")
		}
	}
	x.ResponseWriter.WriteHeader(status)
	x.flushEarlyAnswer()
}

// flushEarlyAnswer sends what a program has answered so far, because the client may wait for it before it uploads more.
func (x *exchange) flushEarlyAnswer() {
	if x.isEarlyAnswer() && x.status != 0 && x.run.Path != "" {
		_ = x.FlushError() // the next write fails too
	}
}

// isEarlyAnswer reports whether a client with HTTP/1 is still sending its request.
func (x *exchange) isEarlyAnswer() bool { return !x.isHTTP2 && x.isUploading.Load() }

// prepareEarlyAnswer lets the upload go on beside the answer. The connection is not used again, because the answer may end
// in the middle of the upload.
func (x *exchange) prepareEarlyAnswer() {
	_ = http.NewResponseController(x).EnableFullDuplex() // the writers of net/http support it
	x.Header().Set("Connection", "close")
	x.conn.lingers.Store(true)
	if x.expectsContinue && x.run.Path != "" {
		x.ResponseWriter = newDirectAnswer(x)
	}
}

// recordStatus counts the answer when it begins, so that a long download does not count as slow.
func (x *exchange) recordStatus(status int) {
	if x.status == 0 && x.route != nil && x.nameState != NameStopped { // a stopped instance is no fault of the whole pool
		x.server.traffic.addAnswer(x, status)
	}
	x.status = status
}

// isClientsFault reports whether the request has a malformed body, or a method that the program need not know.
func (x *exchange) isClientsFault(status int) bool {
	return x.hasBadUpload.Load() || status == http.StatusNotImplemented && x.page.method != http.MethodGet && x.page.method != http.MethodPost
}

// Write implements http.ResponseWriter.
func (x *exchange) Write(b []byte) (int, error) {
	x.noteTransfer(+1)
	defer x.noteTransfer(-1)
	n, err := x.ResponseWriter.Write(b)
	x.bytes += int64(n)
	x.flushEarlyAnswer()
	return n, err
}

// FlushError is for http.ResponseController.
func (x *exchange) FlushError() error {
	x.noteTransfer(+1)
	defer x.noteTransfer(-1)
	return http.NewResponseController(x.ResponseWriter).Flush()
}

// Unwrap is for http.ResponseController.
func (x *exchange) Unwrap() http.ResponseWriter { return x.ResponseWriter }
