package node

import (
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/keys"
	"github.com/selfware/selfware/link"
)

// Files of the data dir. Earlier versions do not read them.
const (
	nodeKeyFile = "node.key"
	keysFile    = "keys.json" // a link.Keys
)

// renewAPI is the age at which a node wants another certificate for its API. Those between nodes do not
// end.
const renewAPI = 30 * 24 * time.Hour

// keyring has the keys of this node: its own, and its part of those of the cluster. It implements
// cluster.Keyring.
type keyring struct {
	dir   string
	log   *slog.Logger
	own   *keys.NodeKey
	first mux.Token // with which the node was started
	port  *mux.TLS

	mu     sync.Mutex
	part   link.Keys // of the cluster's keys; the zero value: the node has none yet
	taken  time.Time // when it got them
	api    *tls.Certificate
	gossip *gossip.Gossip // nil until it runs
}

// openKeyring reads the keys in the data dir, and has the cluster port use them.
func openKeyring(dir string, token mux.Token, port *mux.TLS, log *slog.Logger) (*keyring, error) {
	r := &keyring{dir: dir, first: token, port: port, log: log}
	var err error
	if r.own, err = ownKey(filepath.Join(dir, nodeKeyFile)); err != nil {
		return nil, err
	}
	path := filepath.Join(dir, keysFile)
	var part link.Keys
	data, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(data, &part)
	}
	if err == nil {
		err = r.use(part)
	}
	if err == nil {
		if info, err := os.Stat(path); err == nil {
			r.taken = info.ModTime() // by this machine's clock, which may be wrong, like that of the leader
		}
		return r, nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		log.Warn("the keys of the cluster cannot be read: the leader gives them again", "file", path, "why", err)
	}
	return r, port.SetKeys(mux.Keys{Node: r.own})
}

// ownKey reads the key of the node, or makes it at its first start.
func ownKey(path string) (*keys.NodeKey, error) {
	data, err := os.ReadFile(path)
	if err == nil {
		key, err := keys.ParseNodeKey(data)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		return key, nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("cannot read the key of this node: %w", err)
	}
	key, err := keys.NewNodeKey()
	if err != nil {
		return nil, err
	}
	text, err := key.PEM()
	if err != nil {
		return nil, err
	}
	return key, writeFile(path, text, 0o600)
}

// Own is the node's key.
func (r *keyring) Own() *keys.NodeKey { return r.own }

// Version is that of the keys that the node has; 0 if its certificate for the API is old.
func (r *keyring) Version() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.taken) > renewAPI {
		return 0
	}
	return r.part.Version
}

// inForce tells whether the node has keys of its cluster.
func (r *keyring) inForce() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.part.Version > 0
}

// Token is the present join token.
func (r *keyring) Token() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.part.Tokens) > 0 {
		return r.part.Tokens[0]
	}
	return r.first.Encode()
}

// API is the certificate for the node's API; nil if it has none yet.
func (r *keyring) API() *tls.Certificate {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.api
}

// Take puts new keys to use, and keeps them on the disk.
func (r *keyring) Take(part link.Keys) error {
	before := r.Token()
	if err := r.use(part); err != nil {
		return err
	}
	r.mu.Lock()
	r.taken = time.Now()
	r.mu.Unlock()
	data, err := json.Marshal(part)
	if err == nil {
		err = writeFile(filepath.Join(r.dir, keysFile), append(data, '\n'), 0o600)
	}
	if now := r.Token(); err == nil && now != before {
		err = writeFile(filepath.Join(r.dir, "token"), []byte(now+"\n"), 0o600)
	}
	return err
}

// use has all that speaks with others use these keys from now on.
func (r *keyring) use(part link.Keys) (err error) {
	if len(part.Cert) == 0 || len(part.CA) == 0 {
		return errors.New("some of the keys are missing")
	}
	token := r.first
	if len(part.Tokens) > 0 { // a worker node gets none
		if token, err = mux.ParseToken(part.Tokens[0]); err != nil {
			return err
		}
	}
	if err := r.port.SetKeys(mux.Keys{Node: r.own, Certificate: part.Cert, CA: part.CA, Token: token.Key}); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.part = part
	// The certificate of the present CA is sent too, since a login knows only its hash. It comes last: OpenSSL takes
	// the first issuer that fits, and a self-signed one would not lead to the earlier CA that a client may have.
	r.api = &tls.Certificate{Certificate: slices.Concat([][]byte{part.API}, part.CA[1:], part.CA[:1]), PrivateKey: r.own.Signer()}
	return r.useGossip()
}

// join has gossip use the keys, too.
func (r *keyring) join(g *gossip.Gossip) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.gossip = g
	return r.useGossip()
}

func (r *keyring) useGossip() error {
	if r.gossip == nil || len(r.part.Tokens) == 0 {
		return nil
	}
	var use [2][]byte
	for i, text := range r.part.Tokens[:min(len(r.part.Tokens), len(use))] {
		t, err := mux.ParseToken(text)
		if err != nil {
			return err
		}
		use[i] = gossipKey(t)
	}
	return r.gossip.UseKeys(use[0], use[1])
}

// recoveryCode returns the code that systemd has given to the node as a credential; empty if there is none.
func recoveryCode() string {
	dir := os.Getenv("CREDENTIALS_DIRECTORY")
	if dir == "" {
		return ""
	}
	code, _ := os.ReadFile(filepath.Join(dir, "recovery-code"))
	return string(code)
}
