package bench

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"net"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// monotonicNow returns CLOCK_MONOTONIC, which is the same for all processes of a machine.
func monotonicNow() time.Duration {
	var ts unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &ts) // fails only for unknown clocks
	return time.Duration(ts.Nano())
}

// childStart is what a child reports when it starts: the time of its first instruction, and its
// pid and name.
type childStart struct {
	at   time.Duration
	pid  int
	name string
}

// childStarts collects the reports of children from a unix socket.
type childStarts struct {
	conn *net.UnixConn
	wg   sync.WaitGroup

	mu      sync.Mutex
	last    map[string]childStart
	waiters map[*startWaiter]bool
}

// startWaiter waits until the children with certain names have started.
type startWaiter struct {
	starts  *childStarts
	after   time.Duration
	missing map[string]bool
	got     map[string]childStart
	done    chan struct{}
}

func listenForStarts(path string) (*childStarts, error) {
	conn, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: path, Net: "unixgram"})
	if err != nil {
		return nil, fmt.Errorf("cannot listen for children: %w", err)
	}
	_ = conn.SetReadBuffer(4 << 20)
	if raw, err := conn.SyscallConn(); err == nil { // see senderPID
		_ = raw.Control(func(fd uintptr) { _ = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_PASSCRED, 1) })
	}
	b := &childStarts{conn: conn, last: make(map[string]childStart), waiters: make(map[*startWaiter]bool)}
	b.wg.Go(b.receiveReports)
	return b, nil
}

func (b *childStarts) path() string { return b.conn.LocalAddr().String() }

func (b *childStarts) close() {
	b.conn.Close()
	b.wg.Wait()
}

func (b *childStarts) receiveReports() {
	buf, control := make([]byte, 1024), make([]byte, unix.CmsgSpace(unix.SizeofUcred))
	for {
		n, controlLen, _, _, err := b.conn.ReadMsgUnix(buf, control)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if started, ok := parseStart(buf[:max(n, 0)]); ok {
			if started.pid == 1 {
				started.pid = senderPID(control[:controlLen])
			}
			b.add(started)
		}
	}
}

// senderPID returns the pid that the machine has for the sender of a datagram. A child in a container does not know
// that pid. Without credentials the result is a pid that no process has, since kill(2) gives 0 another meaning.
func senderPID(control []byte) int {
	if messages, _ := unix.ParseSocketControlMessage(control); len(messages) > 0 {
		if sender, err := unix.ParseUnixCredentials(&messages[0]); err == nil && sender.Pid > 0 {
			return int(sender.Pid)
		}
	}
	return math.MaxInt32
}

// parseStart parses a start report: seconds, nanoseconds and pid (8 bytes each), followed by a name.
func parseStart(msg []byte) (childStart, bool) {
	if len(msg) < 25 {
		return childStart{}, false
	}
	word := func(i int) int64 { return int64(binary.NativeEndian.Uint64(msg[i:])) }
	at := time.Duration(word(0))*time.Second + time.Duration(word(8))
	return childStart{at, int(word(16)), strings.TrimRight(string(msg[24:]), "\x00")}, true
}

func (b *childStarts) add(started childStart) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.last[started.name] = started
	for w := range b.waiters {
		if w.missing[started.name] && started.at > w.after {
			delete(w.missing, started.name)
			w.got[started.name] = started
			w.finishIfComplete()
		}
	}
}

// latestPID returns the pid that the named child reported last.
func (b *childStarts) latestPID(name string) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.last[name].pid
}

// expectStarts returns a waiter for the next start of each named child.
func (b *childStarts) expectStarts(names ...string) *startWaiter {
	w := &startWaiter{starts: b, after: monotonicNow(), missing: make(map[string]bool), got: make(map[string]childStart), done: make(chan struct{})}
	for _, n := range names {
		w.missing[n] = true
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.waiters[w] = true
	w.finishIfComplete()
	return w
}

// finishIfComplete closes done if no start is missing. The caller must hold childStarts.mu.
func (w *startWaiter) finishIfComplete() {
	if len(w.missing) == 0 && w.starts.waiters[w] {
		delete(w.starts.waiters, w)
		close(w.done)
	}
}

// wait returns the starts once all have happened, or fails after timeout.
func (w *startWaiter) wait(ctx context.Context, timeout time.Duration) (map[string]childStart, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("not within %v", timeout))
	defer cancel()
	select {
	case <-w.done:
		return w.got, nil
	case <-ctx.Done():
	}
	w.starts.mu.Lock()
	defer w.starts.mu.Unlock()
	delete(w.starts.waiters, w)
	if len(w.missing) == 0 {
		return w.got, nil
	}
	some := ""
	for name := range w.missing {
		some = max(some, name)
	}
	return nil, fmt.Errorf("%d of %d children did not start, such as %s: %w", len(w.missing), len(w.missing)+len(w.got), some, context.Cause(ctx))
}

func latestStartTime(got map[string]childStart) time.Duration {
	var last time.Duration
	for _, b := range got {
		last = max(last, b.at)
	}
	return last
}
