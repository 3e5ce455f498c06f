package node

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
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
	record := filepath.Join(e.Dir, versionsCheckedFile)
	for _, text := range []string{"", strconv.Itoa(release.PreviousLevel - 1), strconv.Itoa(release.PreviousLevel)} {
		_, err := startProgram(t.Context(), e) // first without a record, then with those of earlier releases
		if _, isTooOld := errors.AsType[*release.TooOldError](err); !isTooOld {
			t.Fatalf("before the record %q: %v", text, err)
		}
		if err := os.WriteFile(record, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{nodeKeyFile, "boot", "raft/raft.db"} {
		if _, err := os.Stat(filepath.Join(e.Dir, name)); err == nil {
			t.Errorf("the refused start has written %s", name)
		}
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

// serveOldVersion answers like the API of the release before the previous one.
func serveOldVersion(t *testing.T, ip string) {
	lis, err := net.Listen("tcp", ip+":7402")
	if err != nil {
		t.Fatal(err)
	}
	old := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"schema":1,"level":%d}`, release.PreviousLevel-1)
	})}
	go old.Serve(lis)
	t.Cleanup(func() { old.Close() })
}
