package node

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/test/loopback"
)

// TestObstacle: what keeps a node from starting now is found before it starts, and so is that it is gone.
func TestObstacle(t *testing.T) {
	dir := t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=4m"); err != nil {
		t.Skipf("needs root, to mount a tmpfs: %v", err)
	}
	defer syscall.Unmount(dir, syscall.MNT_DETACH)
	ip := loopback.Reserve(t).IP(1)
	if _, err := Init(dir, Options{Bind: ip}); err != nil {
		t.Fatal(err)
	}
	is := func(want string) {
		t.Helper()
		if err := Obstacle(dir); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("the obstacle is %v, not %q", err, want)
		}
	}
	is("")
	other, err := net.Listen("tcp", ip+":7402")
	if err != nil {
		t.Fatal(err)
	}
	is(ip + ":7402 (API): address already in use")
	other.Close()
	is("")
	big := filepath.Join(dir, "run")
	if err := os.WriteFile(big, make([]byte, 4<<20), 0o600); err == nil {
		t.Fatal("the disk is not full")
	}
	is("is full")
	if err := os.Remove(big); err != nil {
		t.Fatal(err)
	}
	if _, err := Init(dir, Options{Bind: "192.0.2.1"}); err != nil {
		t.Fatal(err)
	}
	is("has no such address")
}
