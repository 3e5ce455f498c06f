package leftover

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// TestSecretsDir: never on a disk, and never a folder that somebody else has made.
func TestSecretsDir(t *testing.T) {
	places := tmpfsDirs
	t.Cleanup(func() { tmpfsDirs = places })
	t.Setenv("XDG_RUNTIME_DIR", "")
	h := Head{Token: "TESTSECRETSDIR"}
	memory, err := SecretsDir(h.Marker())
	if err != nil {
		t.Skip(err)
	}
	defer h.removeSecrets()
	if again, err := SecretsDir(h.Marker()); err != nil || again != memory {
		t.Errorf("the second time it is %s, %v", again, err)
	}
	if err := os.Chmod(memory, 0o777); err != nil {
		t.Fatal(err)
	}
	if _, err := SecretsDir(h.Marker()); err == nil || !strings.Contains(err.Error(), "belongs to somebody else") {
		t.Errorf("a folder that others can change: %v", err)
	}
	if err := h.removeSecrets(); err != nil {
		t.Error(err)
	}
	elsewhere := t.TempDir()
	if err := os.Symlink(elsewhere, memory); err != nil {
		t.Fatal(err)
	}
	if _, err := SecretsDir(h.Marker()); err == nil {
		t.Error("a link passes as the folder")
	}
	tmpfsDirs = []string{"/proc", filepath.Join(elsewhere, "none")}
	if _, err := SecretsDir(h.Marker()); err == nil || !strings.HasPrefix(err.Error(), "this node has no place in memory for secrets: /proc is no tmpfs") {
		t.Errorf("without tmpfs: %v", err)
	}
	tmpfsDirs = places
	if err := h.removeSecrets(); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(elsewhere); err != nil {
		t.Error("removal follows a link")
	}
}

func TestRemoveSecretsDetachesTheMountsOfContainers(t *testing.T) {
	h := Head{Token: "TESTMOUNTS"}
	memory, err := SecretsDir(h.Marker())
	if err != nil {
		t.Skip(err)
	}
	defer os.RemoveAll(memory)
	layer := filepath.Join(memory, "containers", "01", "layer")
	if err := errors.Join(os.MkdirAll(layer, 0o700), unix.Mount("tmpfs", layer, "tmpfs", 0, "size=64k")); err != nil {
		t.Skipf("needs the right to mount a tmpfs: %v", err)
	}
	defer unix.Unmount(layer, unix.MNT_DETACH)
	if err := h.removeSecrets(); err != nil {
		t.Error(err)
	}
}
