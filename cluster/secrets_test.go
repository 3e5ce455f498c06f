package cluster

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// TestSecretValues: the leader encrypts what it is given, within limits, and opens it for nodes that have
// proved their keys.
func TestSecretValues(t *testing.T) {
	inLab(t, func(l *lab) {
		n := l.leaderWithKeys()
		set := func(name string, size int) error {
			_, err := n.SetSecret(l.t.Context(), fsm.Command{By: "ann"}, name, bytes.Repeat([]byte("x"), size))
			return err
		}
		if err := set("shop/db", tree.MaxSecret); err != nil {
			t.Error(err)
		}
		for size, want := range map[int]string{0: "is empty; to remove it: selfware-node secret remove shop/db", tree.MaxSecret + 1: "can have at most 65536 bytes, and this value has 65537"} {
			if err := set("shop/db", size); !errors.Is(err, tree.ErrRefused) || !strings.Contains(err.Error(), want) {
				t.Errorf("%d bytes: %v", size, err)
			}
		}
		if err := set("db", 1); !errors.Is(err, tree.ErrRefused) {
			t.Errorf("a name without a tree: %v", err)
		}
		n.Machine().View(func(v fsm.View) {
			if x, found := v.Secret("shop/db"); !found || bytes.Contains(x.Data, []byte("xxxx")) {
				t.Error("the state has no secret, or its value")
			}
		})
		lead, known := n.leading.Load(), &session{hello: link.Hello{Key: []byte("proved")}}
		open, err := lead.openSecrets(known, []string{"shop/db", "shop/none"})
		if err != nil || len(open) != 1 || len(open[0].Value) != tree.MaxSecret {
			t.Errorf("%d secrets, %v", len(open), err)
		}
		if open, err := lead.openSecrets(&session{}, []string{"shop/db"}); err == nil || open != nil {
			t.Error("a node without a key gets secrets")
		}
		for _, other := range l.nodes {
			if _, err := other.SetSecret(l.t.Context(), fsm.Command{}, "shop/db", []byte("y")); other != n && !errors.Is(err, ErrNotLeader) {
				t.Errorf("a follower: %v", err)
			}
		}
	})
}

// TestUnchangedValues checks that the leader tells the values that are unchanged from the new values.
func TestUnchangedValues(t *testing.T) {
	inLab(t, func(l *lab) {
		n := l.leaderWithKeys()
		for _, step := range []struct{ user, password, unchanged string }{
			{"ann", "one", ""}, {"ann", "two", "shop/user"}, {"ann", "two", "shop/password shop/user"}, {"an", "twofold", ""},
		} {
			values := map[string][]byte{"shop/user": []byte(step.user), "shop/password": []byte(step.password)}
			res, err := n.SetSecrets(l.t.Context(), fsm.Command{}, values)
			if err != nil || strings.Join(res.Unchanged, " ") != step.unchanged {
				t.Errorf("%+v: unchanged are %q, %v", step, res.Unchanged, err)
			}
		}
		if _, err := n.SetSecrets(l.t.Context(), fsm.Command{}, nil); !errors.Is(err, tree.ErrRefused) {
			t.Errorf("no secrets: %v", err)
		}
	})
}

// TestOrderWaitsForItsSecrets: a node gets an order whose secrets it cannot have yet without them, and then
// again.
func TestOrderWaitsForItsSecrets(t *testing.T) {
	inLab(t, func(l *lab) {
		n := l.leader()
		s := l.tenant("n2") // it has no key
		shop := statetest.Shop("a")
		shop.Children[0].Program.Secrets = map[string]string{"db": "shop/db"}
		secret := fsm.Command{Type: fsm.TypeSecret, Secret: &fsm.SecretChange{Name: "shop/db", Data: []byte("sealed")}}
		for _, cmd := range []fsm.Command{secret, {Type: fsm.TypeApplyTree, Tree: shop}} {
			if _, err := n.Submit(l.t.Context(), cmd); err != nil {
				t.Fatal(err)
			}
		}
		var first time.Time
		for i := range 3 {
			d := l.recv(s)
			if len(d.Orders) != 1 || d.Orders[0].Action != tree.Run || d.Secrets != nil {
				t.Fatalf("message %d: %+v", i, d)
			}
			if first.IsZero() {
				first = time.Now()
			}
		}
		if took := time.Since(first); took < secretsRetry {
			t.Errorf("3 times within %v", took)
		}
	})
}

// TestSecretIsSetWhileTheKeysChange: no value is refused for the key that it was encrypted with.
func TestSecretIsSetWhileTheKeysChange(t *testing.T) {
	inLab(t, func(l *lab) {
		l.withKeys()
		n, rotated := l.whole(), make(chan error, 1)
		l.net.SetLatency(20*time.Millisecond, 0)
		go func() { rotated <- n.Rotate(l.t.Context(), "ann") }()
		l.later(5 * time.Millisecond) // the new keys are on their way to a majority
		_, err := n.SetSecret(l.t.Context(), fsm.Command{}, "shop/db", []byte("x"))
		if err := errors.Join(err, <-rotated); err != nil {
			t.Error(err)
		}
	})
}

// leaderWithKeys returns that of three new nodes, once it can encrypt.
func (l *lab) leaderWithKeys() *Node {
	l.withKeys()
	n := l.three()[0]
	l.until("there are keys", func() (there bool) {
		n.Machine().View(func(v fsm.View) { there = v.Keys().State > 0 })
		return there
	})
	return n
}
