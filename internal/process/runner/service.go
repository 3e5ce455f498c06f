package runner

import (
	"os"
	"strings"
)

// A service is a process that runs the node's own binary or wireguard-go, and belongs to no tree. Like a child it
// outlives the agent, but it does not appear in Live or Events.

// ServiceMark is the prefix of the keys of services. No path of a child begins with it.
const ServiceMark = "+"

func isServiceKey(key string) bool { return strings.HasPrefix(key, ServiceMark) }

// StartService starts the keeper's binary with these arguments. key must begin with ServiceMark.
func (r *Runner) StartService(key, memo string, args ...string) error {
	return r.Start(Spec{Key: key, Name: ServiceMark + args[0], Argv: append([]string{"/proc/self/exe"}, args...), Memo: memo, Tail: true})
}

// Services returns the memos of the services that have not ended, by key.
func (r *Runner) Services() map[string]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := make(map[string]string)
	for key, p := range r.byKey {
		if p.kind == kindService {
			all[key] = p.memo
		}
	}
	return all
}

// argvForSpec returns the arguments that the process gets, and that ps shows.
func argvForSpec(s *Spec) []string {
	if isServiceKey(s.Key) && s.Key != wireGuardKey {
		return append([]string{os.Args[0]}, s.Argv[1:]...)
	}
	return s.Argv
}

// onServiceEvent handles an event of a service, since the reader of Events does not get those. Under mu.
func (r *Runner) onServiceEvent(e Event) {
	if e.Kind != Exited && e.Kind != Failed {
		return
	}
	r.forgetEndedProc(e.Key)
	if !e.Requested && (e.Code != 0 || e.Err != "") {
		r.log.Error("a process of the node has failed", "how", e, "wrote", e.Tail)
	}
}
