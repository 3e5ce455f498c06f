package proxy

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/https/site"
)

// This file decides what happens to a request: it is refused, redirected, or rewritten for a program.

const (
	// statusClientLeft is logged for a client that has left before the answer, as in nginx.
	statusClientLeft = 499
)

// exchange is one request and its answer. It is the http.ResponseWriter of the request, and a value in its context.
type exchange struct {
	http.ResponseWriter
	server *Server
	route  *route
	began  time.Time
	// peer is the other end of the connection. client differs from it if peer is a trusted proxy.
	peer, client netip.Addr
	isTrusted    bool
	isSecure     bool
	use          Use
	run          site.Run // that has answered
	status       int
	bytes        int64
}

type exchangeKey struct{}

func exchangeOf(r *http.Request) *exchange { return r.Context().Value(exchangeKey{}).(*exchange) }

func (s *Server) serveRequest(w http.ResponseWriter, r *http.Request) {
	sites := s.sites.Load()
	name, _ := site.HostOfRequest(r.Host)
	h := sites.findHost(name)
	x := &exchange{ResponseWriter: w, server: s, began: time.Now(), use: useOf(r)}
	if s.serveChallenge(x, r, sites, h) {
		return
	}
	// A program may clean the path itself. So the path must lead to the same route either way, or allow could be bypassed.
	clean := cleanPath(r.URL.Path)
	found := h.findRoute(clean)
	switch {
	case r.Method == http.MethodConnect:
		http.Error(x, "This server is not a forward proxy.", http.StatusMethodNotAllowed)
	case clean != r.URL.Path && found != h.findRoute(r.URL.Path):
		redirect(x, (&url.URL{Path: clean, RawQuery: r.URL.RawQuery}).RequestURI())
	case found == nil:
		http.Error(x, "There is no site at this address.", http.StatusNotFound)
	default:
		x.route = found
		x.identifyClient(r, sites.trusted)
		defer s.log.addRequest(x, r) // also if the answer breaks off, which is a panic
		s.serveRoute(x, r, &sites.settings)
	}
}

func (s *Server) serveRoute(x *exchange, r *http.Request, settings *site.Settings) {
	active, limit := &s.requests, int64(MaxRequests)
	if x.use == Stream {
		active, limit = &s.streams, MaxConnections
	}
	isFull := active.Add(1) > limit
	defer active.Add(-1)
	name, hasPort := site.HostOfRequest(r.Host)
	if !hasPort { // the client has used the default port, perhaps of a load balancer
		settings = new(site.Settings)
	}
	switch {
	case len(x.route.allowed) > 0 && !containsAddress(x.route.allowed, x.client):
		http.Error(x, "Your address may not use this site.", http.StatusForbidden)
	case x.route.RedirectTo != "":
		target, _ := site.ParseURL(x.route.RedirectTo)
		redirect(x, settings.Link(target)+r.URL.RequestURI())
	case x.route.Secure && !x.isSecure:
		redirect(x, settings.Link(site.URL{Secure: true, Host: name})+r.URL.RequestURI())
	case isFull:
		http.Error(x, "The server has too many requests. Try again in a moment.", http.StatusServiceUnavailable)
	default:
		s.proxy.ServeHTTP(x, r.WithContext(context.WithValue(r.Context(), exchangeKey{}, x)))
	}
}

func useOf(r *http.Request) Use {
	isSafe := (r.Method == http.MethodGet || r.Method == http.MethodHead) && r.ContentLength == 0
	switch {
	case isUpgrade(r), isSafe && r.Header.Get("Accept") == "text/event-stream":
		return Stream
	case isSafe:
		return ManyRequests
	}
	return OneRequest
}

// isUpgrade reports whether a request asks for another protocol. Some clients offer h2c with every request. The proxy never
// passes that on, because later requests on such a connection would bypass the routes.
func isUpgrade(r *http.Request) bool {
	protocol := r.Header.Get("Upgrade")
	return protocol != "" && !strings.Contains(strings.ToLower(protocol), "h2c")
}

// cleanPath is like path.Clean, but keeps a trailing slash.
func cleanPath(p string) string {
	clean := path.Clean("/" + strings.TrimPrefix(p, "/"))
	if strings.HasSuffix(p, "/") && clean != "/" {
		return clean + "/"
	}
	return clean
}

func redirect(w http.ResponseWriter, location string) {
	w.Header().Set("Location", location)
	w.WriteHeader(http.StatusPermanentRedirect)
}

