package simtest

import (
	"sync/atomic"
	"testing"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/wire/link"
)

// keyring has the keys in a machine's data dir. It implements cluster.Keyring.
type keyring struct {
	t        *testing.T
	own      *keys.NodeKey
	joinWith mux.Token
	port     atomic.Pointer[mux.TLS] // of the machine's newest process
	given    atomic.Pointer[link.Keys]
}

func newKeyring(t *testing.T, joinWith mux.Token) *keyring {
	own, err := keys.NewNodeKey()
	if err != nil {
		t.Fatal(err)
	}
	r := &keyring{t: t, own: own, joinWith: joinWith}
	r.given.Store(new(link.Keys))
	return r
}

// addKeys gives the machine's next process its keys.
func (m *machine) addKeys(cfg *cluster.Config) {
	if m.ring == nil {
		m.ring = newKeyring(m.s.t, mux.Token{ClusterID: m.cluster, Key: clusterKey})
	}
	cfg.Keys, cfg.Key, cfg.TLS = m.ring, m.ring.token().Key, new(mux.TLS)
	m.ring.port.Store(cfg.TLS)
	if err := m.ring.Take(*m.ring.given.Load()); err != nil {
		m.s.t.Fatal(err)
	}
}

// token returns the newest join token that the machine has.
func (r *keyring) token() mux.Token {
	tokens := r.given.Load().Tokens
	if len(tokens) == 0 {
		return r.joinWith
	}
	token, err := mux.ParseToken(tokens[0])
	if err != nil {
		r.t.Errorf("cannot read a join token from the leader: %v", err)
	}
	return token
}

func (r *keyring) Own() *keys.NodeKey { return r.own }
func (r *keyring) Token() string      { return r.token().Encode() }
func (r *keyring) Version() uint64    { return r.given.Load().Version }

func (r *keyring) Take(given link.Keys) error {
	r.given.Store(&given)
	return r.port.Load().SetKeys(mux.Keys{Node: r.own, Certificate: given.Cert, CA: given.CA, Token: r.token().Key})
}
