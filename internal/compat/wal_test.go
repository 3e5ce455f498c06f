package compat

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/nodetest"
)

// moved counts the nodes that have a write-ahead log.
func (m *mixed) moved() (n int) {
	for _, p := range m.Nodes {
		if _, err := os.Stat(filepath.Join(p.Dir, "raft", "wal")); err == nil {
			n++
		}
	}
	return n
}

// TestLogMoves: at level 0 the log stays where the released version finds it. When the level rises it
// moves, under load and without a restart. The released version then refuses the data dir, says why,
// and leaves it as good as it was.
func TestLogMoves(t *testing.T) {
	old, now := both(t)
	needWhole(t)
	m := start(t, old, 118, 5)
	for _, p := range m.inOrder(true) {
		m.upgrade(p, now)
	}
	p := m.Nodes[2]
	m.upgrade(p, old)
	m.upgrade(p, now)
	if n := m.moved(); n > 0 {
		t.Fatalf("%d logs have moved at level 0", n)
	}
	m.finish(now, fsm.MaxLevel)
	m.Until(settling, "the move", func(api.Status) string {
		if m.moved() < len(m.Nodes) {
			return "a log is still in raft.db"
		}
		return ""
	})
	m.staysBeside(p, old)

	m.Kill9(p)
	for _, command := range [][]string{{"run", "--data"}, {"replay"}, {"recover", "--yes", "--data"}} {
		out, errOut, code := nodetest.Run(t, old.bin, append(command, p.Dir)...)
		if code == 0 || !strings.Contains(out+errOut, "needs a newer selfware-node") {
			t.Errorf("%s of %s: exit %d:\n%s%s", command[0], old.version, code, out, errOut)
		}
	}
	m.CLI("replay", p.Dir)
	p.Bin = now.bin
	m.Start(p)
	m.Until(settling, "the node to be back", func(s api.Status) string { return m.AllVote(s, len(m.Nodes)) })
	if err := m.equal(); err != nil {
		t.Error(err)
	}
}
