package node

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/gossip"
)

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

func (l *lab) mustStart(e Embed) *Node {
	l.t.Helper()
	n, err := Start(l.t.Context(), e)
	if err != nil {
		l.t.Fatal(err)
	}
	return n
}

func TestEmbeddedNodeJoinsWithTheProfileOfItsCluster(t *testing.T) {
	l := emptyLab(t)
	l.start("n1", nil)
	n := l.mustStart(Embed{Dir: t.TempDir(), Options: Options{Name: "n2", Bind: l.address()}, Join: l.door(), Token: l.token})
	l.nodes = append(l.nodes, n)
	if got := n.Self().Profile; got != "fast" {
		t.Fatalf("the node has the profile %s", got)
	}
	l.until("both nodes are alive", func() bool { return len(l.alive()) == 2 })
}

func TestEmbeddedNodeStopsIfItAssumedTheWrongProfile(t *testing.T) {
	l := emptyLab(t)
	first := Embed{Dir: filepath.Join(t.TempDir(), "n1"), Options: Options{Name: "n1", Bind: l.address(), Profile: "fast"}}
	if _, err := Init(first.Dir, first.Options); err != nil {
		t.Fatal(err)
	}
	token, err := Token(first.Dir)
	if err != nil {
		t.Fatal(err)
	}
	second := Embed{Dir: t.TempDir(), Options: Options{Name: "n2", Bind: l.address()}, Join: first.Bind, Token: token}
	early := l.mustStart(second)
	l.nodes = append(l.nodes, l.mustStart(first))
	l.until("the node stops", early.closed)
	if err := early.Close(); err == nil || !strings.Contains(err.Error(), "its profile is fast, not patient") {
		t.Errorf("the node stopped with %v", err)
	}
	l.nodes = append(l.nodes, l.mustStart(second))
	l.until("both nodes are alive", func() bool { return len(l.alive()) == 2 })
}
