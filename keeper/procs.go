package keeper

import (
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/wire"
)

// Limits of a keeper. Package wire limits what belongs to one process.
const (
	maxProcs    = 32_768
	maxNotes    = 64 << 20 // bytes of all notes together
	maxStored   = 64 + wire.MaxChildFiles
	maxLastWord = 4 << 10
)

// proc is a process that was forked for an agent, until an agent says Forget.
type proc struct {
	key       string
	pid       int           // the process that the keeper waits for: see family.go
	start     uint64        // in clock ticks, as in /proc
	forked    time.Duration // of wire.BootTime
	exclusive bool
	note      []byte
	kept      []*file // stored with it
	group     string  // its cgroup, "" = none
	family

	ended  bool
	fenced bool // it was killed because its time was over
	status unix.WaitStatus
	oom    *wire.OOM   // nil unless it was killed for lack of memory
	left   string      // see wire.Exited
	linger *time.Timer // see endSoon
	// orphanStatus is the first failure among those that the keeper waited for while there was no main process.
	orphanStatus unix.WaitStatus

	// When the keeper stops it:
	asked time.Duration // when the stop signal was sent, of wire.BootTime
	late  bool          // the log says that it was killed; for the main thread only
}

// procs is the state that the threads of a keeper share. It kills exclusive processes at their
// deadline, which must not be late. So nothing under mu waits for a disk or for another process: no
// line is logged there, and no file of a child is closed. The memory of the process is locked
// (memory.go), and nothing makes Go's runtime stop this thread for a fork or an exec (heap.go).
type procs struct {
	timer  int    // timerfd, of CLOCK_BOOTTIME
	marker string // of the keeper, see leftover.Head
	files  *files

	mu         sync.Mutex
	byKey      map[string]*proc
	byPID      map[int]*proc  // those that have not ended
	leased     map[*proc]bool // those of them that are exclusive, and not fenced
	notes      int            // bytes
	stored     map[string]*file
	until      time.Duration // the deadline of exclusive processes; 0 = no agent has named one
	inFork     inFork
	unrecorded []*proc // ended, which leftover.Record does not know yet
	handovers  []handover

	conn        *wire.Conn       // to the agent; nil if there is none
	watcher     int              // its pid; 0 = none
	agent       int              // its pid; 0 = none
	agentStatus *unix.WaitStatus // how it has ended, until checkAgent handles that
	ran         bool             // it has said Running
	ever        bool             // some agent has
	lastWord    string           // why it is about to end
	stopTime    time.Duration    // that an agent has found out; 0 = none has
}

func newProcs() (*procs, error) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_BOOTTIME, unix.TFD_CLOEXEC)
	return &procs{
		timer: fd, byKey: make(map[string]*proc), byPID: make(map[int]*proc), stored: make(map[string]*file),
		leased: make(map[*proc]bool), files: newFiles(),
	}, err
}

// lock takes mu. This process may have been stopped, so exclusive processes whose deadline is over
// are killed before anything else happens.
func (l *procs) lock() {
	l.mu.Lock()
	if l.until != 0 && wire.BootTime() >= l.until {
		l.fence()
	}
}

// fence kills all exclusive processes. Under mu.
func (l *procs) fence() {
	var now []*proc
	for c := range l.leased {
		c.fenced = true
		now = append(now, c)
	}
	if len(now) > 0 {
		clear(l.leased)
		l.kill(now...)
	}
	if l.inFork.expected && !l.killInFork() {
		l.alarm(wire.BootTime() + inForkStep)
	}
}

// mayRun tells whether exclusive processes may run now. Under mu.
func (l *procs) mayRun() bool {
	return l.until != 0 && wire.BootTime() < l.until
}

// hold sets a new deadline, which may be earlier than the last one. Under mu.
func (l *procs) hold(until time.Duration) {
	l.until = max(until, 1)
	if err := l.alarm(l.until); err != nil || wire.BootTime() >= l.until {
		l.fence() // without a timer, no exclusive process may go on
	}
}

// alarm wakes watch at a moment. Under mu.
func (l *procs) alarm(moment time.Duration) error {
	at := unix.ItimerSpec{Value: unix.NsecToTimespec(int64(moment))}
	return unix.TimerfdSettime(l.timer, unix.TFD_TIMER_ABSTIME, &at, nil)
}

// watch kills exclusive processes at their deadline. It has a thread of its own, with high priority
// if that is allowed.
func (l *procs) watch() {
	runtime.LockOSThread()
	unix.Setpriority(unix.PRIO_PROCESS, unix.Gettid(), -20)
	var b [8]byte
	for {
		if _, err := unix.Read(l.timer, b[:]); err != nil && err != unix.EINTR {
			return // closed
		}
		l.lock() // which kills
		l.mu.Unlock()
	}
}

