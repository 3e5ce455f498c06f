package runner

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/wire"
	"github.com/selfware/selfware/runner/logs"
	"github.com/selfware/selfware/supervisor/health"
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

// note is what the keeper stores of a process, so that the next runner can go on with it. Runners
// of other versions read it too, so its names stay. All times are those of BootTime.
type note struct {
	wire.Ending
	Memo    string        `json:",omitempty"`
	MinUp   time.Duration `json:",omitempty"`
	Started bool          `json:",omitempty"`
	Up      bool          `json:",omitempty"`
	Failure string        `json:",omitempty"`
	Ready   bool          `json:",omitempty"` // READY=1
	Leaving bool          `json:",omitempty"` // STOPPING=1
	Word    exitRequest   `json:",omitzero"`  // X_SELFWARE=
	Asked   bool          `json:",omitempty"` // the request to move it was reported
	Says    string        `json:",omitempty"` // STATUS=
	By      time.Duration `json:",omitempty"` // EXTEND_TIMEOUT_USEC=: until when it may take to start or to end
	Every   time.Duration `json:",omitempty"` // WATCHDOG_USEC=
	Reload  reloadNotice  `json:",omitzero"`  // RELOADING=1
	Main    mainNote      `json:",omitzero"`
	// Unenforced says which of its limits are not enforced.
	Unenforced string        `json:",omitempty"`
	Errno      syscall.Errno `json:",omitempty"` // ERRNO=
	UID        uint32        `json:",omitempty"`
	Store      string        `json:",omitempty"` // see storeName
	Watchdog   watchdogPID   `json:",omitempty"`
	// Unwell is why it is stopped, if nobody asked for that.
	Unwell *health.HealthStatus `json:",omitempty"`
	Probe  *Spec                `json:",omitempty"` // what its checks need
	Log    *logs.Config         `json:",omitempty"`
	Secret bool                 `json:",omitempty"` // it has a folder with secrets
	Blind  bool                 `json:",omitempty"` // Probe is missing, because the environment in it is too large

	Hooks *hookState      `json:",omitempty"`
	Child json.RawMessage `json:",omitempty"` // of a command that stands in: the note of its child
}

// note describes p as it is now. Under mu.
func (p *proc) note() []byte {
	n := note{
		Ending:     wire.Ending{Name: p.name, StopSig: p.stop.signal, Grace: p.stop.grace, StopAt: p.stop.signalledAt},
		Memo:       p.memo,
		MinUp:      p.start.minUptime,
		Started:    p.hasReached(phaseStarted),
		Up:         p.hasReached(phaseUp) || p.start.notedUp && !p.stop.requested,
		Failure:    p.end.failure,
		Main:       p.main.mainNote,
		Unenforced: p.health.unenforced,
		Log:        p.output.config,
		Secret:     p.secrets.hasFolder,
	}
	p.notify.addToNote(&n)
	if !p.stop.requested {
		n.Probe = p.health.checks
	}
	if !p.stop.unhealthy.IsHealthy() {
		n.Unwell = &p.stop.unhealthy
	}
	p.noteHooks(&n)
	text, err := json.Marshal(n)
	if len(text) > wire.MaxNote || err != nil {
		n.Probe, n.Blind = nil, true
		text, _ = json.Marshal(n)
	}
	return text
}

// saveNote has the keeper store the note of p. Under mu.
func (r *Runner) saveNote(p *proc) { r.send(&wire.Message{Op: wire.Note, Key: p.key, Note: p.note()}) }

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

// adopt takes over the processes that an earlier runner started.
func (r *Runner) adopt() {
	var unforked []json.RawMessage
	for _, m := range r.keeper.procs {
		p := newProc(m.Key, "", nil)
		p.setPhase(phaseStarting)
		p.pid, p.startTime = m.PID, m.Start
		p.stop.exclusive = m.Exclusive
		p.start.adopted = true
		p.start.forkedAt = time.Now().Add(time.Duration(m.Number) - BootTime())
		var n note
		if err := json.Unmarshal(m.Note, &n); err != nil && p.kind != kindProbe {
			r.log.Warn("cannot read the note about a child", "key", m.Key, "err", err)
		}
		p.family = r.familyOf(m)
		if p.restore(n); p.notify.watchdog == withoutForGood {
			r.noteWrapper(p, withoutForGood)
		}
		if n.Child != nil {
			unforked = append(unforked, n.Child)
		}
		if n.Blind {
			r.log.Warn("child is not checked any more: its environment was too large to be stored", "key", p.key)
		}
		if p.secrets.hasFolder && p.health.checks != nil {
			p.health.checks.Secrets.Env = r.recallSecrets(p)
		}
		r.adoptFiles(p, m.FDs)
		r.nextID++
		p.id = r.nextID
		r.byKey[p.key], r.byID[p.id] = p, p
	}
	r.adoptHooks(unforked)
	r.keeper.procs = nil
}

