package cluster

import (
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

var threeIDs = []string{"n1", "n2", "n3"}

// locked starts three nodes with a secret and the lock on, and returns the recovery code.
func (l *lab) locked() string {
	l.withKeys()
	n, ctx := l.whole(), l.t.Context()
	if err := n.SetLock(ctx, true, "ann"); !errors.Is(err, tree.ErrRefused) {
		l.t.Fatalf("a lock without a recovery code: %v", err)
	}
	code, public := keys.NewRecovery()
	_, err := n.SetSecret(ctx, fsm.Command{}, "shop/db", []byte("value"))
	if err := errors.Join(err, n.SetRecovery(ctx, public, false, "ann"), n.SetLock(ctx, true, "ann")); err != nil {
		l.t.Fatal(err)
	}
	return code
}

// whoLeads waits for a leader.
func (l *lab) whoLeads() (leader *Node) {
	l.t.Helper()
	l.until("one leads", func() bool {
		for _, n := range l.nodes {
			if n.Leads() {
				leader = n
			}
		}
		return leader != nil
	})
	return leader
}

// allOpen waits until the three can open the keys, and checks that the leader opens the secret.
func (l *lab) allOpen() {
	l.t.Helper()
	for _, id := range threeIDs {
		l.until(id+" opens the keys", func() bool { _, err := l.nodes[id].openStateKey(l.whoLeads().currentKeys().State); return err == nil })
	}
	open, err := l.whoLeads().leading.Load().openSecrets(&session{hello: link.Hello{Key: []byte("proved")}}, []string{"shop/db"})
	if err != nil || string(open[0].Value) != "value" {
		l.t.Fatalf("%q, %v", open, err)
	}
}

func (l *lab) reboot(ids ...string) {
	for _, id := range ids {
		l.ends[id]()
	}
	l.again(ids...)
}

// TestLockKeepsKeysOffTheDisks: after all were off, nothing but the recovery code opens them.
func TestLockKeepsKeysOffTheDisks(t *testing.T) {
	inLab(t, func(l *lab) {
		code, ctx := l.locked(), l.t.Context()
		for id, n := range l.nodes {
			self, _ := nodeRecord(l.whoLeads().rep.m, id)
			if _, err := n.cfg.Keys.Own().Open(self.Envelope); err == nil || len(self.Envelope) == 0 {
				t.Errorf("the disk of %s opens its envelope, or it has none", id)
			}
		}
		l.reboot(threeIDs...)
		l.later(time.Minute)
		n := l.whoLeads()
		if err := n.Rotate(ctx, "ann"); !errors.Is(err, errLocked) {
			t.Errorf("rotate: %v", err)
		}
		other, _ := keys.NewRecovery()
		for _, wrong := range []string{"", other, code[:len(code)-1]} {
			if err := n.Unlock(ctx, wrong); !errors.Is(err, tree.ErrRefused) {
				t.Errorf("%q: %v", wrong, err)
			}
		}
		if err := errors.Join(n.Unlock(ctx, code), n.Rotate(ctx, "ann")); err != nil || !n.currentKeys().Locked {
			t.Fatalf("%v, or rotate has turned the lock off", err)
		}
		l.allOpen()
		if err := n.SetLock(ctx, false, "ann"); err != nil {
			t.Fatal(err)
		}
		l.reboot(threeIDs...)
		l.allOpen()
	})
}

// TestLockOpensWhileOneVoterStays, whoever leads, and also if the others restart amid a change of the keys.
func TestLockOpensWhileOneVoterStays(t *testing.T) {
	inLab(t, func(l *lab) {
		l.locked()
		chance := rand.New(rand.NewPCG(1, 1))
		for range 20 {
			if chance.IntN(3) == 0 {
				go l.whoLeads().Rotate(l.t.Context(), "ann")
				l.later(time.Duration(chance.IntN(900)) * time.Millisecond)
			}
			order := chance.Perm(3)
			l.reboot(threeIDs[order[0]], threeIDs[order[1]])
			l.allOpen()
		}
	})
}

// TestFollowerUnlocksTheLeader: the one voter that has the key, here by its configuration, need not lead.
func TestFollowerUnlocksTheLeader(t *testing.T) {
	inLab(t, func(l *lab) {
		code := l.locked()
		l.ends["n3"]()
		l.reboot("n1", "n2")
		l.later(10 * time.Second)
		if _, err := l.whoLeads().openStateKey(1); !errors.Is(err, errLocked) {
			t.Fatal(err)
		}
		with := l.config
		l.config = func(c *Config) { with(c); c.RecoveryCode = code + "\n" }
		l.again("n3")
		l.allOpen()
	})
}
