package node

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/selfware/selfware/fsm"
)

// TestMarkedDirIsUsed: an earlier version refused a data dir whose state had differed.
func TestMarkedDirIsUsed(t *testing.T) {
	dir := t.TempDir()
	s, err := Init(dir, Options{Name: "n1"})
	if err != nil {
		t.Fatal(err)
	}
	mark := filepath.Join(dir, "poison")
	if err := os.WriteFile(mark, []byte("this replica is not equal to the majority's\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got, err := Load(dir); err != nil || got.ID != s.ID {
		t.Errorf("a marked dir: %v", err)
	}
	removePoisonFile(dir, slog.New(slog.DiscardHandler))
	if _, err := os.Stat(mark); err == nil {
		t.Error("the mark is still there, and the earlier version would refuse the dir")
	}
}

// TestReplicaIsCopied: the leader gives another node the whole state, though the API is closed to all who
// have no rights.
func TestReplicaIsCopied(t *testing.T) {
	l := newLab(t, nil, nil, nil)
	leader, other := l.nodes[0], l.nodes[1]
	l.until("the cluster is closed", func() (closed bool) {
		leader.cluster.Machine().View(func(v fsm.View) { closed = v.Access().Closed })
		return closed
	})
	if state, err := other.fetchLeaderSnapshot(t.Context(), leader.self.ID, leader.self.Address); err != nil || len(state) == 0 {
		t.Errorf("%d bytes, %v", len(state), err)
	}
}
