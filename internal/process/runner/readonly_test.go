package runner

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/claim"
)

func TestRootCannotChangeItsShippedFiles(t *testing.T) {
	need.Root(t)
	if exec.Command("unshare", "--mount", "true").Run() != nil {
		t.Skip("this machine allows no mount namespaces")
	}
	files, elsewhere := t.TempDir(), t.TempDir()
	if err := os.WriteFile(filepath.Join(files, "app.db"), []byte("shipped"), 0o444); err != nil {
		t.Fatal(err)
	}
	g := newRig(t, Config{Store: newFakeStore(t)})
	script := `exec 2>&1; echo x >>app.db; mkdir "$0/cache"; touch "$1/allowed"; cat app.db`
	out := g.run(Spec{Argv: []string{"sh", "-c", script, files, elsewhere}, Dir: files, Folders: &claim.Folders{Files: files}})
	if strings.Count(out, "Read-only file system") != 2 || !strings.HasSuffix(strings.TrimSpace(out), "shipped") {
		t.Errorf("the child wrote %q", out)
	}
	if _, err := os.Stat(filepath.Join(elsewhere, "allowed")); err != nil {
		t.Error(err)
	}
	if err := os.Remove(filepath.Join(files, "app.db")); err != nil {
		t.Errorf("the folder is read-only for the node too: %v", err)
	}
}
