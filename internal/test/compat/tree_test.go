package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// tree is a tree file. Below shop/calm are children that nobody touches; below
// shop/busy some crash, move, are updated and scaled all the time.
type tree struct {
	calm int    // how many
	dir  string // for the locks of the exclusive ones
	// After a restore no lease is granted for a while, so the exclusive ones begin anew.
	restored bool
}

// stays tells whether nobody touches the child of a path.
func (t tree) stays(path string) bool {
	return strings.HasPrefix(path, "shop/calm/shared") || !t.restored && strings.HasPrefix(path, "shop/calm/")
}

// text is the file of a version of the programs that are updated.
func (t tree) text(version int) string {
	var b strings.Builder
	b.WriteString(`name: shop
update: none
restart_policy: {max_restarts: 10000, max_seconds: 60, backoff: {fixed: 0s}}
children:
  - id: calm
    supervisor: {strategy: one_for_one}
    children:
`)
	for i := range t.calm {
		if i%5 == 0 {
			fmt.Fprintf(&b, "      - {id: alone%03d, run: %s, env: MARK, exclusive: true}\n", i, t.alone())
		} else {
			fmt.Fprintf(&b, "      - {id: shared%03d, run: [sleep, \"100000\"], env: MARK}\n", i)
		}
	}
	fmt.Fprintf(&b, `  - id: busy
    supervisor: {strategy: one_for_one, restart_policy: {max_restarts: 10000, max_seconds: 60, backoff: {fixed: 0s}}}
    children:
      - {id: flaky, run: [sh, -c, "sleep 1; exit 7"], env: MARK}
      - id: pair
        supervisor: {strategy: one_for_all, restart_policy: {max_restarts: 10000, max_seconds: 60, backoff: {fixed: 0s}}}
        children:
          - {id: first, run: [sh, -c, "sleep 3; exit 3"], env: MARK}
          - {id: second, run: %[2]s, env: MARK, exclusive: true}
      - {id: wanderer, run: %[2]s, env: MARK, exclusive: true}
      - {id: web, run: [sh, -c, ": version %[1]d; exec sleep 100000"], env: MARK, replicas: 3, rebalance: false, update: {parallel: 1, min_ready: 100ms, auto_revert: false}}
      - {id: jobs, pool: {template: {run: [sleep, "100000"], env: MARK, rebalance: false}, size: 2, max: 5}}
`, version, t.alone())
	return b.String()
}

// alone is a program that writes itself down if another process of its child runs.
func (t tree) alone() string {
	return fmt.Sprintf("[sh, -c, 'f=$(echo $SELFWARE_CHILD | tr / -); exec 9>%[1]s/$f.lock; "+
		"flock -n 9 || { echo $SELFWARE_CHILD on $SELFWARE_NODE, epoch $SELFWARE_EPOCH >>%[1]s/twice; exit 9; }; exec sleep 100000']", t.dir)
}

// twice says which exclusive children had two processes at a time.
func (t tree) twice() string {
	text, err := os.ReadFile(filepath.Join(t.dir, "twice"))
	if os.IsNotExist(err) {
		return ""
	}
	return fmt.Sprintf("exclusive children ran twice (%v):\n%s", err, text)
}
