package tunnel

import (
	"crypto/ecdh"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/selfware/selfware/internal/base/linux"
)

// Key is a node's private key for the tunnel.
type Key struct{ private *ecdh.PrivateKey }

// LoadKey reads the key in a file, and creates that file if it is missing.
func LoadKey(path string) (Key, error) {
	secret, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		secret = make([]byte, 32)
		rand.Read(secret)
		err = linux.WriteFileDurably(path, secret, 0o600)
	}
	if err != nil {
		return Key{}, err
	}
	private, err := ecdh.X25519().NewPrivateKey(secret)
	if err != nil {
		return Key{}, fmt.Errorf("%s is damaged; remove it, and the node creates another key", path)
	}
	return Key{private}, nil
}

// Public returns the public key, in WireGuard's notation.
func (k Key) Public() string { return base64.StdEncoding.EncodeToString(k.private.PublicKey().Bytes()) }

// SharedSecret returns a password that only this node and the owner of the public key peer can compute. DRBD checks it, so
// that no local user can pose as the peer, and no device connects to one of another mirror or pair.
func (k Key) SharedSecret(peer string, mirror, pair uint64) (string, error) {
	data, err := base64.StdEncoding.DecodeString(peer)
	if err != nil {
		return "", err
	}
	public, err := ecdh.X25519().NewPublicKey(data)
	if err != nil {
		return "", err
	}
	shared, err := k.private.ECDH(public)
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256(fmt.Appendf(shared, "selfware mirror %d %d", mirror, pair))
	return hex.EncodeToString(sum[:24]), nil // DRBD allows 63 characters
}
