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

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/supervisor/health"
)

// A child ends when its main process, proc.pid, exits. The main process is the one that was forked,
// until the child names another of its processes with MAINPID= or in its pid file.

const (
	// pidFilePollInterval is how often the runner checks whether a main process has been named.
	pidFilePollInterval = 20 * time.Millisecond
	// mainPollInterval is how often the runner checks a main process that the keeper does not wait for.
	mainPollInterval = 250 * time.Millisecond
	// successorTime is how long a child has to name another main process after its main process has
	// exited. If the child's first process is still running, wrapperTime applies instead, which gives
	// that process time to exit.
	successorTime = time.Second
	wrapperTime   = 2 * time.Second
	// maxPIDFileBytes is how many bytes of a pid file are read.
	maxPIDFileBytes = 64
)

// mainNote is the part of a note that describes the main process.
type mainNote struct {
	File  string `json:",omitempty"` // the pid file
	PID   int    `json:",omitempty"` // 0 = none was named
	Start uint64 `json:",omitempty"`
	// User is the user with whose permissions File is read; nil = the user of the node.
	User *syscall.Credential `json:",omitempty"`
}

// mainProcess is what the runner knows of the main process of a child.
type mainProcess struct {
	mainNote
	ended        bool      // the keeper has reported its exit, and waits for a decision about the other processes
	crashed      bool      // it has exited, and not with code 0
	missingSince time.Time // since when the child has had no main process
	timer        *time.Timer
	exit         exitWatch
}

// awaitsPIDFile reports whether the child has a pid file that has not named a process yet.
func (m *mainProcess) awaitsPIDFile() bool { return m.File != "" && m.PID == 0 }

// resolveInDir resolves a path relative to the child's working directory. It returns "" for an empty
// name.
func (s *Spec) resolveInDir(name string) string {
	if name == "" || filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(s.Dir, name)
}

// familyFromMessage identifies the processes of a child, from the keeper's Spawned or Life message.
func (r *Runner) familyFromMessage(m *wire.Message) leftover.Family {
	return leftover.Family{Keeper: r.keeper.pid, First: m.PID, PID: m.PID, Cgroup: m.Cgroup, Mark: leftover.MarkOf(r.keeper.marker, m.Key)}
}

// setMainProcess makes pid the main process of p. It returns false if pid is not a running process of p.
// Under mu.
func (r *Runner) setMainProcess(p *proc, pid int) bool {
	stat, err := leftover.ReadStat(pid)
	if err != nil || p.hasEnded() || p.container.bundle != nil || !leftover.Runs(pid, stat.Start) || !p.family.Has(pid) {
		return false
	}
	awaited := p.main.awaitsPIDFile()
	if pid == p.pid && !awaited && !p.main.ended {
		return true
	}
	exit := watchExit(pid, stat.Start)
	if exit.pid == 0 { // it has just been reaped
		return false
	}
	p.main.exit.close()
	p.main.exit = exit
	p.pid, p.startTime = pid, stat.Start
	p.main.PID, p.main.Start = pid, stat.Start
	p.main.missingSince = time.Time{}
	p.main.ended = false
	r.sendToKeeper(&wire.Message{Op: wire.Follow, Key: p.key, PID: pid, Start: stat.Start})
	r.saveNote(p)
	switch {
	case p.stop.requested:
	case p.hasReached(phaseUp):
		r.emitEvent(p, Event{Kind: NewMain})
	case awaited:
		r.startWaitingForUp(p)
	}
	r.scheduleMainCheck(p, mainPollInterval)
	return true
}

// onKeeperWaits records that the keeper now waits for another process of p. Under mu.
func (r *Runner) onKeeperWaits(p *proc, m *wire.Message) {
	p.family.PID = m.PID
	if p.container.runtimeRuns && m.Number < 0 { // otherwise the runtime has failed, and the keeper waits for its helpers
		r.onContainerStarted(p, m.PID)
	}
	if p.container.bundle != nil { // the first process of a container is always its main process
		return
	}
	p.main.ended, p.main.crashed = m.Number >= 0, m.Number > 0
	if p.main.File != "" || p.notify.fd >= 0 { // otherwise the keeper needs no decision
		r.scheduleMainCheck(p, 0)
	}
}

// scheduleMainCheck calls checkMainProcess after a delay. Under mu.
func (r *Runner) scheduleMainCheck(p *proc, after time.Duration) {
	if p.main.timer != nil {
		p.main.timer.Stop()
	}
	file, user := p.main.File, p.main.User
	p.main.timer = time.AfterFunc(after, func() {
		named, err := readPIDFile(user, file) // without mu, since it may wait for a disk
		r.mu.Lock()
		defer r.mu.Unlock()
		if !p.hasEnded() && !p.stop.requested && p.end.failure == "" && !r.closed {
			r.checkMainProcess(p, named, err)
		}
	})
}

// hasMainProcess reports whether the main process of p is running.
func (p *proc) hasMainProcess() bool {
	if p.main.PID == 0 {
		return p.main.File == "" && !p.main.ended
	}
	return leftover.Runs(p.pid, p.startTime)
}

// checkMainProcess checks that p has a main process, and ends p if none is named in time. pidInFile is
// the content of the pid file, unless err is set. Under mu.
func (r *Runner) checkMainProcess(p *proc, pidInFile int, err error) {
	r.readPendingNotifications(p)
	m := &p.main
	if p.hasMainProcess() {
		if p.pid != p.family.PID {
			r.scheduleMainCheck(p, mainPollInterval)
		}
		return
	}
	if err == nil && !m.crashed && r.setMainProcess(p, pidInFile) {
		return
	}
	if m.missingSince.IsZero() {
		m.missingSince = time.Now()
	}
	switch limit := p.maxTimeWithoutMain(); {
	case time.Since(m.missingSince) < limit, m.awaitsPIDFile() && p.health.pause.extraStartTime(limit) > 0:
		r.scheduleMainCheck(p, pidFilePollInterval)
	case m.awaitsPIDFile() && !m.crashed:
		p.end.failure = fmt.Sprintf("not started within %s: its pid_file %s %v", limit, m.File, cmp.Or(err, errNoPID))
		r.killNow(p)
	case m.ended:
		r.killNow(p)
	default:
		r.setHealth(p, health.Unhealthy(fmt.Sprintf("its main process (pid %d) has ended", p.pid), health.Critical))
	}
}

// maxTimeWithoutMain returns how long p may be without a main process.
func (p *proc) maxTimeWithoutMain() time.Duration {
	switch m := &p.main; {
	case m.crashed, m.ended && m.File == "" && p.hasReached(phaseStarted):
		return 0
	case m.awaitsPIDFile() && p.health.checks != nil && p.health.checks.Probe != nil:
		return cmp.Or(p.health.checks.Probe.StartTimeout, DefaultStartTimeout)
	case m.awaitsPIDFile():
		return DefaultStartTimeout
	case !m.ended:
		return wrapperTime
	}
	return successorTime
}

var errNoPID = errors.New("names no process of this child")

// readPIDFile reads the number in the first line of a file. Its errors never quote the file, because the
// node may have more permissions than the child.
func readPIDFile(cred *syscall.Credential, path string) (int, error) {
	text, _, err := readPrefixAsUser(cred, path, maxPIDFileBytes)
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
