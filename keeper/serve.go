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
	dropped := k.work
	k.work = nil
	k.procs.mu.Unlock()
	for _, m := range dropped {
		closeAll(m.FDs)
	}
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
		k.receive(conn, m)
	}
	k.procs.lock()
	if k.procs.conn == conn {
		k.procs.conn = nil
	}
	k.procs.mu.Unlock()
	conn.Close()
	poke(k.wake)
}

// receive handles a message, unless another agent has taken over. Files are closed outside procs.mu,
// because a child can store any file, and closing it may wait for a disk.
func (k *Keeper) receive(conn *wire.Conn, m *wire.Message) {
	var files []*file
	if m.Op != wire.Spawn && len(m.FDs) > 0 {
		files, m.FDs = k.procs.files.add(m.FDs...), nil
	}
	k.procs.lock()
	current := k.procs.conn == conn
	if current {
		files = k.handle(m, files)
	}
	k.procs.mu.Unlock()
	if !current {
		closeAll(m.FDs)
	}
	if len(files) == 0 && m.Op != wire.Store {
		return
	}
	k.procs.files.drop(files...)
	if m.Op == wire.Store && len(files) > 0 {
		k.procs.files.closeDropped() // the next child may need the port of a socket
	}
	k.tidyFilesSoon()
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

// handle does what m asks for. files came with m. It returns the files that are no longer needed.
// Under mu.
func (k *Keeper) handle(m *wire.Message, files []*file) (unused []*file) {
	l := k.procs
	c := l.byKey[m.Key]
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
		return l.store(m.Key, files)
	case wire.StopTime:
		l.stopTime = time.Duration(m.Number)
	case wire.Status:
		k.manager.show(string(m.Note))
	case wire.LastWord:
		l.lastWord = string(m.Note[:min(len(m.Note), maxLastWord)])
	}
	if c == nil {
		return files // the message is not about a process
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
		files = append(files, l.forget(c)...)
	}
	return files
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
