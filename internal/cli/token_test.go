package cli

import (
	"os"
	"path/filepath"
	"testing"
)

func TestTokenFilesOfWindows(t *testing.T) {
	path := filepath.Join(t.TempDir(), "token")
	for _, saved := range []string{"sw", "\ufeffsw\r\n", "\xff\xfes\x00w\x00\r\x00\n\x00", "\xfe\xff\x00s\x00w\x00\r\x00\n"} {
		if err := os.WriteFile(path, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := waitForTokenFile(t.Context(), path, 0, func(string) {}); got != "sw" {
			t.Errorf("%q is read as %q, %v", saved, got, err)
		}
	}
}
