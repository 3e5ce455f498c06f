package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestJoinLimitsWaitForTokenFile: the time limit of join also applies to --token-file, under both of its
// names, and the error tells an empty file from a missing file.
func TestJoinLimitsWaitForTokenFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "empty"), []byte("\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		flags, want string
		code        int
	}{
		{"--token-file empty --wait 300ms", "empty is still empty after 300ms", exitFailed},
		{"--token-file empty --timeout 300ms", "empty is still empty after 300ms", exitFailed},
		{"--token-file empty --timeout 0", "empty is empty", exitFailed},
		{"--token-file missing --timeout 300ms", "missing did not appear within 300ms", exitFailed},
		{"--token-file missing --timeout 0", "missing does not exist", exitFailed},
		{"--token-file empty --timeout 1s --wait 1s", "cannot use --timeout and --wait together", exitUsage},
	} {
		r := runBinary(t, dir, "", strings.Fields("join 127.0.0.1:9 --data d "+test.flags)...)
		if r.code != test.code || !strings.Contains(r.err, test.want) {
			t.Errorf("%s: exit code %d, want %d and %q\n%s", test.flags, r.code, test.code, test.want, r.err)
		}
	}
}
