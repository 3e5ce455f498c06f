package runner

import (
	"os"
	"strings"
)

// A service is a process of the node's own binary that belongs to no tree. It outlives the agent as children
// do, but Live and Events know nothing of it.

// ServiceMark begins the keys of services. No path of a child begins with it.
const ServiceMark = "+"

func isService(key string) bool { return strings.HasPrefix(key, ServiceMark) }

// StartService starts the binary of the keeper with some arguments. key begins with ServiceMark.
func (r *Runner) StartService(key, memo string, args ...string) error {
	return r.Start(Spec{Key: key, Name: ServiceMark + args[0], Argv: append([]string{"/proc/self/exe"}, args...), Memo: memo, Tail: true})
}

// Services returns the memos of those that have not ended, by their keys.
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

// argvOf is what ps shows of a process.
func argvOf(s *Spec) []string {
	if isService(s.Key) {
		return append([]string{os.Args[0]}, s.Argv[1:]...)
	}
	return s.Argv
}

// onServiceEvent takes the place of the reader of Events. Under mu.
func (r *Runner) onServiceEvent(e Event) {
	if e.Kind != Exited && e.Kind != Failed {
		return
	}
	if r.settle(e.Key); !e.Requested && (e.Code != 0 || e.Err != "") {
		r.log.Error("a process of the node has failed", "how", e, "wrote", e.Tail)
	}
}
