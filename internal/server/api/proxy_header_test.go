package api_test

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"testing"
)

func TestProxyHeaderIsSkippedAndGivesNoRights(t *testing.T) {
	cert, client := certified(t)
	_, relay := withRelay(t)
	m := closedWorld(t, 1, relay, func(c *setup) { c.Certificate = func() *tls.Certificate { return cert } }).nodes[0]
	for header, wantForStatus := range map[string]int{
		"": http.StatusOK, // the test has the node's own account
		"PROXY TCP4 127.0.0.1 127.0.0.1 40000 7402\r\n": http.StatusUnauthorized,
		"PROXY UNKNOWN\r\n":                             http.StatusUnauthorized,
		"\r\n\r\n\x00\r\nQUIT\n\x20\x00\x00\x00":        http.StatusUnauthorized,
	} {
		transport := client.Transport.(*http.Transport).Clone()
		defer transport.CloseIdleConnections()
		transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, network, address)
			if err == nil {
				_, err = io.WriteString(conn, header)
			}
			return conn, err
		}
		balancer := &http.Client{Transport: transport}
		for _, scheme := range []string{"http://", "https://"} {
			for path, want := range map[string]int{"/v1/ports/shop/web/health": http.StatusOK, "/v1/status": wantForStatus} {
				res := must(balancer.Get(scheme + m.addr + path))(t)
				if text := read(t, res); res.StatusCode != want {
					t.Errorf("%s after %q: got %s %s, want %d", res.Request.URL, header, res.Status, text, want)
				}
			}
		}
	}
}
