package bench

import (
	"bytes"
	"cmp"
	"io"
	"net"
	"sync"
	"time"
)

// This file has the clients of the server in server.go.

// clientTimeout limits how long a connection may last.
const clientTimeout = 20 * time.Second

// dialAndReadGreeting connects to the server and waits for its first stamp.
func dialAndReadGreeting(addr string) (net.Conn, stamp, error) {
	conn, err := (&net.Dialer{KeepAlive: -1, Timeout: clientTimeout}).Dial("tcp", addr)
	if err != nil {
		return nil, stamp{}, err
	}
	_ = conn.SetDeadline(time.Now().Add(clientTimeout))
	s, err := readStamp(conn)
	if err != nil {
		conn.Close()
	}
	return conn, s, err
}

func echoOnce(conn net.Conn) error {
	buf := bytes.Repeat([]byte{askEcho}, echoSize)
	if _, err := conn.Write(buf); err != nil {
		return err
	}
	_, err := io.ReadFull(conn, buf)
	return err
}

// visit is the result of a short connection: the greeting, one request and its answer.
type visit struct {
	began, served time.Duration
	server        stamp
	err           error
}

func visitServer(addr string) visit {
	began := monotonicNow()
	conn, s, err := dialAndReadGreeting(addr)
	v := visit{began: began, served: monotonicNow(), server: s, err: err}
	if err == nil {
		v.err = cmp.Or(echoOnce(conn), conn.Close())
	}
	return v
}

// withConns opens n connections, sends one request on each, and keeps them open while use runs.
func withConns(addr string, n int, use func([]net.Conn) error) error {
	var conns []net.Conn
	for range n {
		conn, _, err := dialAndReadGreeting(addr)
		if err != nil {
			return err
		}
		defer conn.Close()
		if err := echoOnce(conn); err != nil {
			return err
		}
		conns = append(conns, conn)
	}
	return use(conns)
}

// downloadChunks requests the given number of chunks from the server and reads them into buf.
func downloadChunks(conn net.Conn, chunks int, buf []byte) error {
	_, err := conn.Write(bytes.Repeat([]byte{askStream}, chunks))
	for left, n := chunks*streamChunk, 0; left > 0 && err == nil; left -= n {
		n, err = conn.Read(buf)
	}
	return err
}

// timeConcurrently makes n calls of do at once, and returns the time until all have returned.
func timeConcurrently(n int, do func(i int) error) (time.Duration, error) {
	var calls sync.WaitGroup
	errs, began := make([]error, n), monotonicNow()
	for i := range n {
		calls.Go(func() { errs[i] = do(i) })
	}
	calls.Wait()
	return monotonicNow() - began, cmp.Or(errs...)
}

// collectEvery is like callEvery, but stop returns the results of all calls.
func collectEvery[T any](interval time.Duration, do func() T) (stop func() []T) {
	var mu sync.Mutex
	var all []T
	end := callEvery(interval, func() {
		one := do()
		mu.Lock()
		defer mu.Unlock()
		all = append(all, one)
	})
	return func() []T { end(); return all }
}
