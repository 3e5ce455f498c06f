package cluster

import (
	"bytes"
	"crypto/x509"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/decide/unseal"
	"github.com/selfware/selfware/internal/wire/link"
)

// ring is a Keyring without a disk.
type ring struct {
	own  *keys.NodeKey
	tls  *mux.TLS
	part atomic.Pointer[link.Keys]
}

func (r *ring) Own() *keys.NodeKey { return r.own }
func (r *ring) Token() string      { return mux.Token{ClusterID: "c", Key: testKey}.Encode() }

func (r *ring) Version() uint64 {
	if p := r.part.Load(); p != nil {
		return p.Version
	}
	return 0
}

func (r *ring) Take(part link.Keys) error {
	r.part.Store(&part)
	return r.use()
}

func (r *ring) use() error {
	k := mux.Keys{Node: r.own}
	if p := r.part.Load(); p != nil {
		k.Certificate, k.CA = p.Cert, p.CA
		if len(p.Tokens) > 0 {
			token, err := mux.ParseToken(p.Tokens[0])
			if err != nil {
				return err
			}
			k.Token = token.Key
		}
	}
	return r.tls.SetKeys(k)
}

// withKeys gives each node a keyring, and encrypts its connections.
func (l *lab) withKeys() map[string]*ring {
	rings := make(map[string]*ring)
	l.config = func(c *Config) {
		r := rings[c.Self.ID]
		if r == nil {
			own, err := keys.NewNodeKey()
			if err != nil {
				l.t.Fatal(err)
			}
			r = &ring{own: own}
			rings[c.Self.ID] = r
		}
		c.Keys, c.TLS = r, new(mux.TLS)
		r.tls = c.TLS
		if err := r.use(); err != nil {
			l.t.Fatal(err)
		}
	}
	return rings
}

// TestEachNodeGetsKeys: a new cluster has keys as soon as it has a node. Each node gets its part, also
// from a later leader, which opens the same keys.
func TestEachNodeGetsKeys(t *testing.T) {
	inLab(t, func(l *lab) {
		rings := l.withKeys()
		nodes := l.three()
		hold := func(ids ...string) func() bool {
			return func() bool {
				for _, id := range ids {
					if rings[id].Version() == 0 {
						return false
					}
				}
				return true
			}
		}
		l.until("each has its part", hold("n1", "n2", "n3"))
		first, err := nodes[0].openStateKey(1)
		if err != nil {
			t.Fatal(err)
		}
		l.ends["n1"]()
		l.until("another leads", func() bool { return nodes[1].Leads() || nodes[2].Leads() })
		for _, n := range nodes[1:] {
			if again, err := n.openStateKey(1); err != nil || string(again) != string(first) {
				t.Errorf("%s opens another state key: %v", n.cfg.Self.ID, err)
			}
		}
		l.join(l.node("n4"))
		l.until("a new node has its part", hold("n4"))
		part := rings["n4"].part.Load()
		cert, err := x509.ParseCertificate(part.Cert)
		if err != nil {
			t.Fatal(err)
		}
		id, err := keys.NodeOf([]*x509.Certificate{cert}, rings["n2"].part.Load().CA)
		if id != "n4" || part.Tokens[0] != rings["n4"].Token() {
			t.Errorf("tokens %q, certificate of %q: %v", part.Tokens, id, err)
		}
	})
}

// TestLeaderOpensTheFirstKeys: another node may have a session before the leader has its own.
func TestLeaderOpensTheFirstKeys(t *testing.T) {
	inLab(t, func(l *lab) {
		rings := l.withKeys()
		n := l.leader()
		l.join(l.node("n2"))
		l.later(time.Second)
		l.join(n)
		l.until("both have keys", func() bool { return rings["n1"].Version() > 0 && rings["n2"].Version() > 0 })
		if _, err := n.openStateKey(1); err != nil {
			t.Error(err)
		}
	})
}

// TestMissingEnvelope: a node that joined while the keys were being made has none. It gets one at once, and
// no vote before that: as the leader it could give keys to nobody.
func TestMissingEnvelope(t *testing.T) {
	inLab(t, func(l *lab) {
		l.withKeys()
		nodes := l.three()
		l.until("all have keys", func() bool { return nodes[0].leading.Load().nodeLackingKeys(1) == "" })
		var old fsm.Keys
		nodes[0].Machine().View(func(v fsm.View) { old = *v.Keys() })
		next, state, err := nodes[0].makeNextKeys(&old)
		if err != nil {
			t.Fatal(err)
		}
		self := &fsm.Node{Node: nodes[0].cfg.Self, Key: nodes[0].cfg.Keys.Own().Public()}
		change := &fsm.KeysChange{From: old.Version, Next: next, Envelopes: makeEnvelopes(next, []*fsm.Node{self}, state, nodes[0].log)}
		if _, err := nodes[0].Submit(l.t.Context(), fsm.Command{Type: fsm.TypeKeys, Keys: change}); err != nil {
			t.Fatal(err)
		}
		for _, c := range nodes[0].leading.Load().voterCandidates(nil) {
			if c.Caught && c.ID != "n1" {
				t.Errorf("%s could get a vote, and cannot open the keys", c.ID)
			}
		}
		l.until("all can open them", func() bool {
			_, err2 := nodes[1].openStateKey(next.State)
			_, err3 := nodes[2].openStateKey(next.State)
			return err2 == nil && err3 == nil
		})
	})
}

