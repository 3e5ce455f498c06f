package gitindex

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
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
			if got := make(Indexes).IsChangedDatabase(filepath.Join(dir, name)); got != want {
				t.Errorf("with %s, %s counts as changed: %t", format, name, got)
			}
		}
	}
}

func TestEveryFormatOfGitsIndex(t *testing.T) {
	need.NotShort(t)
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("needs the program git")
	}
	files := []string{"a/" + strings.Repeat("long", 50), "a/more", "b"}
	for _, script := range []string{"init", "init --object-format=sha256", "init && git update-index --index-version 4", "init && git add -N b"} {
		dir := t.TempDir()
		git := exec.Command("sh", "-c", "mkdir a && touch "+strings.Join(files, " ")+" && git "+script+" && git add a && { git ls-files --error-unmatch b || git add b; }")
		git.Dir, git.Env = dir, []string{"PATH=" + os.Getenv("PATH")}
		if output, err := git.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, output)
		}
		index := ReadRegularFile(filepath.Join(dir, ".git/index"))
		if got, _ := parseIndex(index); !slices.Equal(got, files) {
			t.Errorf("%s: got %q", script, got)
		}
		for size := range 200 {
			if got, _ := parseIndex(index[:size]); got != nil {
				t.Errorf("%s: the first %d bytes give %q", script, size, got)
			}
		}
	}
}
