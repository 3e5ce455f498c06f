package fileio

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestTokenFile: the file may come late, and is whole once it is there.
func TestTokenFile(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "tok")
	var said []string
	say := func(line string) {
		said = append(said, line)
		if err := WriteAtomically(path, []byte("secret\n")); err != nil {
			t.Error(err)
		}
	}
	got, err := WaitForToken(t.Context(), path, time.Minute, say)
	if err != nil || got != "secret" || len(said) != 1 || !strings.Contains(said[0], path) {
		t.Fatalf("got %q, %v, said %q", got, err, said)
	}
	if st, err := os.Stat(path); err != nil || st.Mode().Perm() != 0o600 {
		t.Errorf("the token file has mode %v, %v", st.Mode(), err)
	}
	if entries, _ := os.ReadDir(dir); len(entries) != 1 {
		t.Errorf("something was left beside the token: %v", entries)
	}
	if _, err := WaitForToken(t.Context(), filepath.Join(dir, "never"), 0, say); err == nil || !strings.Contains(err.Error(), "does not exist") {
		t.Errorf("got %v for a file that never comes", err)
	}
}

func TestTokenFilesOfWindows(t *testing.T) {
	path := filepath.Join(t.TempDir(), "token")
	for _, saved := range []string{"sw", "\ufeffsw\r\n", "\xff\xfes\x00w\x00\r\x00\n\x00", "\xfe\xff\x00s\x00w\x00\r\x00\n"} {
		if err := os.WriteFile(path, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := WaitForToken(t.Context(), path, 0, func(string) {}); got != "sw" {
			t.Errorf("%q is read as %q, %v", saved, got, err)
		}
	}
}
