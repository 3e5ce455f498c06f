package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// TestRedisExample runs examples/redis.yaml, Debian's redis-server and nginx and
// a Python worker, and kills redis: rest_for_one restarts all three in order.
func TestRedisExample(t *testing.T) {
	need.Program(t, "redis-server", "redis-cli", "nginx", "python3")
	c := startCluster(t, 3, "lan")
	c.Apply(moveRedisExample(t, c.Block.IP(100)))
	t.Cleanup(func() { c.CLI("delete", "redis", "--data", c.Nodes[0].Dir, "--wait") })
	first := c.Status()
	children := first.Trees[0].Children
	if len(children) < 3 || !strings.Contains(children[0].Path, "redis") {
		t.Fatalf("children: %+v", children)
	}
	kill9(t, children[0].PID)
	c.Wait("all back with new lives", func(s apitype.Status) string {
		for i, child := range s.Trees[0].Children {
			if child.Status != "running" || child.Epoch <= children[i].Epoch {
				return child.Path + " is " + string(child.Status)
			}
		}
		return ""
	})
}

// moveRedisExample returns examples/redis.yaml with another address and another folder for nginx, so that
// it does not collide with a second run of the test.
func moveRedisExample(t *testing.T, ip string) string {
	t.Helper()
	dir := t.TempDir()
	replacer := strings.NewReplacer("127.0.0.1", ip, "redis-cli -p", "redis-cli -h "+ip+" -p", "nginx -p examples", "nginx -p "+dir, "/tmp/", dir+"/")
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(lab.Root(), "examples", name))
		if err != nil {
			t.Fatal(err)
		}
		return replacer.Replace(string(text))
	}
	if err := os.WriteFile(filepath.Join(dir, "nginx.conf"), []byte(read("nginx.conf")), 0o644); err != nil {
		t.Fatal(err)
	}
	return read("redis.yaml")
}
