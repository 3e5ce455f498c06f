package runner

import (
	"encoding/json"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/runner/logs"
)

// adoptProcs takes over the processes that an earlier runner started.
func (r *Runner) adoptProcs() {
	var unforked []json.RawMessage
	for _, m := range r.keeper.procs {
		p := newProc(m.Key, "", nil)
		p.setPhase(phaseStarting)
		p.pid, p.startTime = m.PID, m.Start
		p.start.adopted = true
		p.start.forkedAt = time.Now().Add(time.Duration(m.Number) - BootTime())
		var n note
		if err := json.Unmarshal(m.Note, &n); err != nil && p.kind != kindProbe {
			r.log.Warn("cannot read the note about a child", "key", m.Key, "err", err)
		}
		p.family = r.familyFromMessage(m)
		p.restoreFromNote(n)
		r.adoptContainer(p, n.Container)
		r.rememberAdoptedRoot(p)
		if p.notify.watchdog == withoutForGood {
			r.rememberWatchdogChoice(p, withoutForGood)
		}
		if n.Child != nil {
			unforked = append(unforked, n.Child)
		}
		if n.Blind {
			r.log.Warn("child is not checked any more: its environment was too large to be stored", "key", p.key)
		}
		if p.secrets.hasFolder {
			p.secrets.env = r.loadSecretEnv(p)
		}
		if p.health.checks != nil {
			p.health.checks.Secrets.Env = p.secrets.env
		}
		r.adoptFiles(p, m.FDs)
		r.nextID++
		p.id = r.nextID
		r.byKey[p.key], r.byID[p.id] = p, p
	}
	r.adoptHooks(unforked)
	r.listFoldersOfAdoptedProbes()
	r.keeper.procs = nil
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
			p.output.streams = append(p.output.streams, r.startOutputStream(p, logs.Streams[i], fd, p.output.config.Source != ""))
		}
	}
}

// resumeAdopted restarts the timers and checks of all adopted processes, and then handles the exits that
// happened while there was no runner.
func (r *Runner) resumeAdopted() {
	r.mu.Lock()
	for _, p := range r.byKey {
		if p.start.adopted {
			r.resumeProc(p)
		}
	}
	r.removeUnusedContainers()
	r.removeUnusedWorkFolders()
	r.mu.Unlock()
	for _, m := range r.keeper.exits {
		r.onKeeperMessage(m)
	}
	r.keeper.exits = nil
}

// resumeProc restarts the timer or the checks that the previous runner had running for p. Under mu.
func (r *Runner) resumeProc(p *proc) {
	r.watchDescriptors(p)
	if p.container.bundle != nil && !p.container.runtimeRuns {
		r.connectToContainer(p)
	}
	if p.pid != p.family.PID {
		r.scheduleMainCheck(p, mainPollInterval)
	}
	if p.notify.moveReported && !p.stop.requested && !p.isProbeOrHook() {
		r.emitMoveRequest(p) // it may have been reported already, which does no harm
	}
	if !p.stop.unhealthy.IsHealthy() {
		r.emitUnhealthy(p) // it too may have been reported already
	}
	switch {
	case r.resumeHooks(p):
	case p.isProbeOrHook() || p.stop.requested && p.stop.signal == unix.SIGKILL || p.end.failure != "":
		p.stop.signal = unix.SIGKILL
		r.killNow(p)
	case p.stop.savesSockets: // its grace period has not begun
	case p.stop.requested:
		r.killAfterGrace(p, p.stop.graceDeadline()-BootTime())
	case p.notify.leaving:
		r.killAfterGrace(p, max(p.stop.grace, p.notify.extendedUntil-BootTime()))
	case p.hasReached(phaseStarted):
		r.startHealthChecks(p)
	case p.container.runtimeRuns: // onContainerStarted continues
	default:
		r.startWaitingForUp(p)
	}
}
