package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/gossip"
)

func tokenFor(cluster string) string {
	return mux.Token{ClusterID: cluster, Key: make([]byte, 32)}.Encode()
}

// started makes a prepared dir look as after some starts.
func started(t *testing.T, dir string, last bootRecord) {
	t.Helper()
	for name, text := range map[string]string{"raft/raft.db": "", "run/lives": "", "api.sock": ""} {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := last.write(dir); err != nil {
		t.Fatal(err)
	}
}

// TestCorrectedJoin: as long as no cluster has accepted the node, the next command counts, and what
// it leaves out stays.
func TestCorrectedJoin(t *testing.T) {
	first := Options{Name: "web1", Bind: "127.0.0.2", Labels: map[string]string{"disk": "sdd"}}
	for name, tt := range map[string]struct {
		last          bootRecord // seq 0: it never started
		addr, cluster string
		o             Options
		want          string // name, bind, disk, seed, cluster
	}{
		"the same again":       {bootRecord{}, "127.0.0.1", "c-1", first, "web1 127.0.0.2 sdd 127.0.0.1:7400 c-1"},
		"nothing but the rest": {bootRecord{seq: 2, addr: "127.0.0.2:7401", notJoined: true}, "127.0.0.1", "c-1", Options{}, "web1 127.0.0.2 sdd 127.0.0.1:7400 c-1"},
		"a name that is free":  {bootRecord{seq: 2, addr: "127.0.0.2:7401", notJoined: true}, "127.0.0.1", "c-1", Options{Name: "web2"}, "web2 127.0.0.2 sdd 127.0.0.1:7400 c-1"},
		"its own address":      {bootRecord{}, "127.0.0.1", "c-1", Options{Bind: "127.0.0.3"}, "web1 127.0.0.3 sdd 127.0.0.1:7400 c-1"},
		"the right label":      {bootRecord{}, "127.0.0.1", "c-1", Options{Labels: map[string]string{"disk": "ssd"}}, "web1 127.0.0.2 ssd 127.0.0.1:7400 c-1"},
		"another door":         {bootRecord{}, "127.0.0.9:7501", "c-1", Options{}, "web1 127.0.0.2 sdd 127.0.0.9:7500 c-1"},
		"another cluster":      {bootRecord{seq: 1, addr: "127.0.0.2:7401", notJoined: true}, "127.0.0.1", "c-2", Options{Name: "db1"}, "db1 127.0.0.1  127.0.0.1:7400 c-2"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			before, err := Join(dir, "127.0.0.1", tokenFor("c-1"), first)
			if err != nil {
				t.Fatal(err)
			}
			if tt.last.seq > 0 {
				started(t, dir, tt.last)
			}
			_, fresh, err := Plan(dir, tt.addr, tokenFor(tt.cluster), tt.o)
			if err != nil {
				t.Fatal(err)
			}
			s, err := Join(dir, tt.addr, tokenFor(tt.cluster), tt.o)
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.Join([]string{s.Name, s.Bind, s.Labels["disk"], s.Seeds[0], s.ClusterID}, " "); got != tt.want {
				t.Errorf("got  %s\nwant %s", got, tt.want)
			}
			if fresh == (s.ID == before.ID) {
				t.Errorf("was to be prepared anew: %v; it was %s and is %s", fresh, before.ID, s.ID)
			}
			if now, err := Load(dir); err != nil || now.ID != s.ID {
				t.Errorf("the data dir has %+v, %v", now, err)
			}
			if last, err := readLastBoot(dir); err != nil || fresh && last.seq != 0 {
				t.Errorf("a new id goes on with the starts of the old one: %+v, %v", last, err)
			}
		})
	}
}

// TestMembersAreNotPreparedAnew: a node that was in its cluster keeps its settings, its id and its
// log, whatever is typed. Releases before this one did not record that; their data dirs count as such.
func TestMembersAreNotPreparedAnew(t *testing.T) {
	dir := t.TempDir()
	if _, err := Join(dir, "127.0.0.1", tokenFor("c-1"), Options{Name: "n2", Bind: "127.0.0.2"}); err != nil {
		t.Fatal(err)
	}
	started(t, dir, bootRecord{seq: 1, addr: "127.0.0.2:7401"})
	before, _ := os.ReadFile(filepath.Join(dir, "node.json"))
	for what, again := range map[string]func() (Settings, error){
		"another name":    func() (Settings, error) { return Join(dir, "127.0.0.1", tokenFor("c-1"), Options{Name: "n3"}) },
		"another cluster": func() (Settings, error) { return Join(dir, "127.0.0.1", tokenFor("c-2"), Options{}) },
		"a new cluster":   func() (Settings, error) { return Init(dir, Options{}) },
	} {
		if _, err := again(); err == nil {
			t.Errorf("%s: accepted", what)
		}
	}
	if after, _ := os.ReadFile(filepath.Join(dir, "node.json")); string(after) != string(before) {
		t.Errorf("node.json was\n%s\nand is\n%s", before, after)
	}
	old, _ := Load(dir)
	s, err := Join(dir, "127.0.0.1", tokenFor("c-1"), Options{Bind: "127.0.0.7", Advertise: "127.0.0.8"})
	if err != nil || s.Bind != "127.0.0.7" || s.Advertise != "127.0.0.8" || s.ID != old.ID {
		t.Errorf("another address: %+v, %v", s, err)
	}
}

