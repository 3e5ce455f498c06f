package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestRestartOutdated: after an update only those children restart that run a replaced file, and one
// whose program was removed runs on.
func TestRestartOutdated(t *testing.T) {
	t.Parallel()
	l := startLive(t, nil)
	file := func(name string) string { return filepath.Join(l.dir, name) }
	install := func(name string) {
		text, err := os.ReadFile("/bin/sleep")
		if err == nil {
			err = os.WriteFile(file(name+".new"), text, 0o755)
		}
		if err == nil {
			err = os.Rename(file(name+".new"), file(name))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	var lines strings.Builder
	lines.WriteString("name: lab\nchildren:\n")
	for id, run := range map[string]string{"old": "[" + file("old one") + ", 99]", "behind": "[sh, -c, '" + file("inner") + " 99; :']", "same": file("same") + " 99", "gone": file("gone") + " 99"} {
		lines.WriteString("  - {id: " + id + ", run: " + run + "}\n")
	}
	for _, name := range []string{"old one", "inner", "same", "gone"} {
		install(name)
	}
	if err := os.WriteFile(file("lab.yaml"), []byte(lines.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	l.run(t, "apply lab.yaml --wait")
	if out := l.run(t, "restart --outdated"); !strings.HasPrefix(out, "No child on this node") {
		t.Errorf("nothing was replaced, and it prints\n%s", out)
	}
	before := l.pids(t)
	install("old one")
	install("inner")
	if err := os.Remove(file("gone")); err != nil {
		t.Fatal(err)
	}
	out := l.run(t, "restart --outdated")
	for path, pid := range l.pids(t) {
		if changed := pid != before[path]; pid == 0 || changed != (path == "lab/old" || path == "lab/behind") {
			t.Errorf("%s had pid %d and has %d:\n%s", path, before[path], pid, out)
		}
	}
	if out := l.run(t, "restart lab/same --outdated"); !strings.HasPrefix(out, "No child on this node") {
		t.Errorf("lab/same is up to date, and it prints\n%s", out)
	}
}

func (l live) pids(t *testing.T) map[string]int {
	t.Helper()
	s := l.Status()
	pids := make(map[string]int)
	for _, ch := range s.Trees[0].Children {
		if !ch.Supervisor {
			pids[ch.Path] = ch.PID
		}
	}
	return pids
}
