package compat

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestLogsBetweenVersions: the commands of both versions read a log through each node, while the one
// that has it is upgraded and goes back, and the others are upgraded.
func TestLogsBetweenVersions(t *testing.T) {
	needWhole(t)
	old, now := previousAndPresent(t)
	c := lab.StartCluster(t, lab.Config{Bin: old.bin, Nodes: 3, Profile: profile})
	c.Apply("name: t\nchildren: [{id: a, nodes: [n2], run: [sh, -c, 'echo hello; exec sleep 100000']}]")
	prints := func(b build, at *lab.Node, want string, flags ...string) {
		t.Helper()
		c.Wait("the log", func(apitype.Status) string {
			out, errs, _ := lab.Run(t, b.bin, append([]string{"logs", "t/a", "--data", at.Dir}, flags...)...)
			if out == want {
				return ""
			}
			return b.bin + " at " + at.Name + " prints " + out + errs
		})
	}
	prints(now, c.Nodes[0], "hello\n", "-n", "5")
	for i, step := range []struct {
		node int
		to   build
	}{{1, now}, {1, old}, {0, now}, {2, now}, {1, now}} {
		c.CLI("upgrade", "--data", c.Nodes[step.node].Dir, "--binary", step.to.bin)
		c.Settled()
		prints(now, c.Nodes[0], strings.Repeat("hello\n", i+1))
		c.CLI("restart", "t/a", "--data", c.Nodes[0].Dir)
		for _, at := range c.Nodes {
			prints(old, at, strings.Repeat("hello\n", i+2))
			prints(now, at, strings.Repeat("hello\n", i+2))
		}
	}
	prints(now, c.Nodes[0], strings.Repeat("hello\n", 6), "--since", "1h") // each version has stored some of the lines
}
