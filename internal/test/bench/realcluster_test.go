package bench

import (
	"slices"
	"sync"
	"testing"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/test/poll"
)

// A node that is slow to exit must not delay the kill of the other nodes.
func TestStopKillsAllNodesBeforeItWaits(t *testing.T) {
	unused, err := client.New(client.Config{API: "127.0.0.1:1"}) // never connects
	if err != nil {
		t.Fatal(err)
	}
	var cluster realCluster
	var processes []*proc
	lateExit := make(chan struct{})
	for range 3 {
		p, err := startProcess("", "sleep", "1000")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(p.kill)
		processes = append(processes, p)
		cluster.nodes = append(cluster.nodes, &realNode{proc: &proc{cmd: p.cmd, done: lateExit}, client: unused})
	}
	var stopping sync.WaitGroup
	stopping.Go(cluster.stop)
	defer stopping.Wait()
	defer close(lateExit)
	poll.Until(t, "the exit of all nodes", func() bool {
		return !slices.ContainsFunc(processes, func(p *proc) bool { return !p.hasExited() })
	})
}
