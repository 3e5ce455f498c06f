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
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/wire/link"
)

// Files of the data dir.
const (
	nodeKeyFile = "node.key"
	keysFile    = "keys.json" // a link.Keys
)

// apiCertRenewalAge is the age at which a node asks for a new certificate for its API. The certificates
// for connections between nodes do not expire.
const apiCertRenewalAge = 30 * 24 * time.Hour

// keyring holds the node's private key and the keys that the leader has given to the node. It implements
// cluster.Keyring.
type keyring struct {
	dir        string
	own        *keys.NodeKey
	startToken mux.Token // the join token with which the node was started
	port       *mux.TLS

	mu          sync.Mutex
	clusterKeys link.Keys // from the leader; the zero value if the node has none yet
	receivedAt  time.Time // when the node received clusterKeys
	api         *tls.Certificate
	gossip      *gossip.Gossip // nil until gossip runs
}

// openKeyring reads the keys in the data dir and sets them on the cluster port.
func openKeyring(dir string, token mux.Token, port *mux.TLS, log *slog.Logger) (*keyring, error) {
	r := &keyring{dir: dir, startToken: token, port: port}
	var err error
	if r.own, err = loadOrCreateNodeKey(filepath.Join(dir, nodeKeyFile)); err != nil {
		return nil, err
	}
	path := filepath.Join(dir, keysFile)
	var part link.Keys
	data, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(data, &part)
	}
	if err == nil {
		err = r.applyKeys(part)
	}
	if err == nil {
		if info, err := os.Stat(path); err == nil {
			r.receivedAt = info.ModTime() // by this machine's clock, which may be wrong, as may the leader's
		}
		return r, nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		log.Warn("the keys of the cluster cannot be read: the leader gives them again", "file", path, "why", err)
	}
	return r, port.SetKeys(mux.Keys{Node: r.own})
}

// loadOrCreateNodeKey reads the node's private key, or creates it at the first start.
func loadOrCreateNodeKey(path string) (*keys.NodeKey, error) {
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
	return key, writeFileAtomic(path, text, 0o600)
}

// Own returns the node's private key.
func (r *keyring) Own() *keys.NodeKey { return r.own }

// Version returns the version of the node's cluster keys. It returns 0 if the certificate for the API is
// due for renewal, so that the leader sends new keys.
func (r *keyring) Version() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.receivedAt) > apiCertRenewalAge {
		return 0
	}
	return r.clusterKeys.Version
}

func (r *keyring) hasClusterKeys() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.clusterKeys.Version > 0
}

// Token returns the current join token.
func (r *keyring) Token() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.clusterKeys.Tokens) > 0 {
		return r.clusterKeys.Tokens[0]
	}
	return r.startToken.Encode()
}

// API returns the certificate for the node's API, or nil if the node has none yet.
func (r *keyring) API() *tls.Certificate {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.api
}

// Take starts using new keys and saves them in the data dir.
func (r *keyring) Take(part link.Keys) error {
	before := r.Token()
	if err := r.applyKeys(part); err != nil {
		return err
	}
	r.mu.Lock()
	r.receivedAt = time.Now()
	r.mu.Unlock()
	data, err := json.Marshal(part)
	if err == nil {
		err = writeFileAtomic(filepath.Join(r.dir, keysFile), append(data, '\n'), 0o600)
	}
	if now := r.Token(); err == nil && now != before {
		err = writeFileAtomic(filepath.Join(r.dir, "token"), []byte(now+"\n"), 0o600)
	}
	return err
}

// applyKeys makes the cluster port, the API and gossip use these keys from now on.
func (r *keyring) applyKeys(part link.Keys) (err error) {
	if len(part.Cert) == 0 || len(part.CA) == 0 {
		return errors.New("some of the keys are missing")
	}
	token := r.startToken
	if len(part.Tokens) > 0 { // a worker node gets no join token
		if token, err = mux.ParseToken(part.Tokens[0]); err != nil {
			return err
		}
	}
	if err := r.port.SetKeys(mux.Keys{Node: r.own, Certificate: part.Cert, CA: part.CA, Token: token.Key}); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.clusterKeys = part
	// The chain includes the certificate of the current CA, since a login knows only its hash. That
	// certificate comes last: OpenSSL takes the first issuer that fits, and a self-signed issuer would
	// not lead to the earlier CA that a client may trust.
	r.api = &tls.Certificate{Certificate: slices.Concat([][]byte{part.API}, part.CA[1:], part.CA[:1]), PrivateKey: r.own.Signer()}
	return r.applyGossipKeys()
}

// attachGossip makes g use the current keys and all later keys.
func (r *keyring) attachGossip(g *gossip.Gossip) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.gossip = g
	return r.applyGossipKeys()
}

func (r *keyring) applyGossipKeys() error {
	if r.gossip == nil || len(r.clusterKeys.Tokens) == 0 {
		return nil
	}
	var use [2][]byte
	for i, text := range r.clusterKeys.Tokens[:min(len(r.clusterKeys.Tokens), len(use))] {
		t, err := mux.ParseToken(text)
		if err != nil {
			return err
		}
		use[i] = deriveGossipKey(t)
	}
	return r.gossip.UseKeys(use[0], use[1])
}

// readRecoveryCode returns the recovery code that systemd has passed to the node as a credential, or ""
// if there is none.
func readRecoveryCode() string {
	dir := os.Getenv("CREDENTIALS_DIRECTORY")
	if dir == "" {
		return ""
	}
	code, _ := os.ReadFile(filepath.Join(dir, "recovery-code"))
	return string(code)
}

// PortKeys returns the keys that the node in dir uses for its cluster port, as far as it has any.
// PortKeys writes nothing, so the node may be running.
func PortKeys(dir string) (*mux.TLS, error) {
	port := new(mux.TLS)
	if _, err := os.Stat(filepath.Join(dir, nodeKeyFile)); errors.Is(err, fs.ErrNotExist) {
		return port, nil
	}
	_, err := openKeyring(dir, mux.Token{}, port, slog.New(slog.DiscardHandler))
	return port, err
}
