package runner

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/test/need"
)

// holdings counts what a node has. cgroups is the folder of the keeper's, or "".
func (g *rig) holdings(cgroups string) map[string]int {
	count := func(pattern string) int { found, _ := filepath.Glob(pattern); return len(found) }
	memory, _ := leftover.SecretsDir(g.keeper.marker)
	return map[string]int{
		"descriptors of the runner": count("/proc/self/fd/*"),
		"files of the keeper":       len(openFiles(g.keeper.pid)),
		"processes":                 len(leftover.Children(g.keeper.pid)),
		"cgroups":                   max(1, count(cgroups+"/*/cgroup.procs")), // one is made in advance
		"sockets":                   count(memory + "/notify-*"),
	}
}

// openFiles returns what any thread of a process has open.
func openFiles(pid int) map[string]bool {
	files := make(map[string]bool)
	links, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/fd/*", pid))
	for _, link := range links {
		if to, err := os.Readlink(link); err == nil {
			files[filepath.Base(link)+to] = true
		}
	}
	return files
}

// TestStartsLeaveNothingBehind, however they end. SELFWARE_STARTS says how many there are.
func TestStartsLeaveNothingBehind(t *testing.T) {
	need.NotShort(t)
	starts, err := strconv.Atoi(cmp.Or(os.Getenv("SELFWARE_STARTS"), "200"))
	if err != nil {
		t.Fatal(err)
	}
	withAndWithoutCgroups(t, func(t *testing.T, g *rig) {
		specs := waysToEnd(t)
		const idle = 8 // with so many the keeper has begun to park
		startMany(g, idle)
		g.sh("c", "exec sleep 1000")
		g.wait("c", Up)
		g.mu.Lock()
		cgroups := filepath.Dir(g.byKey["c"].family.Cgroup)
		g.mu.Unlock()
		before := g.holdings(cgroups)
		before["files of the keeper"]++ // it may not have opened the next cgroup yet
		before["cgroups"] = idle + 2    // also that of c, and the next
		for n := 0; n < starts; n += len(specs) {
			g.runAll(specs)
		}
		g.Retain(func(string) bool { return false })
		defer func() { t.Logf("before %v, after %v", before, g.holdings(cgroups)) }()
		for what, was := range before {
			eventually(t, "no more "+what, func() bool { return g.holdings(cgroups)[what] <= was })
		}
	})
}

// waysToEnd has a spec for each. Those with a stop signal run until they are stopped.
func waysToEnd(t *testing.T) []Spec {
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "junk"), "\x00", 0o755)
	sh := func(script string) []string { return []string{"sh", "-c", script} }
	stores := speaker(t, "FDSTOREREMOVE=1\nFDNAME=stored", "FILE:FDSTORE=1", "FILE:BARRIER=1", "EXIT:0")
	stores.Key = "stores"
	return []Spec{
		stores,
		{Key: "exits", Argv: []string{"true"}},
		{Key: "writes", Argv: sh("echo out; echo err >&2; exit 1")},
		{Key: "missing", Argv: []string{"./missing"}},
		{Key: "refused", Argv: []string{"./junk"}, Dir: dir, NotifySocket: "path"},
		{Key: "leaves", Argv: sh("sleep 1000 & setsid sleep 1000 &")},
		{Key: "crashes", Argv: sh("sleep 1000 & kill -KILL $$"), NotifySocket: "path"},
		{Key: "wrapper", Argv: sh("setsid sleep 1000 & wait"), StopSignal: "TERM"},
		{Key: "late", Argv: sh("sleep 1000; :"), StopSignal: "WINCH", Grace: 1},
		{Key: "daemon", Argv: sh("setsid sleep 1000 & echo $! > pid"), Dir: dir, PIDFile: "pid", StopSignal: "TERM"},
	}
}

func (g *rig) runAll(specs []Spec) {
	for _, s := range specs {
		g.start(s)
	}
	for _, s := range specs {
		if s.StopSignal != "" {
			g.wait(s.Key, Up)
			g.Stop(s.Key, "test")
		}
		g.wait(s.Key, Exited, Failed)
		g.Settle(s.Key)
	}
	g.seen = nil
}

// TestRegressionCgroupsOfAChildAreRemoved with its own.
func TestRegressionCgroupsOfAChildAreRemoved(t *testing.T) {
	g := newRig(t, Config{})
	g.sh("c", "exec sleep 1000")
	g.wait("c", Up)
	g.mu.Lock()
	own := g.byKey["c"].family.Cgroup
	g.mu.Unlock()
	if own == "" {
		t.Skip("there is no cgroup v2 tree to write to")
	}
	if err := os.MkdirAll(filepath.Join(own, "workers", "1"), 0o755); err != nil {
		t.Fatal(err)
	}
	g.Kill("c")
	g.wait("c", Exited)
	eventually(t, "its cgroup is gone", func() bool { _, err := os.Stat(own); return err != nil })
}
