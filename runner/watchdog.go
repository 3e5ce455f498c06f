package runner

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/keeper/leftover"
	"github.com/selfware/selfware/supervisor/health"
)

// WATCHDOG_PID must be chosen before a command runs, and libraries send no heartbeat if it names another
// process. So a command that looks like a wrapper does not get it. Other wrappers give themselves away: they have
// started a process, and the first heartbeat is missing. Those are started again without it.

// watchdogPID says what is known about the WATCHDOG_PID of a process. It is empty once that has proved right.
type watchdogPID string

const (
	pidOnTrial     watchdogPID = "given"    // it has the variable, and has sent no heartbeat yet
	withoutOnTrial watchdogPID = "withheld" // it has not, since an earlier process was silent, and has sent none yet
	withoutForGood watchdogPID = "wrapper"  // it has not, and that has helped
)

// maxWrappers is how many wrappers a runner remembers.
const maxWrappers = 4096

var (
	shells = []string{"sh", "ash", "bash", "dash", "ksh", "zsh"}
	// launchers run a program as another process.
	launchers = []string{"bwrap", "cargo", "dumb-init", "firejail", "flock", "go", "make", "npm", "npx", "pnpm", "runuser", "su", "sudo", "timeout", "tini", "uv", "yarn"}

	commentLine = lazyRegexp(`(?m)^\s*#.*`)
	// execCommand matches where a shell becomes another program.
	execCommand = lazyRegexp(`(?m)(^|[;&|]|\b(then|else))\s*exec\s+[^\s\d<>].*`)
	// backgroundJob matches an & that is no part of && or of a redirection.
	backgroundJob = lazyRegexp(`[^&<>|]&([^&>]|$)`)
	// startsProcess matches the usual ways to do so in other languages.
	startsProcess = lazyRegexp(`\b(subprocess|multiprocessing|child_process|fork|popen)\b|(\bsystem|spawn\w*)\(`)
)

// isWrapper tells whether a command seems to leave its heartbeats to another process.
func isWrapper(argv []string, script string) bool {
	text := commentLine().ReplaceAllString(strings.Join(argv, "\n")+"\n"+script, "")
	execs := strings.Join(execCommand().FindAllString(text, -1), " ")
	words := slices.Concat(argv, strings.Fields(execs))
	if line, ok := strings.CutPrefix(script, "#!"); ok {
		line, _, _ = strings.Cut(line, "\n")
		words = append(words, strings.Fields(line)...)
	}
	names := func(programs []string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return slices.Contains(programs, filepath.Base(word)) })
	}
	switch {
	case names(launchers):
		return true
	case strings.Contains(text, "WATCHDOG"): // it sends them itself
		return false
	case names(shells):
		return execs == "" || backgroundJob().MatchString(text)
	}
	return startsProcess().MatchString(text)
}

// planWatchdog decides whether a process of s gets a WATCHDOG_PID. An empty one in l stands for none.
func (r *Runner) planWatchdog(s *Spec, l *launch, script string) watchdogPID {
	if i := slices.Index(l.env, envWatchdogPID+"="); i >= 0 {
		l.env = slices.Delete(l.env, i, i+1)
		return ""
	}
	if s.Liveness == nil || s.Liveness.Heartbeat == 0 || s.PIDFile != "" || isWrapper(s.Argv, script) {
		return ""
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if known := r.wrappers[s.Name+storeName(s)]; known != "" {
		return known
	}
	return pidOnTrial
}

// noteWrapper remembers how the next process of the child and command of p starts. Under mu.
func (r *Runner) noteWrapper(p *proc, next watchdogPID) {
	if r.wrappers == nil || len(r.wrappers) >= maxWrappers {
		r.wrappers = make(map[string]watchdogPID)
	}
	r.wrappers[p.name+p.notify.store] = next
}

// onHeartbeat ends the trial of p, if there is one. Under mu.
func (r *Runner) onHeartbeat(p *proc) {
	switch p.notify.watchdog {
	case pidOnTrial:
		p.notify.watchdog = ""
	case withoutOnTrial:
		p.notify.watchdog = withoutForGood
		r.noteWrapper(p, withoutForGood)
	default:
		return
	}
	r.saveNote(p)
}

// excusesSilence tells whether p may be found unhealthy only because of its WATCHDOG_PID. It then asks for a
// restart, and waits for that as long as for a heartbeat. Under mu.
func (r *Runner) excusesSilence(p *proc, found health.HealthStatus) bool {
	if found.Kind != health.KindUnhealthy || p.hasEnded() || p.stop.requested || p.notify.leaving {
		return false
	}
	if p.notify.watchdog == withoutOnTrial { // that was not the reason, and some libraries need the variable
		r.noteWrapper(p, pidOnTrial)
	}
	if p.notify.watchdog != pidOnTrial {
		return false
	}
	members := p.family.Members(func() []int { return leftover.Children(r.keeper.pid) })
	if !slices.ContainsFunc(members, func(pid int) bool { return pid != p.family.PID }) {
		return false
	}
	p.notify.watchdog = ""
	r.noteWrapper(p, withoutOnTrial)
	if found.Severity == health.Warning { // which restarts nothing
		return false
	}
	r.emit(p, Event{Kind: Silent})
	p.health.stopChecks()
	r.watchHealth(p)
	return true
}
