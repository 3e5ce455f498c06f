package cgrouptest

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// Children for TestMemoryPressure.
const (
	healthyChild = "{id: healthy, run: sleep 1000, exclusive: true}"
	// holdingChild keeps half of the headroom as anonymous memory.
	holdingChild = `{id: holds, run: [perl, -e, 'vec($x, 32 << 20, 8) = 1; sleep 1000']}`
	// readingChild fills the rest with page cache, again and again.
	readingChild = `{id: reads, run: [sh, -c, 'while :; do find /usr/bin /usr/lib -type f -size +256k -exec cat {} + >/dev/null 2>&1; done']}`
	// growingChild needs more anonymous memory than there is.
	growingChild = `{id: grows, restart_type: temporary, run: [perl, -e, 'vec($x, 128 << 20, 8) = 1; sleep 1000']}`

	// headroom is the memory that the children have beyond what the idle node uses.
	headroom = 64 << 20
)

// TestMemoryPressure checks P26 while children use up the memory of the cgroup that they share with the node.
func TestMemoryPressure(t *testing.T) {
	n := startNode(t, "pressure", 0)
	n.apply(healthyChild)
	child := n.await("healthy", "running", 0).PID
	term, agent := status().Cluster.Term, read(n.data, "run/agent.pid")
	n.checkLeafIsProtected()

	limit := n.readNumber(n.home, "memory.current") + headroom
	n.must(os.WriteFile(filepath.Join(n.home, "memory.max"), []byte(strconv.Itoa(limit)), 0))
	n.apply(healthyChild, holdingChild, readingChild)
	n.until("the kernel has reclaimed the headroom twice", func() bool {
		return readCounter(n.home, "memory.stat", "pgsteal")*os.Getpagesize() > 2*headroom
	})

	// The reader must be gone first: user-mode-linux panics if memory runs out within a read(2).
	n.cli("stop", "t/reads")
	n.await("reads", "stopped", 0)
	n.apply(healthyChild, holdingChild, growingChild)
	n.until("the kernel has killed a process", func() bool { return readCounter(n.home, "memory.events", "oom_kill") > 0 })
	n.await("grows", "failed", 0)

	if after := n.await("healthy", "running", 0); after.PID != child || after.Restarts > 0 {
		t.Errorf("the healthy child had the pid %d, and is now %+v", child, after)
	}
	if after := status().Cluster.Term; after != term {
		t.Errorf("there was an election: the term was %d, and is now %d", term, after)
	}
	n.has(n.data, "run/agent.pid="+agent)
}

// checkLeafIsProtected checks that the node's own processes have reserved memory, and compete with the children for the
// processor as a group. startNode never uses the root cgroup, in which a node has no leaf.
func (n *node) checkLeafIsProtected() {
	n.Helper()
	leaf := filepath.Join(n.home, "node")
	if got := cgroupOf(read(n.data, "run/agent.pid")); got != leaf {
		n.Fatalf("the agent is in %s, not in %s", got, leaf)
	}
	if n.readNumber(leaf, "memory.min") == 0 {
		n.Errorf("%s/memory.min is 0", leaf)
	}
	if enabled := strings.Fields(read(n.home, "cgroup.subtree_control")); !slices.Contains(enabled, "cpu") {
		n.Errorf("%s enables the controllers %v, without cpu", n.home, enabled)
	}
}

func (n *node) readNumber(folder, name string) int {
	n.Helper()
	number, err := strconv.Atoi(read(folder, name))
	n.must(err)
	return number
}

// readCounter returns a counter of a file such as memory.stat, or 0 if it is missing.
func readCounter(folder, name, key string) int {
	for line := range strings.Lines(read(folder, name)) {
		if value, ok := strings.CutPrefix(line, key+" "); ok {
			number, _ := strconv.Atoi(strings.TrimSpace(value))
			return number
		}
	}
	return 0
}
