package runner

import (
	"os"
	"regexp"
	"strings"
	"sync"
)

// Two things in the environment of a child depend on what its command will do, and must be chosen before it
// runs: the kind of its NOTIFY_SOCKET, and whether there is a WATCHDOG_PID. Unless the spec says, the runner
// goes by the words of the command and of its script.

// maxScript is how many bytes of a script are looked at.
const maxScript = 64 << 10

// entersNetwork matches the usual ways into another network namespace.
var entersNetwork = lazyRegexp(`\b(unshare|nsenter|firejail)\b[^\n;|&]*\s(-[a-zA-Z]*n|--net)|\bnetns\s+exec\b|--unshare-(net|all)|--private-network|CLONE_NEWNET`)

// lazyRegexp compiles at the first use: keepers and helpers are this binary too, and need none.
func lazyRegexp(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}

// notifyPlan is what a launch needs for sd_notify(3).
type notifyPlan struct {
	path   bool     // the socket is a file
	uid    uint32   // the child's
	store  string   // see storeName
	stored []int    // copies of the descriptors in it; the child gets them from 3 on
	ownPID []string // variables that get the pid of the process, which only a helper can set

	watchdog watchdogPID
}

// planNotify returns the plan for a launch of p, and adds to its environment.
func (r *Runner) planNotify(p *proc, l *launch, script string) (plan notifyPlan) {
	s := p.start.spec
	if p.isProbeOrHook() {
		return plan
	}
	if !s.needsNotify() {
		r.Retain(func(name string) bool { return name != s.Name }) // an earlier spec may have had a socket
		return plan
	}
	plan.uid, plan.store = uint32(os.Getuid()), storeName(s)
	if l.cred != nil {
		plan.uid = l.cred.Uid
	}
	plan.path = s.NotifySocket == "path" || s.NotifySocket == "" && entersNetwork().MatchString(strings.Join(s.Argv, " ")+"\n"+script)
	if !mayExec.Load() {
		return plan
	}
	if plan.watchdog = r.planWatchdog(s, l, script); plan.watchdog == pidOnTrial {
		plan.ownPID = append(plan.ownPID, envWatchdogPID)
	}
	if plan.stored = r.lendStored(s.Name, plan.store, l); len(plan.stored) > 0 {
		plan.ownPID = append(plan.ownPID, envListenPID)
	}
	return plan
}

// scriptOf returns the beginning of the program if that is a script, or else of a file among its first
// arguments; "" if there is none that the child's user may read.
func scriptOf(s *Spec, l *launch) string {
	for i, name := range append([]string{l.path}, s.Argv[1:min(len(s.Argv), 4)]...) {
		text, _, _ := readAsUser(l.cred, s.inDir(name), maxScript)
		if text != "" && (i > 0 || strings.HasPrefix(text, "#!")) && !strings.ContainsRune(text, 0) {
			return text
		}
	}
	return ""
}
