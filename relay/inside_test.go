package relay

import (
	"bytes"
	"context"
	"io"
	"net"
	"testing"
	"time"

	"github.com/selfware/selfware/link"
)

// recorded is a connection from which some bytes come.
type recorded struct {
	net.Conn
	in *bytes.Reader
}

func (r recorded) Read(p []byte) (int, error) { return r.in.Read(p) }
func (recorded) Close() error                 { return nil }

// FuzzTunnel: only its own frame ends a stream in order.
func FuzzTunnel(f *testing.F) {
	for _, rest := range []string{"", "\x03\x00\x00\x00", "\x02\x00\x00\x01", "\x02\xff\xff\xff", "\x02\x00\x00\x01x\x04\x00\x00\x00"} {
		f.Add([]byte("\x01\x00\x00\x02{}" + rest))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		in := bytes.NewReader(data)
		tunnel := newTunnel(t.Context(), recorded{in: in}, nil)
		err := tunnel.receive(new(question))
		for err == nil {
			_, err = tunnel.read()
		}
		if err == io.EOF && !bytes.HasSuffix(data[:len(data)-in.Len()], []byte{frameEOF, 0, 0, 0}) {
			t.Error("it has ended in order")
		}
	})
}

func TestLimitsOfConnectionsAndSenders(t *testing.T) {
	var now time.Duration
	r := &relay{cfg: Config{Clock: func() time.Duration { return now }}, busy: MaxConnections}
	f := &frontend{address: &address{Address: link.Address{Wanted: true}}, senders: make(map[string]*sender)}
	for port := range MaxSenders + 1 {
		now++
		r.onDatagram(f, &net.UDPAddr{Port: port}, []byte("x"))
	}
	if len(f.senders) != MaxSenders || f.senders[":0"] != nil || f.senders[":1"].ctx.Err() == nil || r.busy != MaxConnections {
		t.Fatalf("%d senders, %d connections", len(f.senders), r.busy)
	}
	datagram := make([]byte, 32<<10-perDatagram)
	for _, s := range f.senders {
		s.ctx, s.cancel = context.WithCancel(t.Context())
		for range 40 {
			s.put(datagram)
		}
		if s.queued > maxQueued {
			t.Fatal(s.queued)
		}
	}
	if f.forgetIdle(now + SenderIdle - 1); r.queued.Load() != maxQueuedInAll {
		t.Fatal(r.queued.Load())
	}
	if f.forgetIdle(now + SenderIdle); r.queued.Load() != 0 || len(f.senders) != 0 {
		t.Fatal(r.queued.Load(), len(f.senders))
	}
}
