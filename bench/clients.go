package bench

import (
	"bytes"
	"cmp"
	"io"
	"net"
	"sync"
	"time"
)

// This file has the clients of server.go.

// clientTime bounds the life of a connection.
const clientTime = 20 * time.Second

// greeted connects, and waits for the server's first bytes.
func greeted(addr string) (net.Conn, stamp, error) {
	conn, err := (&net.Dialer{KeepAlive: -1, Timeout: clientTime}).Dial("tcp", addr)
	if err != nil {
		return nil, stamp{}, err
	}
	_ = conn.SetDeadline(time.Now().Add(clientTime))
	s, err := readStamp(conn)
	if err != nil {
		conn.Close()
	}
	return conn, s, err
}

func echo(conn net.Conn) error {
	buf := bytes.Repeat([]byte{askEcho}, echoSize)
	if _, err := conn.Write(buf); err != nil {
		return err
	}
	_, err := io.ReadFull(conn, buf)
	return err
}

// visit is a short connection: the greeting, and one request with its answer.
type visit struct {
	began, served time.Duration
	by            stamp
	err           error
}

func visitAt(addr string) visit {
	began := now()
	conn, s, err := greeted(addr)
	v := visit{began: began, served: now(), by: s, err: err}
	if err == nil {
		v.err = cmp.Or(echo(conn), conn.Close())
	}
	return v
}

// withConns has n connections open during use. Each has carried a request.
func withConns(addr string, n int, use func([]net.Conn) error) error {
	var conns []net.Conn
	for range n {
		conn, _, err := greeted(addr)
		if err != nil {
			return err
		}
		defer conn.Close()
		if err := echo(conn); err != nil {
			return err
		}
		conns = append(conns, conn)
	}
	return use(conns)
}

// download reads so many chunks.
func download(conn net.Conn, chunks int, buf []byte) error {
	_, err := conn.Write(bytes.Repeat([]byte{askStream}, chunks))
	for left, n := chunks*streamChunk, 0; left > 0 && err == nil; left -= n {
		n, err = conn.Read(buf)
	}
	return err
}

// together makes n calls at once, and returns how long they took.
func together(n int, do func(i int) error) (time.Duration, error) {
	var calls sync.WaitGroup
	errs, began := make([]error, n), now()
	for i := range n {
		calls.Go(func() { errs[i] = do(i) })
	}
	calls.Wait()
	return now() - began, cmp.Or(errs...)
}

// gather is every for calls with a result.
func gather[T any](step time.Duration, do func() T) (stop func() []T) {
	var mu sync.Mutex
	var all []T
	end := every(step, func() {
		one := do()
		mu.Lock()
		defer mu.Unlock()
		all = append(all, one)
	})
	return func() []T { end(); return all }
}
