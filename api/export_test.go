package api

import (
	"context"
	"net/http"

	"github.com/selfware/selfware/usage"
)

// RecordUsage adds a sample to the history, so that a test need not wait for the next one.
func (s *Server) RecordUsage(sample *usage.Sample) { s.usageHistory.Record(sample) }

// AsLocalRoot returns a request that comes from root on the node's machine.
func AsLocalRoot(r *http.Request) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), peerKey{}, func() (int, error) { return 0, nil }))
}