// TestFirstNodeIsCorrected: before its first start everything can change but the cluster and its
// key, which may be known to others by now; afterwards its addresses.
func TestFirstNodeIsCorrected(t *testing.T) {
	dir := t.TempDir()
	first, err := Init(dir, Options{Name: "n1"})
	if err != nil {
		t.Fatal(err)
	}
	token, _ := Token(dir)
	s, err := Init(dir, Options{Name: "web1"})
	if now, _ := Token(dir); err != nil || s.Name != "web1" || s.ClusterID != first.ClusterID || now != token {
		t.Fatalf("got %+v, %v", s, err)
	}
	started(t, dir, bootRecord{seq: 3, addr: "127.0.0.1:7401"})
	moved, err := Init(dir, Options{Bind: "127.0.0.8", Port: 7500})
	if err != nil || moved.ID != s.ID || moved.Bind != "127.0.0.8" || moved.Port != 7500 || moved.Name != "web1" {
		t.Fatalf("got %+v, %v", moved, err)
	}
	if _, err := Init(dir, Options{Bind: "127.0.0.9", Name: "db1"}); err == nil || !strings.Contains(err.Error(), "cannot change --name") {
		t.Errorf("another name: %v", err)
	}
	if now, err := Load(dir); err != nil || now.Bind != "127.0.0.8" {
		t.Errorf("half of a refused change was made: %+v, %v", now, err)
	}
}

// TestInterruptedPreparation: wherever a crash or a full disk ends it, the next attempt succeeds.
func TestInterruptedPreparation(t *testing.T) {
	for gone := range len(nodeFiles) + 1 {
		for _, leaves := range [][]string{{"token", "raft/node-id"}, {"token"}, {"token.new"}, nil} {
			dir := t.TempDir()
			if _, err := Join(dir, "127.0.0.1", tokenFor("c-1"), Options{Name: "n2"}); err != nil {
				t.Fatal(err)
			}
			started(t, dir, bootRecord{seq: 1, addr: "127.0.0.1:7401", notJoined: true})
			for _, name := range nodeFiles[:gone] {
				if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
					t.Fatal(err)
				}
			}
			if gone == len(nodeFiles) {
				os.Remove(filepath.Join(dir, "token"))
				os.Remove(filepath.Join(dir, "raft", "node-id"))
				for _, name := range leaves {
					if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
						t.Fatal(err)
					}
				}
			}
			if s, err := Join(dir, "127.0.0.1", tokenFor("c-1"), Options{Name: "n3"}); err != nil || s.Name != "n3" {
				t.Errorf("without %v, with %v: %v", nodeFiles[:gone], leaves, err)
			}
		}
	}
}

// TestNameTaken: the leader refuses the name after the start. With another one the same data dir
// joins, and from then on it is that node's.
func TestNameTaken(t *testing.T) {
	l := newLab(t, nil)
	dir := t.TempDir()
	e := program{Dir: dir, Name: "n1", Profile: "fast", Bind: l.address(), Join: l.door(), Token: l.token}
	n, err := startProgram(context.Background(), e)
	if err != nil {
		t.Fatal(err)
	}
	l.until("the nodes know each other", func() bool { return len(n.cluster.Members()) == 2 })
	e.Name = "n2"
	if _, err := startProgram(context.Background(), e); err == nil || !strings.Contains(err.Error(), "stop that one first") {
		t.Errorf("changed while the node runs: %v", err)
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	left, err := os.ReadDir(dir)
	for _, f := range left {
		if name := f.Name(); name != "raft" && name != "token" && !slices.Contains(nodeFiles, name) {
			t.Errorf("it has %s, which would stay if the data dir is prepared anew (%v)", name, err)
		}
	}
	if n, err = startProgram(context.Background(), e); err != nil {
		t.Fatal(err)
	}
	l.nodes = append(l.nodes, n)
	l.until("it has joined", func() bool { return len(l.alive()) == 2 })
	l.until("its data dir says so", func() bool { in, _ := WasAccepted(dir); return in })
}

// TestRemovedNodeStartedAgain: the program that holds it is told why it ends.
func TestRemovedNodeStartedAgain(t *testing.T) {
	l := newLab(t, nil)
	e := program{Dir: t.TempDir(), Name: "n2", Profile: "fast", Bind: l.address(), Join: l.door(), Token: l.token}
	for _, told := range []bool{false, true} {
		n, err := startProgram(context.Background(), e)
		if err != nil {
			t.Fatal(err)
		}
		if !told {
			l.until("it has joined", func() bool { return len(l.alive()) == 2 && n.hasCheckedVersions() })
			if err := l.leader().cluster.Leave(t.Context(), "n2", ""); err != nil {
				t.Fatal(err)
			}
		}
		<-n.Done()
		var removed *RemovedError
		if err := n.Close(); errors.As(err, &removed) != told || told && removed.Member != l.door() {
			t.Errorf("told: %v, got %v", told, err)
		}
	}
}

func TestOnlyNewClustersGetTheDefaultProfile(t *testing.T) {
	dir := t.TempDir()
	s, err := Init(dir, Options{Name: "n1"})
	if err != nil || s.Profile != gossip.Patient {
		t.Fatalf("a new cluster has the profile %q: %v", s.Profile, err)
	}
	for _, s.Profile = range []gossip.Profile{gossip.LAN, ""} {
		if err := s.write(dir); err != nil {
			t.Fatal(err)
		}
		if again, err := Init(dir, Options{Name: "n1"}); err != nil || again.Profile != gossip.LAN {
			t.Errorf("the stored profile %q became %q: %v", s.Profile, again.Profile, err)
		}
	}
}
