package keeper

import (
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/process/leaseguard"
)

// Limits of a keeper. Package wire limits what belongs to one process.
const (
	maxProcs    = leaseguard.MaxProcesses
	maxNotes    = 64 << 20 // bytes of all notes together
	maxStored   = 64 + wire.MaxChildFiles
	maxLastWord = 4 << 10
)

// proc is a process that was forked for an agent. It is kept until an agent sends Forget.
type proc struct {
	key       string
	pid       int           // the process that the keeper waits for: see family.go
	start     uint64        // in clock ticks, as in /proc
	forked    time.Duration // the wire.BootTime of the fork
	exclusive bool
	note      []byte
	kept      []*storedFile    // files that are stored with the process
	group     string           // its cgroup, "" = none
	entry     leaseguard.Entry // in processTable.shared, if it is exclusive and has not ended
	family
	// endsWithAgent is not part of the state in an upgrade, because the agent exits before that.
	endsWithAgent bool
	// thawTimer is set while the child is frozen. It is not part of that state either, since thawAll follows the agent's exit.
	thawTimer *time.Timer

	ended    bool
	fenced   bool // it was killed at the deadline
	status   unix.WaitStatus
	oom      *wire.OOM   // nil unless it was killed for lack of memory
	left     string      // see wire.Exited
	linger   *time.Timer // see limitWaitAfterKill
	nextKill *time.Timer // see killBelowReaper
	// orphanStatus is the first failure status among the orphans that the keeper waited for while there
	// was no main process.
	orphanStatus unix.WaitStatus

	// Used when the keeper itself stops the process:
	stopSentAt time.Duration // the wire.BootTime at which the stop signal was sent
	killLogged bool          // its kill was logged; used by the main thread only
}

// processTable is the state that the threads of a keeper share. It kills exclusive processes at their
// deadline, and that kill must not be late. So nothing under mu waits for a disk or for another process:
// no line is logged under mu, and no file of a child is closed. The memory of the process is locked
// (memory.go), and nothing makes Go's runtime stop the killing thread for a fork or an exec (heap.go).
type processTable struct {
	timer  int    // timerfd, of CLOCK_BOOTTIME
	marker string // of the keeper, see leftover.Head
	files  *fileStore
	// shared is the table of leases.go, or nil if it could not be created. It is set once, before there is an agent.
	shared *leaseguard.Table

	mu         sync.Mutex
	byKey      map[string]*proc
	byPID      map[int]*proc  // processes that have not ended
	leased     map[*proc]bool // the exclusive processes in byPID that are not fenced
	runtimes   map[*proc]bool // the processes in byPID with RuntimeRuns
	notes      int            // total size of all notes, in bytes
	stored     map[string]*storedFile
	until      time.Duration // the deadline of exclusive processes; 0 = no agent has set one
	inFork     inFork
	unrecorded []*proc // ended, but not yet in leftover.Record
	handovers  []handover

	conn          *wire.Conn       // to the agent; nil if there is none
	watcher       int              // its pid; 0 = none
	agent         int              // its pid; 0 = none
	agentStatus   *unix.WaitStatus // how the agent exited, until checkAgent handles that
	agentRan      bool             // the current agent has sent Running
	agentLoopRuns bool             // the current agent has sent Answer, and not yet Exiting
	anyAgentRan   bool             // any agent has sent Running
	isNewRelease  bool             // the current agent gets wire.NewRelease
	lastWord      string           // the agent's reason for exiting, from wire.LastWord
	stopTime      time.Duration    // from wire.StopTime; 0 = no agent has sent it
}

func newProcs() (*processTable, error) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_BOOTTIME, unix.TFD_CLOEXEC)
	return &processTable{
		timer: fd, byKey: make(map[string]*proc), byPID: make(map[int]*proc), stored: make(map[string]*storedFile),
		leased: make(map[*proc]bool), runtimes: make(map[*proc]bool), files: newFileStore(),
	}, err
}

