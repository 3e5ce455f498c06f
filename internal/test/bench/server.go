package bench

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

// This file has the server that the network rows connect to. It greets each client with a stamp, and
// then does what the client's first byte requests.

const (
	askEcho   = 'e' // send back all received bytes, including this one
	askStream = 's' // send streamChunk bytes for each such byte
	askStamps = 't' // send a stamp every stampInterval, and record the client's stamps

	echoSize      = 64
	streamChunk   = 1 << 20
	stampInterval = 5 * time.Millisecond
)

// stamp identifies a server process and says when a message was sent.
type stamp struct {
	PID, Port      int64
	Listened, Sent time.Duration
}

func (s stamp) send(w io.Writer) error {
	s.Sent = monotonicNow()
	return binary.Write(w, binary.NativeEndian, s)
}

func readStamp(r io.Reader) (s stamp, err error) {
	err = binary.Read(r, binary.NativeEndian, &s)
	return s, err
}

func (s stamp) addr() string { return fmt.Sprint("127.0.0.1:", s.Port) }

type serverConfig struct {
	Listen string
	// Heard is the file to which the server appends the stamps that it receives from clients.
	Heard string
}

// chunk is allocated on first use. Allocating it at startup would trigger a garbage collection just when
// the first clients connect.
var chunk = sync.OnceValue(func() []byte { return make([]byte, streamChunk) })

// runServer accepts clients until SIGTERM, and then serves the open connections until they are closed.
func runServer(cfg serverConfig) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	heard, err := os.OpenFile(cfg.Heard, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer heard.Close()
	plain := net.ListenConfig{KeepAlive: -1}
	plain.SetMultipathTCP(false)
	if err := warmUpServer(ctx, plain); err != nil {
		return err
	}
	lis, err := plain.Listen(ctx, "tcp", cfg.Listen)
	if err != nil {
		return err
	}
	self := stamp{PID: int64(os.Getpid()), Port: int64(lis.Addr().(*net.TCPAddr).Port), Listened: monotonicNow()}
	fmt.Println(int64(self.Listened), lis.Addr())
	context.AfterFunc(ctx, func() { lis.Close() })
	if err := acceptAll(lis, func(conn net.Conn) { serveClient(conn, self, heard) }); ctx.Err() == nil {
		return err
	}
	return nil
}

// warmUpServer serves one client on another port. The first connection causes page faults that take
// milliseconds, and these should count as part of the server's start.
func warmUpServer(ctx context.Context, plain net.ListenConfig) error {
	lis, err := plain.Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	var serving sync.WaitGroup
	defer serving.Wait()
	defer lis.Close()
	serving.Go(func() { _ = acceptAll(lis, func(conn net.Conn) { serveClient(conn, stamp{}, io.Discard) }) })
	return visitServer(lis.Addr().String()).err
}

func acceptAll(lis net.Listener, serve func(net.Conn)) error {
	var clients sync.WaitGroup
	defer clients.Wait()
	for {
		conn, err := lis.Accept()
		if err != nil {
			return err
		}
		clients.Go(func() {
			defer conn.Close()
			serve(conn)
		})
	}
}

func serveClient(conn net.Conn, self stamp, stampLog io.Writer) {
	buf := make([]byte, echoSize)
	for err := self.send(conn); err == nil; {
		var n int
		if n, err = conn.Read(buf); err != nil {
			return
		}
		switch buf[0] {
		case askEcho:
			_, err = conn.Write(buf[:n])
		case askStream:
			for ; n > 0 && err == nil; n-- {
				_, err = conn.Write(chunk())
			}
		case askStamps:
			defer callEvery(stampInterval, func() { _ = self.send(conn) })()
			in := io.MultiReader(bytes.NewReader(buf[1:n]), conn)
			for s, err := readStamp(in); err == nil; s, err = readStamp(in) {
				_ = binary.Write(stampLog, binary.NativeEndian, s)
			}
			return
		}
	}
}

// callEvery calls do in a new goroutine once per interval, whether or not the previous call has
// returned. If it falls behind, it catches up on at most 100 missed calls. stop waits for all calls.
func callEvery(interval time.Duration, do func()) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var calls sync.WaitGroup
	calls.Go(func() {
		for next := monotonicNow(); sleepOrCancel(ctx, next-monotonicNow()) == nil; next = max(next+interval, monotonicNow()-100*interval) {
			calls.Go(do)
		}
	})
	return func() { cancel(); calls.Wait() }
}
