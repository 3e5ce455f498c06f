package relay

import (
	"bytes"
	"context"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/relay/proxy"
)

// recorded is a connection from which some bytes come.
type recorded struct {
	net.Conn
	in *bytes.Reader
}

func (r recorded) Read(p []byte) (int, error) { return r.in.Read(p) }
func (recorded) Write(p []byte) (int, error)  { return len(p), nil }
func (recorded) Close() error                 { return nil }

// FuzzTunnel: only its own frame ends a stream in order.
func FuzzTunnel(f *testing.F) {
	for _, next := range []frame{{frameEOF, 0, 1}, {frameEOF, 0, 2}, {frameData, 1, 1}, {frameData, 1<<24 - 1, 1}, {frameQuestion, 0, 1}, {kind: frameGoAway}} {
		f.Add(next.appendTo(frame{frameQuestion, 0, 1}.appendTo(nil)))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var opened []*channel
		newTunnel(t.Context(), recorded{in: bytes.NewReader(data)}, new(atomic.Int64), func(c *channel) { opened = append(opened, c) }).run()
		for _, c := range opened {
			if _, err := readAll(c, func() {}); err == io.EOF && !bytes.Contains(data, frame{frameEOF, 0, c.id}.appendTo(nil)) {
				t.Error("it has ended in order")
			}
		}
	})
}

func TestLimitsOfConnectionsAndSenders(t *testing.T) {
	var now time.Duration
	r := &relay{cfg: Config{Clock: func() time.Duration { return now }}, busy: MaxConnections}
	f := &frontend{address: &address{Wanted: true}, udpClients: make(map[string]*udpClient)}
	for port := range MaxSenders + 1 {
		now++
		r.onDatagram(f, &net.UDPAddr{Port: port}, []byte("x"))
	}
	if len(f.udpClients) != MaxSenders || f.udpClients[":0"] != nil || f.udpClients[":1"].ctx.Err() == nil || r.busy != MaxConnections {
		t.Fatalf("%d senders, %d connections", len(f.udpClients), r.busy)
	}
	datagram := make([]byte, 32<<10-datagramOverhead)
	for _, s := range f.udpClients {
		s.ctx, s.cancel = context.WithCancel(t.Context())
		for range 40 {
			s.enqueueDatagram(datagram)
		}
		if s.queued > maxQueued {
			t.Fatal(s.queued)
		}
	}
	if f.dropIdleUDPClients(now + SenderIdle - 1); r.queued.Load() != maxQueuedInAll {
		t.Fatal(r.queued.Load())
	}
	if f.dropIdleUDPClients(now + SenderIdle); r.queued.Load() != 0 || len(f.udpClients) != 0 {
		t.Fatal(r.queued.Load(), len(f.udpClients))
	}
}

func TestForwardedRequestsLeaveRoomForOtherPorts(t *testing.T) {
	hung := &run{entered: make(map[*flow]time.Time)}
	for range manyRequests {
		hung.entered[new(flow)] = time.Time{}
	}
	r := &relay{runs: map[string]*run{"slow/web": hung, "shop/web": new(run)}, sites: siteService{proxy: proxy.New(nil, "")}}
	defer r.sites.proxy.Close()
	for busy, want := range map[int][2]bool{crowdedConnections: {true, true}, maxForwardedConnections: {false, true}, maxForwardedConnections + 1: {false, false}} {
		r.busy = busy
		if got := [2]bool{r.admitForwardedRequest(question{Path: "slow/web"}), r.admitForwardedRequest(question{Path: "shop/web"})}; got != want {
			t.Errorf("with %d connections, the hung site and the other are admitted: %v", busy, got)
		}
	}
}
