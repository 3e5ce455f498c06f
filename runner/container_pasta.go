package runner

import "strings"

// This file looks after the containers that version 0.3 has started. Each of them has a pasta process, which runs as a
// service and carries its outgoing connections. The child's next run gets a network in the router.

func isPastaKey(key string) bool { return strings.HasPrefix(key, ServiceMark+"network ") }

// onPastaEnd kills the container that has needed a service which has ended, if there is such a container. Under mu.
func (r *Runner) onPastaEnd(key string) {
	for _, p := range r.byKey {
		if p.container.pasta == key && p.end.failure == "" && !p.stop.requested {
			p.end.failure = "its network has ended, because pasta has exited"
			r.saveNote(p)
			r.killNow(p)
		}
	}
}

// matchPastasToContainers kills each adopted pasta without a container, and each adopted container without its pasta.
// Under mu.
func (r *Runner) matchPastasToContainers() {
	isNeeded := make(map[string]bool)
	for _, p := range r.byKey {
		isNeeded[p.container.pasta] = true
	}
	for key, p := range r.byKey {
		if isPastaKey(key) && !isNeeded[key] {
			r.killProc(p)
		}
	}
	for key := range isNeeded {
		if isPastaKey(key) && r.byKey[key] == nil {
			r.onPastaEnd(key)
		}
	}
}
