package runner

import (
	"fmt"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/wire"
)

// lingerStep is how often the runner looks whether a process that was killed has ended.
const lingerStep = time.Millisecond

// onHelper reads the pipe of a helper, which is ready.
func (r *Runner) onHelper(id uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.byID[id]; p != nil { // else it has ended meanwhile
		r.readStatus(p)
	}
}

// readStatus reads why a helper could not start the program. If its pipe ends without a word, the
// program runs. Under mu.
func (r *Runner) readStatus(p *proc) {
	var buf [1024]byte
	for p.start.helperPipe >= 0 {
		n, err := unix.Read(p.start.helperPipe, buf[:])
		switch {
		case err == unix.EINTR:
		case err == unix.EAGAIN:
			return
		case n > 0 && len(p.end.failure) < 4*len(buf):
			p.end.failure, p.end.execFailed = p.end.failure+string(buf[:n]), true
		case n > 0:
		default:
			r.closeStatus(p)
			if p.end.failure == "" {
				r.confirmExec(p)
			}
		}
	}
}

func (r *Runner) closeStatus(p *proc) {
	if p.start.helperPipe >= 0 {
		r.helpers.Delete(p.start.helperPipe)
		unix.Close(p.start.helperPipe)
		p.start.helperPipe = -1
	}
}

// onExited takes the exit status of p. All of its processes have ended. Under mu.
func (r *Runner) onExited(p *proc, m *wire.Message) {
	r.readStatus(p)
	r.closeStatus(p) // still open if the helper was killed
	p.setPhase(phaseEnded)
	r.readLastNotifies(p)
	r.closeNotify(p)
	p.end.fenced = m.Fenced || p.stop.killedByRunner
	delete(r.byID, p.id)
	left := sanitize(string(m.Note), maxStatus)
	end := Event{Code: -1, Remark: joinRemarks(p.stop.describeGraceOverrun(left), p.notify.describeErrno())}
	if ws := syscall.WaitStatus(m.Number); ws.Signaled() {
		end.Signal = wire.SignalName(ws.Signal())
	} else {
		end.Code = ws.ExitStatus()
		end.Err = p.start.program.explainExit(end.Code, time.Since(p.start.forkedAt))
		p.end.unfit = p.end.execFailed && end.Code == exitLack
		if end.Code == 0 {
			end.Background = p.leftForeground(left)
		}
	}
	if m.OOM != nil && !p.end.fenced && (m.OOM.Limit > 0 || !p.stop.requested) { // else the SIGKILL may be ours
		end.setOOM(m.OOM)
	}
	if end.Code == 0 && p.main.awaited() && !p.stop.requested && p.end.failure == "" {
		p.end.failure = fmt.Sprintf("all of its processes ended before its pid_file %s named one", p.main.File)
	}
	r.finish(p, end)
}

// finish reports the end of p, and removes p. Under mu.
func (r *Runner) finish(p *proc, end Event) {
	if r.byKey[p.key] != p {
		return
	}
	r.stopTimer(p)
	r.closeNotify(p)
	if r.holdsEnd(p, end) {
		return
	}
	delete(r.byKey, p.key)
	end.Kind, end.Requested, end.BeforeUp, end.Fenced = Exited, p.stop.requested, !p.hasReached(phaseUp), p.end.fenced
	end.Word, end.Because = p.notify.exitRequest.Verdict, p.notify.exitRequest.Because
	if !p.stop.unhealthy.IsHealthy() {
		end.Requested, end.Unwell = false, p.stop.unhealthy
	}
	if p.end.failure != "" {
		end.Kind, end.Err, end.Unfit, end.Unenforced = Failed, p.end.failure, p.end.unfit, p.end.limitsUnenforced
	}
	p.addHooks(&end)
	for _, s := range slices.Backward(p.output.streams) { // stderr first
		if end.Tail == "" && (!end.Requested || p.kind == kindHook) {
			end.Tail = s.Tail()
		}
	}
	r.logEnd(p, end)
	if p.pid != 0 {
		r.unsettled[p.key] = true
	}
	if p.kind == kindProbe {
		r.settle(p.key)
	}
	r.takeSecrets(p)
	r.emit(p, end)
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
		r.onCommandEnd(p, end)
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
// reports its end again. Nothing happens if key is unknown.
func (r *Runner) Settle(key string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.settle(key)
	if r.byKey[key] == nil {
		r.settleStandIn(key)
	}
}

func (r *Runner) settle(key string) {
	if r.unsettled[key] {
		delete(r.unsettled, key)
		r.send(&wire.Message{Op: wire.Forget, Key: key})
	}
}

func (r *Runner) stopTimer(p *proc) {
	if p.timer != nil {
		p.timer.Stop()
	}
}
