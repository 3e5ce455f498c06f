package node

import (
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"testing"
)

// TestShare: the socket for a group is not open to everybody, takes the place of one that a killed
// node has left, and goes with the node.
func TestShare(t *testing.T) {
	path := filepath.Join(t.TempDir(), "api.sock")
	if err := os.WriteFile(path, nil, 0o666); err != nil {
		t.Fatal(err)
	}
	n := &Node{log: slog.New(slog.DiscardHandler)}
	n.listenOnSharedSocket("")
	n.listenOnSharedSocket(path)
	st, err := os.Stat(path)
	if err != nil || st.Mode() != os.ModeSocket|0o660 || len(n.apiListeners) != 1 {
		t.Fatalf("%v, %v, %d listeners", st, err, len(n.apiListeners))
	}
	if conn, err := net.Dial("unix", path); err != nil {
		t.Error(err)
	} else {
		conn.Close()
	}
	if err := n.close(); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(path); err == nil {
		t.Error("it is still there")
	}
	n.listenOnSharedSocket(filepath.Join(path, "no-such-folder", "api.sock")) // only a line in the log
}
