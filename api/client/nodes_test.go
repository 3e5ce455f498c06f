package client

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/test/fakeapi"
)

// caOf returns a new CA, and its certificate in PEM.
func caOf(t *testing.T) (*keys.CA, []byte) {
	t.Helper()
	ca, err := keys.NewCA("test")
	if err != nil {
		t.Fatal(err)
	}
	return ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Certificate()})
}

// encrypted is like serveEncrypted, for a node of this release.
func encrypted(t *testing.T, ca *keys.CA, signed time.Time, h http.HandlerFunc) *httptest.Server {
	t.Helper()
	return serveEncrypted(t, ca, signed, fakeapi.Handler(h))
}

// serveEncrypted serves with a certificate that a CA signed at some time for another name.
func serveEncrypted(t *testing.T, ca *keys.CA, signed time.Time, h http.Handler) *httptest.Server {
	t.Helper()
	key, err := keys.NewNodeKey()
	if err != nil {
		t.Fatal(err)
	}
	cert, err := ca.ForAPI(key.Public(), []string{"another-name"}, nil, signed)
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewUnstartedServer(h)
	srv.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{cert, ca.Certificate()}, PrivateKey: key.Signer()}}}
	srv.StartTLS()
	t.Cleanup(srv.Close)
	return srv
}

func newClient(t *testing.T, cfg Config) *Client {
	t.Helper()
	c, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// TestOnlyTheOwnCA: a node of the cluster is accepted whatever name and dates its certificate has, and
// nobody else gets the credential.
func TestOnlyTheOwnCA(t *testing.T) {
	ca, text := caOf(t)
	other, _ := caOf(t)
	var got atomic.Int32
	h := func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") == "Bearer swc1-x" {
			got.Add(1)
		}
		io.WriteString(w, "{}")
	}
	for _, signed := range []time.Time{time.Unix(0, 0), time.Now(), time.Date(2600, 1, 1, 0, 0, 0, 0, time.UTC)} {
		srv := encrypted(t, ca, signed, h)
		if _, err := newClient(t, Config{API: srv.Listener.Addr().String(), CA: text, Credential: "swc1-x"}).Status(t.Context()); err != nil {
			t.Errorf("signed in %d: %v", signed.Year(), err)
		}
	}
	srv := encrypted(t, other, time.Now(), h)
	if _, err := newClient(t, Config{API: srv.URL, CA: text, Credential: "swc1-x"}).Status(t.Context()); err == nil || !strings.Contains(err.Error(), "another cluster") {
		t.Errorf("another cluster: %v", err)
	}
	if got.Load() != 3 {
		t.Errorf("%d servers got the credential, not 3", got.Load())
	}
}

// TestAfterNewKeys: who knows the former CA alone accepts nodes that show how the next one follows, and
// learns that one.
func TestAfterNewKeys(t *testing.T) {
	former, known := caOf(t)
	next, want := caOf(t)
	link, err := former.Follow(next)
	if err != nil {
		t.Fatal(err)
	}
	srv := encrypted(t, next, time.Now(), func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "{}") })
	srv.TLS.Certificates[0].Certificate = append(srv.TLS.Certificates[0].Certificate, link)
	for range 2 {
		var learned []byte
		if _, err := newClient(t, Config{API: srv.URL, CA: known, NewCA: func(ca []byte) { learned = ca }}).Status(t.Context()); err != nil {
			t.Fatal(err)
		}
		if is := bytes.Equal(known, want); is != (learned == nil) || !is && !bytes.Equal(learned, want) {
			t.Errorf("knew %s, learned %s", known, learned)
		}
		known = want
	}
}