// restore fills in p from the note that an earlier runner stored.
func (p *proc) restore(n note) {
	p.name = n.Name
	p.memo = n.Memo
	p.hooks = n.Hooks
	p.main.mainNote = n.Main
	if n.Main.PID != 0 {
		p.pid, p.startTime = n.Main.PID, n.Main.Start
	}
	p.output.config = cmp.Or(n.Log, &logs.Config{Since: p.start.forkedAt})
	p.secrets.hasFolder = n.Secret
	p.start.minUptime = n.MinUp
	p.health.checks = n.Probe
	p.health.unenforced = n.Unenforced
	switch {
	case n.Up: // runners of earlier versions stored Up without Started
		p.setPhase(phaseUp)
	case n.Started:
		p.setPhase(phaseStarted)
		p.health.unready = notAsked
	}
	p.notify.restore(n)
	p.stop.signal = n.StopSig
	p.stop.grace = n.Grace
	p.stop.signalledAt = n.StopAt
	p.stop.requested = n.StopAt != 0
	if n.Unwell != nil {
		p.stop.unhealthy = *n.Unwell
	}
	p.end.failure = n.Failure
}

// addToNote copies into n what the next runner needs of s.
func (s *notifyState) addToNote(n *note) {
	n.UID = s.uid
	n.Store = s.store
	n.Ready = s.ready
	n.Leaving = s.leaving
	n.Says = s.status
	n.Errno = s.errno
	n.By = s.extendedUntil
	n.Reload = s.reload
	n.Word = s.exitRequest
	n.Asked = s.moveReported
	n.Watchdog = s.watchdog
	n.Every = s.heartbeatInterval
}

// restore is the reverse of addToNote.
func (s *notifyState) restore(n note) {
	s.changed = make(chan struct{}, 1)
	s.uid = n.UID
	s.store = n.Store
	s.ready = n.Ready
	s.leaving = n.Leaving
	s.status = n.Says
	s.errno = n.Errno
	s.extendedUntil = n.By
	s.reload = n.Reload
	s.exitRequest = n.Word
	s.moveReported = n.Asked
	s.watchdog = n.Watchdog
	s.heartbeatInterval = n.Every
}

// adoptFiles takes over the descriptors that the keeper stored with p: the pipes of stdout and
// stderr, and the NOTIFY_SOCKET if there is one.
func (r *Runner) adoptFiles(p *proc, fds []int) {
	for i, fd := range fds {
		switch {
		case logs.CheckName(p.name) != nil || i > len(logs.Streams):
			unix.Close(fd)
		case i == len(logs.Streams):
			p.notify.fd = fd
		default:
			p.output.streams = append(p.output.streams, r.readOutput(p, logs.Streams[i], fd, p.output.config.Source != ""))
		}
	}
}

// resume goes on with all processes that were adopted, then handles the exits since.
func (r *Runner) resume() {
	r.mu.Lock()
	for _, p := range r.byKey {
		if p.start.adopted {
			r.resumeProc(p)
		}
	}
	r.mu.Unlock()
	for _, m := range r.keeper.exits {
		r.onMessage(m)
	}
	r.keeper.exits = nil
}

// resumeProc starts again what was under way for p: a timer or checks. Under mu.
func (r *Runner) resumeProc(p *proc) {
	r.watch(p)
	if p.pid != p.family.PID {
		r.lookAtMain(p, mainStep)
	}
	if p.notify.moveReported && !p.stop.requested && !p.isProbeOrHook() {
		r.emitMoveRequest(p) // it may have been reported already, which does no harm
	}
	switch {
	case r.resumeHooks(p):
	case p.isProbeOrHook() || p.stop.requested && p.stop.signal == unix.SIGKILL || p.end.failure != "":
		p.stop.signal = unix.SIGKILL
		r.killNow(p)
	case p.stop.requested:
		r.afterGrace(p, p.stop.graceDeadline()-BootTime())
	case p.notify.leaving:
		r.afterGrace(p, max(p.stop.grace, p.notify.extendedUntil-BootTime()))
	case p.hasReached(phaseStarted):
		r.watchHealth(p)
	default:
		r.awaitUp(p)
	}
}

// probeMark is the prefix of the keys of exec probes. No caller may use it.
const probeMark = "\x00probe of "

func isProbe(key string) bool { return strings.HasPrefix(key, probeMark) }
