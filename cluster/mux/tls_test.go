package mux

import (
	"bytes"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
)

// wire is a proxy between two nodes: it records what passes, and may refuse TLS.
type wire struct {
	net.Listener
	to string

	mu    sync.Mutex
	seen  bytes.Buffer
	noTLS atomic.Bool
}

// tlsRecord is the first byte of a TLS connection.
const tlsRecord = 0x16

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
	if _, err := io.ReadFull(near, first); err != nil || w.noTLS.Load() && first[0] == tlsRecord {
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

// TestNothingIsReadable: between two nodes that encrypt, not even their names are.
func TestNothingIsReadable(t *testing.T) {
	for name, newTLS := range map[string]func() *TLS{"TLS": func() *TLS { return new(TLS) }, "clear": func() *TLS { return nil }} {
		t.Run(name, func(t *testing.T) {
			dials, listens := newTLS(), newTLS()
			m := startMux(t, Config{Listener: listenTCP(t), Self: ident("server"), TLS: listens})
			l := m.Listener(Session)
			w := newWire(t, l.Addr().String())
			d := &Dialer{Self: ident("client"), TLS: dials}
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
			for _, word := range []string{"client", "server", "hello"} {
				if got, want := w.has(word), dials == nil; got != want {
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
	w.noTLS.Store(true)
	d := &Dialer{Self: ident("client"), TLS: new(TLS)}
	if _, err := d.DialPurpose(t.Context(), w.Addr().String(), Session); !errors.Is(err, ErrHungUp) {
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

// TestOnlyOneSideEncrypts: there is no connection, even in a cluster without keys.
func TestOnlyOneSideEncrypts(t *testing.T) {
	for _, tt := range []struct{ dials, listens *TLS }{{new(TLS), nil}, {nil, new(TLS)}} {
		m := startMux(t, Config{Listener: listenTCP(t), Self: ident("server"), TLS: tt.listens})
		d := &Dialer{Self: ident("client"), TLS: tt.dials}
		if _, err := d.DialPurpose(t.Context(), m.Listener(Raft).Addr().String(), Raft); !errors.Is(err, ErrHungUp) {
			t.Errorf("got %v", err)
		}
	}
}

// BenchmarkHandshake has both sides in one process.
func BenchmarkHandshake(b *testing.B) {
	k := newKeyed(b, "server", "client")
	for name, ends := range map[string][2]*TLS{
		"TLS": {new(TLS), new(TLS)}, "keys": {k.tls(k.state["server"].key, "server"), k.tls(k.state["client"].key, "client")},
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