// lock takes mu. This process may have been suspended, so lock first kills the exclusive processes if
// their deadline has passed. A renewal that the agent has recorded in time counts, even if its message
// has not been read yet.
func (l *processTable) lock() {
	l.mu.Lock()
	if renewed := l.shared.Deadline(); renewed != 0 && renewed != l.until {
		l.applyDeadline(renewed)
	}
	if l.until != 0 && wire.BootTime() >= l.until {
		l.killExclusiveProcesses()
	}
}

// killExclusiveProcesses kills all exclusive processes, and marks them as fenced. The caller holds mu.
func (l *processTable) killExclusiveProcesses() {
	var now []*proc
	for c := range l.leased {
		c.fenced = true
		now = append(now, c)
	}
	if len(now) > 0 {
		clear(l.leased)
		l.killChildren(now...)
	}
	if l.inFork.expected && !l.killInFork() {
		l.armTimer(wire.BootTime() + inForkPollInterval)
	}
}

// killProcessesOfAgent kills the processes that must not outlive their agent. The caller holds mu.
func (l *processTable) killProcessesOfAgent() {
	for _, c := range l.byPID {
		if c.endsWithAgent {
			l.killChildren(c)
		}
	}
}

// mayRunExclusive reports whether exclusive processes may run now. The caller holds mu.
func (l *processTable) mayRunExclusive() bool {
	return l.until != 0 && wire.BootTime() < l.until
}

// setDeadline sets a new deadline, which may be earlier than the previous one. The caller holds mu.
func (l *processTable) setDeadline(until time.Duration) {
	until = max(until, 1)
	l.shared.SetDeadline(until)
	l.applyDeadline(max(until, l.shared.Deadline())) // the agent may have recorded a later renewal already
}

// applyDeadline makes until the moment at which the keeper kills exclusive processes. The caller holds mu.
func (l *processTable) applyDeadline(until time.Duration) {
	l.until = until
	if err := l.armTimer(l.until); err != nil || wire.BootTime() >= l.until {
		l.killExclusiveProcesses() // without a timer, no exclusive process may keep running
	}
}

// armTimer wakes enforceDeadlines at the given wire.BootTime. The caller holds mu.
func (l *processTable) armTimer(moment time.Duration) error {
	at := unix.ItimerSpec{Value: unix.NsecToTimespec(int64(moment))}
	return unix.TimerfdSettime(l.timer, unix.TFD_TIMER_ABSTIME, &at, nil)
}

// enforceDeadlines kills exclusive processes at their deadline. It runs on its own thread, with high
// priority if that is allowed.
func (l *processTable) enforceDeadlines() {
	runtime.LockOSThread()
	unix.Setpriority(unix.PRIO_PROCESS, unix.Gettid(), -20)
	var b [8]byte
	for {
		if _, err := unix.Read(l.timer, b[:]); err != nil && err != unix.EINTR {
			return // closed
		}
		l.lock() // kills them if the deadline has passed
		l.mu.Unlock()
	}
}

// addProcess adds a process to the table. The caller holds mu.
func (l *processTable) addProcess(c *proc) {
	l.byKey[c.key] = c
	l.notes += len(c.note)
	if c.ended {
		return
	}
	l.byPID[c.pid] = c
	l.listIfExclusive(c)
	if c.RuntimeRuns {
		l.runtimes[c] = true
	}
	if c.exclusive && !c.fenced {
		l.leased[c] = true
	}
}

// replaceNote replaces the note of c, unless that would exceed maxNotes. The caller holds mu.
func (l *processTable) replaceNote(c *proc, note []byte) {
	if l.notes-len(c.note)+len(note) > maxNotes {
		return // the old note stays
	}
	l.notes += len(note) - len(c.note)
	c.note = note
}

// removeIfEnded removes a process if it has ended, and returns its files for the caller to drop. The
// caller holds mu.
func (l *processTable) removeIfEnded(c *proc) (unused []*storedFile) {
	if !c.ended {
		return nil
	}
	delete(l.byKey, c.key)
	l.notes -= len(c.note)
	unused, c.kept = c.kept, nil
	return unused
}

