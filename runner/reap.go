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
	for p.status >= 0 {
		n, err := unix.Read(p.status, buf[:])
		switch {
		case err == unix.EINTR:
		case err == unix.EAGAIN:
			return
		case n > 0 && len(p.failure) < 4*len(buf):
			p.failure, p.unexeced = p.failure+string(buf[:n]), true
		case n > 0:
		default:
			r.closeStatus(p)
			if p.failure == "" {
				r.confirmExec(p)
			}
		}
	}
}

func (r *Runner) closeStatus(p *proc) {
	if p.status >= 0 {
		r.helpers.Delete(p.status)
		unix.Close(p.status)
		p.status = -1
	}
}

// onExited takes the exit status of p. All of its processes have ended. Under mu.
func (r *Runner) onExited(p *proc, m *wire.Message) {
	r.readStatus(p)
	r.closeStatus(p) // still open if the helper was killed
	p.reaped = true
	r.readLastNotifies(p)
	r.closeNotify(p)
	p.fenced = m.Fenced || p.overdue
	delete(r.byID, p.id)
	left := sanitize(string(m.Note), maxStatus)
	end := Event{Code: -1, Remark: joinRemarks(p.graceRemark(left), p.errnoRemark())}
	if ws := syscall.WaitStatus(m.Number); ws.Signaled() {
		end.Signal = wire.SignalName(ws.Signal())
	} else {
		end.Code = ws.ExitStatus()
		end.Err = p.program.explainExit(end.Code, time.Since(p.since))
		p.lacks = p.unexeced && end.Code == exitLack
		if end.Code == 0 {
			end.Background = p.leftForeground(left)
		}
	}
	if m.OOM != nil && !p.fenced && (m.OOM.Limit > 0 || !p.stopping) { // else the SIGKILL may be ours
		end.setOOM(m.OOM)
	}
	if end.Code == 0 && p.main.awaited() && !p.stopping && p.failure == "" {
		p.failure = fmt.Sprintf("all of its processes ended before its pid_file %s named one", p.main.File)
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
	end.Kind, end.Requested, end.BeforeUp, end.Fenced = Exited, p.stopping, !p.up, p.fenced
	end.Word, end.Because = p.exitRequest.Verdict, p.exitRequest.Because
	if !p.unhealthy.IsHealthy() {
		end.Requested, end.Unwell = false, p.unhealthy
	}
	if p.failure != "" {
		end.Kind, end.Err, end.Unfit, end.Unenforced = Failed, p.failure, p.lacks, p.lacksLimits
	}
	p.addHooks(&end)
	for _, s := range slices.Backward(p.streams) { // stderr first
		if end.Tail == "" && (!end.Requested || p.owner != nil) {
			end.Tail = s.Tail()
		}
	}
	r.logEnd(p, end)
	if p.pid != 0 {
		r.unsettled[p.key] = true
	}
	if p.onEnd != nil && p.owner == nil {
		r.settle(p.key)
	}
	r.takeSecrets(p)
	r.emit(p, end)
	if p.stopChecks != nil {
		p.stopChecks()
	}
	for _, s := range p.streams {
		s.Drain()
	}
	p.spec, p.launch, p.checks, p.renewal, p.streams, p.reaped = nil, nil, nil, nil, nil, true
	if r.closed && !r.detached && len(r.byKey) == 0 {
		close(r.idle)
	}
	if p.owner != nil && p.owner.hooks.command == p {
		r.onCommandEnd(p, end)
	}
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
