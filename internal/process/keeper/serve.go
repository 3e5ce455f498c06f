package keeper

import (
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// serveAgent begins to serve an agent. It closes the connection of the previous agent and drops that
// agent's pending requests, because the new agent does not know about them.
func (k *Keeper) serveAgent(fd int) {
	conn := wire.NewConn(fd)
	k.procs.lock()
	if old := k.procs.conn; old != nil {
		old.Shut()
	}
	k.procs.conn = conn
	k.procs.thawAll()
	k.procs.sendLeaseTable(k.groups.base)
	dropped := k.work
	k.work = nil
	k.procs.mu.Unlock()
	for _, m := range dropped {
		closeAll(m.FDs)
	}
	k.threads.Go(func() { k.readMessages(conn) })
}

// serveNextConn serves the next connection in Config.Conns. It returns false if none is left.
func (k *Keeper) serveNextConn() bool {
	if len(k.cfg.Conns) == 0 {
		return false
	}
	fd := k.cfg.Conns[0]
	k.cfg.Conns = k.cfg.Conns[1:]
	k.serveAgent(fd)
	return true
}

// readMessages handles the messages of an agent until the connection ends. It leaves work that may take
// time to the main thread.
func (k *Keeper) readMessages(conn *wire.Conn) {
	for {
		m, err := conn.Recv()
		if err != nil {
			break
		}
		k.busyReaders.Add(1)
		if m.Op == wire.Attach {
			closeAll(m.FDs)
			k.attachAgent(conn)
		} else {
			k.receiveMessage(conn, m)
		}
		k.busyReaders.Add(-1)
	}
	k.procs.lock()
	if k.procs.conn == conn {
		k.procs.conn = nil
		k.procs.killProcessesOfAgent()
		k.procs.thawAll()
	}
	k.procs.mu.Unlock()
	conn.Close()
	wait.Wake(k.wake)
}

// receiveMessage handles a message, unless another agent has taken over. Files are closed outside
// procs.mu, because a child can store any file, and closing it may wait for a disk.
func (k *Keeper) receiveMessage(conn *wire.Conn, m *wire.Message) {
	var files []*storedFile
	if m.Op != wire.Spawn && len(m.FDs) > 0 {
		files, m.FDs = k.procs.files.add(m.FDs...), nil
	}
	k.procs.lock()
	current := k.procs.conn == conn
	if current {
		files = k.applyMessage(m, files)
	}
	k.procs.mu.Unlock()
	if !current {
		closeAll(m.FDs)
	}
	if len(files) == 0 && m.Op != wire.Store {
		return
	}
	k.procs.files.dropFiles(files...)
	if m.Op == wire.Store && len(files) > 0 {
		k.procs.files.closeDropped() // the next child may need the port of a socket
	}
	k.tidyFilesSoon()
}

// attachAgent sends all processes and stored files to a new agent.
func (k *Keeper) attachAgent(conn *wire.Conn) {
	l := k.procs
	if err := l.files.fetchAndPin(); err != nil {
		k.log.Error("cannot give the agent the output of all children: raise the limit of open files", "err", err)
	}
	release := func() {
		l.files.unpin()
		wait.Wake(k.wake)
	}
	l.lock()
	defer l.mu.Unlock()
	if l.conn != conn {
		release()
		return
	}
	l.sendAttachReply(k.groups.base, k.knownStopTime(), release)
}

// tidyFilesSoon wakes the main thread if there are files to park or to close.
func (k *Keeper) tidyFilesSoon() {
	if k.procs.files.needsTidying() {
		wait.Wake(k.wake)
	}
}

// applyMessage does what m asks for. files are the files that came with m. It returns the files that are
// no longer needed. The caller holds procs.mu.
func (k *Keeper) applyMessage(m *wire.Message, files []*storedFile) (unused []*storedFile) {
	l := k.procs
	c := l.byKey[m.Key]
	switch m.Op {
	case wire.Running:
		l.agentRan, l.anyAgentRan = true, true
		wait.Wake(k.wake)
	case wire.Answer:
		l.agentLoopRuns = true
		wait.Wake(k.answers)
	case wire.Exiting:
		l.agentLoopRuns = false
	case wire.Spawn, wire.Sweep:
		k.work = append(k.work, m)
		wait.Wake(k.wake)
	case wire.Hold:
		l.setDeadline(time.Duration(m.Number))
	case wire.Store:
		return l.storeFile(m.Key, files)
	case wire.StopTime:
		l.stopTime = time.Duration(m.Number)
	case wire.Status:
		k.manager.setStatus(string(m.Note))
	case wire.LastWord:
		l.lastWord = string(m.Note[:min(len(m.Note), maxLastWord)])
	}
	if c == nil {
		return files // the message is not about a process
	}
	switch m.Op {
	case wire.Signal, wire.Stop:
		if m.Note != nil {
			l.replaceNote(c, m.Note)
		}
		k.signalChild(c, m.Op, unix.Signal(m.Number))
	case wire.Follow:
		l.setMainProcess(c, m.PID, m.Start)
		wait.Wake(k.wake)
	case wire.Freeze:
		l.freezeChild(c, time.Duration(m.Number))
	case wire.Thaw:
		l.thawChild(c)
	case wire.Note:
		l.replaceNote(c, m.Note)
	case wire.Forget:
		files = append(files, l.removeIfEnded(c)...)
	}
	return files
}

// signalChild does what a Signal or a Stop message asks for. The caller holds procs.mu.
func (k *Keeper) signalChild(c *proc, op wire.Op, sig unix.Signal) {
	l := k.procs
	l.thawChild(c) // or it could not act on the signal
	var err error
	switch {
	case c.ended:
	case sig == unix.SIGKILL:
		if c.StopSig != 0 && !c.Killed {
			c.left = describeProcesses(l.listMembers(c))
		}
		l.killChildren(c)
		k.limitWaitAfterKill(c)
	case c.stopSentAt != 0: // the keeper has sent the stop signal; to some programs a second one means "exit at once"
	case op == wire.Stop:
		err = l.sendStopSignal(c, sig)
		c.left = ""
	default:
		err = unix.Kill(-l.findGroupToSignal(c), sig)
	}
	if err != nil && err != unix.ESRCH {
		no, _ := err.(unix.Errno)
		l.sendToAgent(&wire.Message{Op: wire.Unsent, Key: c.key, Number: int64(no)})
	}
}
