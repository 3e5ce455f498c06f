package compat

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// TestPortsInAnUpgradedCluster: they are refused with the reason until the level has risen. Then they work, before
// the cluster has keys and after.
func TestPortsInAnUpgradedCluster(t *testing.T) {
	needWhole(t)
	need.Program(t, "python3")
	old, now := both(t)
	m := start(t, old, 20)
	file := fmt.Sprintf(`{name: web, children: [{id: files, run: python3 -m http.server --bind 127.0.0.1 $(PORT), ports: {http: {at: "%s:17001", publish: 17002}}}]}`, m.Block.IP(100))
	for _, p := range m.inOrder(true) {
		m.upgrade(p, now)
	}
	m.refused(now, file, "ports", "level 1")
	m.finish(now, fsm.MaxLevel)
	m.Apply(file)
	web := http.Client{Timeout: poll.Deadline}
	for _, args := range [][]string{{"ports"}, {"secure", "--yes"}, {"move", "web/files"}} {
		m.CLI(append(args, "--data", m.Nodes[0].Dir)...)
		for _, p := range m.Nodes {
			res, err := web.Head("http://" + p.IP + ":17002")
			if err != nil {
				t.Fatalf("after %v: %v", args, err)
			}
			res.Body.Close()
		}
	}
}
