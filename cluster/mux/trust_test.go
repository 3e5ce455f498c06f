package mux

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/keys"
)

// keyed is a cluster that has keys.
type keyed struct {
	t  testing.TB
	ca *keys.CA

	mu    sync.Mutex
	state map[string]*member
}

type member struct {
	key  *keys.NodeKey
	left bool
}

func newKeyed(t testing.TB, ids ...string) *keyed {
	k := &keyed{t: t, ca: made(keys.NewCA("c1")), state: map[string]*member{}}
	for _, id := range ids {
		k.state[id] = &member{key: made(keys.NewNodeKey())}
	}
	return k
}

// made returns what a constructor has made.
func made[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (k *keyed) known(id string) (public []byte, left, found bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if m := k.state[id]; m != nil {
		return m.key.Public(), m.left, true
	}
	return nil, false, false
}

func (k *keyed) leave(id string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.state[id].left = true
}

// tls is that of a node which is up to date, with the certificate for an id.
func (k *keyed) tls(key *keys.NodeKey, id string) *TLS {
	k.t.Helper()
	crypt := new(TLS)
	crypt.SetKnown(k.known)
	k.set(crypt, Keys{Node: key, CA: [][]byte{k.ca.Certificate()}, Certificate: made(k.ca.ForNode(key.Public(), id))})
	return crypt
}

func (k *keyed) set(crypt *TLS, to Keys) {
	k.t.Helper()
	if err := crypt.SetKeys(to); err != nil {
		k.t.Fatal(err)
	}
}

// port serves all purposes as a member.
func (k *keyed) port(id string) (*Mux, string) {
	m := startMux(k.t, Config{Listener: listenTCP(k.t), Self: ident(id), TLS: k.tls(k.state[id].key, id)})
	for p := Raft; p <= Join; p++ {
		m.Listener(p)
	}
	return m, m.cfg.Listener.Addr().String()
}

// TestWhoDials is every way to knock at the port of a cluster that has keys, with what each is good for.
func TestWhoDials(t *testing.T) {
	k := newKeyed(t, "server", "a", "b", "gone")
	k.leave("gone")
	m, addr := k.port("server")
	stranger := made(keys.NewNodeKey())
	keyOf := func(id string) *keys.NodeKey { return k.state[id].key }
	with := func(to Keys) *TLS {
		crypt := new(TLS)
		k.set(crypt, to)
		return crypt
	}
	wrong := ident("a")
	wrong.Key = make([]byte, keySize)
	another := made(keys.NewCA("c1"))
	api := made(k.ca.ForAPI(stranger.Public(), []string{"new"}, nil, time.Now()))
	all, joins := []Purpose{Raft, Session, HTTP, Join}, []Purpose{Session, Join}
	for name, tt := range map[string]struct {
		self Identity
		tls  *TLS
		may  []Purpose
		want error // else
	}{
		"a member":                           {ident("a"), k.tls(keyOf("a"), "a"), all, nil},
		"a member without a certificate yet": {ident("a"), with(Keys{Node: keyOf("a")}), all, nil},
		"a member with an old token":         {wrong, k.tls(keyOf("a"), "a"), all, nil},
		"a member that the state lacks":      {ident("new"), k.tls(stranger, "new"), all, nil},
		"a newcomer with the token":          {ident("new"), with(Keys{Node: stranger}), joins, ErrNoService},
		"a newcomer without a key":           {ident("new"), new(TLS), joins, ErrNoService},
		"the certificate of another CA":      {ident("new"), with(Keys{Node: stranger, Certificate: made(another.ForNode(stranger.Public(), "new"))}), joins, ErrNoService},
		"the certificate of an API":          {ident("new"), with(Keys{Node: stranger, Certificate: api}), joins, ErrNoService},
		"b as a":                             {ident("a"), k.tls(keyOf("b"), "b"), nil, ErrRefused},
		"b as a, with a certificate for a":   {ident("a"), k.tls(keyOf("b"), "a"), nil, ErrRefused},
		"b as a node that the state lacks":   {ident("new"), k.tls(keyOf("b"), "b"), nil, ErrRefused},
		"the token as a":                     {ident("a"), new(TLS), nil, ErrRefused},
		"one that has left, to be told":      {ident("gone"), k.tls(keyOf("gone"), "gone"), []Purpose{Session}, ErrRefused},
		"the token as one that has left":     {ident("gone"), new(TLS), nil, ErrRefused},
		"a dialer without TLS":               {ident("a"), nil, nil, ErrHungUp},
		"neither key nor token":              {Identity{ClusterID: "c1", NodeID: "new", Key: wrong.Key}, new(TLS), nil, nil},
	} {
		for _, p := range all {
			t.Run(name+" for "+p.String(), func(t *testing.T) {
				c, err := (&Dialer{Self: tt.self, TLS: tt.tls}).DialPurpose(t.Context(), addr, p)
				may := strings.Contains(purposes(tt.may), p.String())
				if may != (err == nil) || !may && tt.want != nil && !errors.Is(err, tt.want) {
					t.Fatalf("got %v, want %v", err, tt.want)
				}
				if !may {
					return
				}
				defer c.Close()
				far := made(m.Listener(p).Accept())
				defer far.Close()
				member := len(tt.may) == len(all) || tt.self.NodeID == "gone"
				if got := far.(*Conn); got.ByToken() == member || len(got.Key()) == 0 || got.Peer() != tt.self.NodeID {
					t.Errorf("%s, by token %v, %d bytes of key", got.Peer(), got.ByToken(), len(got.Key()))
				}
			})
		}
	}
	for _, p := range all {
		if n := len(m.listeners[p].ready); n > 0 {
			t.Errorf("%d connections for %s were refused and passed on", n, p)
		}
	}
}

func purposes(all []Purpose) (s string) {
	for _, p := range all {
		s += p.String() + " "
	}
	return s
}

// TestWhoAnswers: a member gets through to the node that it has dialled, or to nobody.
func TestWhoAnswers(t *testing.T) {
	k := newKeyed(t, "a", "b", "c", "gone")
	k.leave("gone")
	stranger := made(keys.NewNodeKey())
	withToken := new(TLS)
	k.set(withToken, Keys{Node: stranger})
	for name, tt := range map[string]struct {
		says string
		tls  *TLS
		want error
	}{
		"b":                             {"b", k.tls(k.state["b"].key, "b"), nil},
		"c, and says so":                {"c", k.tls(k.state["c"].key, "c"), ErrWrongNode},
		"c, and says it is b":           {"b", k.tls(k.state["c"].key, "c"), ErrWrongNode},
		"the token, and says it is b":   {"b", withToken, ErrWrongNode},
		"a node that has left":          {"gone", k.tls(k.state["gone"].key, "gone"), errLeft},
		"a newcomer with a certificate": {"new", k.tls(stranger, "new"), nil},
		"a newcomer with the token":     {"new", withToken, ErrWrongNode},
		"c as a newcomer":               {"new", k.tls(k.state["c"].key, "c"), ErrWrongNode},
	} {
		t.Run(name, func(t *testing.T) {
			tt.tls.SetKnown(nil) // it accepts whom it can
			m := startMux(t, Config{Listener: listenTCP(t), Self: ident(tt.says), TLS: tt.tls})
			for _, p := range []Purpose{Raft, Session, HTTP} {
				dial := tt.says
				if tt.says == "c" {
					dial = "b"
				}
				c, err := (&Dialer{Self: ident("a"), TLS: k.tls(k.state["a"].key, "a")}).DialNode(t.Context(), dial, m.Listener(p).Addr().String(), p)
				if !errors.Is(err, tt.want) {
					t.Errorf("%s: got %v", p, err)
				}
				if err == nil {
					c.Close()
				}
			}
		})
	}
}

// TestNoTickets: no connection rests on what was decided for an earlier one.
func TestNoTickets(t *testing.T) {
	k := newKeyed(t, "server", "a")
	_, addr := k.port("server")
	cfg := made(k.tls(k.state["a"].key, "a").config()).Clone()
	cfg.ClientSessionCache, cfg.ServerName = tls.NewLRUClientSessionCache(1), "server"
	for range 2 {
		c := made(tls.Dial("tcp", addr, cfg))
		c.Write(newHello(ident("a"), Join).raw)
		if _, err := readReply(c); err != nil { // a ticket would have come before
			t.Fatal(err)
		}
		if _, ok := cfg.ClientSessionCache.Get("server"); ok || c.ConnectionState().DidResume {
			t.Error("there is a ticket")
		}
		c.Close()
	}
}

// TestNodeIsRemoved: all its connections end at once, whoever has opened them, also one whose handshake
// was under way; those of others go on.
func TestNodeIsRemoved(t *testing.T) {
	k := newKeyed(t, "server", "a", "b")
	m, addr := k.port("server")
	other, otherAddr := k.port("a")
	dial := func(id string) (near, far net.Conn) {
		near = made((&Dialer{Self: ident(id), TLS: k.tls(k.state[id].key, id)}).DialPurpose(t.Context(), addr, Raft))
		return near, made(m.Listener(Raft).Accept())
	}
	near, far := dial("a")
	nearB, farB := dial("b")
	dialled := made((&Dialer{Self: ident("server"), TLS: m.cfg.TLS}).DialNode(t.Context(), "a", otherAddr, HTTP))
	accepted := made(other.Listener(HTTP).Accept())

	slow := &Dialer{Self: ident("a"), TLS: k.tls(k.state["a"].key, "a"), Starts: leaver{func() { k.leave("a"); m.CloseNode("a") }}}
	late, err := slow.DialPurpose(t.Context(), addr, Raft)
	for i, c := range []net.Conn{near, far, dialled, accepted, late} {
		if i == 4 && err != nil {
			continue // it was too late even for the dialer
		}
		c.SetReadDeadline(time.Now().Add(10 * time.Second))
		if _, err := c.Read(make([]byte, 1)); err == nil || errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("connection %d is open: %v", i, err)
		}
	}
	checkEcho(t, nearB, farB)
	if n := m.Stats().Open; n != 1 || m.cfg.TLS.dialled.count() != 0 {
		t.Errorf("%d are open, %d dialled", n, m.cfg.TLS.dialled.count())
	}
}

