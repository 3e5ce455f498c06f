package keys

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hpke"
	"crypto/rand"
	"fmt"
	"log/slog"
)

const (
	stateKeySize = 32
	envelopeInfo = "selfware state key 1"
)

// StateKey encrypts the secret parts of the replicated state.
type StateKey []byte

// NewStateKey generates a random key.
func NewStateKey() StateKey {
	s := make(StateKey, stateKeySize)
	rand.Read(s) // never fails: crypto/rand crashes the process instead
	return s
}

// EnvelopeFor encrypts the key to the public key (SPKI, DER) of a node or of the recovery code.
func (s StateKey) EnvelopeFor(public []byte) ([]byte, error) {
	if err := s.validate(); err != nil {
		return nil, err
	}
	k, err := parsePublicKey(public)
	if err != nil {
		return nil, err
	}
	exchange, err := k.ECDH()
	if err != nil {
		return nil, err
	}
	to, err := hpke.NewDHKEMPublicKey(exchange)
	if err != nil {
		return nil, err
	}
	return hpke.Seal(to, hpke.HKDFSHA256(), hpke.AES256GCM(), []byte(envelopeInfo), s)
}

// Seal encrypts plain. Unseal decrypts the result only if it gets the same name.
func (s StateKey) Seal(name string, plain []byte) ([]byte, error) {
	aead, err := s.newAEAD()
	if err != nil {
		return nil, err
	}
	return aead.Seal(nil, nil, plain, []byte(name)), nil
}

// Unseal decrypts data that was sealed with this key and name.
func (s StateKey) Unseal(name string, data []byte) ([]byte, error) {
	aead, err := s.newAEAD()
	if err != nil {
		return nil, err
	}
	plain, err := aead.Open(nil, nil, data, []byte(name))
	if err != nil {
		return nil, fmt.Errorf("cannot decrypt %q: it was encrypted with another state key or name, or is damaged", name)
	}
	return plain, nil
}

func (s StateKey) newAEAD() (cipher.AEAD, error) {
	if err := s.validate(); err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(s)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

func (s StateKey) validate() error {
	if len(s) != stateKeySize {
		return fmt.Errorf("a state key must have %d bytes, not %d", stateKeySize, len(s))
	}
	return nil
}

// String hides the key.
func (s StateKey) String() string { return "state key" }

// LogValue keeps the key out of logs.
func (s StateKey) LogValue() slog.Value { return slog.StringValue(s.String()) }
