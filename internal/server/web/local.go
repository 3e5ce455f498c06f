package web

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"time"

	"github.com/selfware/selfware/internal/server/peer"
)

// This file serves pages on the viewer's own machine: the pages of a cluster, fetched with the viewer's
// login, or the pages of a state without nodes.

type connKey struct{}

// ServeLocal serves pages on a loopback listener until ctx ends. The pages have the rights of this
// process, so it refuses other accounts and requests from other sites.
func ServeLocal(ctx context.Context, lis net.Listener, pages http.Handler) error {
	srv := &http.Server{
		ReadHeaderTimeout: 5 * time.Second, IdleTimeout: time.Minute,
		ConnContext: func(ctx context.Context, c net.Conn) context.Context { return context.WithValue(ctx, connKey{}, c) },
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if why := localRefusalReason(r); why != "" {
				if !ServeStatic(w, r) {
					Refuse(w, r, Refusal{Status: http.StatusForbidden, Headline: why})
				}
				return
			}
			pages.ServeHTTP(w, r)
		}),
	}
	defer context.AfterFunc(ctx, func() { _ = srv.Close() })()
	if err := srv.Serve(lis); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

func localRefusalReason(r *http.Request) (why string) {
	host := (&url.URL{Host: r.Host}).Hostname()
	uid, err := peer.UID(r.Context().Value(connKey{}).(net.Conn))
	passed := r.Header.Get("Forwarded")+r.Header.Get("X-Forwarded-For")+r.Header.Get("Via") != ""
	switch {
	case host != "localhost" && !net.ParseIP(host).IsLoopback():
		return "These pages are served as localhost only"
	case err != nil || uid != os.Getuid() || passed:
		return "These pages are only for the user account that serves them"
	case CrossSite(r):
		return "Requests from pages of other sites are not allowed"
	case !Wants(r):
		return "Only the dashboard is served here, at /ui/"
	}
	return ""
}

// For returns the pages as one viewer sees them.
func (d *Dashboard) For(who Viewer) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !ServeStatic(w, r) {
			d.Serve(w, r, who)
		}
	})
}

// Proxy returns a handler that serves the pages that ask fetches from a node.
func Proxy(ask func(*http.Request) (*http.Response, error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.RawQuery == staticVersion() && ServeStatic(w, r) { // a node of another version has its own
			return
		}
		if r.URL.Path == "/" {
			http.Redirect(w, r, Root, http.StatusSeeOther)
			return
		}
		r.Body = http.MaxBytesReader(w, r.Body, MaxForm)
		res, err := ask(r)
		if err != nil {
			Refuse(w, r, Refusal{Status: http.StatusBadGateway, Headline: "No node answers", Text: err.Error()})
			return
		}
		defer res.Body.Close()
		setHeaders(w.Header(), "text/plain", "no-store")
		for _, name := range []string{"Content-Type", "Content-Encoding", "Cache-Control", "Location", "Vary"} {
			if value := res.Header.Get(name); value != "" {
				w.Header().Set(name, value)
			}
		}
		w.WriteHeader(res.StatusCode)
		_, _ = io.Copy(flushingWriter{w}, res.Body) // if the node or the browser is gone, the page notices
	})
}

// flushingWriter flushes after each write.
type flushingWriter struct{ w http.ResponseWriter }

func (f flushingWriter) Write(p []byte) (int, error) {
	n, err := f.w.Write(p)
	return n, errors.Join(err, http.NewResponseController(f.w).Flush())
}
