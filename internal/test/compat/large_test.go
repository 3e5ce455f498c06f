package compat

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

// large is a tree file of 3 MB. Another budget changes the file and restarts nobody.
func large(budget int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "name: large\nrestart_policy: {max_restarts: %d, max_seconds: 60, backoff: {fixed: 0s}}\nchildren:\n", budget)
	for i := range 30 {
		fmt.Fprintf(&b, "  - {id: c%02d, run: [sleep, \"100000\"], env: {WEIGHT: %q}}\n", i, strings.Repeat("x", 100<<10))
	}
	return b.String()
}

// TestLargeLog: the present build keeps a log within a limit in bytes, which version 0.1
// does not know, and each release goes on with what is left of it.
func TestLargeLog(t *testing.T) {
	needWhole(t)
	fromEachRelease(t, testLargeLog)
}

func testLargeLog(t *testing.T, old, now build) {
	m := start(t, old, 10)
	for i := range 25 {
		m.Submit(large(i + 1))
	}
	for _, p := range m.inOrder(true) {
		m.upgrade(p, now)
	}
	m.Wait("a snapshot on each node", func(apitype.Status) string {
		for _, p := range m.Nodes {
			if all, _ := filepath.Glob(filepath.Join(p.Dir, "raft", "snapshots", "*", "meta.json")); len(all) == 0 {
				return p.Name + " has none"
			}
		}
		return ""
	})
	for _, p := range m.inOrder(true) {
		m.upgrade(p, old)
	}
}
