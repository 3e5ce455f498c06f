package runner

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/supervisor/health"
)

// WATCHDOG_PID must be chosen before a command runs, and libraries send no heartbeat if it names another
// process. So a command that looks like a wrapper does not get the variable. Other wrappers are detected
// later: they have started a second process, and their first heartbeat is missing. They are restarted
// without the variable.

// watchdogPID says what is known about the WATCHDOG_PID of a process. It is empty once the variable has
// proved to be right.
type watchdogPID string

const (
	pidOnTrial     watchdogPID = "given"    // the process has the variable, and has sent no heartbeat yet
	withoutOnTrial watchdogPID = "withheld" // withheld because the previous process sent no heartbeat; this one has sent none yet
	withoutForGood watchdogPID = "wrapper"  // withheld, and heartbeats have arrived since
)

// maxWrappers is how many wrappers a runner remembers.
const maxWrappers = 4096

var (
	shells = []string{"sh", "ash", "bash", "dash", "ksh", "zsh"}
	// launchers are programs that run their argument as another process.
	launchers = []string{"bwrap", "cargo", "dumb-init", "firejail", "flock", "go", "make", "npm", "npx", "pnpm", "runuser", "su", "sudo", "timeout", "tini", "uv", "yarn"}

	commentLine = lazyregexp.New(`(?m)^\s*#.*`)
	// execCommand matches a shell's exec, which replaces the shell with another program.
	execCommand = lazyregexp.New(`(?m)(^|[;&|]|\b(then|else))\s*exec\s+[^\s\d<>].*`)
	// backgroundJob matches an & that is not part of && or of a redirection.
	backgroundJob = lazyregexp.New(`[^&<>|]&([^&>]|$)`)
	// startsProcess matches the usual ways to start a process in other languages.
	startsProcess = lazyregexp.New(`\b(subprocess|multiprocessing|child_process|fork|popen)\b|(\bsystem|spawn\w*)\(`)
)

// looksLikeWrapper reports whether a command seems to leave its heartbeats to another process.
func looksLikeWrapper(argv []string, script string) bool {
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
	case strings.Contains(text, "WATCHDOG"): // it sends heartbeats itself
		return false
	case names(shells):
		return execs == "" || backgroundJob().MatchString(text)
	}
	return startsProcess().MatchString(text)
}

// planWatchdogPID decides whether a process of s gets a WATCHDOG_PID. If the environment of l sets the
// variable to "", it is removed and the process gets none.
func (r *Runner) planWatchdogPID(s *Spec, l *launch, script string) watchdogPID {
	if i := slices.Index(l.env, envWatchdogPID+"="); i >= 0 {
		l.env = slices.Delete(l.env, i, i+1)
		return ""
	}
	if s.Liveness == nil || s.Liveness.Heartbeat == 0 || s.PIDFile != "" || looksLikeWrapper(s.Argv, script) {
		return ""
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if known := r.wrappers[s.Name+fdStoreID(s)]; known != "" {
		return known
	}
	return pidOnTrial
}

// rememberWatchdogChoice records whether the next process with the same child and command as p gets a
// WATCHDOG_PID. Under mu.
func (r *Runner) rememberWatchdogChoice(p *proc, next watchdogPID) {
	if r.wrappers == nil || len(r.wrappers) >= maxWrappers {
		r.wrappers = make(map[string]watchdogPID)
	}
	r.wrappers[p.name+p.notify.store] = next
}

// endWatchdogTrial records that the choice about the WATCHDOG_PID of p was right, since a heartbeat has
// arrived. Under mu.
func (r *Runner) endWatchdogTrial(p *proc) {
	switch p.notify.watchdog {
	case pidOnTrial:
		p.notify.watchdog = ""
	case withoutOnTrial:
		p.notify.watchdog = withoutForGood
		r.rememberWatchdogChoice(p, withoutForGood)
	default:
		return
	}
	r.saveNote(p)
}

// retryWithoutWatchdogPID handles a p that may be unhealthy only because of its WATCHDOG_PID. It sends
// Silent to ask for a restart, and waits for the restart as long as for a heartbeat. It returns true if
// it has done so, and the result of the check must be ignored. Under mu.
func (r *Runner) retryWithoutWatchdogPID(p *proc, found health.HealthStatus) bool {
	if found.Kind != health.KindUnhealthy || p.isStoppingOrEnded() {
		return false
	}
	if p.notify.watchdog == withoutOnTrial { // withholding did not help, and some libraries need the variable
		r.rememberWatchdogChoice(p, pidOnTrial)
	}
	if p.notify.watchdog != pidOnTrial {
		return false
	}
	members := p.family.Members(func() []int { return leftover.Children(r.keeper.pid) })
	if !slices.ContainsFunc(members, func(pid int) bool { return pid != p.family.PID }) {
		return false
	}
	p.notify.watchdog = ""
	r.rememberWatchdogChoice(p, withoutOnTrial)
	if found.Severity == health.Warning { // a warning never causes a restart
		return false
	}
	r.emitEvent(p, Event{Kind: Silent})
	p.health.stopChecks()
	r.startHealthChecks(p)
	return true
}
