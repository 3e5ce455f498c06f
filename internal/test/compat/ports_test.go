package compat

import (
	"net/http"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
)

// TestPortsInAnUpgradedCluster: they are refused with the reason until the level has risen. Then they work, before
// the cluster has keys and after.
func TestPortsInAnUpgradedCluster(t *testing.T) {
	const file = `{name: web, children: [{id: files, run: python3 -m http.server --bind 127.0.0.1 $(PORT), ports: {http: {at: "127.0.164.100:17001", publish: 17002}}}]}`
	old, now := both(t)
	m := start(t, old, 164, 20)
	for _, p := range m.inOrder(true) {
		m.upgrade(p, now)
	}
	m.refused(now, file, "ports", "level 1")
	m.finish(now, fsm.MaxLevel)
	m.Apply(file)
	web := http.Client{Timeout: time.Minute}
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
