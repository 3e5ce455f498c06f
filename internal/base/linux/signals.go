package linux

import "slices"

// signalNames is indexed by the numbers that signals have on the nodes. Package unix has those of this machine, and
// several differ on macOS.
var signalNames = []string{"",
	"SIGHUP", "SIGINT", "SIGQUIT", "SIGILL", "SIGTRAP", "SIGABRT", "SIGBUS", "SIGFPE",
	"SIGKILL", "SIGUSR1", "SIGSEGV", "SIGUSR2", "SIGPIPE", "SIGALRM", "SIGTERM", "SIGSTKFLT",
	"SIGCHLD", "SIGCONT", "SIGSTOP", "SIGTSTP", "SIGTTIN", "SIGTTOU", "SIGURG", "SIGXCPU",
	"SIGXFSZ", "SIGVTALRM", "SIGPROF", "SIGWINCH", "SIGIO", "SIGPWR", "SIGSYS",
}

// SignalName returns the name of a signal on Linux, such as SIGTERM. It returns "" for real-time signals and unknown
// numbers.
func SignalName(number int) string {
	if number < 0 || number >= len(signalNames) {
		return ""
	}
	return signalNames[number]
}

// SignalNumber is the reverse of SignalName. It returns 0 for an unknown name.
func SignalNumber(name string) int { return max(0, slices.Index(signalNames, name)) }
