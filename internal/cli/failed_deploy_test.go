package cli

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// TestFailedDeployIsShort: apply --wait says in about ten lines what failed, where and why, what the
// program wrote, what happened then, and what to type next.
func TestFailedDeployIsShort(t *testing.T) {
	t.Parallel()
	const (
		file = "name: %s\n%s\nchildren:\n  - {id: web, run: sleep 99, replicas: 6}\n  - {id: api, run: %s, on_exhausted: escalate}\n"
		fast = "on_exhausted: stop\nrestart_policy: {max_restarts: 3, backoff: {fixed: 200ms}}"
	)
	l := startLive(t, map[string]string{"boot.sh": `sleep 0.2; seq 30
echo "KeyError: 'DATABASE_URL'"
for i in 1 2 3 4 5 6; do echo "[INFO] shutting down $i"; done
exit 3
`})
	apply := func(name, policy, run, stableFor string) result {
		return runBinary(t, l.dir, fmt.Sprintf(file, name, policy, run), "apply", "-", "--wait", "--stable-for", stableFor, "--data", l.data)
	}
	for _, test := range []struct {
		name, policy string
		isUpdate     bool
		result, next string
	}{
		{"first", fast, false, "all its children are stopped", "selfware-node start first"},
		{"undone", "update: {min_ready: 15s, auto_revert: true}", true, "rolled back", "selfware-node logs"},
		{"halted", "update: {min_ready: 15s, auto_revert: false}", true, "the update is halted", "selfware-node rollout revert halted"},
	} {
		if test.isUpdate {
			if r := apply(test.name, strings.Replace(test.policy, "15s", "10ms", 1), `[sh, -c, "seq 100 120; exec sleep 99"]`, "0s"); r.code != 0 {
				t.Fatalf("%s: exit code %d, %s%s", test.name, r.code, r.out, r.err)
			}
		}
		r := apply(test.name, test.policy, "sh "+l.dir+"/boot.sh", "1m")
		t.Logf("%s%s", r.out, r.err)
		path := test.name + "/api"
		for _, want := range []string{path + " failed on n1", "exit code 3", "KeyError: 'DATABASE_URL'", "shutting down 6", test.result, test.next} {
			if r.code != 1 || !strings.Contains(r.err, want) {
				t.Errorf("%s: exit code %d, and the error should contain %q", test.name, r.code, want)
			}
		}
		all := regexp.MustCompile(`(?m)^(\d+s\b.*: waiting for |-: ).*\n`).ReplaceAllString(r.out+r.err, "")
		all = degradedNodeReport.ReplaceAllString(all, "")
		if n := strings.Count(all, "\n"); n > 15 || strings.Contains(all, "is failed") || strings.Contains(all, " 120\n") {
			t.Errorf("%s: %d lines, or the wrong ones", test.name, n)
		}
		for line := range strings.Lines(all) {
			if strings.Count(line, path) > 1 {
				t.Errorf("%s: the path is twice in %q", test.name, line)
			}
		}
		l.run(t, "delete "+test.name)
	}
}