// identifyClient finds the client's address and scheme. Behind trusted proxies, the client is the last address in
// X-Forwarded-For that is not itself trusted.
func (x *exchange) identifyClient(r *http.Request, trusted []netip.Prefix) {
	x.peer = parseAddress(r.RemoteAddr)
	x.client, x.isSecure, x.isTrusted = x.peer, r.TLS != nil, containsAddress(trusted, x.peer)
	if !x.isTrusted {
		return
	}
	x.isSecure = x.isSecure || r.Header.Get("X-Forwarded-Proto") == "https"
	for _, hop := range slices.Backward(strings.Split(strings.Join(r.Header["X-Forwarded-For"], ","), ",")) {
		if hop == "" || !containsAddress(trusted, x.client) {
			break
		}
		x.client = parseAddress(strings.TrimSpace(hop))
	}
}

// rewriteRequest prepares a request for the program.
func rewriteRequest(p *httputil.ProxyRequest) {
	x, out := exchangeOf(p.In), p.Out
	out.URL.Scheme, out.URL.Host, out.URL.RawQuery = "http", p.In.Host, p.In.URL.RawQuery
	if !isUpgrade(p.In) {
		delete(out.Header, "Upgrade")
		delete(out.Header, "Connection")
	}
	forwardedFor, host, scheme := x.peer.String(), p.In.Host, "http"
	if x.isSecure {
		scheme = "https"
	}
	if x.isTrusted {
		forwardedFor = strings.Join(append(slices.Clone(p.In.Header["X-Forwarded-For"]), forwardedFor), ", ")
		host, scheme = cmp.Or(p.In.Header.Get("X-Forwarded-Host"), host), cmp.Or(p.In.Header.Get("X-Forwarded-Proto"), scheme)
	}
	for name := range out.Header {
		if isForwardingHeader(name) && (!x.isTrusted || strings.Contains(name, "_")) {
			delete(out.Header, name)
		}
	}
	out.Header["X-Forwarded-For"], out.Header["X-Forwarded-Host"], out.Header["X-Forwarded-Proto"] = []string{forwardedFor}, []string{host}, []string{scheme}
	if prefix := x.route.Path; x.route.StripPath && prefix != "" {
		out.URL.Path, out.URL.RawPath = cmp.Or(strings.TrimPrefix(out.URL.Path, prefix), "/"), strings.TrimPrefix(out.URL.RawPath, prefix)
		out.Header.Set("X-Forwarded-Prefix", prefix)
	}
}

// isForwardingHeader reports whether a header describes the client. CGI and PHP do not tell "_" from "-".
func isForwardingHeader(canonicalName string) bool {
	if canonicalName[0] != 'X' {
		return false
	}
	name := strings.ToLower(strings.ReplaceAll(canonicalName, "_", "-"))
	return strings.HasPrefix(name, "x-forwarded-") || name == "x-real-ip"
}

// answerFailure answers a request for which no program has sent an answer.
func answerFailure(w http.ResponseWriter, r *http.Request, err error) {
	switch {
	case r.Context().Err() != nil:
		w.WriteHeader(statusClientLeft)
	case errors.Is(err, ErrNoInstance):
		w.Header().Set("Retry-After", strconv.Itoa(retryAfterSeconds))
		http.Error(w, "This site is not available right now. Try again in a moment.", http.StatusServiceUnavailable)
	default:
		http.Error(w, "The site's program did not answer.", http.StatusBadGateway)
	}
}

const retryAfterSeconds = 5

// WriteHeader implements http.ResponseWriter.
func (x *exchange) WriteHeader(status int) {
	if status >= http.StatusOK {
		x.recordStatus(status)
		if _, isSet := x.Header()["Content-Type"]; !isSet {
			x.Header()["Content-Type"] = nil // or net/http would guess one
		}
		if x.server.retired.Load() {
			x.Header().Set("Connection", "close")
		}
	}
	x.ResponseWriter.WriteHeader(status)
}

// recordStatus counts the answer when it begins, so that a long download does not count as slow.
func (x *exchange) recordStatus(status int) {
	if x.status == 0 && x.route != nil {
		x.server.traffic.addAnswer(x.route, x.run, status, x.began)
	}
	x.status = status
}

// Write implements http.ResponseWriter.
func (x *exchange) Write(b []byte) (int, error) {
	n, err := x.ResponseWriter.Write(b)
	x.bytes += int64(n)
	return n, err
}

// Unwrap is for http.ResponseController.
func (x *exchange) Unwrap() http.ResponseWriter { return x.ResponseWriter }
