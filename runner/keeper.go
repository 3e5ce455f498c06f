package runner

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/wire"
)

// Keeper is a connection to the keeper, and what the keeper had when the connection began.
type Keeper struct {
	conn   *wire.Conn
	pid    int             // of the keeper
	marker string          // environment entry by which children are recognized
	procs  []*wire.Message // wire.Life
	exits  []*wire.Message // wire.Exited and wire.Waits
	stored map[string]int  // descriptors by name
	stop   time.Duration   // see StopTime
}

// Attach connects to the keeper at the other end of fd, and asks what it has.
func Attach(fd int) (*Keeper, error) {
	k := &Keeper{conn: wire.NewConn(fd), stored: make(map[string]int)}
	if err := k.conn.Send(&wire.Message{Op: wire.Attach}); err != nil {
		return nil, fmt.Errorf("cannot send to the keeper: %w", err)
	}
	if _, err := k.until(wire.Attached); err != nil {
		k.Close()
		return nil, err
	}
	return k, nil
}

// until receives messages up to the answer op, and keeps what they bring.
func (k *Keeper) until(op wire.Op) (*wire.Message, error) {
	for {
		m, err := k.conn.Recv()
		if err != nil {
			return nil, fmt.Errorf("cannot receive from the keeper: %w", err)
		}
		switch m.Op {
		case op:
			return m, nil
		case wire.Welcome:
			k.pid, k.marker, k.stop = m.PID, m.Key, time.Duration(m.Number)
			k.exits = nil // those that came earlier come again now
		case wire.Life:
			k.procs = append(k.procs, m)
		case wire.Exited, wire.Waits:
			k.exits = append(k.exits, m)
		case wire.Stored:
			k.keep(m)
		}
	}
}

func (k *Keeper) keep(m *wire.Message) {
	for _, fd := range m.FDs {
		k.stored[m.Key] = fd // at most one; none if this process has no descriptor left for it
	}
}

// Stored returns a descriptor that an earlier agent has stored under name; the second time, nil.
func (k *Keeper) Stored(name string) *os.File {
	fd, ok := k.stored[name]
	if !ok {
		return nil
	}
	delete(k.stored, name)
	return os.NewFile(uintptr(fd), name)
}

// Store gives the keeper a copy of a descriptor, for the next agent.
func (k *Keeper) Store(name string, fd int) error {
	return k.conn.Send(&wire.Message{Op: wire.Store, Key: name, FDs: []int{fd}, Lent: true})
}

// Drop makes the keeper close the descriptor that is stored under name.
func (k *Keeper) Drop(name string) error {
	return k.conn.Send(&wire.Message{Op: wire.Store, Key: name})
}

// LastWord tells the keeper why this process is about to end. If somebody is upgrading to it, the
// keeper passes that on.
func (k *Keeper) LastWord(why error) {
	text := why.Error()
	_ = k.conn.Send(&wire.Message{Op: wire.LastWord, Note: []byte(text[:min(len(text), wire.MaxNote)])})
}

// Status has the service manager of the node, if it has one, show a line of text: systemctl status
// does. Only the keeper may tell it. A keeper of 042555e does not, and an embedded node (a nil Keeper)
// has no manager.
func (k *Keeper) Status(text string) {
	if k != nil {
		_ = k.conn.Send(&wire.Message{Op: wire.Status, Note: []byte(text[:min(len(text), wire.MaxNote)])})
	}
}

// StopTime is how long the children may take to end when the node stops, whatever their grace. 0: the
// keeper does not know.
func (k *Keeper) StopTime() time.Duration { return k.stop }

// SetStopTime tells the keeper what it does not know, in case that it has to stop the children.
func (k *Keeper) SetStopTime(d time.Duration) {
	_ = k.conn.Send(&wire.Message{Op: wire.StopTime, Number: int64(d)})
}

// Close ends the connection. Once there is a Runner, it does that.
func (k *Keeper) Close() {
	for _, fd := range k.stored {
		unix.Close(fd)
	}
	for _, m := range k.procs {
		closeAll(m.FDs)
	}
	k.stored, k.procs = nil, nil
	k.conn.Close()
}

func closeAll(fds []int) {
	for _, fd := range fds {
		unix.Close(fd)
	}
}

// BootTime is the clock that Hold goes by: CLOCK_BOOTTIME.
func BootTime() time.Duration { return wire.BootTime() }

// send sends a message to the keeper. It reports no error if the keeper has ended: receive does.
func (r *Runner) send(m *wire.Message) {
	if err := r.keeper.conn.Send(m); err != nil && !errors.Is(err, wire.ErrClosed) {
		r.log.Error("cannot send to the keeper", "key", m.Key, "err", err)
	}
}

// receive handles the messages of the keeper until the connection ends.
func (r *Runner) receive() {
	for {
		m, err := r.keeper.conn.Recv()
		if err != nil {
			break
		}
		r.onMessage(m)
	}
	close(r.lost)
}

func (r *Runner) onMessage(m *wire.Message) {
	closeAll(m.FDs) // none is expected
	r.mu.Lock()
	defer r.mu.Unlock()
	if m.Op == wire.Yield {
		if !r.yielded {
			r.yielded = true
			close(r.yield)
		}
		return
	}
	if m.Op == wire.Spawned || m.Op == wire.Failed {
		r.forkDone()
	}
	p := r.byKey[m.Key]
	if p == nil {
		if m.Op == wire.Exited {
			r.send(&wire.Message{Op: wire.Forget, Key: m.Key})
		}
		return
	}
	switch m.Op {
	case wire.Spawned:
		r.onSpawned(p, m)
	case wire.Failed:
		r.onRefused(p, m)
	case wire.Exited:
		r.onExited(p, m)
	case wire.Waits:
		r.onWaits(p, m)
	case wire.Unsent:
		r.log.Warn("cannot signal process group", "key", p.key, "pid", p.pid, "err", syscall.Errno(m.Number))
	}
}
