package node

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/client"
	assembly "github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// prepareTwoNodes returns a first node with the profile fast, and a node that joins it without a profile.
func prepareTwoNodes(t *testing.T) (first, second Embed) {
	need.NotShort(t)
	block := loopback.Reserve(t)
	first = Embed{Dir: t.TempDir(), Name: "n1", Bind: block.IP(1), Profile: "fast"}
	if _, err := assembly.Init(first.Dir, assembly.Options(first.Options)); err != nil {
		t.Fatal(err)
	}
	token, err := Token(first.Dir)
	if err != nil {
		t.Fatal(err)
	}
	return first, Embed{Dir: t.TempDir(), Name: "n2", Bind: block.IP(2), Join: first.Bind, Token: token}
}

func mustStart(t *testing.T, e Embed) *Node {
	t.Helper()
	n, err := Start(t.Context(), e)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Close() })
	return n
}

func waitUntilAlive(t *testing.T, n *Node, want int) {
	t.Helper()
	api, err := client.New(client.Config{API: n.Self().API})
	if err != nil {
		t.Fatal(err)
	}
	defer api.Close()
	poll.NoError(t, "the nodes are alive", func() error {
		nodes, err := api.Nodes(t.Context())
		alive := 0
		for _, other := range nodes {
			if other.Status == "alive" {
				alive++
			}
		}
		if alive != want {
			return fmt.Errorf("got %+v, %v", nodes, err)
		}
		return nil
	})
}

func TestEmbeddedNodeJoinsWithTheProfileOfItsCluster(t *testing.T) {
	first, second := prepareTwoNodes(t)
	n1 := mustStart(t, first)
	if got := mustStart(t, second).Self().Profile; got != "fast" {
		t.Fatalf("the node has the profile %s", got)
	}
	waitUntilAlive(t, n1, 2)
}

func TestEmbeddedNodeStopsIfItAssumedTheWrongProfile(t *testing.T) {
	first, second := prepareTwoNodes(t)
	early := mustStart(t, second)
	n1 := mustStart(t, first)
	poll.Wait(t, "the node stops", func() string {
		select {
		case <-early.Done():
			return ""
		default:
			return "it runs"
		}
	})
	if err := early.Close(); err == nil || !strings.Contains(err.Error(), "its profile is fast, not patient") {
		t.Errorf("the node stopped with %v", err)
	}
	mustStart(t, second)
	waitUntilAlive(t, n1, 2)
}
