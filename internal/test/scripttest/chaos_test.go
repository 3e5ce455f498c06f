package scripttest

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// fakeCluster replaces the functions of chaos.sh that reach a cluster. Its containers have the date of BusyBox.
const fakeCluster = `
set -euo pipefail
cids[node1]=container home=node1 standing='[]' waiting=
docker() { echo '1800000000%3N'; }
query() { echo "$home 7 0"; }
recover() { took=$(($(now_ms) - $3)); }
settle() { :; }
named() { :; }
cured() { :; }
`

func TestChaosScriptPassesOnlyAfterAllItsFaults(t *testing.T) {
	const passed = "nothing was lost"
	library, err := os.ReadFile("../../../scripts/lib/chaos.sh")
	if err != nil {
		t.Fatal(err)
	}
	for script, want := range map[string]string{
		"crash a\nreport 1": passed,
		"report 0":          "nothing was tested",
		"kill_child() { echo 3N; }\ncrash a\nreport 1":          "only 0 of 1 faults",
		"crash a\nkill_child() { echo 3N; }\ncrash b\nreport 2": "only 1 of 2 faults",
		"home=node4\ncrash a\nreport 1":                         "cannot kill a on node4",
	} {
		cmd := exec.Command("bash")
		cmd.Stdin = strings.NewReader(string(library) + fakeCluster + script)
		out, err := cmd.CombinedOutput()
		hasPassed := err == nil || strings.Contains(string(out), passed)
		if !strings.Contains(string(out), want) || hasPassed != (want == passed) {
			t.Errorf("%q: got %v and\n%s\nwant %q", script, err, out, want)
		}
	}
}
