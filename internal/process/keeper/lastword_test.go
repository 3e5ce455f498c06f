package keeper

import (
	"log/slog"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// TestLastWordOfDeadAgent: an agent may be reaped before its last messages are read. The keeper
// reads them first, then decides what follows.
func TestLastWordOfDeadAgent(t *testing.T) {
	l, err := newProcs()
	if err != nil {
		t.Fatal(err)
	}
	ours, theirs, err := wire.Pair()
	if err != nil {
		t.Fatal(err)
	}
	k := &Keeper{
		cfg: Config{Agent: []string{"agent"}}, log: slog.New(slog.DiscardHandler), procs: l,
		wake: make(chan struct{}, 1), due: time.NewTimer(time.Hour),
	}
	conn := wire.NewConn(ours)
	status := unix.WaitStatus(1 << 8)
	l.conn, l.agentStatus, l.anyAgentRan = conn, &status, true
	for range 2 { // also after the time that it had to end
		if _, over := k.checkAgent(); over || !l.hasUnhandledAgentExit() {
			t.Fatal("the keeper decides before it has read the last messages")
		}
		k.onTimer()
	}
	if err := wire.NewConn(theirs).Send(&wire.Message{Op: wire.LastWord, Note: []byte("farewell")}); err != nil {
		t.Fatal(err)
	}
	conn.Shut() // as the reaper does
	k.readMessages(conn)
	if _, over := k.checkAgent(); over || l.hasUnhandledAgentExit() || k.agentRestarts != 1 {
		t.Errorf("over: %v, tries: %d", over, k.agentRestarts)
	}
	if got := k.describeAgentExit(status); got != "exited: exit code 1: farewell" {
		t.Errorf("got %q", got)
	}
}
