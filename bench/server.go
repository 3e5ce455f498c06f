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

// This file has the program behind the port of the network rows. It greets each client with a stamp, and then
// does what the client's first byte asks for.

const (
	askEcho   = 'e' // send back what comes, this byte included
	askStream = 's' // send streamChunk bytes for each such byte
	askStamps = 't' // send a stamp every stampStep, and note those of the client

	echoSize    = 64
	streamChunk = 1 << 20
	stampStep   = 5 * time.Millisecond
)

// stamp tells which process speaks, and when.
type stamp struct {
	PID, Port      int64
	Listened, Sent time.Duration
}

func (s stamp) send(w io.Writer) error {
	s.Sent = now()
	return binary.Write(w, binary.NativeEndian, s)
}

func readStamp(r io.Reader) (s stamp, err error) {
	err = binary.Read(r, binary.NativeEndian, &s)
	return s, err
}

func (s stamp) addr() string { return fmt.Sprint("127.0.0.1:", s.Port) }

type serverConfig struct {
	Listen string
	// Heard is a file that gets the stamps of clients.
	Heard string
}

// chunk is not made before it is needed: it would start a garbage collection just when the first clients come.
var chunk = sync.OnceValue(func() []byte { return make([]byte, streamChunk) })

// runServer serves until SIGTERM, and then until its clients have left.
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
	if err := serveItself(ctx, plain); err != nil {
		return err
	}
	lis, err := plain.Listen(ctx, "tcp", cfg.Listen)
	if err != nil {
		return err
	}
	self := stamp{PID: int64(os.Getpid()), Port: int64(lis.Addr().(*net.TCPAddr).Port), Listened: now()}
	fmt.Println(int64(self.Listened), lis.Addr())
	context.AfterFunc(ctx, func() { lis.Close() })
	if err := acceptAll(lis, func(conn net.Conn) { serveClient(conn, self, heard) }); ctx.Err() == nil {
		return err
	}
	return nil
}

// serveItself serves one client on another port. The page faults of that take milliseconds, and belong to the
// server's start.
func serveItself(ctx context.Context, plain net.ListenConfig) error {
	lis, err := plain.Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	var serving sync.WaitGroup
	defer serving.Wait()
	defer lis.Close()
	serving.Go(func() { _ = acceptAll(lis, func(conn net.Conn) { serveClient(conn, stamp{}, io.Discard) }) })
	return visitAt(lis.Addr().String()).err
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

func serveClient(conn net.Conn, self stamp, heard io.Writer) {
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
			defer every(stampStep, func() { _ = self.send(conn) })()
			in := io.MultiReader(bytes.NewReader(buf[1:n]), conn)
			for s, err := readStamp(in); err == nil; s, err = readStamp(in) {
				_ = binary.Write(heard, binary.NativeEndian, s)
			}
			return
		}
	}
}

// every begins a call of do at each step, whether or not the last has ended, and makes up for those of the
// last 100 steps that it has missed. stop waits for all calls.
func every(step time.Duration, do func()) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var calls sync.WaitGroup
	calls.Go(func() {
		for next := now(); pause(ctx, next-now()) == nil; next = max(next+step, now()-100*step) {
			calls.Go(do)
		}
	})
	return func() { cancel(); calls.Wait() }
}
