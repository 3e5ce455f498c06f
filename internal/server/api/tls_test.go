package api_test

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"
	"time"
)

// certified returns a certificate for 127.0.0.1, and a client that trusts it.
func certified(t testing.TB) (*tls.Certificate, *http.Client) {
	t.Helper()
	srv := httptest.NewTLSServer(nil)
	t.Cleanup(srv.Close)
	pool := x509.NewCertPool()
	pool.AddCert(srv.Certificate())
	return &srv.TLS.Certificates[0], &http.Client{Transport: &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: pool}, ForceAttemptHTTP2: true, // as curl and browsers do
	}}
}

// TestOnePort: the same port serves clients that encrypt and clients that do not, and each request tells
// which it is.
func TestOnePort(t *testing.T) {
	cert, client := certified(t)
	defer client.CloseIdleConnections()
	m := newWorld(t, 1, func(c *setup) { c.Certificate = func() *tls.Certificate { return cert } }).nodes[0]
	for range 2 {
		for _, scheme := range []string{"http", "https"} {
			res, err := client.Get(scheme + "://" + m.addr + "/v1/status")
			if err != nil {
				t.Fatalf("%s: %v", scheme, err)
			}
			if text := read(t, res); res.StatusCode != 200 || !strings.Contains(text, `"name":"n1"`) || (res.TLS != nil) != (scheme == "https") {
				t.Errorf("%s: %s %s", scheme, res.Status, text)
			}
		}
	}
}

// TestNoCertificateYet: who encrypts is refused, and all others are served.
func TestNoCertificateYet(t *testing.T) {
	_, client := certified(t)
	m := newWorld(t, 1).nodes[0]
	if res, err := client.Get("https://" + m.addr + "/v1/status"); err == nil {
		t.Errorf("encrypted: %s", res.Status)
	}
	if res := get(t, "GET", "http://"+m.addr+"/v1/status", ""); res.StatusCode != 200 {
		t.Errorf("in clear: %s", res.Status)
	}
}

// TestHalfAHandshake: who says nothing, or only begins to encrypt, is left after the same 5 s.
func TestHalfAHandshake(t *testing.T) {
	cert, _ := certified(t)
	for _, said := range []string{"", "\x16", "\x16\x03\x01\x00\x05", "G", "PRO", "PROXY TCP4 1", "PROXY UNKNOWN\r\n"} {
		inBubble(t, func(t *testing.T, _ *world, p *pipes) {
			here, there := net.Pipe()
			p.conns <- there
			began := time.Now()
			if _, err := io.WriteString(here, said); err != nil {
				t.Fatal(err)
			}
			io.Copy(io.Discard, here)
			if took := time.Since(began); took != 5*time.Second {
				t.Errorf("left after %v when it had said %q", took, said)
			}
		}, func(c *setup) { c.Certificate = func() *tls.Certificate { return cert } })
	}
}

// TestInventedNames in the hellos of clients get the same certificate, and leave nothing behind.
func TestInventedNames(t *testing.T) {
	cert, _ := certified(t)
	m := newWorld(t, 1, func(c *setup) { c.Certificate = func() *tls.Certificate { return cert } }).nodes[0]
	const names, size = 400, 10_000
	heap := func() int {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int(stats.HeapAlloc)
	}
	before := heap()
	for i := range names {
		conn := must(tls.Dial("tcp", m.addr, &tls.Config{ServerName: fmt.Sprintf("n%0*d", size, i), InsecureSkipVerify: true}))(t)
		shown := conn.ConnectionState().PeerCertificates[0].Raw
		if conn.Close(); !bytes.Equal(shown, cert.Certificate[0]) {
			t.Fatalf("name %d gets another certificate", i)
		}
	}
	if more := heap() - before; more > names*size/2 {
		t.Errorf("%d bytes stay", more)
	}
}
