package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/poll"
)

// TestRefusedDowngradeIsExplained: if a binary is too old for the cluster, the error of upgrade begins
// with that reason. Other failures do not get this explanation.
func TestRefusedDowngradeIsExplained(t *testing.T) {
	t.Parallel()
	l := startLive(t, nil)
	poll.NoError(t, "the newest level", func() error {
		if out := l.run(t, "status --json"); !strings.Contains(out, fmt.Sprintf(`"level": %d`, fsm.MaxLevel)) {
			return fmt.Errorf("the status is %s", out)
		}
		return nil
	})
	for name, test := range map[string]struct {
		versionOutput string
		tooOld        bool
	}{
		"no-level":   {`{"version": "0.2.0"}`, true},
		"low-level":  {`{"version": "0.2.0", "level": 1}`, true},
		"same-level": {l.run(t, "version --json"), false},
		"other":      {"hello", false},
	} {
		path := filepath.Join(l.dir, name)
		if err := os.WriteFile(path, []byte("#!/bin/sh\necho '"+test.versionOutput+"'\n"), 0o700); err != nil {
			t.Fatal(err)
		}
		r := runBinary(t, l.dir, "", "upgrade", "--data", l.data, "--binary", path)
		explained := strings.HasPrefix(r.err, "selfware-node: cannot go back to an older version")
		if r.code != exitFailed || explained != test.tooOld {
			t.Errorf("%s: exit code %d, and it prints\n%s", name, r.code, r.err)
		}
	}
}
