package runner

import (
	"context"
	"io"
	"net"
	"strings"
	"testing"
)

// TestChecksSendProxyHeader: each kind of check sends the header to the ports that expect it, and only to them.
func TestChecksSendProxyHeader(t *testing.T) {
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer lis.Close()
	addr, port := lis.Addr().String(), lis.Addr().(*net.TCPAddr).Port
	for _, target := range []checkTarget{{tcp: addr}, {http: "http://" + addr}, {grpc: addr}} {
		for _, proxyPort := range []int{port, port + 1} {
			spec := specForChecks(&Spec{Readiness: new(Readiness), ProxyPorts: []int{proxyPort}})
			ctx, cancel := context.WithCancel(t.Context())
			done := make(chan struct{})
			go func() { defer close(done); new(Runner).newHealthCheck(nil, spec, target).Check(ctx) }()
			conn, err := lis.Accept()
			if err != nil {
				t.Fatal(err)
			}
			first, _ := io.ReadAll(io.LimitReader(conn, 12))
			cancel()
			<-done
			conn.Close()
			if strings.HasSuffix(string(first), "QUIT\n") != (proxyPort == port) {
				t.Errorf("%+v, header expected on port %d: the connection begins with %q", target, proxyPort, first)
			}
		}
	}
}