// add adds a process. Under mu.
func (l *procs) add(c *proc) {
	l.byKey[c.key] = c
	l.notes += len(c.note)
	if c.ended {
		return
	}
	l.byPID[c.pid] = c
	if c.exclusive && !c.fenced {
		l.leased[c] = true
	}
}

// annotate replaces a note. Under mu.
func (l *procs) annotate(c *proc, note []byte) {
	if l.notes-len(c.note)+len(note) > maxNotes {
		return // the old note stays
	}
	l.notes += len(note) - len(c.note)
	c.note = note
}

// forget removes a process if it has ended, and returns its files for the caller to drop. Under mu.
func (l *procs) forget(c *proc) (unused []*file) {
	if !c.ended {
		return nil
	}
	delete(l.byKey, c.key)
	l.notes -= len(c.note)
	unused, c.kept = c.kept, nil
	return unused
}

// store stores a file for the next agent, in place of one with the same name. It returns the files
// that are not stored, for the caller to drop. Under mu.
func (l *procs) store(name string, files []*file) (unused []*file) {
	if old, ok := l.stored[name]; ok {
		unused = append(unused, old)
		delete(l.stored, name)
	}
	if len(files) != 1 || len(l.stored) >= maxStored {
		return append(unused, files...)
	}
	l.stored[name] = files[0]
	return unused
}

// send sends a message to the agent, if there is one. Under mu, so that messages about one process
// come in order.
func (l *procs) send(m *wire.Message) {
	if l.conn != nil {
		_ = l.conn.Send(m) // an agent that reads nothing loses its connection, and ends
	}
}

// sendAll answers Attach with everything there is. The keeper keeps its own copies of the
// descriptors, until the agent says Forget. They must stay fetched until sent is called. Under mu.
func (l *procs) sendAll(marker string, stopTime time.Duration, sent func()) {
	l.send(&wire.Message{Op: wire.Welcome, PID: unix.Getpid(), Key: marker, Number: int64(stopTime)})
	for _, c := range l.byKey {
		l.send(&wire.Message{
			Op: wire.Life, Key: c.key, PID: c.pid, Start: c.start, Number: int64(c.forked),
			Exclusive: c.exclusive, Note: c.note, FDs: descriptorsOf(c.kept), Lent: true, Cgroup: c.group,
		})
		if c.ended {
			l.send(c.exit())
		} else if c.MainEnded {
			l.send(c.waits())
		}
	}
	for name, f := range l.stored {
		l.send(&wire.Message{Op: wire.Stored, Key: name, FDs: descriptorsOf([]*file{f}), Lent: true})
	}
	l.send(&wire.Message{Op: wire.Attached, Sent: sent})
}

func (c *proc) exit() *wire.Message {
	return &wire.Message{Op: wire.Exited, Key: c.key, PID: c.pid, Number: int64(c.status), Fenced: c.fenced, OOM: c.oom, Note: []byte(c.left)}
}

// takeEnded returns the processes that have ended since the last call, and the handovers before that.
func (l *procs) takeEnded() ([]*proc, []handover) {
	l.lock()
	defer l.mu.Unlock()
	ended, handovers := l.unrecorded, l.handovers
	l.unrecorded, l.handovers = nil, nil
	return ended, handovers
}

// signalAll signals all process groups that are left, and returns how many there are.
func (l *procs) signalAll(sig unix.Signal) int {
	l.lock()
	defer l.mu.Unlock()
	for _, c := range l.byPID {
		if sig == unix.SIGKILL {
			l.kill(c)
		} else {
			unix.Kill(-c.pid, sig)
		}
	}
	return len(l.byPID)
}

// signalAgent signals the agent. It returns false if there is none.
func (l *procs) signalAgent(sig unix.Signal) bool {
	l.lock()
	defer l.mu.Unlock()
	return l.agent != 0 && unix.Kill(l.agent, sig) == nil
}

// agentEnded tells whether an agent has ended and checkAgent has not handled that yet.
func (l *procs) agentEnded() bool {
	l.lock()
	defer l.mu.Unlock()
	return l.agentStatus != nil
}

// isEmpty tells whether there is no process, not even one that has ended.
func (l *procs) isEmpty() bool {
	l.lock()
	defer l.mu.Unlock()
	return len(l.byKey) == 0
}

func closeAll(fds []int) {
	for _, fd := range slices.Clone(fds) {
		unix.Close(fd)
	}
}
