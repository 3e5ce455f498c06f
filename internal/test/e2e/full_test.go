package e2e

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/storage/store/host"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/view"
)

// TestFullDiskUnderANode: the disk of a node is full while the cluster goes on deciding, and its agent
// is killed, too. The node stays in the cluster, says what is wrong, and none of its children notices,
// exclusive ones included.
func TestFullDiskUnderANode(t *testing.T) {
	need.Root(t)
	c := startCluster(t, 3, calm)
	p := c.Nodes[2]
	c.Kill(p)
	if err := os.RemoveAll(p.Dir); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(p.Dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mount("tmpfs", p.Dir, "tmpfs", 0, "size=100m"); err != nil {
		t.Skipf("needs the right to mount a tmpfs: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(p.Dir, syscall.MNT_DETACH) })
	c.joinUnderOldName(p)
	text, paths := keptTree()
	c.Apply(text)
	before := c.settledOn("first start", paths)

	other := filepath.Join(p.Dir, "other")
	if err := os.WriteFile(other, make([]byte, 100<<20), 0o600); err == nil {
		t.Fatal("the disk is not full")
	}
	for i := range 10 { // each takes as much of the log as some hundred restarts
		c.Submit(fmt.Sprintf("name: large%d\nchildren: [{id: a, run: 'true', restart_type: temporary, env: {BIG: %s}}]\n", i, strings.Repeat("x", 90_000)))
	}
	c.KillAgent(p)
	isNow := func(health string) {
		t.Helper()
		c.Wait("n3 is "+health, func(s apitype.Status) string {
			for _, n := range s.Nodes {
				if n.Name == p.Name && string(n.Health) != health {
					return "it is " + string(n.Health)
				}
			}
			return lab.MissingVoters(s, 3)
		})
		c.RequireSameProcesses("n3 is "+health, before, c.settledOn("the children", paths))
	}
	isNow("unhealthy")
	c.waitForDiskProblem("node_degraded:n3", "files that are not selfware's")
	if err := os.Remove(other); err != nil {
		t.Fatal(err)
	}
	isNow("healthy")
}

// waitForDiskProblem waits until the first node lists a critical problem with this id and cause. If cause is "", it waits
// until the problem is gone.
func (c *cluster) waitForDiskProblem(id, cause string) {
	c.T.Helper()
	poll.Wait(c.T, fmt.Sprintf("the problem %s with the cause %q", id, cause), func() string {
		var list view.Overview
		if err := lab.Get(c.Nodes[0].API()+"/v1/problems?fresh=true", &list); err != nil {
			return err.Error()
		}
		i := slices.IndexFunc(list.Problems, func(p view.Problem) bool { return p.ID == id })
		if i < 0 && cause == "" || i >= 0 && cause != "" && list.Problems[i].Severity == view.Act && strings.Contains(list.Problems[i].Cause, cause) {
			return ""
		}
		return fmt.Sprintf("the list is %+v", list.Problems)
	})
}

// The test waits for two checks of the disks, which are 5 s apart.
func TestFullStoreIsAProblemThatNamesTheVolume(t *testing.T) {
	need.Root(t)
	t.Parallel()
	c := &cluster{lab.NewCluster(t, lab.Config{Nodes: 1, Profile: calm})}
	n := c.Nodes[0]
	store := host.Dir(n.Dir, "")
	if err := errors.Join(os.MkdirAll(store, 0o711), syscall.Mount("tmpfs", store, "tmpfs", 0, "size=4m")); err != nil {
		t.Skipf("needs the right to mount a tmpfs: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(store, syscall.MNT_DETACH) })
	n.Env = append(n.Env, host.EnvTemporary+"=1")
	c.Form(1)
	c.Apply("{name: shop, children: [{id: db, run: sleep 600, env: MARK, volumes: [data]}]}")
	c.waitForChildren("first start", "shop/db")

	big := filepath.Join(store, "volumes/shop/data/data/big")
	if err := os.WriteFile(big, make([]byte, 4<<20), 0o600); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("the disk is not full: %v", err)
	}
	c.waitForDiskProblem("node_degraded:n1:store", "the volume shop/data (4.0 MiB)")
	if err := os.Remove(big); err != nil {
		t.Fatal(err)
	}
	c.waitForDiskProblem("node_degraded:n1:store", "")
}
