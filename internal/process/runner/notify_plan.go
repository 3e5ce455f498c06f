package runner

import (
	"os"
	"strings"

	"github.com/selfware/selfware/internal/base/lazyregexp"
)

// Two things in the environment of a child depend on what its command will do, but must be chosen before
// it runs: the kind of its NOTIFY_SOCKET, and whether it gets a WATCHDOG_PID. Unless the Spec decides
// them, the runner guesses from the text of the command and of its script.

// maxScriptBytes is how much of a script is examined.
const maxScriptBytes = 64 << 10

// entersNetworkNamespace matches the usual commands that enter another network namespace.
var entersNetworkNamespace = lazyregexp.New(`\b(unshare|nsenter|firejail)\b[^\n;|&]*\s(-[a-zA-Z]*n|--net)|\bnetns\s+exec\b|--unshare-(net|all)|--private-network|CLONE_NEWNET`)

// notifyPlan is what a launch needs for sd_notify(3).
type notifyPlan struct {
	path   bool     // the socket is a file, not an abstract name
	uid    uint32   // the child's user
	store  string   // see fdStoreID
	stored []int    // copies of the stored descriptors; the child gets them from descriptor 3 on
	ownPID []string // variables to set to the pid of the process, which only the helper can do

	watchdog watchdogPID
}

// planNotifySocket returns the notifyPlan for a launch of p, and adjusts the environment of l.
func (r *Runner) planNotifySocket(p *proc, l *launch, script string) (plan notifyPlan) {
	s := p.start.spec
	if p.isProbeOrHook() {
		return plan
	}
	if !s.needsNotifySocket() {
		r.Retain(func(name string) bool { return name != s.Name }) // an earlier Spec of this child may have had a socket, and stored descriptors
		return plan
	}
	plan.uid, plan.store = uint32(os.Getuid()), fdStoreID(s)
	if l.cred != nil {
		plan.uid = l.cred.Uid
	}
	if l.container != nil { // it gets neither WATCHDOG_PID nor stored descriptors
		return plan
	}
	plan.path = s.NotifySocket == "path" || s.NotifySocket == "" && entersNetworkNamespace().MatchString(strings.Join(s.Argv, " ")+"\n"+script)
	if !helperAvailable.Load() {
		return plan
	}
	plan.watchdog = r.planWatchdogPID(s, l, script)
	if plan.watchdog == pidOnTrial {
		plan.ownPID = append(plan.ownPID, envWatchdogPID)
	}
	plan.stored = r.copyStoredFiles(s.Name, plan.store, l)
	if len(plan.stored) > 0 {
		plan.ownPID = append(plan.ownPID, envListenPID)
	}
	return plan
}

// readScriptHead returns the beginning of the program if that is a script, or else of a text file among
// its first arguments. It returns "" if there is no such file that the child's user may read.
func readScriptHead(s *Spec, l *launch) string {
	for i, name := range append([]string{l.path}, s.Argv[1:min(len(s.Argv), 4)]...) {
		text, _, _ := readPrefixAsUser(l.cred, s.resolveInDir(name), maxScriptBytes)
		if text != "" && (i > 0 || strings.HasPrefix(text, "#!")) && !strings.ContainsRune(text, 0) {
			return text
		}
	}
	return ""
}
