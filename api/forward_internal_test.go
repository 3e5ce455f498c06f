package api

import (
	"context"
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

// TestSpareConnectionIsClosed: a dial that outlives its request must not leave an unused connection at the
// other node.
func TestSpareConnectionIsClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		connected := make(chan struct{})
		transport := newNodeTransport(func(context.Context, string, string) (net.Conn, error) {
			<-connected
			return near, nil
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://node/v1/status", nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := transport.RoundTrip(r); err == nil {
			t.Fatal("the request succeeded without a connection")
		}
		close(connected)
		began := time.Now()
		if _, err := far.Read(make([]byte, 1)); err != io.EOF || time.Since(began) > spareLifetime {
			t.Errorf("the spare connection ended after %v with %v", time.Since(began), err)
		}
	})
}
