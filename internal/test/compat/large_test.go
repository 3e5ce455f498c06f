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

// TestGoingBackReadsSnapshots fills the log until this version has replaced a part of it by a snapshot on each node. The
// previous release must go on from those snapshots.
func TestGoingBackReadsSnapshots(t *testing.T) {
	needWhole(t)
	old, now := previousAndPresent(t)
	m := start(t, old, 10)
	for _, p := range m.inOrder(true) {
		m.upgrade(p, now)
	}
	for i := range 25 {
		m.Submit(large(i + 1))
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