// TestNodeLeavesWhileItIsDialled: the dialer gets no connection that CloseNode would have missed.
func TestNodeLeavesWhileItIsDialled(t *testing.T) {
	k := newKeyed(t, "a", "b")
	_, addr := k.port("b")
	d := &Dialer{Self: ident("a"), TLS: k.tls(k.state["a"].key, "a"), Starts: leaver{func() { k.leave("b") }}}
	if _, err := d.DialNode(t.Context(), "b", addr, HTTP); !errors.Is(err, errLeft) || d.TLS.dialled.count() != 0 {
		t.Errorf("got %v", err)
	}
}

// leaver has something happen when the dialer has been accepted, and before it has proved anything.
type leaver struct{ then func() }

func (l leaver) Check(string, Start) error { l.then(); return nil }
func (leaver) Note(string, Start)          {}

// TestNewKeys: a node that was away while all keys were changed finds its way back, both ways, while
// connections are open.
func TestNewKeys(t *testing.T) {
	k := newKeyed(t, "server", "away")
	m, addr := k.port("server")
	away := k.tls(k.state["away"].key, "away")
	away.SetKnown(nil) // and it has no replica
	d := &Dialer{Self: ident("away"), TLS: away}
	open := made(d.DialPurpose(t.Context(), addr, Raft))
	far := made(m.Listener(Raft).Accept())

	next := made(keys.NewCA("c1"))
	server := k.state["server"].key
	now := Keys{
		Node: server, Certificate: made(next.ForNode(server.Public(), "server")), Token: []byte(strings.Repeat("n", keySize)),
		CA: [][]byte{next.Certificate(), made(k.ca.Follow(next))},
	}
	k.set(m.cfg.TLS, now)
	checkEcho(t, open, far)
	made(d.DialNode(t.Context(), "server", addr, Raft)).Close()
	now.CA = now.CA[:1]
	k.set(m.cfg.TLS, now)
	if _, err := d.DialNode(t.Context(), "server", addr, Raft); !errors.Is(err, ErrWrongNode) {
		t.Errorf("got %v from a CA that nobody knows", err)
	}
	// The new token is what a newcomer needs now.
	newcomer := &Dialer{Self: ident("new"), TLS: new(TLS)}
	if _, err := newcomer.DialPurpose(t.Context(), addr, Session); !errors.Is(err, ErrWrongKey) {
		t.Errorf("got %v with the old token", err)
	}
	newcomer.Self.Key = now.Token
	made(newcomer.DialPurpose(t.Context(), addr, Session)).Close()
}

// TestWrongKeys: keys that do not belong together are refused, and the former ones stay.
func TestWrongKeys(t *testing.T) {
	k := newKeyed(t, "a", "b")
	crypt := k.tls(k.state["a"].key, "a")
	good := crypt.keys
	for name, to := range map[string]Keys{
		"another node's":     {Node: k.state["b"].key, Certificate: good.Certificate, CA: good.CA},
		"no certificate":     {Node: good.Node, Certificate: []byte("x"), CA: good.CA},
		"no CA":              {Node: good.Node, Certificate: good.Certificate, CA: [][]byte{[]byte("x")}},
		"a key for the cert": {Certificate: good.Certificate},
	} {
		if err := crypt.SetKeys(to); err == nil || crypt.keys.Node != good.Node {
			t.Errorf("%s: %v", name, err)
		}
	}
}
