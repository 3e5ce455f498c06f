package netconn

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"syscall"
	"testing"
	"time"
)

// connectedPair returns both ends of a connection on loopback.
func connectedPair(t *testing.T) (near, far *net.TCPConn) {
	t.Helper()
	lis, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer lis.Close()
	if near, err = net.DialTCP("tcp", nil, lis.Addr().(*net.TCPAddr)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { near.Close() })
	if far, err = lis.AcceptTCP(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { far.Close() })
	return near, far
}

func TestRawConnCarriesMoreThanTheSocketHolds(t *testing.T) {
	near, far := connectedPair(t)
	sent := make([]byte, 8<<20)
	rand.NewChaCha8([32]byte{}).Read(sent)
	var writer sync.WaitGroup
	defer writer.Wait()
	writer.Go(func() {
		defer near.Close()
		if n, err := NewRawConn(near).Write(sent); n != len(sent) || err != nil {
			t.Errorf("wrote %d of %d bytes: %v", n, len(sent), err)
		}
	})
	if got, err := io.ReadAll(NewRawConn(far)); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("read %d bytes that differ from the %d sent: %v", len(got), len(sent), err)
	}
}

func TestRawConnFailsLikeAnOrdinaryConn(t *testing.T) {
	for name, c := range map[string]struct {
		breakConn         func(near, far *net.TCPConn)
		readErr, writeErr error
	}{
		"deadline": {func(near, _ *net.TCPConn) { near.SetDeadline(time.Unix(1, 0)) }, os.ErrDeadlineExceeded, os.ErrDeadlineExceeded},
		"closed":   {func(near, _ *net.TCPConn) { near.Close() }, net.ErrClosed, net.ErrClosed},
		"reset":    {func(_, far *net.TCPConn) { far.SetLinger(0); far.Close() }, syscall.ECONNRESET, syscall.EPIPE},
	} {
		t.Run(name, func(t *testing.T) {
			near, far := connectedPair(t)
			raw := NewRawConn(near)
			c.breakConn(near, far)
			check := func(op string, call func([]byte) (int, error), want error) {
				n, err := call(make([]byte, 1))
				if failed, isOpError := err.(*net.OpError); n != 0 || !isOpError || failed.Op != op || !errors.Is(err, want) {
					t.Errorf("%s returned %d and %#v, want a net.OpError with %q", op, n, err, want)
				}
			}
			check("read", raw.Read, c.readErr)
			check("write", raw.Write, c.writeErr)
		})
	}
}

func TestRawConnDoesNotAllocate(t *testing.T) {
	near, far := connectedPair(t)
	from, to, b := NewRawConn(near), NewRawConn(far), make([]byte, 1)
	if n := testing.AllocsPerRun(100, func() { from.Write(b); to.Read(b) }); n > 0 {
		t.Errorf("a write and a read allocate %v times", n)
	}
}

func TestWithRawCallsBypassesNoLayer(t *testing.T) {
	near, _ := connectedPair(t)
	if raw := WithRawCalls(near); raw == net.Conn(near) || Innermost(raw) != net.Conn(near) {
		t.Errorf("a socket became %T, with %T below it", raw, Innermost(raw))
	}
	layer := struct{ *net.TCPConn }{near}
	if got := WithRawCalls(layer); got != net.Conn(layer) {
		t.Errorf("a type that embeds a socket became %T", got)
	}
}
