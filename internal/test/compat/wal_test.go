package compat

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/internal/test/lab"
)

// waitForLogFormat waits until a node has its log in the folder wal, as version 0.2 has at level 1, or
// only in raft.db.
func waitForLogFormat(c *lab.Cluster, p *lab.Node, wantWAL bool) {
	c.T.Helper()
	c.Wait("the format of the log of "+p.Name, func(apitype.Status) string {
		found, err := filepath.Glob(filepath.Join(p.Dir, "raft", "wal*"))
		if wantWAL && len(found) == 1 && filepath.Base(found[0]) == "wal" || !wantWAL && len(found) == 0 {
			return ""
		}
		return fmt.Sprint("found ", found, err)
	})
}

// TestLogIsConverted: each node converts the log of version 0.2 when it is upgraded, under load and
// without restarting a child. A node that goes back moves its log again, and the next upgrade converts it
// again.
func TestLogIsConverted(t *testing.T) {
	needWhole(t)
	old, now := releaseAndPresent(t, frozen.Version02)
	m := start(t, old, 5)
	for _, p := range m.inOrder(true) {
		waitForLogFormat(m.Cluster, p, true)
		m.upgrade(p, now)
		waitForLogFormat(m.Cluster, p, false)
	}
	p := m.Nodes[2]
	m.upgrade(p, old)
	waitForLogFormat(m.Cluster, p, true)
	m.upgrade(p, now)
	waitForLogFormat(m.Cluster, p, false)
}

// interruptedConversions are the states in which a kill can leave a conversion. Each is a list of renames
// in a folder that has the files of version 0.2, and the converted file as raft.db.new.
var interruptedConversions = []struct {
	name    string
	renames [][2]string
}{
	{"the new file is written", nil},
	{"the segments are renamed", [][2]string{{"wal", "wal.new"}}},
	{"the file is replaced", [][2]string{{"wal", "wal.new"}, {"raft.db.new", "raft.db"}}},
	{"some segments are removed", [][2]string{{"wal", "wal.new"}, {"raft.db.new", "raft.db"}, {"wal.new/0-end", "../removed-end"}}},
	{"all segments are removed", [][2]string{{"wal", "wal.new"}, {"raft.db.new", "raft.db"}, {"wal.new", "../removed-wal"}}},
}

// addConvertedFile converts a copy of a store, and puts the result beside the original as raft.db.new.
func addConvertedFile(t *testing.T, dir string) {
	t.Helper()
	copied := t.TempDir()
	if err := raftstore.Copy(dir, copied); err != nil {
		t.Fatal(err)
	}
	s, err := raftstore.Open(raftstore.Config{Dir: copied})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(s.Close(), os.Rename(filepath.Join(copied, "raft.db"), filepath.Join(dir, "raft.db.new"))); err != nil {
		t.Fatal(err)
	}
}

// TestVersion02OpensInterruptedConversion: a cluster of one node has no other copy of its log. Version 0.2
// starts from each state of a conversion with every tree that was applied, and this version replays each.
func TestVersion02OpensInterruptedConversion(t *testing.T) {
	needWhole(t)
	old, now := releaseAndPresent(t, frozen.Version02)
	c := lab.StartCluster(t, lab.Config{Bin: old.bin, Nodes: 1, Profile: "lan"})
	p := c.Nodes[0]
	dir := filepath.Join(p.Dir, "raft")
	for i, state := range interruptedConversions {
		waitForLogFormat(c, p, true)
		c.Submit(fmt.Sprintf("name: tree%d\nchildren:\n  - {id: a, run: [sleep, \"100000\"], env: MARK}\n", i))
		c.Kill(p)
		addConvertedFile(t, dir)
		for _, names := range state.renames {
			if err := os.Rename(filepath.Join(dir, names[0]), filepath.Join(dir, names[1])); err != nil {
				t.Fatal(err)
			}
		}
		if out, errOut, code := lab.Run(t, now.bin, "replay", p.Dir); code != 0 {
			t.Errorf("replay after %s: exit %d:\n%s%s", state.name, code, out, errOut)
		}
		c.Start(p)
		c.Wait("the start after "+state.name, func(s apitype.Status) string {
			if len(s.Trees) != i+1 {
				return fmt.Sprintf("%d of %d trees", len(s.Trees), i+1)
			}
			return lab.MissingVoters(s, 1)
		})
	}
}
