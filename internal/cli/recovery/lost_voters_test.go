package recovery

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/node"
)

// answer has a voter answer on a port of its own.
func answer(t *testing.T, dir string, v *Voter, port *mux.TLS) {
	t.Helper()
	text, err := node.Token(dir)
	if err != nil {
		t.Fatal(err)
	}
	token, err := mux.ParseToken(text)
	if err != nil {
		t.Fatal(err)
	}
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	v.Address = lis.Addr().String()
	m, err := mux.New(mux.Config{Listener: lis, Self: mux.Identity{ClusterID: token.ClusterID, NodeID: v.ID, Key: token.Key}, TLS: port})
	if err != nil {
		t.Fatal(err)
	}
	m.Listener(mux.Join)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- m.Run(ctx) }()
	t.Cleanup(func() { cancel(); <-done })
}

// TestTheMajorityIsNotLost while two of three voters run: a recovery would take their cluster away.
func TestTheMajorityIsNotLost(t *testing.T) {
	dirs := write(t, written{"n1", 9, 2}, written{"n2", 7, 2}, written{"n3", 8, 2})
	r, err := Read(dirs[:1])
	if err != nil {
		t.Fatal(err)
	}
	for i := range r.Missing {
		r.Missing[i].Address = "127.0.0.1:1"
	}
	for i, want := range []string{"", "", "are still running"} {
		if i > 0 {
			answer(t, dirs[0], &r.Missing[i-1], new(mux.TLS))
		}
		err := r.CheckLost(t.Context())
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%d of 2 others run: %v", i, err)
		}
	}
}

// TestTheMajorityRefusesThisNode: voters of a cluster with keys run, and this node is one of them, has left,
// or has lost its key. In no case are they lost.
func TestTheMajorityRefusesThisNode(t *testing.T) {
	for name, tt := range map[string]struct{ keeps, left bool }{
		"a voter": {keeps: true}, "has left": {true, true}, "without its key": {},
	} {
		t.Run(name, func(t *testing.T) {
			dirs := write(t, written{"n1", 9, 2}, written{"n2", 7, 2}, written{"n3", 8, 2})
			own, theirs, ca := must(keys.NewNodeKey()), must(keys.NewNodeKey()), must(keys.NewCA("c"))
			if tt.keeps {
				if err := os.WriteFile(filepath.Join(dirs[0], "node.key"), must(own.PEM()), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			r := must(Read(dirs[:1]))
			for i := range r.Missing {
				port := new(mux.TLS)
				if err := port.SetKeys(mux.Keys{Node: theirs, CA: [][]byte{ca.Certificate()}}); err != nil {
					t.Fatal(err)
				}
				port.SetKnown(func(string) ([]byte, bool, bool) { return own.Public(), tt.left, true })
				answer(t, dirs[0], &r.Missing[i], port)
			}
			if err := r.CheckLost(t.Context()); err == nil || !strings.Contains(err.Error(), "are still running") {
				t.Errorf("got %v", err)
			}
		})
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestSecondRecoveryIsRefusedWhileTheFirstAnswers(t *testing.T) {
	dirs := write(t, written{"n1", 9, 2}, written{"n2", 7, 2}, written{"n3", 8, 2})
	r, err := Read(dirs[:1])
	if err == nil {
		err = node.Recovered(dirs[1])
	}
	if err != nil {
		t.Fatal(err)
	}
	answer(t, dirs[1], &r.Missing[0], new(mux.TLS))
	r.Missing[1].Address = "127.0.0.1:1"
	if err := r.CheckLost(t.Context()); err == nil || !strings.Contains(err.Error(), "recovered already, and runs at "+r.Missing[0].Address) {
		t.Errorf("got %v", err)
	}
}
