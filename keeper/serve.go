package keeper

import (
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/wire"
)

// serve begins to serve an agent. The connection of an earlier one is closed, and its requests that
// are not done yet are dropped: the new agent does not know of them.
func (k *Keeper) serve(fd int) {
	conn := wire.NewConn(fd)
	k.procs.lock()
	if old := k.procs.conn; old != nil {
		old.Shut()
	}
	k.procs.conn = conn
	for _, m := range k.work {
		closeAll(m.FDs)
	}
	k.work = nil
	k.procs.mu.Unlock()
	k.threads.Go(func() { k.listen(conn) })
}

// serveNext serves the next of Config.Conns.
func (k *Keeper) serveNext() bool {
	if len(k.cfg.Conns) == 0 {
		return false
	}
	fd := k.cfg.Conns[0]
	k.cfg.Conns = k.cfg.Conns[1:]
	k.serve(fd)
	return true
}

// listen handles the messages of an agent until the connection ends. It leaves to the main thread
// what may take time.
func (k *Keeper) listen(conn *wire.Conn) {
	for {
		m, err := conn.Recv()
		if err != nil {
			break
		}
		if m.Op == wire.Attach {
			closeAll(m.FDs)
			k.attach(conn)
			continue
		}
		k.procs.lock()
		if k.procs.conn == conn {
			k.handle(m)
		} else {
			closeAll(m.FDs)
		}
		k.procs.mu.Unlock()
	}
	k.procs.lock()
	if k.procs.conn == conn {
		k.procs.conn = nil
	}
	k.procs.mu.Unlock()
	conn.Close()
	poke(k.wake)
}

// attach gives a new agent all that the keeper has.
func (k *Keeper) attach(conn *wire.Conn) {
	l := k.procs
	if err := l.files.fetch(); err != nil {
		k.log.Error("cannot give the agent the output of all children: raise the limit of open files", "err", err)
	}
	release := func() {
		l.files.release()
		poke(k.wake)
	}
	l.lock()
	defer l.mu.Unlock()
	if l.conn != conn {
		release()
		return
	}
	l.sendAll(l.marker, k.knownStopTime(), release)
}

// tidyFilesSoon wakes the main thread if there are files to park or to close.
func (k *Keeper) tidyFilesSoon() {
	if k.procs.files.untidy() {
		poke(k.wake)
	}
}

// handle does what m asks for. Under mu.
func (k *Keeper) handle(m *wire.Message) {
	l := k.procs
	c := l.byKey[m.Key]
	if m.Op != wire.Spawn && m.Op != wire.Store {
		closeAll(m.FDs)
	}
	switch m.Op {
	case wire.Running:
		l.ran, l.ever = true, true
		poke(k.wake)
	case wire.Spawn, wire.Sweep:
		k.work = append(k.work, m)
		poke(k.wake)
	case wire.Hold:
		l.hold(time.Duration(m.Number))
	case wire.Store:
		l.store(m.Key, m.FDs)
		k.tidyFilesSoon()
	case wire.StopTime:
		l.stopTime = time.Duration(m.Number)
	case wire.Status:
		k.manager.show(string(m.Note))
	case wire.LastWord:
		l.lastWord = string(m.Note[:min(len(m.Note), maxLastWord)])
	}
	if c == nil {
		return // the message is not about a process
	}
	switch m.Op {
	case wire.Signal, wire.Stop:
		if m.Note != nil {
			l.annotate(c, m.Note)
		}
		k.signal(c, m.Op, unix.Signal(m.Number))
	case wire.Follow:
		l.follow(c, m.PID, m.Start)
		poke(k.wake)
	case wire.Note:
		l.annotate(c, m.Note)
	case wire.Forget:
		l.forget(c)
		k.tidyFilesSoon()
	}
}

// signal does what a Signal or a Stop asks for. Under mu.
func (k *Keeper) signal(c *proc, op wire.Op, sig unix.Signal) {
	l := k.procs
	var err error
	switch {
	case c.ended:
	case sig == unix.SIGKILL:
		if c.StopSig != 0 && !c.Killed {
			c.left = namesOf(l.members(c))
		}
		l.kill(c)
		k.endSoon(c)
	case c.asked != 0: // to some programs a second signal means "at once"
	case op == wire.Stop:
		c.left, err = "", l.stop(c, sig)
	default:
		err = unix.Kill(-l.familyOf(c).Group(), sig)
	}
	if err != nil && err != unix.ESRCH {
		no, _ := err.(unix.Errno)
		l.send(&wire.Message{Op: wire.Unsent, Key: c.key, Number: int64(no)})
	}
}
