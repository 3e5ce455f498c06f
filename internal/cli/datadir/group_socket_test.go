//go:build linux && !clientonly

package datadir

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSharedSocket(t *testing.T) {
	root := t.TempDir()
	for _, dir := range []string{"run/selfware", "run/selfware-b", "run/d"} {
		if err := os.MkdirAll(filepath.Join(root, dir), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for dir, want := range map[string]string{
		"/var/lib/selfware":   "/run/selfware/api.sock",
		"/var/lib/selfware/":  "/run/selfware/api.sock",
		"/var/lib/selfware-b": "/run/selfware-b/api.sock",
		"/var/lib/selfware-c": "", // nothing has made its folder
		"/root/selfware":      "", // another node's
		"d":                   "",
	} {
		if got := strings.TrimPrefix(GroupSocketPath(root, dir), root); got != want {
			t.Errorf("%s: %q, not %q", dir, got, want)
		}
	}
}

// TestNotInGroup: who may not use the socket is told what to do about it.
func TestNotInGroup(t *testing.T) {
	socket := filepath.Join(t.TempDir(), "api.sock")
	if err := os.WriteFile(socket, nil, 0o660); err != nil {
		t.Fatal(err)
	}
	if err := explainGroupSocketDenied(socket, fs.ErrPermission); !strings.Contains(err.Error(), "groupadd -r selfware") {
		t.Errorf("of the group of root: %v", err)
	}
}
