package agent_test

import (
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/link"
)

// TestKeptOrders: in a new session what the leader calls kept goes on, with its lease, and the rest stops.
func TestKeptOrders(t *testing.T) {
	leased(t, func(t *testing.T, n *tenant) {
		n.start()
		kept, dropped, waiting := exclusive("shop/a", 1), run("shop/b", 1), delayed("shop/c", 1, time.Hour)
		kept.Digest, dropped.Digest, waiting.Digest = 11, 12, 13
		p := n.connect(1, 1, kept, dropped, waiting)
		p.grant(1, 1)
		<-time.After(time.Second)
		reconnect := func(want ...uint64) {
			t.Helper()
			p.Close()
			p = n.accept()
			if held := p.hello().Held; !slices.Equal(held, want) {
				t.Fatalf("it holds %v, want %v", held, want)
			}
		}
		reconnect(11, 12)
		p.send(link.Down{Term: 2, Index: 2, Full: true, Kept: []uint64{11}})
		for range 20 { // longer than a lease
			p.grant(2, 2)
		}
		n.running(kept.Ref)
		reconnect(11)
		p.send(link.Down{Term: 3, Index: 3, Full: true, Orders: []link.Order{exclusive("shop/a", 1)}}) // a leader without digests
		reconnect()
		n.running(kept.Ref)
	})
}

// TestRegressionRedirectBeforeEOF: the end of the connection overtook the redirect, so the node paused
// before it dialed the leader.
func TestRegressionRedirectBeforeEOF(t *testing.T) {
	for range 50 {
		bubble(t, func(t *testing.T, n *node) {
			p := n.run().accept()
			p.hello()
			began := time.Now()
			p.downs <- link.Down{Redirect: true}
			p.Close()
			if n.accept(); time.Since(began) > 0 {
				t.Errorf("it dials after %v", time.Since(began))
			}
		})
	}
}
