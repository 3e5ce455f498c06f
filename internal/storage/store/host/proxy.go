package host

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"time"

	"github.com/selfware/selfware/internal/base/bulkio"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/base/lentbody"
	"github.com/selfware/selfware/internal/base/netconn"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/store"
)

const (
	headerTimeout = 30 * time.Second
	// idleTimeout is longer than the idle timeout of store.Client, so that the client closes an idle connection first.
	idleTimeout = 2 * time.Minute
)

// connKey is the key of the net.Conn in the context of a request.
type connKey struct{}

// newServer returns the server for the connections of other nodes and of this node.
func (h *Host) newServer(ctx context.Context) *http.Server {
	return &http.Server{
		Handler: http.HandlerFunc(h.serveRequest), ReadHeaderTimeout: headerTimeout, IdleTimeout: idleTimeout,
		BaseContext: func(net.Listener) context.Context { return ctx },
		ConnContext: func(ctx context.Context, c net.Conn) context.Context { return context.WithValue(ctx, connKey{}, c) },
		ErrorLog:    slog.NewLogLogger(h.cfg.Log.Handler(), slog.LevelWarn),
	}
}

// callerID returns the id of the node that sent r, or "" if it has not proved that it is a member of the cluster.
func (h *Host) callerID(r *http.Request) string {
	switch c := r.Context().Value(connKey{}).(type) {
	case localConn:
		return h.cfg.NodeID
	case netconn.Authenticated:
		if !c.ByToken() || !h.cfg.HasKeys() {
			return c.Peer()
		}
	}
	return ""
}

func (h *Host) serveRequest(w http.ResponseWriter, r *http.Request) {
	id := h.callerID(r)
	if id == "" {
		w.Header().Set("Connection", "close") // the connection may be older than the keys
		store.WriteError(w, fmt.Errorf("%w: a store serves only nodes that have a key of the cluster", store.ErrForbidden))
		return
	}
	r = r.Clone(r.Context()) // the server must keep the original body, which AnswerWithoutStore may replace
	store.SetCaller(r.Header, store.Caller{ID: id, Worker: keys.IsWorker(id) && id != h.cfg.NodeID})
	if store.AnswerLogErasure(w, r, h.cfg.EraseLog) {
		return
	}
	if !store.Exists(h.cfg.Dir) && h.answerWithoutStore(w, r) {
		return
	}
	handler, err := h.runningStore(r.Context())
	if err != nil {
		store.WriteError(w, err)
		return
	}
	r.Body = lentbody.New(r.Body)
	handler.ServeHTTP(w, r)
}

// answerWithoutStore answers a request while there is no store. It returns false if the store must be created for it.
func (h *Host) answerWithoutStore(w http.ResponseWriter, r *http.Request) (answered bool) {
	wait.Wake(h.storeGone) // a store whose disk was unmounted would write below the mount point
	if !h.isStoreMissing() && store.AnswerWithoutStore(w, r, h.cfg.Node, "", func() { h.hadStore.Store(true) }) {
		return true
	}
	if !h.isStoreMissing() {
		return false
	}
	err := h.missingStoreError()
	h.recordFault(r.Context(), dirError{err})
	store.WriteError(w, err)
	return true
}

// newProxy returns a handler that streams requests to a store process, and a function that closes its idle connections.
func newProxy(dial func(context.Context) (net.Conn, error), log *slog.Logger) (proxy http.Handler, closeIdle func()) {
	transport := &http.Transport{
		DialContext:        func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) },
		DisableCompression: true, MaxIdleConnsPerHost: 8, IdleConnTimeout: time.Minute,
	}
	return &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme, r.Out.URL.Host = "http", "store"
			if r.Out.Body != nil {
				r.Out.Body = bulkio.Body(&finishedBody{ReadCloser: r.Out.Body})
			}
		},
		Transport: transport, FlushInterval: -1, BufferPool: bulkio.Pool{}, ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelDebug),
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			http.Error(w, err.Error(), http.StatusBadGateway)
		},
	}, transport.CloseIdleConnections
}

// finishedBody is a request body that is not read again after its end. The transport reads once more after the last
// byte. If the answer has begun by then, the server has closed the body, and the error would abort the answer.
type finishedBody struct {
	io.ReadCloser
	finished bool
}

func (b *finishedBody) Read(p []byte) (int, error) {
	if b.finished {
		return 0, io.EOF
	}
	n, err := b.ReadCloser.Read(p)
	b.finished = err == io.EOF
	return n, err
}

// localConn is a connection from this node to its own store.
type localConn struct{ net.Conn }