// TestKeysStayOutOfTheState: nothing in it opens them without the key of a node.
func TestKeysStayOutOfTheState(t *testing.T) {
	inLab(t, func(l *lab) {
		rings := l.withKeys()
		n := l.leader()
		l.join(n)
		l.until("it has keys", func() bool { return rings["n1"].Version() > 0 })
		stranger, err := keys.NewNodeKey()
		if err != nil {
			t.Fatal(err)
		}
		n.Machine().View(func(v fsm.View) {
			self, _ := v.Node("n1")
			if _, err := stranger.Open(self.Envelope); err == nil {
				t.Error("another key opens the envelope")
			}
			if len(v.Keys().Sealed) != 2 || !v.Access().Closed {
				t.Errorf("%d sealed, closed: %v", len(v.Keys().Sealed), v.Access().Closed)
			}
		})
	})
}

// TestGoneNodeIsShutOut: a node that has left can open nothing any more but the session in which it is
// told so, on nodes with a replica and on those without one. Its open connections are closed.
func TestGoneNodeIsShutOut(t *testing.T) {
	inLab(t, func(l *lab) {
		rings := l.withKeys()
		nodes := l.three()
		l.join(l.node("n4"))
		l.join(l.node("n5"))
		l.until("all have keys", func() bool {
			return rings["n2"].Version() > 0 && rings["n3"].Version() > 0 && rings["n4"].Version() > 0 && rings["n5"].Version() > 0
		})
		conn, err := l.nodes["n4"].DialHTTP(l.t.Context(), "n2", l.addr("n2"))
		if err != nil {
			t.Fatal(err)
		}
		request, err := l.nodes["n4"].DialHTTP(l.t.Context(), "n1", l.addr("n1"))
		if err != nil {
			t.Fatal(err)
		}
		if err := nodes[0].Leave(l.t.Context(), "n4", ""); err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		if _, err := conn.Read(make([]byte, 1)); err == nil || time.Since(began) > 100*time.Millisecond {
			t.Errorf("an open connection ends after %v: %v", time.Since(began), err)
		}
		if _, err := request.Read(make([]byte, 1)); err == nil || time.Since(began) < departureCloseDelay/2 || time.Since(began) > 2*departureCloseDelay {
			t.Errorf("the leader may still have to answer over a connection, and ends it after %v: %v", time.Since(began), err)
		}
		l.later(time.Second)
		for _, to := range []string{"n2", "n5"} {
			if conn, err := l.nodes["n4"].DialHTTP(l.t.Context(), to, l.addr(to)); err == nil {
				conn.Close()
				t.Errorf("%s lets it in", to)
			}
		}
	})
}

// TestTokenAfterARecovery: a forced recovery gives the cluster another id. The token that nodes get must
// have it, or they could not start again.
func TestTokenAfterARecovery(t *testing.T) {
	inLab(t, func(l *lab) {
		rings := l.withKeys()
		n := l.leader()
		l.join(n)
		l.until("it has keys", func() bool { return rings["n1"].Version() > 0 })
		l.ends["n1"]()
		with, id := l.config, mux.RecoveredID("c")
		l.config = func(c *Config) { with(c); c.ClusterID = id }
		l.again("n1")
		l.join(l.node("n4"))
		l.until("a new node has keys", func() bool { return rings["n4"].Version() > 0 })
		token, err := mux.ParseToken(rings["n4"].part.Load().Tokens[0])
		if err != nil || token.ClusterID != id || !bytes.Equal(token.Key, testKey) {
			t.Errorf("%v, %v", token, err)
		}
	})
}

// TestRotate: all keys change, several times, and no node is lost. One that was away meanwhile comes back,
// though it has none of the new keys. Nobody joins with the old token.
func TestRotate(t *testing.T) {
	inLab(t, func(l *lab) {
		rings := l.withKeys()
		nodes := l.three()
		l.join(l.node("n4"))
		l.until("all have keys", func() bool { return nodes[0].leading.Load().nodeLackingKeys(1) == "" && rings["n4"].Version() == 1 })
		before := *rings["n1"].part.Load()
		l.ends["n4"]()
		for range 3 {
			if err := nodes[0].Rotate(l.t.Context(), "ann"); err != nil {
				t.Fatal(err)
			}
		}
		after := *rings["n3"].part.Load()
		if len(after.Tokens) != 1 || after.Tokens[0] == before.Tokens[0] || bytes.Equal(after.CA[0], before.CA[0]) {
			t.Errorf("tokens %q after %q", after.Tokens, before.Tokens)
		}
		if _, err := nodes[0].openStateKey(1); err != nil {
			t.Errorf("the earlier state key is lost: %v", err)
		}
		l.again("n4")
		l.until("n4 has the new keys", func() bool { return rings["n4"].Version() == 10 })
		stranger := &mux.Dialer{
			Dial: l.net.Host("10.0.0.9").Dial, Self: mux.Identity{ClusterID: "c", NodeID: "n9", Key: testKey}, TLS: new(mux.TLS),
		}
		if conn, err := stranger.DialNode(l.t.Context(), "n1", l.addr("n1"), mux.Session); err == nil {
			conn.Close()
			t.Error("the old token still lets somebody in")
		}
	})
}