// TestNextNode: if a node is gone, the next one is asked, and stays the one that is asked. A change that
// was sent is sent to nobody else.
func TestNextNode(t *testing.T) {
	var first, second atomic.Int32
	breaks := fakeapi.NewServer(func(http.ResponseWriter, *http.Request) { first.Add(1); panic(http.ErrAbortHandler) })
	defer breaks.Close()
	works := fakeapi.NewServer(func(w http.ResponseWriter, _ *http.Request) { second.Add(1); io.WriteString(w, "{}") })
	defer works.Close()
	gone, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	gone.Close()
	c := newClient(t, Config{API: gone.Addr().String(), Addresses: []string{breaks.URL, works.URL}})
	if _, err := c.Drain(t.Context(), "n1"); !Uncertain(err) || first.Load() != 1 || second.Load() != 0 {
		t.Errorf("a change that was not answered: %v; %d and %d requests", err, first.Load(), second.Load())
	}
	for range 3 {
		if _, err := c.Stale().Status(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if first.Load() != 2 || second.Load() != 3 {
		t.Errorf("%d and %d requests", first.Load(), second.Load())
	}
	c = newClient(t, Config{API: gone.Addr().String(), Addresses: []string{gone.Addr().String()}})
	if _, err := c.Drain(t.Context(), "n1"); err == nil || Uncertain(err) || strings.Count(err.Error(), "cannot reach the node at "+gone.Addr().String()) != 2 {
		t.Errorf("nobody is there: %v", err)
	}
}

// TestStreamGoesOnElsewhere: when the node of a stream is gone, another one continues after the last event.
func TestStreamGoesOnElsewhere(t *testing.T) {
	var first *httptest.Server
	first = fakeapi.NewServer(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, "id: 7\ndata: {\"index\":7}\n\n")
		http.NewResponseController(w).Flush()
		first.Listener.Close()
		panic(http.ErrAbortHandler)
	})
	defer first.Close()
	second := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("since") == "7" {
			io.WriteString(w, "id: 8\ndata: {\"index\":8}\n\n")
		}
	})
	defer second.Close()
	var got []uint64
	enough := errors.New("enough")
	err := newClient(t, Config{API: first.URL, Addresses: []string{second.URL}}).Follow(t.Context(), "", func(ev apitype.Event) error {
		if got = append(got, ev.Index); len(got) == 2 {
			return enough
		}
		return nil
	})
	if !errors.Is(err, enough) || !slices.Equal(got, []uint64{7, 8}) {
		t.Errorf("events %v, %v", got, err)
	}
}

// TestFrozenNode: one that accepts connections but does not encrypt them is passed over.
func TestFrozenNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, ca := caOf(t)
		c := newClient(t, Config{API: "10.0.0.1", Addresses: []string{"10.0.0.2"}, CA: ca})
		defer c.Close()
		var asked []string
		c.http.Transport.(*http.Transport).DialContext = func(_ context.Context, _, addr string) (net.Conn, error) {
			asked = append(asked, addr)
			here, there := net.Pipe()
			go io.Copy(io.Discard, there)
			return here, nil
		}
		began := time.Now()
		if _, err := c.Status(t.Context()); err == nil || time.Since(began) != 2*dialTimeout || strings.Join(asked, " ") != "10.0.0.1:7402 10.0.0.2:7402" {
			t.Errorf("%v after %v; asked %v", err, time.Since(began), asked)
		}
	})
}

// TestNothingInClear: no configuration sends a credential in clear to another machine.
func TestNothingInClear(t *testing.T) {
	_, ca := caOf(t)
	for want, cfg := range map[string]Config{
		"without encryption": {API: "10.0.0.1", Credential: "x"},
		"to http://10.0.0.1: write the address without http://":   {API: "http://10.0.0.1", CA: ca},
		"cannot send a credential to 10.0.0.2 without encryption": {API: "127.0.0.1", Addresses: []string{"10.0.0.2"}, Credential: "x"},
		"without the certificate":                                 {API: "https://10.0.0.1"},
		"not in PEM":                                              {API: "10.0.0.1", CA: []byte("x")},
		"cannot use the certificate":                              {API: "10.0.0.1", CA: bytes.Replace(ca, []byte("MII"), []byte("AAA"), 1)},
		"with a socket":                                           {Socket: "x", CA: ca},
		"without a main address":                                  {Socket: "x", Addresses: []string{"10.0.0.1"}},
	} {
		if _, err := New(cfg); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %q", cfg, err, want)
		}
	}
	newClient(t, Config{API: "localhost", Addresses: []string{"[::1]:80"}, Credential: "x"})
}
