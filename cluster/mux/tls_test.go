package mux

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"testing"
)

// wire is a proxy between two nodes: it records what passes, and may refuse TLS.
type wire struct {
	net.Listener
	to string

	mu    sync.Mutex
	seen  bytes.Buffer
	noTLS bool
}

func newWire(t *testing.T, to string) *wire {
	w := &wire{Listener: listenTCP(t), to: to}
	t.Cleanup(func() { w.Close() })
	go func() {
		for {
			c, err := w.Accept()
			if err != nil {
				return
			}
			go w.pass(c)
		}
	}()
	return w
}

func (w *wire) pass(near net.Conn) {
	defer near.Close()
	first := make([]byte, 1)
	if _, err := io.ReadFull(near, first); err != nil || w.noTLS && first[0] == tlsRecord {
		return
	}
	far, err := net.Dial("tcp", w.to)
	if err != nil {
		return
	}
	defer far.Close()
	far.Write(first)
	go func() {
		io.Copy(io.MultiWriter(far, w), near)
		far.Close()
	}()
	io.Copy(io.MultiWriter(near, w), far)
}

func (w *wire) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.seen.Write(p)
}

func (w *wire) has(word string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return bytes.Contains(w.seen.Bytes(), []byte(word))
}

// TestNothingIsReadable: between two nodes that can encrypt, not even their names are.
func TestNothingIsReadable(t *testing.T) {
	for _, old := range []string{"", "dialer", "port", "both"} {
		t.Run(fmt.Sprintf("old %q", old), func(t *testing.T) {
			dials, listens := new(TLS), new(TLS)
			if old == "dialer" || old == "both" {
				dials = nil
			}
			if old == "port" || old == "both" {
				listens = nil
			}
			m := startMux(t, Config{Listener: listenTCP(t), Self: ident("server"), TLS: listens})
			l := m.Listener(Session)
			w := newWire(t, l.Addr().String())
			d := &Dialer{Self: ident("client"), TLS: dials}
			for range 2 { // the second time the dialer knows what is there
				near, err := d.DialNode(t.Context(), "server", w.Addr().String(), Session)
				if err != nil {
					t.Fatal(err)
				}
				far, err := l.Accept()
				if err != nil {
					t.Fatal(err)
				}
				checkEcho(t, near, far)
				near.Close()
				far.Close()
			}
			for _, word := range []string{"client", "server", "hello"} {
				if got, want := w.has(word), old != ""; got != want {
					t.Errorf("%q is readable: %v, want %v", word, got, want)
				}
			}
		})
	}
}

// TestNoWayBackToClear: who keeps two nodes from encrypting gets no connection instead.
func TestNoWayBackToClear(t *testing.T) {
	m := startMux(t, Config{Listener: listenTCP(t), Self: ident("server"), TLS: new(TLS)})
	w := newWire(t, m.Listener(Session).Addr().String())
	w.noTLS = true
	d := &Dialer{Self: ident("client"), TLS: new(TLS)}
	if _, err := d.DialPurpose(t.Context(), w.Addr().String(), Session); !errors.Is(err, errNoTLS) {
		t.Errorf("got %v", err)
	}
	if got := m.Stats(); got.Accepted != 0 {
		t.Errorf("stats %+v", got)
	}
}

// TestSomebodyInTheMiddle has TLS with either side, and gets no further than a stranger.
func TestSomebodyInTheMiddle(t *testing.T) {
	m := startMux(t, Config{Listener: listenTCP(t), Self: ident("server"), TLS: new(TLS)})
	to := m.Listener(Session).Addr().String()
	l := listenTCP(t)
	defer l.Close()
	own, err := new(TLS).config()
	if err != nil {
		t.Fatal(err)
	}
	go func() {
		near, err := l.Accept()
		if err != nil {
			return
		}
		near = tls.Server(near, own)
		defer near.Close()
		far, err := tls.Dial("tcp", to, &tls.Config{InsecureSkipVerify: true, NextProtos: []string{tlsPurpose}})
		if err != nil {
			return
		}
		defer far.Close()
		go io.Copy(far, near)
		io.Copy(near, far)
	}()
	d := &Dialer{Self: ident("client"), TLS: new(TLS)}
	if _, err := d.DialPurpose(t.Context(), l.Addr().String(), Session); !errors.Is(err, ErrWrongKey) {
		t.Errorf("got %v", err)
	}
}

