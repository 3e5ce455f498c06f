package runner

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// Keeper is a connection to the keeper. It also holds the processes and descriptors that the keeper
// reported when the connection began.
type Keeper struct {
	conn     *wire.Conn
	pid      int             // of the keeper
	marker   string          // environment entry by which children are recognized
	cgroups  string          // the folder with the cgroups of children; "" = none
	procs    []*wire.Message // wire.Life
	exits    []*wire.Message // wire.Exited and wire.Waits
	stored   map[string]int  // descriptors by name
	stopTime time.Duration   // see StopTime
	guard    *leaseGuard     // nil if the keeper has shared no table of leases

	isNewRelease bool
}

// Attach connects to the keeper at the other end of fd, and asks for its processes and stored
// descriptors. From then until Close, this process kills exclusive children if the keeper does not.
func Attach(fd int) (*Keeper, error) {
	k := &Keeper{conn: wire.NewConn(fd), stored: make(map[string]int)}
	if err := k.conn.Send(&wire.Message{Op: wire.Attach}); err != nil {
		return nil, fmt.Errorf("cannot send to the keeper: %w", err)
	}
	if _, err := k.receiveUntil(wire.Attached); err != nil {
		k.Close()
		return nil, err
	}
	return k, nil
}

// receiveUntil receives messages until one has the given op, and returns that message. It records the
// contents of the others in k.
func (k *Keeper) receiveUntil(op wire.Op) (*wire.Message, error) {
	for {
		m, err := k.conn.Recv()
		if err != nil {
			k.guard.waitForKeeperExit()
			return nil, fmt.Errorf("cannot receive from the keeper: %w", err)
		}
		switch m.Op {
		case op:
			return m, nil
		case wire.Leases:
			if k.guard, err = startLeaseGuard(m); err != nil {
				return nil, fmt.Errorf("cannot watch the lease of exclusive children: %w", err)
			}
		case wire.Welcome:
			k.pid, k.marker, k.cgroups, k.stopTime = m.PID, m.Key, m.Cgroup, time.Duration(m.Number)
			k.exits = nil // the keeper now repeats the exits that it has sent so far
		case wire.NewRelease:
			k.isNewRelease = true
		case wire.Life:
			k.procs = append(k.procs, m)
		case wire.Exited, wire.Waits:
			k.exits = append(k.exits, m)
		case wire.Stored:
			k.recordStoredFile(m)
		}
	}
}

func (k *Keeper) recordStoredFile(m *wire.Message) {
	for _, fd := range m.FDs {
		k.stored[m.Key] = fd // at most one; none if this process has no descriptor left for it
	}
}

// Stored returns the descriptor that an earlier agent stored under name. It returns nil if there is
// none, or if it has been returned before.
func (k *Keeper) Stored(name string) *os.File {
	fd, ok := k.stored[name]
	if !ok {
		return nil
	}
	delete(k.stored, name)
	return os.NewFile(uintptr(fd), name)
}

// HasStored reports whether Stored would return a file.
func (k *Keeper) HasStored(name string) bool {
	_, ok := k.stored[name]
	return ok
}

// Store gives the keeper a copy of a descriptor, for the next agent.
func (k *Keeper) Store(name string, fd int) error {
	return k.conn.Send(&wire.Message{Op: wire.Store, Key: name, FDs: []int{fd}, Lent: true})
}

// Drop makes the keeper close the descriptor that is stored under name.
func (k *Keeper) Drop(name string) error {
	return k.conn.Send(&wire.Message{Op: wire.Store, Key: name})
}

// LastWord tells the keeper why this process is about to exit. During an upgrade to this binary, the
// keeper passes the reason on to whoever asked for the upgrade.
func (k *Keeper) LastWord(why error) {
	text := why.Error()
	_ = k.conn.Send(&wire.Message{Op: wire.LastWord, Note: []byte(text[:min(len(text), wire.MaxNote)])})
}

