package cli

import (
	"fmt"
	"strings"
	"testing"
)

// TestFailedUpdate: after an update was taken back, why and logs still have what the new program
// said, also of a child that is gone again.
func TestFailedUpdate(t *testing.T) {
	t.Parallel()
	const tree = "name: lab\nupdate: {min_ready: 1s, auto_revert: true}\nchildren:\n  - {id: cup, run: sleep 99}\n"
	l := startLive(t, map[string]string{
		"lab.yaml": tree,
		"new.yaml": tree + "  - {id: lid, run: [sh, -c, 'echo at first; echo cannot read lid.toml >&2; exit 3']}\n",
	})
	run := func(line string) string {
		r := runBinary(t, l.dir, "", append(strings.Fields(line), "--data", l.data)...)
		return fmt.Sprintf("%s%sexit code %d", r.out, r.err, r.code)
	}
	l.run(t, "apply lab.yaml --wait")
	const why = `lab/lid failed with the new revision (exit code 3), and wrote "cannot read lid.toml"`
	for _, test := range []struct{ line, want, end string }{
		{"apply new.yaml --wait", "lab/lid failed on n1\n  cause:  exit code 3\n  last output of lab/lid:\n", "exit code 1"},
		{"status", "lab/lid failed with the new revision (exit code 3)\n    output: cannot read lid.toml\n", "exit code 0"},
		{"why lab", why, "exit code 0"},
		{"why lab/lid", why, "see what it has: selfware-node tree lab\nexit code 1"},
		{"logs lab/lid", "at first\ncannot read lid.toml\n", "exit code 0"},
		{"logs -f lab/lid", "", "see what it has: selfware-node tree lab\nexit code 1"},
		{"logs lab/pot", "", "see what it has: selfware-node tree lab\nexit code 1"},
		{"why lab/pot", "", "see what it has: selfware-node tree lab\nexit code 1"},
	} {
		if out := run(test.line); !strings.Contains(out, test.want) || !strings.HasSuffix(out, test.end) {
			t.Errorf("%s: want %q and %q, got\n%s", test.line, test.want, test.end, out)
		}
	}
}