// TestOldCAsAreForgotten: however often the keys change, nodes show no more than so many certificates.
func TestOldCAsAreForgotten(t *testing.T) {
	inLab(t, func(l *lab) {
		rings := l.withKeys()
		n := l.leader()
		l.join(n)
		l.until("it has keys", func() bool { return rings["n1"].Version() > 0 })
		for i := 2; i <= maxCACerts+2; i++ {
			if err := n.Rotate(l.t.Context(), "ann"); err != nil {
				t.Fatal(err)
			}
			if have := len(rings["n1"].part.Load().CA); have != min(i, maxCACerts) {
				t.Fatalf("after %d changes it has %d certificates", i-1, have)
			}
		}
	})
}

// TestRecoveryCode opens the secrets in a saved state, also those that are older than the state key. No
// other code does, and nothing opens what was saved before there was one.
func TestRecoveryCode(t *testing.T) {
	inLab(t, func(l *lab) {
		rings := l.withKeys()
		n := l.leader()
		l.join(n)
		l.until("it has keys", func() bool { return rings["n1"].Version() > 0 })
		set := func(name, value string) {
			var k fsm.Keys
			n.Machine().View(func(v fsm.View) { k = *v.Keys() })
			state, err := n.openStateKey(k.State)
			if err != nil {
				t.Fatal(err)
			}
			data, err := state.Seal(name, []byte(value))
			if err != nil {
				t.Fatal(err)
			}
			if _, err := n.Submit(l.t.Context(), fsm.Command{Type: fsm.TypeSecret, Secret: &fsm.SecretChange{Name: name, Key: k.State, Data: data}}); err != nil {
				t.Fatal(err)
			}
		}
		saved := func() []byte {
			data, err := n.SaveSnapshot(l.t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return data
		}
		set("shop/db", "first")
		early := saved()
		code, public := keys.NewRecovery()
		other, otherPublic := keys.NewRecovery()
		results := make(chan error)
		go func() { results <- n.SetRecovery(l.t.Context(), otherPublic, false, "bob") }()
		if first, second := n.SetRecovery(l.t.Context(), public, false, "ann"), <-results; (first == nil) == (second == nil) || !errors.Is(errors.Join(first, second), errHasRecoveryCode) {
			t.Fatalf("two callers at once get %v and %v, want one refusal", first, second)
		}
		if err := errors.Join(n.SetRecovery(l.t.Context(), public, true, "ann"), n.Rotate(l.t.Context(), "ann")); err != nil {
			t.Fatal(err)
		}
		if err := n.SetRecovery(l.t.Context(), otherPublic, false, "bob"); !errors.Is(err, errHasRecoveryCode) {
			t.Errorf("a second code gets %v", err)
		}
		set("shop/key", "second")
		all, err := unseal.SavedSecrets(saved(), code)
		if err != nil || string(all["shop/db"]) != "first" || string(all["shop/key"]) != "second" {
			t.Errorf("%q, %v", all, err)
		}
		if _, err := unseal.SavedSecrets(saved(), other); err == nil {
			t.Error("another code opens it")
		}
		if _, err := unseal.SavedSecrets(early, code); err == nil {
			t.Error("it opens a state that is older than the code")
		}
	})
}

// TestKeysKnowNoClock: a cluster that was off for ten years comes up by itself, and so does one whose keys
// were made by a clock 30 years ahead. Each bubble begins in the same year.
func TestKeysKnowNoClock(t *testing.T) {
	const year = 365 * 24 * time.Hour
	var first *lab
	comesUp := func(l *lab, newcomer string) {
		l.vote(l.again(threeIDs...))
		n := l.node(newcomer)
		l.join(n)
		l.until("a new node has keys", func() bool { return n.cfg.Keys.Version() > 0 })
		conn, err := n.DialHTTP(l.t.Context(), "n2", l.addr("n2")) // it knows n2 by the certificate alone
		if err != nil {
			l.t.Fatal(err)
		}
		conn.Close()
	}
	inLab(t, func(l *lab) {
		l.later(30 * year)
		l.withKeys()
		l.three()
		for _, id := range threeIDs {
			l.ends[id]()
		}
		l.later(10 * year)
		comesUp(l, "n4")
		first = l
	})
	inLab(t, func(l *lab) {
		l.config, l.disks, l.seq, l.lineages = first.config, first.disks, first.seq, first.lineages
		comesUp(l, "n5")
	})
}