// storeFile stores a file for the next agent, replacing any file of the same name. It returns the files
// that are not stored, for the caller to drop. The caller holds mu.
func (l *processTable) storeFile(name string, files []*storedFile) (unused []*storedFile) {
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

// sendToAgent sends a message to the agent, if there is one. The caller holds mu, so that the messages
// about one process arrive in order.
func (l *processTable) sendToAgent(m *wire.Message) {
	if l.conn != nil {
		_ = l.conn.Send(m) // an agent that does not read loses its connection, and exits
	}
}

// sendAttachReply answers Attach with all processes and stored files. The keeper keeps its own copies of
// the descriptors until the agent sends Forget. The files must stay fetched until sent is called. The
// caller holds mu.
func (l *processTable) sendAttachReply(cgroups string, stopTime time.Duration, sent func()) {
	l.sendToAgent(&wire.Message{Op: wire.Welcome, PID: unix.Getpid(), Key: l.marker, Number: int64(stopTime), Cgroup: cgroups})
	if l.isNewRelease {
		l.sendToAgent(&wire.Message{Op: wire.NewRelease})
	}
	for _, c := range l.byKey {
		l.sendToAgent(&wire.Message{
			Op: wire.Life, Key: c.key, PID: c.pid, Start: c.start, Number: int64(c.forked),
			Exclusive: c.exclusive, Note: c.note, FDs: descriptorsOf(c.kept), Lent: true, Cgroup: c.group,
		})
		if c.MainEnded && !c.ended || c.InContainer && !c.RuntimeRuns {
			l.sendToAgent(c.waitsMessage())
		}
		if c.ended {
			l.sendToAgent(c.exitedMessage())
		}
	}
	for name, f := range l.stored {
		l.sendToAgent(&wire.Message{Op: wire.Stored, Key: name, FDs: descriptorsOf([]*storedFile{f}), Lent: true})
	}
	l.sendToAgent(&wire.Message{Op: wire.Attached, Sent: sent})
}

func (c *proc) exitedMessage() *wire.Message {
	return &wire.Message{Op: wire.Exited, Key: c.key, PID: c.pid, Number: int64(c.status), Fenced: c.fenced, OOM: c.oom, Note: []byte(c.left)}
}

// takeEnded returns the processes that have ended since the last call, and the handovers since then,
// which must be recorded first.
func (l *processTable) takeEnded() ([]*proc, []handover) {
	l.lock()
	defer l.mu.Unlock()
	ended, handovers := l.unrecorded, l.handovers
	l.unrecorded, l.handovers = nil, nil
	return ended, handovers
}

// signalAll signals all remaining process groups, and returns how many there are.
func (l *processTable) signalAll(sig unix.Signal) int {
	l.lock()
	defer l.mu.Unlock()
	for _, c := range l.byPID {
		if sig == unix.SIGKILL {
			l.killChildren(c)
		} else {
			unix.Kill(-c.pid, sig)
		}
	}
	return len(l.byPID)
}

// signalAgent signals the agent. It returns false if there is none.
func (l *processTable) signalAgent(sig unix.Signal) bool {
	l.lock()
	defer l.mu.Unlock()
	return l.agent != 0 && unix.Kill(l.agent, sig) == nil
}

// hasUnhandledAgentExit reports whether an agent has exited and checkAgent has not handled that yet.
func (l *processTable) hasUnhandledAgentExit() bool {
	l.lock()
	defer l.mu.Unlock()
	return l.agentStatus != nil
}

// isEmpty reports whether there is no process, not even one that has ended.
func (l *processTable) isEmpty() bool {
	l.lock()
	defer l.mu.Unlock()
	return len(l.byKey) == 0
}

func closeAll(fds []int) {
	for _, fd := range slices.Clone(fds) {
		unix.Close(fd)
	}
}
