package runner

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/selfware/selfware/keeper/leftover"
	"github.com/selfware/selfware/keeper/wire"
	"github.com/selfware/selfware/supervisor/health"
)

// A child ends with its main process, proc.pid. That is the one that was forked, until the child names
// another of its own by MAINPID= or in its pid file.

const (
	// pidFileStep is how often the runner looks while it waits for a main process to be named.
	pidFileStep = 20 * time.Millisecond
	// mainStep is how often it looks at a main process for which the keeper does not wait.
	mainStep = 250 * time.Millisecond
	// successorTime is how long a child has, after the end of its main process, to name another one.
	// wrapperTime is how long its first process has to end, if that is still there.
	successorTime = time.Second
	wrapperTime   = 2 * time.Second
	// maxPIDFile is how many bytes of a pid file are read.
	maxPIDFile = 64
)

// mainNote is what a note has about the main process.
type mainNote struct {
	File  string `json:",omitempty"` // the pid file
	PID   int    `json:",omitempty"` // 0 = none was named
	Start uint64 `json:",omitempty"`
	// User is the user for whom File is read; nil = the user of the node.
	User *syscall.Credential `json:",omitempty"`
}

// mainProcess is what the runner knows of the main process of a child.
type mainProcess struct {
	mainNote
	ended   bool      // the keeper says so, and waits for the decision about the other processes
	crashed bool      // ended, and not with exit code 0
	missed  time.Time // since when there is none
	timer   *time.Timer
}

// awaited tells whether the pid file has yet to name a process.
func (m *mainProcess) awaited() bool { return m.File != "" && m.PID == 0 }

// inDir returns the path of a file that the child names; "" for none.
func (s *Spec) inDir(name string) string {
	if name == "" || filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(s.Dir, name)
}

// familyOf returns the processes of a child, from the keeper's Spawned or Life.
func (r *Runner) familyOf(m *wire.Message) leftover.Family {
	return leftover.Family{Keeper: r.keeper.pid, First: m.PID, PID: m.PID, Cgroup: m.Cgroup, Mark: leftover.MarkOf(r.keeper.marker, m.Key)}
}

// setMain makes a process the main one of p, if it belongs to p. Under mu.
func (r *Runner) setMain(p *proc, pid int) bool {
	stat, err := leftover.ReadStat(pid)
	if err != nil || p.hasEnded() || !leftover.Runs(pid, stat.Start) || !p.family.Has(pid) {
		return false
	}
	awaited := p.main.awaited()
	if pid == p.pid && !awaited && !p.main.ended {
		return true
	}
	p.pid, p.startTime = pid, stat.Start
	p.main.PID, p.main.Start, p.main.missed, p.main.ended = pid, stat.Start, time.Time{}, false
	r.send(&wire.Message{Op: wire.Follow, Key: p.key, PID: pid, Start: stat.Start})
	r.saveNote(p)
	switch {
	case p.stop.requested:
	case p.hasReached(phaseUp):
		r.emit(p, Event{Kind: NewMain})
	case awaited:
		r.awaitUp(p)
	}
	r.lookAtMain(p, mainStep)
	return true
}

// onWaits notes that the keeper waits for another process of p. Under mu.
func (r *Runner) onWaits(p *proc, m *wire.Message) {
	p.family.PID = m.PID
	p.main.ended, p.main.crashed = m.Number >= 0, m.Number > 0
	if p.main.File != "" || p.notify.fd >= 0 { // else the keeper needs no decision
		r.lookAtMain(p, 0)
	}
}

// lookAtMain has checkMain called after some time. Under mu.
func (r *Runner) lookAtMain(p *proc, after time.Duration) {
	if p.main.timer != nil {
		p.main.timer.Stop()
	}
	file, user := p.main.File, p.main.User
	p.main.timer = time.AfterFunc(after, func() {
		named, err := readPIDFile(user, file) // without mu, since it may wait for a disk
		r.mu.Lock()
		defer r.mu.Unlock()
		if !p.hasEnded() && !p.stop.requested && p.end.failure == "" && !r.closed {
			r.checkMain(p, named, err)
		}
	})
}

// hasMain tells whether the main process of p runs.
func (p *proc) hasMain() bool {
	if p.main.PID == 0 {
		return p.main.File == "" && !p.main.ended
	}
	return leftover.Runs(p.pid, p.startTime)
}

// checkMain looks whether p has a main process, and ends p if none comes in time. named is what the pid
// file says, unless err is set. Under mu.
func (r *Runner) checkMain(p *proc, named int, err error) {
	r.readLastNotifies(p)
	m := &p.main
	if p.hasMain() {
		if p.pid != p.family.PID {
			r.lookAtMain(p, mainStep)
		}
		return
	}
	if err == nil && !m.crashed && r.setMain(p, named) {
		return
	}
	if m.missed.IsZero() {
		m.missed = time.Now()
	}
	switch limit := p.timeToNameMain(); {
	case time.Since(m.missed) < limit:
		r.lookAtMain(p, pidFileStep)
	case m.awaited() && !m.crashed:
		p.end.failure = fmt.Sprintf("not started within %s: its pid_file %s %v", limit, m.File, cmp.Or(err, errNoPID))
		r.killNow(p)
	case m.ended:
		r.killNow(p)
	default:
		r.setHealth(p, health.Unhealthy(fmt.Sprintf("its main process (pid %d) has ended", p.pid), health.Critical))
	}
}

// timeToNameMain is how long p may be without a main process.
func (p *proc) timeToNameMain() time.Duration {
	switch m := &p.main; {
	case m.crashed, m.ended && m.File == "" && p.hasReached(phaseStarted):
		return 0
	case m.awaited() && p.health.checks != nil && p.health.checks.Probe != nil:
		return cmp.Or(p.health.checks.Probe.StartTimeout, DefaultStartTimeout)
	case m.awaited():
		return DefaultStartTimeout
	case !m.ended:
		return wrapperTime
	}
	return successorTime
}

var errNoPID = errors.New("names no process of this child")

// readPIDFile reads the number in the first line of a file. No error tells what is in it: the node may
// have more rights than the child.
func readPIDFile(cred *syscall.Credential, path string) (int, error) {
	text, _, err := readAsUser(cred, path, maxPIDFile)
	if err != nil {
		return 0, fmt.Errorf("cannot be read: %w", errors.Unwrap(err))
	}
	line, _, _ := strings.Cut(strings.TrimPrefix(text, "\ufeff"), "\n")
	pid, err := strconv.Atoi(strings.TrimSpace(line))
	if err != nil || pid <= 0 {
		return 0, errNoPID
	}
	return pid, nil
}
