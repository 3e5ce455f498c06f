package node

import (
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/test/loopback"
)

// TestNodeDoesNotStartBesideAnOldPeer, and leaves its data dir as it is. Once a recent leader has accepted the node, an old
// peer no longer keeps it from starting.
func TestNodeDoesNotStartBesideAnOldPeer(t *testing.T) {
	l := &lab{t: t, block: loopback.Reserve(t)}
	oldIP := l.address()
	serveOldVersion(t, oldIP)

	e := program{Dir: t.TempDir(), Name: "n1", Profile: "fast", Bind: l.address()}
	if _, err := Init(e.Dir, e.Options); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(e.Dir, "peers"), []byte(`[{"id":"old","cluster":"`+oldIP+`:7401"}]`), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := startProgram(t.Context(), e)
	if _, isTooOld := errors.AsType[*release.TooOldError](err); !isTooOld {
		t.Fatalf("got %v", err)
	}
	for _, name := range []string{nodeKeyFile, "boot", "raft/raft.db"} {
		if _, err := os.Stat(filepath.Join(e.Dir, name)); err == nil {
			t.Errorf("the refused start has written %s", name)
		}
	}

	if err := os.WriteFile(filepath.Join(e.Dir, versionsCheckedFile), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	n, err := startProgram(t.Context(), e)
	if err != nil {
		t.Fatal(err)
	}
	if err := n.Close(); err != nil {
		t.Error(err)
	}
}

// TestNodeStopsWhenAnOldPeerStartsLater: otherwise it could win the election, and keep the old nodes from having a leader.
func TestNodeStopsWhenAnOldPeerStartsLater(t *testing.T) {
	l := &lab{t: t, block: loopback.Reserve(t)}
	oldIP := l.address()
	token := mux.Token{ClusterID: "c-1", Key: mux.NewKey()}
	e := program{Dir: t.TempDir(), Name: "n2", Profile: "fast", Bind: l.address(), Join: oldIP, Token: token.Encode()}
	n, err := startProgram(t.Context(), e)
	if err != nil {
		t.Fatal(err)
	}
	serveOldVersion(t, oldIP)
	<-n.Done()
	if err := n.Close(); !errors.As(err, new(*release.TooOldError)) {
		t.Errorf("got %v", err)
	}
}

// serveOldVersion answers like the API of version 0.7.
func serveOldVersion(t *testing.T, ip string) {
	lis, err := net.Listen("tcp", ip+":7402")
	if err != nil {
		t.Fatal(err)
	}
	old := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, `{"schema":1,"level":6}`) })}
	go old.Serve(lis)
	t.Cleanup(func() { old.Close() })
}
