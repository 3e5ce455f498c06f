package node

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
)

// TestHalfADataDir: settings without the log they belong to, or the other way
// round, are refused with what to do; before the first start there is no log.
func TestHalfADataDir(t *testing.T) {
	for name, tt := range map[string]struct {
		spoil func(dir string) error
		want  string
	}{
		"never run":            {func(string) error { return nil }, ""},
		"the log is gone":      {func(dir string) error { return ran(dir, false) }, "a node that has lost its data must join again with an empty data dir"},
		"it ran, all is there": {func(dir string) error { return ran(dir, true) }, ""},
		"the raft dir is gone": {func(dir string) error { return os.RemoveAll(filepath.Join(dir, "raft")) }, "a node that has lost its data"},
		"the settings are gone": {func(dir string) error {
			ran(dir, true)
			return os.Remove(filepath.Join(dir, "node.json"))
		}, "its settings are gone"},
		"another node's log": {func(dir string) error {
			return os.WriteFile(filepath.Join(dir, "raft", "node-id"), []byte("n9-1\n"), 0o600)
		}, "its raft log belongs to node n9-1"},
		"no id at all": {func(dir string) error { return os.Remove(filepath.Join(dir, "raft", "node-id")) }, "a node that has lost its data"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if _, err := Init(dir, Options{Name: "n1"}); err != nil {
				t.Fatal(err)
			}
			if err := tt.spoil(dir); err != nil {
				t.Fatal(err)
			}
			_, err := Load(dir)
			if (err == nil) != (tt.want == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
				t.Errorf("got %v, want %q", err, tt.want)
			}
		})
	}
}

// ran makes a dir look as after a first start.
func ran(dir string, log bool) error {
	if log {
		if err := os.WriteFile(filepath.Join(dir, "raft", "raft.db"), nil, 0o600); err != nil {
			return err
		}
	}
	return bootRecord{seq: 1, addr: "127.0.0.1:7401"}.write(dir)
}

// TestIDs: two nodes of one name are two nodes.
func TestIDs(t *testing.T) {
	seen := make(map[string]bool)
	for range 100 {
		s, err := Options{Name: "n1"}.newSettings()
		if err != nil || seen[s.ID] {
			t.Fatalf("%s: %v", s.ID, err)
		}
		seen[s.ID] = true
	}
}

// TestHostNames: a node may have the full name of its host, and gossip takes its id.
func TestHostNames(t *testing.T) {
	for name, good := range map[string]bool{"n1": true, "web1.example.com": true, ".": false, "..": false, "a b": false, "ä": false} {
		s, err := Options{Name: name}.newSettings()
		if (err == nil) != good {
			t.Errorf("the name %q: %v", name, err)
		}
		if err := (gossip.Config{NodeID: s.ID}).Validate(); good && strings.Contains(err.Error(), "node id") {
			t.Errorf("the name %q: %v", name, err)
		}
	}
}

// TestHeldLevel: a hold is of the build that runs next, and says nothing of the one after it.
func TestHeldLevel(t *testing.T) {
	dir := t.TempDir()
	held := func(want int) {
		t.Helper()
		if level, err := readHeldLevel(dir); err != nil || level != want {
			t.Errorf("held is %d, %v, not %d", level, err, want)
		}
	}
	held(0)
	if _, err := HoldLevel(dir); err != nil {
		t.Fatal(err)
	}
	held(fsm.MaxLevel)
	if err := os.WriteFile(filepath.Join(dir, holdFile), []byte("7\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	held(7)
	if err := os.WriteFile(filepath.Join(dir, holdFile), []byte("soon"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := readHeldLevel(dir); err == nil {
		t.Error("a broken file is no hold")
	}
}
