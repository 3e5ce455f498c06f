package runner

import (
	"cmp"
	"fmt"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/process/redact"
)

// keyFreePollInterval is how often enqueueWhenKeyFree checks whether a killed probe has exited.
const keyFreePollInterval = time.Millisecond

// onHelperPipeReadable reads the helper's pipe of the proc with this id.
func (r *Runner) onHelperPipeReadable(id uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.byID[id]; p != nil { // otherwise it has ended meanwhile
		r.readHelperPipe(p)
	}
}

// readHelperPipe reads why the helper could not start the program. If the pipe is closed without a
// message, the program is running. Under mu.
func (r *Runner) readHelperPipe(p *proc) {
	var buf [1024]byte
	for p.start.helperPipe >= 0 {
		n, err := unix.Read(p.start.helperPipe, buf[:])
		switch {
		case err == unix.EINTR:
		case err == unix.EAGAIN:
			return
		case n > 0 && len(p.end.failure) < 4*len(buf):
			p.end.failure += string(buf[:n])
			p.end.execFailed = true
		case n > 0:
		default:
			r.closeHelperPipe(p)
			if p.end.failure == "" && !p.container.runtimeRuns {
				r.onExecSucceeded(p)
			}
		}
	}
}

func (r *Runner) closeHelperPipe(p *proc) {
	if p.start.helperPipe >= 0 {
		r.helperPoller.Delete(p.start.helperPipe)
		unix.Close(p.start.helperPipe)
		p.start.helperPipe = -1
	}
}

// onExited handles the exit status of p. All of its processes have exited. Under mu.
func (r *Runner) onExited(p *proc, m *wire.Message) {
	r.readHelperPipe(p)
	r.closeHelperPipe(p) // still open if the helper was killed
	if p.end.execFailed {
		p.end.failure = p.hideSecrets(p.end.failure)
	}
	p.setPhase(phaseEnded)
	r.interruptFreezes(p)
	r.killExecCommands(p)
	r.readPendingNotifications(p)
	r.closeNotifySocket(p)
	p.end.fenced = m.Fenced
	delete(r.byID, p.id)
	left := sanitizeText(p.hideSecrets(string(m.Note)), maxStatusBytes)
	end := Event{Code: -1, Remark: textutil.JoinClauses(p.stop.describeGraceOverrun(left), p.notify.describeErrno())}
	if ws := p.exitStatus(syscall.WaitStatus(m.Number)); ws.Signaled() {
		end.Signal = wire.SignalName(ws.Signal())
	} else {
		end.Code = ws.ExitStatus()
		end.Err = p.start.program.explainExit(end.Code, time.Since(p.start.forkedAt))
		p.end.unfit = p.end.execFailed && end.Code == exitUnfit
		if end.Code == 0 && p.container.bundle == nil {
			end.Background = p.describeDaemonizing(left)
		}
	}
	if m.OOM != nil && !p.end.fenced && (m.OOM.Limit > 0 || !p.stop.requested) { // otherwise the SIGKILL may have come from us
		end.markOutOfMemory(m.OOM)
	}
	if p.container.runtimeRuns {
		p.explainRuntimeFailure(&end)
	}
	if end.Code == 0 && p.main.awaitsPIDFile() && !p.stop.requested && p.end.failure == "" {
		p.end.failure = fmt.Sprintf("all of its processes ended before its pid_file %s named one", p.main.File)
	}
	r.finishProc(p, end)
}

// finishProc sends the last event of p and removes p. If a hook has to run first, finishProc is called
// again after the hook. Under mu.
func (r *Runner) finishProc(p *proc, end Event) {
	if r.byKey[p.key] != p {
		return
	}
	r.stopTimer(p)
	r.closeNotifySocket(p)
	p.main.exit.close()
	r.releaseContainer(p)
	if !r.isDetachedOrLost() { // otherwise the start may fail only because this runner is ending
		r.pacing.unforked.Remove(p.key)
	}
	if r.waitsForAfterStop(p, end) {
		return
	}
	delete(r.byKey, p.key)
	r.noteEndOfVolumeUse(p)
	r.restoreSocketsAfterExit(p)
	if p.kind == kindChild && len(p.folders.files) > 0 {
		r.removeUnusedWorkFolders()
	}
	end.Kind = Exited
	end.Requested = p.stop.requested
	end.BeforeUp = !p.hasReached(phaseUp)
	end.Fenced = p.end.fenced
	end.Word, end.Because = p.notify.exitRequest.Verdict, p.notify.exitRequest.Because
	if !p.stop.unhealthy.IsHealthy() {
		end.Requested, end.Unwell = false, p.stop.unhealthy
	}
	if p.end.failure != "" {
		end.Kind = Failed
		end.Err = p.end.failure
		end.Unfit = p.end.unfit
		end.Unenforced = p.end.limitsUnenforced
	}
	end.Err = p.folders.explainShippedPaths(end.Err)
	p.addHookFailures(&end)
	end.Tail = cmp.Or(end.Tail, p.output.takeUnreadOutput())
	for _, s := range slices.Backward(p.output.streams) { // stderr first
		if end.Tail == "" && (!end.Requested || p.kind == kindHook) {
			end.Tail = redact.Tail(s.Tail(), p.secrets.env)
		}
	}
	r.writeEndToLog(p, end)
	if p.pid != 0 {
		r.unsettled[p.key] = true
	}
	if p.kind == kindProbe {
		r.forgetEndedProc(p.key)
	}
	r.removeSecrets(p)
	r.emitEvent(p, end)
	p.health.stopChecks()
	for _, s := range p.output.streams {
		s.Drain()
	}
	p.setPhase(phaseEnded)
	p.releaseMemory()
	if r.closed && !r.detached && len(r.byKey) == 0 {
		close(r.idle)
	}
	if p.kind == kindHook && p.owner.hooks.command == p {
		r.onHookCommandEnd(p, end)
	}
}

// releaseMemory drops what p needed only while it ran. Timers may keep p itself alive for a while.
func (p *proc) releaseMemory() {
	p.start.spec = nil
	p.start.restOfStep = nil
	p.start.inspection = nil
	p.start.launch = nil
	p.health.checks = nil
	p.secrets.renewal = nil
	p.output.streams = nil
}

// Settle makes the keeper forget the process of key, which has ended. Until then, each new runner
// reports its exit again. Nothing happens if key is unknown.
func (r *Runner) Settle(key string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.forgetEndedProc(key)
	if r.byKey[key] == nil {
		r.forgetStandIn(key)
	}
}

func (r *Runner) forgetEndedProc(key string) {
	if r.unsettled[key] {
		delete(r.unsettled, key)
		r.sendToKeeper(&wire.Message{Op: wire.Forget, Key: key})
	}
}

func (r *Runner) stopTimer(p *proc) {
	if p.timer != nil {
		p.timer.Stop()
	}
}
