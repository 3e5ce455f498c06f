package e2e

import (
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
)

// binary builds selfware-node once per test run.
var binary = sync.OnceValues(func() (string, error) {
	dir, err := os.MkdirTemp("", "selfware-e2e-")
	if err != nil {
		return "", err
	}
	bin := filepath.Join(dir, "selfware-node")
	return bin, lab.Build(lab.Root(), bin)
})

func TestMain(m *testing.M) {
	code := m.Run()
	if bin, err := binary(); err == nil {
		os.RemoveAll(filepath.Dir(bin))
	}
	os.Exit(code)
}

func needBinary(t *testing.T) string {
	t.Helper()
	if testing.Short() {
		t.Skip("real processes: not in -short")
	}
	bin, err := binary()
	if err != nil {
		t.Fatal(err)
	}
	return bin
}

// cluster is real nodes of the binary.
type cluster struct{ *lab.Cluster }

// startCluster starts n nodes on 127.0.block.1 … and waits until all are alive
// and vote. Nodes mostly wait, so tests run beside each other: each has a block of its own.
func startCluster(t *testing.T, block, n int, profile string) *cluster {
	t.Helper()
	t.Parallel()
	return &cluster{lab.StartCluster(t, lab.Config{Bin: needBinary(t), Block: block, Nodes: n, Profile: profile})}
}

func kill9(t *testing.T, pid int) {
	t.Helper()
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		t.Fatalf("kill %d: %v", pid, err)
	}
}
