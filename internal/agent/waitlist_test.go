package agent_test

import (
	"testing"
	"testing/synctest"

	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

func TestWaitingStartsOfPreviousAgentAreNotLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t)
		n.waited = []string{"shop/a@1", "shop/b@2"}
		p := n.run().accept()
		if lives := p.hello().Lives; len(lives) != 2 {
			t.Fatalf("the first session lists %v, want both waiting starts", lives)
		}
		n.running()
		order := tree.Order{Action: tree.Run, Ref: ref("shop/a", 1), Program: &tree.Program{Argv: []string{"sleep"}}}
		p.send(link.Down{Term: 1, Index: 1, Full: true, Orders: []link.Order{{Order: order}}})
		n.running(order.Ref)
		p.Close()
		if lives := n.accept().hello().Lives; len(lives) != 1 {
			t.Errorf("the second session lists %v, want only the child that runs", lives)
		}
	})
}
