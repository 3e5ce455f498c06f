package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestEndsOnlyWhenDone: drain, move and leave succeed only if the children run where they should
// afterwards. What belongs to a node does not count.
func TestEndsOnlyWhenDone(t *testing.T) {
	t.Parallel()
	c := lab.StartCluster(t, lab.Config{Bin: binary, Nodes: 3, Profile: "patient"})
	run := func(want int, line string) string {
		t.Helper()
		r := runBinary(t, ".", "name: lab\nchildren:\n  - {id: cup, run: sleep 99}\n  - {id: log, run: sleep 99, each_node: true}\n"+
			"  - {id: triplet, run: sleep 99, replicas: 3, spread: strict}\n", append(strings.Fields(line), "--data", c.Nodes[0].Dir)...)
		if r.code != want {
			t.Errorf("%s: exit code %d, want %d\n%s%s", line, r.code, want, r.out, r.err)
		}
		return r.out + r.err
	}
	has := func(out string, words ...string) {
		t.Helper()
		for _, word := range words {
			if !strings.Contains(out, word) {
				t.Errorf("%q is missing in\n%s", word, out)
			}
		}
	}
	run(0, "apply - --wait")
	moved := runBinary(t, ".", "", "move", "lab/cup", "--data", c.Nodes[0].Dir)
	if moved.code != 0 || !regexp.MustCompile(`\nlab/cup runs on n\d\n$`).MatchString(moved.out) {
		t.Errorf("move does not end with the new node: %+v", moved)
	}
	has(run(1, "move lab/triplet/1"), "lab/triplet/1 runs on ", "`selfware-node why lab/triplet/1` shows the reason")
	out := run(1, "drain n2")
	has(out, "node n2 is draining, but these children cannot move and keep running there", "lab/triplet/", "`selfware-node drain n2 --force`")
	if strings.Contains(out, "lab/log/n2 runs") || strings.Contains(out, "lab/log/n2 fits") {
		t.Errorf("too much is said:\n%s", out)
	}
	if wasOnDrained := strings.HasSuffix(moved.out, "n2\n"); strings.Contains(out, "lab/cup runs") != wasOnDrained {
		t.Errorf("drain must name lab/cup exactly if it has moved it, after\n%s\nbut says\n%s", moved.out, out)
	}
	has(run(1, "drain n2 --force"), "fits on no other node: ", "node n2 is empty, but not all of its children are ready elsewhere", "is not running on any node: ")
	run(0, "undrain n2")
	c.Wait("all triplets run", func(s apitype.Status) string {
		for _, ch := range s.Trees[0].Children {
			if ch.Status != "running" {
				return ch.Path + " is " + string(ch.Status)
			}
		}
		return ""
	})
	has(run(1, "leave n2"), "node n2 has left the cluster", "no other node can run these children: lab/triplet/")
	run(0, "leave n2")
	run(0, "delete lab --wait")
}
