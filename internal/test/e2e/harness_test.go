package e2e

import (
	"syscall"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

func TestMain(m *testing.M) { lab.Main(m) }

// cluster is a lab.Cluster with the helpers of this package's tests.
type cluster struct{ *lab.Cluster }

// startCluster marks the test as parallel, since nodes mostly wait, and starts a cluster.
//
// With the profile "fast", a busy machine causes elections and lost nodes. Use it only if the test
// passes in spite of those.
func startCluster(t *testing.T, nodes int, profile string) *cluster {
	t.Helper()
	t.Parallel()
	return &cluster{lab.StartCluster(t, lab.Config{Nodes: nodes, Profile: profile})}
}

// waitForChildren waits until each of the paths runs, with exactly one process.
func (c *cluster) waitForChildren(what string, paths ...string) apitype.Status {
	c.T.Helper()
	return c.Wait(what, func(s apitype.Status) string { return c.MissingChildren(s, paths) })
}

func kill9(t *testing.T, pid int) {
	t.Helper()
	if pid <= 0 { // kill(2) would take it for a process group
		t.Fatalf("cannot kill pid %d", pid)
	}
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		t.Fatalf("kill %d: %v", pid, err)
	}
}
