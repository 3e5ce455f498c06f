package runner

import (
	"errors"
	"fmt"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/wire"
)

// When a child has ended, the rest of its process group has been sent SIGKILL. The runner waits at
// most lingerMax for the group to be empty, and looks every lingerStep.
const (
	lingerStep = time.Millisecond
	lingerMax  = 250 * time.Millisecond
)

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

// onExited takes the exit status of p. The keeper has reaped p, and killed the rest of its group.
// Under mu.
func (r *Runner) onExited(p *proc, m *wire.Message) {
	r.readStatus(p)
	r.closeStatus(p) // still open if the helper was killed
	p.reaped = true
	r.readLastNotifies(p)
	r.closeNotify(p)
	p.fenced = m.Fenced || p.overdue
	delete(r.byID, p.id)
	end := Event{Code: -1}
	if ws := syscall.WaitStatus(m.Number); ws.Signaled() {
		end.Signal = signalName(ws.Signal())
	} else {
		end.Code = ws.ExitStatus()
		end.Err = p.program.explainExit(end.Code, time.Since(p.since))
		p.lacks = p.unexeced && end.Code == exitLack
		if end.Code == 0 {
			end.Background = p.leftForeground(string(m.Note))
		}
	}
	r.finishGroup(p, end, time.Now().Add(lingerMax))
}

func signalName(sig syscall.Signal) string {
	if name := wire.SignalName(sig); name != "" {
		return name
	}
	return fmt.Sprintf("signal %d", int(sig))
}

// finishGroup reports the end of p when its process group is empty: while one of its processes is
// still ending, it may hold the port that the next run of the child needs. Under mu.
func (r *Runner) finishGroup(p *proc, end Event, deadline time.Time) {
	gone := errors.Is(unix.Kill(-p.pid, 0), unix.ESRCH)
	if !gone && time.Now().Before(deadline) {
		r.stopTimer(p)
		p.timer = time.AfterFunc(lingerStep, func() {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.finishGroup(p, end, deadline)
		})
		return
	}
	if !gone {
		r.log.Warn("processes in the group of an ended child are still there", "key", p.key, "group", p.pid)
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
	delete(r.byKey, p.key)
	end.Kind, end.Requested, end.BeforeUp, end.Fenced = Exited, p.stopping, !p.up, p.fenced
	end.Word, end.Because = p.exitRequest.Verdict, p.exitRequest.Because
	if !p.unhealthy.IsHealthy() {
		end.Requested, end.Unwell = false, p.unhealthy
	}
	if p.failure != "" {
		end.Kind, end.Err, end.Unfit = Failed, p.failure, p.lacks
	}
	for _, s := range slices.Backward(p.streams) { // stderr first
		if end.Tail == "" && !end.Requested {
			end.Tail = s.Tail()
		}
	}
	if p.pid != 0 {
		r.unsettled[p.key] = true
	}
	if p.onEnd != nil {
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
}

// Settle makes the keeper forget the process of key, which has ended. Until then, each new runner
// reports its end again. Nothing happens if key is unknown.
func (r *Runner) Settle(key string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.settle(key)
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
