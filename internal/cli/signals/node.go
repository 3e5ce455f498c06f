//go:build linux && !clientonly

package signals

import (
	"os"
	"os/signal"
	"syscall"

	"github.com/selfware/selfware/internal/process/keeper"
)

// EnterNodeMode switches to the rules for a node's processes. Tools such as systemctl kill and pkill
// often signal all of these processes, or signal them several times, so only a second Ctrl-C makes a
// node exit at once. SIGHUP stops a node that has a terminal. Other nodes are services, for which SIGHUP
// means "reload your configuration". SIGPIPE, from a log that nobody reads any more, never stops a node.
//
// The signals are caught rather than ignored, because children would inherit the ignoring.
func (s *Handler) EnterNodeMode(agent bool) {
	role := roleKeeperAsService
	switch {
	case agent:
		role = roleAgent
	case !s.nohup && keeper.HasTerminal():
		role = roleKeeperAtTerminal
	}
	if s.nohup {
		os.Setenv(nohupKey, "1")
	}
	s.role.Store(role)
	signal.Notify(s.ch, syscall.SIGHUP)
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
}
