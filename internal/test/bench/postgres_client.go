package bench

import (
	"bufio"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"sync"
	"time"
)

// This file has a client that writes to PostgreSQL. It speaks just enough of the protocol to log in and to run a
// statement, because starting psql for each write would take longer than the write.

const (
	// writeInterval is the pause after each write, and after each failed attempt.
	writeInterval = 5 * time.Millisecond
	// writingTime is how long the client writes before a downtime.
	writingTime = time.Second
	// accountsPerScale is the number of rows that pgbench creates for each unit of its scale.
	accountsPerScale = 100_000
)

// postgresConn is a session with a server.
type postgresConn struct {
	net.Conn
	in       *bufio.Reader
	password string
}

// exchange sends a message, and reads the answers until the server is ready for the next statement. The first message of
// a session has no kind.
func (c *postgresConn) exchange(kind, body string) error {
	if err := c.SetDeadline(time.Now().Add(readyTimeout)); err != nil {
		return err
	}
	if _, err := c.Write(append(binary.BigEndian.AppendUint32([]byte(kind), uint32(4+len(body))), body...)); err != nil {
		return err
	}
	for {
		var header [5]byte
		if _, err := io.ReadFull(c.in, header[:]); err != nil {
			return err
		}
		answer, err := io.ReadAll(io.LimitReader(c.in, int64(binary.BigEndian.Uint32(header[1:]))-4))
		switch {
		case err != nil:
			return err
		case header[0] == 'E':
			return fmt.Errorf("PostgreSQL reports %q", answer)
		case header[0] == 'R' && string(answer) == "\x00\x00\x00\x03": // it asks for the password
			return c.exchange("p", c.password+"\x00")
		case header[0] == 'Z':
			return nil
		}
	}
}

// postgresWriter adds 1 to the balance of random accounts, and connects again after any error.
type postgresWriter struct {
	addr, password string
	scale          int

	mu sync.Mutex
	// acknowledged counts all writes that the server has confirmed, and lastWrite is the time of the latest.
	acknowledged int
	lastWrite    time.Duration
	longestPause time.Duration
	lastError    error
}

// writeUntilError writes in one session. It returns nil when ctx ends.
func (w *postgresWriter) writeUntilError(ctx context.Context) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", w.addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	c := &postgresConn{Conn: conn, in: bufio.NewReader(conn), password: w.password}
	if err := c.exchange("", "\x00\x03\x00\x00user\x00"+postgresRole+"\x00\x00"); err != nil {
		return err
	}
	for ctx.Err() == nil {
		account := 1 + rand.IntN(w.scale*accountsPerScale)
		if err := c.exchange("Q", fmt.Sprintf("update pgbench_accounts set abalance = abalance + 1 where aid = %d\x00", account)); err != nil {
			return err
		}
		w.recordWrite(monotonicNow())
		_ = sleepOrCancel(ctx, writeInterval)
	}
	return nil
}

func (w *postgresWriter) recordWrite(at time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.acknowledged++
	w.longestPause, w.lastWrite = max(w.longestPause, at-w.lastWrite), at
}

// waitForWrite waits until the server confirms a write after the call.
func (w *postgresWriter) waitForWrite(ctx context.Context) error {
	since := monotonicNow()
	return retryUntilReady(ctx, func() error {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.lastWrite < since {
			return fmt.Errorf("no write to PostgreSQL succeeds; the last error is: %v", w.lastError)
		}
		return nil
	})
}

// measureDowntime writes before, during and after a disruption. It returns the longest time between two confirmed
// writes, in milliseconds.
func (w *postgresWriter) measureDowntime(ctx context.Context, disrupt func() error) (float64, error) {
	var writing sync.WaitGroup
	defer writing.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	writing.Go(func() {
		for ctx.Err() == nil {
			err := w.writeUntilError(ctx)
			w.mu.Lock()
			w.lastError = err
			w.mu.Unlock()
			_ = sleepOrCancel(ctx, writeInterval)
		}
	})
	if err := w.waitForWrite(ctx); err != nil {
		return 0, err
	}
	if err := sleepOrCancel(ctx, writingTime); err != nil {
		return 0, err
	}
	w.takeLongestPause()
	if err := disrupt(); err != nil {
		return 0, err
	}
	err := w.waitForWrite(ctx)
	return toMillis(w.takeLongestPause()), err
}

// takeLongestPause returns the longest pause that has ended since the previous call.
func (w *postgresWriter) takeLongestPause() (pause time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	pause, w.longestPause = w.longestPause, 0
	return pause
}
