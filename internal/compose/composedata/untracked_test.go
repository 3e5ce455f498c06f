package composedata

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
)

func TestTrackedDatabaseThatHasChanged(t *testing.T) {
	need.Program(t, "git")
	for _, format := range []string{"sha1", "sha256"} {
		dir := t.TempDir()
		git := exec.Command("sh", "-c", "git init --object-format="+format+" && echo seed | tee same.db used.db notes && git add . && "+
			"echo rows | tee used.db notes && touch -d 2001-01-01 same.db")
		git.Dir, git.Env = dir, []string{"PATH=" + os.Getenv("PATH")}
		if output, err := git.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, output)
		}
		for name, want := range map[string]bool{"same.db": false, "used.db": true, "notes": false} {
			if got := make(gitIndexes).isChangedDatabase(filepath.Join(dir, name)); got != want {
				t.Errorf("with %s, %s counts as changed: %t", format, name, got)
			}
		}
	}
}
