package keys

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hpke"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"
)

const pemType = "PRIVATE KEY"

// NodeKey is the private key of a node.
type NodeKey struct {
	private *ecdsa.PrivateKey
	public  []byte // SPKI, DER
}

// NewNodeKey generates a random key.
func NewNodeKey() (*NodeKey, error) {
	k, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	return wrapNodeKey(k)
}

// ParseNodeKey parses the result of NodeKey.PEM.
func ParseNodeKey(text []byte) (*NodeKey, error) {
	block, _ := pem.Decode(text)
	if block == nil || block.Type != pemType {
		return nil, fmt.Errorf("cannot read the node's key: it must be PEM, and begin with -----BEGIN %s-----", pemType)
	}
	k, err := parsePrivateKey(block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("cannot read the node's key: %w", err)
	}
	return wrapNodeKey(k)
}

func wrapNodeKey(k *ecdsa.PrivateKey) (*NodeKey, error) {
	public, err := x509.MarshalPKIXPublicKey(k.Public())
	return &NodeKey{private: k, public: public}, err
}

// PEM returns the private key in its file format: PKCS#8 in PEM.
func (k *NodeKey) PEM() ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(k.private)
	if err != nil {
		return nil, err
	}
	return pem.EncodeToMemory(&pem.Block{Type: pemType, Bytes: der}), nil
}

// Public returns the public key (SPKI, DER). Do not change it.
func (k *NodeKey) Public() []byte { return k.public }

// Signer returns the key as a crypto.Signer, for TLS.
func (k *NodeKey) Signer() crypto.Signer { return k.private }

// Open decrypts an envelope that was made for this node, and returns the state key.
func (k *NodeKey) Open(envelope []byte) (StateKey, error) { return openEnvelope(k.private, envelope) }

func openEnvelope(k *ecdsa.PrivateKey, envelope []byte) (StateKey, error) {
	exchange, err := k.ECDH()
	if err != nil {
		return nil, err
	}
	private, err := hpke.NewDHKEMPrivateKey(exchange)
	if err != nil {
		return nil, err
	}
	key, err := hpke.Open(private, hpke.HKDFSHA256(), hpke.AES256GCM(), []byte(envelopeInfo), envelope)
	if err != nil {
		return nil, errors.New("cannot open the envelope of the state key: it is for another key, or damaged")
	}
	return StateKey(key), StateKey(key).validate()
}

func parsePrivateKey(der []byte) (*ecdsa.PrivateKey, error) {
	k, err := x509.ParsePKCS8PrivateKey(der)
	if err != nil {
		return nil, errors.New("it is damaged, or not PKCS#8")
	}
	private, ok := k.(*ecdsa.PrivateKey)
	if !ok || private.Curve != elliptic.P256() {
		return nil, errNotP256
	}
	return private, nil
}

func parsePublicKey(spki []byte) (*ecdsa.PublicKey, error) {
	k, err := x509.ParsePKIXPublicKey(spki)
	if err != nil {
		return nil, fmt.Errorf("cannot read a public key: %w", err)
	}
	public, ok := k.(*ecdsa.PublicKey)
	if !ok || public.Curve != elliptic.P256() {
		return nil, fmt.Errorf("cannot use a public key: %w", errNotP256)
	}
	return public, nil
}

var errNotP256 = errors.New("it must be an ECDSA key on P-256")

// workerPrefix begins the id of a worker node; no other id contains a dot. The role is part of the id so
// that whatever authenticates the id, a certificate or the replicated state, also authenticates the
// role.
const workerPrefix = "worker."

// WorkerID returns the id of the worker node with this public key (SPKI, DER).
func WorkerID(public []byte) string {
	sum := sha256.Sum256(public)
	return workerPrefix + hex.EncodeToString(sum[:12])
}

// IsWorker reports whether id belongs to a worker node, which runs children and is trusted with nothing
// else.
func IsWorker(id string) bool { return strings.HasPrefix(id, workerPrefix) }
