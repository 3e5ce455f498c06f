package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// No child names these migrations in starts_after, so the update itself passes them.
func TestApplyWaitsForAMigrationThatNothingWaitsFor(t *testing.T) {
	c := newCounterCluster(t, 1)
	path := filepath.Join(t.TempDir(), "shop.yaml")
	applyArgs := func(deadline, id, script string) []string {
		const file = "name: shop\nupdate: {min_ready: 100ms, deadline: %s}\n" +
			"children: [{id: web, run: sleep 1000}, {id: %s, restart_type: temporary, grace: 1s, run: [sh, -c, %q]}]"
		if err := os.WriteFile(path, fmt.Appendf(nil, file, deadline, id, script), 0o644); err != nil {
			t.Fatal(err)
		}
		return []string{"apply", path, "--wait", "--stable-for=0s", "--data", c.Nodes[0].Dir}
	}
	c.CLI(applyArgs("5m", "first", "true")...)
	c.expect("shop/first: finished", "why", "shop/first")
	c.refuses("shop/first is still running", append(applyArgs("3s", "first", "sleep 1000"), "--timeout=15s")...)
	c.CLI(applyArgs("5m", "queue", "sleep 1000")...) // a new worker may be a service
}
