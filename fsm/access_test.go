package fsm

import (
	"fmt"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/tree"
)

func change(c AccessChange) Command { return Command{Type: TypeAccess, Access: &c, By: "root"} }

func (h *harness) access() (a Access) {
	h.m.View(func(v View) { a = *v.Access() })
	return a
}

// TestNewClusterIsClosed: one that begins at level 1 is closed; one that had nodes before stays open
// until somebody closes it.
func TestNewClusterIsClosed(t *testing.T) {
	fresh := newHarness(t)
	fresh.must(raiseTo(1))
	if !fresh.access().Closed {
		t.Error("a new cluster is open")
	}
	old := newHarness(t, "n1")
	old.must(raiseTo(1))
	if old.access().Closed {
		t.Error("a cluster of an earlier version has closed by itself")
	}
	old.must(change(AccessChange{Close: true}))
	if !old.access().Closed || !old.restored().access().Closed {
		t.Error("it cannot be closed")
	}
}

// TestInvitation: it becomes a credential once, and only in time.
func TestInvitation(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(1))
	invite := func(name, word string, until time.Duration) {
		h.must(change(AccessChange{Put: &access.Grant{Name: name, Role: access.View, Invitation: access.Hash(word), Invited: until}}))
	}
	accept := func(word, credential string) Command {
		return change(AccessChange{Accept: access.Hash(word), Hash: access.Hash(credential)})
	}
	invite("ann", "word", time.Hour)
	invite("bob", "late", 1)
	h.refused(tree.ErrRefused, accept("other", "x"))
	h.must(accept("word", "secret"))
	h.refused(tree.ErrRefused, accept("word", "second"))
	h.refused(tree.ErrRefused, accept("late", "x"))
	if g := h.access().Grants[0]; g.Name != "ann" || !access.Same(g.Hash, access.Hash("secret")) || g.Invitation != nil {
		t.Errorf("%+v", g)
	}
	h.must(change(AccessChange{Remove: "ann"}))
	h.refused(tree.ErrRefused, change(AccessChange{Remove: "ann"}))
	if all := h.access().Grants; len(all) != 1 || all[0].Name != "bob" {
		t.Errorf("%+v", all)
	}
}

// TestLimitOfGrants: one more is refused, but those who are there can get another role.
func TestLimitOfGrants(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(1))
	put := func(i int, r access.Role) Command {
		return change(AccessChange{Put: &access.Grant{Name: fmt.Sprint("p", i), Role: r}})
	}
	for i := range MaxGrants {
		h.must(put(i, access.View))
	}
	h.refused(tree.ErrRefused, put(MaxGrants, access.View))
	h.must(put(0, access.Admin))
}

// TestWithdrawnStaysWithdrawn: a snapshot from before does not bring back people, keys or nodes.
func TestWithdrawnStaysWithdrawn(t *testing.T) {
	h := newHarness(t, "n1", "n2")
	h.must(raiseTo(1), change(AccessChange{Put: &access.Grant{Name: "ann", Role: access.Admin}}))
	h.must(Command{Type: TypeKeys, Keys: &KeysChange{Next: &Keys{Version: 1, State: 1}, Envelopes: []Envelope{{Node: "n2", Data: []byte("key")}}}})
	before, err := h.m.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	h.must(change(AccessChange{Remove: "ann"}), Command{Type: TypeNodeLeft, Node: &NodeRef{ID: "n2"}})
	h.must(Command{Type: TypeKeys, Keys: &KeysChange{From: 1, Next: &Keys{Version: 2, State: 2}}})
	next, err := h.m.Successor(Resealed{}, "", before, 0, 0)
	if err == nil {
		err = h.m.Restore(next)
	}
	if err != nil {
		t.Fatal(err)
	}
	h.m.View(func(v View) {
		n2, _ := v.Node("n2")
		if len(v.Access().Grants) > 0 || v.Keys().Version != 2 || n2.State != NodeGone || n2.Envelope != nil {
			t.Errorf("grants %+v, keys %d, node %+v", v.Access().Grants, v.Keys().Version, n2)
		}
	})
}

// TestNodeKeepsItsEnvelope: a node that starts again while the keys change can open the new ones.
func TestNodeKeepsItsEnvelope(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(1))
	keys := func(from, state uint64, data string) Command {
		next := &Keys{Version: from + 1, State: state}
		return Command{Type: TypeKeys, Keys: &KeysChange{From: from, Next: next, Envelopes: []Envelope{{Node: "n1", Key: []byte("k"), Data: []byte(data)}}}}
	}
	up := func(state uint64, data string) Command {
		n := h.node("n1").Node
		return Command{Type: TypeNodeUp, Up: &NodeUp{Node: n, Key: []byte("k"), StateKey: state, Envelope: []byte(data)}}
	}
	h.must(keys(0, 1, "first"), keys(1, 2, "second"), up(1, "first"))
	if got := string(h.node("n1").Envelope); got != "second" {
		t.Errorf("after a start with the earlier keys it has the envelope %q", got)
	}
	h.must(up(2, "new"))
	if got := string(h.node("n1").Envelope); got != "new" {
		t.Errorf("it has the envelope %q", got)
	}
}

// TestSecrets are set with the present state key alone, within limits.
func TestSecrets(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(1), Command{Type: TypeKeys, Keys: &KeysChange{Next: &Keys{Version: 1, State: 1}}})
	set := func(name string, key uint64, size int) Command {
		return Command{Type: TypeSecret, Secret: &SecretChange{Name: name, Key: key, Data: make([]byte, size)}}
	}
	h.refused(tree.ErrStale, set("shop/db", 7, 1))
	h.refused(tree.ErrRefused, set("shop/db", 1, MaxSecret+1))
	h.refused(tree.ErrRefused, set("shop/db", 1, 0)) // there is none to remove
	h.must(set("shop/db", 1, MaxSecret), set("shop/db", 1, 1), set("shop/a", 1, 1))
	h.m.View(func(v View) {
		if x, found := v.Secret("shop/db"); !found || len(x.Data) != 1 || len(v.Secrets()) != 2 || v.Secrets()[0].Name != "shop/a" {
			t.Errorf("%+v", v.Secrets())
		}
	})
	for n := 0; (n+1)*MaxSecret <= MaxSecretBytes-2; n++ {
		h.must(set("big/"+string(rune('a'+n/26))+string(rune('a'+n%26)), 1, MaxSecret))
	}
	h.refused(tree.ErrRefused, set("one/more", 1, MaxSecret))
	h.must(set("shop/db", 1, 0))
}
