package daemontest

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"net"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// database is a client that never tries again, so that it hides no failure.
type database struct {
	address string
	// greeting and write are requests; answer reads the whole answer to one.
	greeting string
	write    func(n int64) string
	answer   func(*bufio.Reader) error
	// pause is the time before each connection and each write.
	pause time.Duration
}

var redis = database{
	address:  "127.0.0.1:6379",
	greeting: "DBSIZE\r\n",
	write:    func(n int64) string { return fmt.Sprintf("RPUSH written %d\r\n", n) },
	answer: func(r *bufio.Reader) error {
		line, err := r.ReadString('\n')
		if err == nil && line[0] != ':' {
			return fmt.Errorf("redis says %q", line)
		}
		return err
	},
}

var postgres = database{
	address:  "127.0.0.1:5432",
	greeting: sized("\x00\x03\x00\x00user\x00writer\x00database\x00postgres\x00\x00"),
	write:    func(n int64) string { return "Q" + sized(fmt.Sprintf("insert into written values (%d)\x00", n)) },
	answer: func(r *bufio.Reader) error {
		for head := make([]byte, 5); head[0] != 'Z'; { // ReadyForQuery
			if _, err := io.ReadFull(r, head); err != nil {
				return err
			}
			body := make([]byte, binary.BigEndian.Uint32(head[1:])-4)
			if _, err := io.ReadFull(r, body); err != nil {
				return err
			}
			if head[0] == 'E' {
				return fmt.Errorf("postgres says %q", body)
			}
		}
		return nil
	},
}

// sized puts the length before a message to PostgreSQL.
func sized(body string) string {
	return string(binary.BigEndian.AppendUint32(nil, uint32(len(body)+4))) + body
}

// writers are two clients on each node that write all the time: one connects for each write, one keeps its
// connection as long as it can.
type writers struct {
	db      database
	running sync.WaitGroup
	stopped atomic.Bool
	next    atomic.Int64
	latest  []*atomic.Int64 // the last acknowledged write of each

	mu                 sync.Mutex
	acknowledged       []int64
	acknowledgedAt     []time.Time // of each of those
	refusals           []error     // of connections whose greeting has failed, in whatever way
	connections, ended int
	longest            time.Duration // until a greeting was answered
}

func (s *site) startWriters(db database) *writers {
	w := &writers{db: db}
	for _, n := range s.Nodes {
		for _, writes := range []int{1, math.MaxInt} {
			latest := new(atomic.Int64)
			w.latest = append(w.latest, latest)
			w.running.Go(func() {
				if err := enter(n.Name); err != nil {
					s.T.Error(err)
					return
				}
				for !w.stopped.Load() {
					if err := w.session(writes, latest); err != nil {
						w.note(func() { w.refusals = append(w.refusals, fmt.Errorf("on %s: %w", n.Name, err)) })
					}
				}
			})
		}
	}
	return w
}

// enter puts the goroutine into the network of a node. Its thread ends with it.
func enter(node string) error {
	runtime.LockOSThread()
	f, err := os.Open("/run/netns/" + node)
	if err != nil {
		return err
	}
	defer f.Close()
	return unix.Setns(int(f.Fd()), unix.CLONE_NEWNET)
}

// session writes over one connection. It returns an error if that is refused.
func (w *writers) session(writes int, latest *atomic.Int64) error {
	<-time.After(w.db.pause)
	began := time.Now()
	conn, err := net.DialTimeout("tcp", w.db.address, time.Minute)
	if err != nil {
		return err
	}
	defer conn.Close()
	answers := bufio.NewReader(conn)
	ask := func(request string) error {
		_ = conn.SetDeadline(time.Now().Add(time.Minute)) // if that fails, so does the write
		if _, err := io.WriteString(conn, request); err != nil {
			return err
		}
		return w.db.answer(answers)
	}
	if err := ask(w.db.greeting); err != nil {
		return fmt.Errorf("after %v: %w", time.Since(began), err)
	}
	w.note(func() { w.connections, w.longest = w.connections+1, max(w.longest, time.Since(began)) })
	for ; writes > 0 && !w.stopped.Load(); writes-- {
		<-time.After(w.db.pause)
		n := w.next.Add(1)
		if ask(w.db.write(n)) != nil {
			w.note(func() { w.ended++ })
			break
		}
		w.note(func() {
			w.acknowledged, w.acknowledgedAt = append(w.acknowledged, n), append(w.acknowledgedAt, time.Now())
		})
		latest.Store(n)
	}
	return nil
}

func (w *writers) note(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

// progress returns a check that names a client which has written nothing since this call.
func (w *writers) progress() func() string {
	since := w.next.Load()
	return func() string {
		for i, latest := range w.latest {
			if latest.Load() <= since {
				return fmt.Sprintf("client %d cannot write", i)
			}
		}
		return ""
	}
}

// countLost returns how many acknowledged writes are not among the numbers in a dump.
func (w *writers) countLost(dump string) (lost int) {
	stored := make(map[string]bool)
	for n := range strings.FieldsSeq(dump) {
		stored[n] = true
	}
	for _, n := range w.acknowledged {
		if !stored[strconv.FormatInt(n, 10)] {
			lost++
		}
	}
	return lost
}

func (w *writers) stop() {
	w.stopped.Store(true)
	w.running.Wait()
}