// TestNodeIsUpgraded: a dialer that has met an old node at an address encrypts as soon as a new one
// is there, and the other way round.
func TestNodeIsUpgraded(t *testing.T) {
	old := startMux(t, Config{Listener: listenTCP(t), Self: ident("server")}).Listener(Raft)
	upgraded := startMux(t, Config{Listener: listenTCP(t), Self: ident("server"), TLS: new(TLS)}).Listener(Raft)
	at := old
	d := &Dialer{Self: ident("client"), TLS: new(TLS), Dial: func(ctx context.Context, _ string) (net.Conn, error) {
		return dialTCP(ctx, at.Addr().String())
	}}
	for _, l := range []net.Listener{old, upgraded, upgraded, old} {
		at = l
		c, err := d.DialPurpose(t.Context(), "x", Raft)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		if _, ok := c.(*Conn).Conn.(*tls.Conn); ok != (l == upgraded) {
			t.Errorf("encrypted: %v", ok)
		}
	}
}

// TestBeforeCertificates: a version that encrypts and shows no certificate, nor asks for one, goes on.
func TestBeforeCertificates(t *testing.T) {
	for _, old := range []string{"dialer", "port"} {
		dials, listens := new(TLS), new(TLS)
		before := made(newTLSConfig(Keys{}))
		before.ClientAuth = tls.NoClientCert
		if old == "dialer" {
			before.Certificates, dials.cfg = nil, before
		} else {
			listens.cfg = before
		}
		m := startMux(t, Config{Listener: listenTCP(t), Self: ident("server"), TLS: listens})
		near := made((&Dialer{Self: ident("client"), TLS: dials}).DialPurpose(t.Context(), m.Listener(Raft).Addr().String(), Raft))
		far := made(m.Listener(Raft).Accept())
		if c := far.(*Conn); c.Key() != nil || !c.ByToken() {
			t.Errorf("old %s: %d bytes of key", old, len(c.Key()))
		}
		checkEcho(t, near, far)
	}
}

// TestClearAddressesAreBounded: what was learned about addresses does not grow for ever.
func TestClearAddressesAreBounded(t *testing.T) {
	crypt := new(TLS)
	for i := range 3 * maxPlaintextAddrs {
		crypt.setPlaintext(fmt.Sprint(i), true)
	}
	if n := len(crypt.plaintextAddrs); n > maxPlaintextAddrs || !crypt.usesPlaintext(fmt.Sprint(3*maxPlaintextAddrs-1)) {
		t.Errorf("%d addresses", n)
	}
}

// BenchmarkHandshake has both sides in one process.
func BenchmarkHandshake(b *testing.B) {
	k := newKeyed(b, "server", "client")
	for name, ends := range map[string][2]*TLS{
		"clear": {}, "TLS": {new(TLS), new(TLS)}, "keys": {k.tls(k.state["server"].key, "server"), k.tls(k.state["client"].key, "client")},
	} {
		b.Run(name, func(b *testing.B) {
			lis := listenTCP(b)
			m, err := New(Config{Listener: lis, Self: ident("server"), TLS: ends[0]})
			if err != nil {
				b.Fatal(err)
			}
			l := m.Listener(Raft)
			go m.Run(b.Context())
			d := &Dialer{Self: ident("client"), TLS: ends[1]}
			for b.Loop() {
				near, err := d.DialPurpose(b.Context(), lis.Addr().String(), Raft)
				if err != nil {
					b.Fatal(err)
				}
				far, err := l.Accept()
				if err != nil {
					b.Fatal(err)
				}
				near.Close()
				far.Close()
			}
		})
	}
}
