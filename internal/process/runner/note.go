package runner

import (
	"cmp"
	"encoding/json"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/supervisor/health"
)

// note is what the keeper stores with a process, so that the next runner can take the process over.
// Runners of other versions read it too, so the field names must not change. All points in time are
// values of BootTime.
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
	Asked   bool          `json:",omitempty"` // its request to move has been reported
	Says    string        `json:",omitempty"` // STATUS=
	By      time.Duration `json:",omitempty"` // EXTEND_TIMEOUT_USEC=: until when the start or the exit may take
	Every   time.Duration `json:",omitempty"` // WATCHDOG_USEC=
	Reload  reloadNotice  `json:",omitzero"`  // RELOADING=1
	Main    mainNote      `json:",omitzero"`
	Pause   pauseState    `json:",omitzero"`
	// Unready is why a child that is up fails its readiness check. UnreadyAt is when that began.
	Unready   string        `json:",omitempty"`
	UnreadyAt time.Duration `json:",omitempty"`
	// Unenforced says which of its limits are not enforced.
	Unenforced string        `json:",omitempty"`
	Errno      syscall.Errno `json:",omitempty"` // ERRNO=
	UID        uint32        `json:",omitempty"`
	Store      string        `json:",omitempty"` // see fdStoreID
	Watchdog   watchdogPID   `json:",omitempty"`
	// Ports are those of its Spec, if it has a notify socket.
	Ports []sockets.Port `json:",omitempty"`
	// Unwell is the cause of the stop, if that is a failed liveness check.
	Unwell *health.HealthStatus `json:",omitempty"`
	Probe  *Spec                `json:",omitempty"` // what its checks need
	Log    *logs.Config         `json:",omitempty"`
	Secret bool                 `json:",omitempty"` // it has a folder with secrets
	Blind  bool                 `json:",omitempty"` // Probe is left out, because the environment in it is too large

	Folders   folderNote    `json:",omitzero"` // the shipped files and the volumes that it uses
	Container containerNote `json:",omitzero"`

	Hooks *hookState      `json:",omitempty"`
	Child json.RawMessage `json:",omitempty"` // for a stand-in (see hook_adopt.go): the note of its child
}

// encodeNote returns the note for the current state of p. Under mu.
func (p *proc) encodeNote() []byte {
	n := note{
		Name: p.name, StopSig: p.stop.signal, Grace: p.stop.grace, StopAt: p.stop.signalledAt,
		Memo:       p.memo,
		MinUp:      p.start.minUptime,
		Started:    p.hasReached(phaseStarted),
		Up:         p.hasReached(phaseUp) || p.start.notedUp && !p.stop.requested,
		Failure:    p.end.failure,
		Main:       p.main.mainNote,
		Pause:      p.health.pause,
		Unenforced: p.health.notEnforced,
		Log:        p.currentLogConfig(),
		Secret:     p.secrets.hasFolder,
		Folders:    folderNote{p.folders.files, p.folders.volumes},
		Container:  p.container.toNote(),
	}
	if !p.stop.requested {
		n.PostponedAt = p.stop.postponedAt
	}
	p.notify.addToNote(&n)
	if p.hasReached(phaseUp) && p.health.notReady != "" {
		n.Unready, n.UnreadyAt = sanitizeText(p.health.notReady, maxHealthReason), BootTime()-time.Since(p.health.readyUntil)
	}
	if !p.stop.requested {
		n.Probe = p.health.checks
	}
	if !p.stop.unhealthy.IsHealthy() {
		n.Unwell = &p.stop.unhealthy
	}
	p.addHooksToNote(&n)
	text, err := json.Marshal(n)
	if len(text) > wire.MaxNote || err != nil {
		n.Probe, n.Blind = nil, true
		text, _ = json.Marshal(n)
	}
	return text
}

// saveNote sends the note of p to the keeper. Under mu.
func (r *Runner) saveNote(p *proc) {
	r.sendToKeeper(&wire.Message{Op: wire.Note, Key: p.key, Note: p.encodeNote()})
}

// restoreFromNote fills in p from the note that an earlier runner stored.
func (p *proc) restoreFromNote(n note) {
	p.name = n.Name
	p.memo = n.Memo
	p.hooks = n.Hooks
	p.health.pause = n.Pause
	p.main.mainNote = n.Main
	if n.Main.PID != 0 {
		p.pid, p.startTime = n.Main.PID, n.Main.Start
		p.main.exit = watchExit(p.pid, p.startTime)
	}
	p.output.config = cmp.Or(n.Log, &logs.Config{Since: p.start.forkedAt})
	p.secrets.hasFolder = n.Secret
	p.folders = folderState{files: n.Folders.Files, volumes: n.Folders.Volumes, checked: true}
	p.start.minUptime = n.MinUp
	p.health.checks = n.Probe
	p.health.notEnforced = n.Unenforced
	switch {
	case n.Up:
		p.setPhase(phaseUp)
		if n.Unready != "" && n.Probe != nil { // without its check, the child could never be ready again
			p.health.notReady, p.health.readyUntil = n.Unready, time.Now().Add(n.UnreadyAt-BootTime())
		}
	case n.Started:
		p.setPhase(phaseStarted)
		p.health.notReady = notCheckedYet
	}
	p.notify.restoreFromNote(n)
	p.stop.signal = n.StopSig
	p.stop.grace = n.Grace
	p.stop.signalledAt = n.StopAt
	p.stop.requested = n.StopAt != 0
	p.stop.outOfTime = p.stop.requested && n.StopSig == syscall.SIGKILL
	if n.Unwell != nil {
		p.stop.unhealthy, p.health.liveness = *n.Unwell, *n.Unwell
		if n.Up {
			p.health.readyUntil = time.Now().Add(cmp.Or(n.UnreadyAt, n.StopAt, BootTime()) - BootTime())
		}
	}
	p.end.failure = n.Failure
}

// addToNote copies into n what the next runner needs of s.
func (s *notifyState) addToNote(n *note) {
	n.UID = s.uid
	n.Store = s.store
	n.Ports = s.ports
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

// restoreFromNote is the reverse of addToNote.
func (s *notifyState) restoreFromNote(n note) {
	s.changed = make(chan struct{}, 1)
	s.uid = n.UID
	s.store = n.Store
	s.ports = n.Ports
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
