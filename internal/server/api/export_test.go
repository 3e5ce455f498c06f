package api

import (
	"context"
	"net"
	"net/http"

	"github.com/selfware/selfware/internal/wire/nodereport"
)

// RecordUsage adds a sample to the history, so that a test need not wait for the next one.
func (s *Server) RecordUsage(sample *nodereport.Sample) { s.monitoring.usageHistory.Record(sample) }

// AsLocalRoot returns a request that comes from root over the node's socket.
func AsLocalRoot(r *http.Request) *http.Request {
	ctx := context.WithValue(r.Context(), http.LocalAddrContextKey, &net.UnixAddr{Net: "unix"})
	return r.WithContext(context.WithValue(ctx, peerKey{}, func() (int, error) { return 0, nil }))
}