// Status sets the line of text that the node's service manager shows, for example in systemctl status.
// It goes through the keeper, because the manager accepts it from no other process. It has no effect
// without a service manager, or in an embedded node (a nil Keeper).
func (k *Keeper) Status(text string) {
	if k != nil {
		_ = k.conn.Send(&wire.Message{Op: wire.Status, Note: []byte(text[:min(len(text), wire.MaxNote)])})
	}
}

// IsNewRelease reports whether the keeper has just taken over from an earlier release. If this process exits now, the
// keeper returns to that release.
func (k *Keeper) IsNewRelease() bool { return k.isNewRelease }

// StopTime returns how long the children may take to exit when the node stops, whatever their grace
// periods. It is 0 if the keeper does not know.
func (k *Keeper) StopTime() time.Duration { return k.stopTime }

// SetStopTime tells a keeper that has no StopTime which time to use if it has to stop the children.
func (k *Keeper) SetStopTime(d time.Duration) {
	_ = k.conn.Send(&wire.Message{Op: wire.StopTime, Number: int64(d)})
}

// Close ends the connection. Once a Runner uses k, the Runner closes it.
func (k *Keeper) Close() {
	for _, fd := range k.stored {
		unix.Close(fd)
	}
	for _, m := range k.procs {
		closeAll(m.FDs)
	}
	k.stored, k.procs = nil, nil
	k.conn.Close()
	k.guard.stop()
}

func closeAll(fds []int) {
	for _, fd := range fds {
		unix.Close(fd)
	}
}

// BootTime returns the time of CLOCK_BOOTTIME, the clock that Hold uses.
func BootTime() time.Duration { return wire.BootTime() }

// sendToKeeper sends m and logs any error, except that the keeper has exited: receiveFromKeeper detects
// that.
func (r *Runner) sendToKeeper(m *wire.Message) {
	if err := r.keeper.conn.Send(m); err != nil && !errors.Is(err, wire.ErrClosed) {
		r.log.Error("cannot send to the keeper", "key", m.Key, "err", err)
	}
}

// receiveFromKeeper handles the messages of the keeper until the connection ends.
func (r *Runner) receiveFromKeeper() {
	for {
		m, err := r.keeper.conn.Recv()
		if err != nil {
			break
		}
		r.onKeeperMessage(m)
	}
	select {
	case <-r.quit: // this process has ended the connection
	default:
		r.keeper.guard.waitForKeeperExit()
	}
	close(r.keeperLost)
}

// isDetachedOrLost reports whether this runner is no longer in charge of the children, because Detach
// was called or the keeper is gone. Under mu.
func (r *Runner) isDetachedOrLost() bool {
	select {
	case <-r.keeperLost:
		return true
	default:
		return r.detached
	}
}

func (r *Runner) onKeeperMessage(m *wire.Message) {
	closeAll(m.FDs) // none is expected
	r.mu.Lock()
	defer r.mu.Unlock()
	if m.Op == wire.Check { // under mu, so that a runner that is stuck passes on no check
		wait.Wake(r.keeperChecks)
		return
	}
	if m.Op == wire.Yield {
		if !r.yielded {
			r.yielded = true
			close(r.yield)
		}
		return
	}
	if m.Op == wire.Spawned || m.Op == wire.Failed {
		r.releaseForkSlot()
	}
	p := r.byKey[m.Key]
	if p == nil {
		if m.Op == wire.Exited {
			r.sendToKeeper(&wire.Message{Op: wire.Forget, Key: m.Key})
		}
		return
	}
	switch m.Op {
	case wire.Spawned:
		r.onSpawned(p, m)
	case wire.Failed:
		r.onForkRefused(p, m)
	case wire.Exited:
		r.onExited(p, m)
	case wire.Waits:
		r.onKeeperWaits(p, m)
	case wire.Unsent:
		r.log.Warn("cannot signal process group", "key", p.key, "pid", p.pid, "err", syscall.Errno(m.Number))
	}
}
