package access

import (
	"bytes"
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Login is the word with which somebody logs in for the first time: where, to which cluster, and a secret
// that can be used once.
type Login struct {
	// Addresses are APIs of nodes, as host or host:port.
	Addresses []string
	// CA is the SHA-256 of the cluster's CA certificate, in DER.
	CA [sha256.Size]byte
	// Invitation is the secret.
	Invitation [secretSize]byte
}

const (
	loginPrefix      = "swl1-"
	credentialPrefix = "swc1-"
	secretSize       = 32   // bytes: nobody guesses it
	wordSum          = 4    // bytes of checksum: one typo in 4 billion goes unnoticed
	maxWord          = 1024 // characters
	// MaxAddresses is how many addresses a login word may have.
	MaxAddresses = 5
)

// Lower-case base32 survives being read aloud, and a double click selects it whole.
var wordCoding = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)

var errLoginDamaged = errors.New("the login word is damaged: copy all of it, from swl1- on")

// Credential writes 32 random bytes as a credential.
func Credential(random []byte) string { return credentialPrefix + wordCoding.EncodeToString(random) }

// NewLogin makes a login of what the API says: addresses, the CA's certificates (PEM, the one in use
// first), and the invitation.
func NewLogin(addresses []string, ca, invitation string) (l Login, err error) {
	first, _ := pem.Decode([]byte(ca))
	secret, err := hex.DecodeString(invitation)
	if first == nil || err != nil || len(secret) != secretSize || len(addresses) == 0 {
		return l, errors.New("the node gave no complete invitation: no address, certificate or secret")
	}
	copy(l.Invitation[:], secret)
	l.CA, l.Addresses = sha256.Sum256(first.Bytes), addresses[:min(len(addresses), MaxAddresses)]
	return l, nil
}

// Encode writes the login as one word, "swl1-" and base32 with a checksum.
func (l Login) Encode() string {
	return encodeWord(loginPrefix, slices.Concat(l.CA[:], l.Invitation[:], []byte(strings.Join(l.Addresses, " "))))
}

func encodeWord(prefix string, body []byte) string {
	sum := sha256.Sum256(body)
	return prefix + wordCoding.EncodeToString(append(body, sum[:wordSum]...))
}

// decodeWord returns the body of a word without its prefix; nil if it is damaged.
func decodeWord(word string) []byte {
	raw, err := wordCoding.DecodeString(word)
	if err != nil || len(raw) < wordSum {
		return nil
	}
	body, got := raw[:len(raw)-wordSum], raw[len(raw)-wordSum:]
	if sum := sha256.Sum256(body); !bytes.Equal(sum[:wordSum], got) {
		return nil
	}
	return body
}

// ParseLogin reads what Encode wrote. Space around it is ignored. Errors never contain the word.
func ParseLogin(text string) (l Login, err error) {
	text = strings.TrimSpace(text)
	word, ok := strings.CutPrefix(text, loginPrefix)
	switch {
	case strings.HasPrefix(text, "sw1-"), IsWorkerToken(text):
		return l, errors.New("this is a join token, for nodes: `selfware-node access add NAME` prints a login word, which begins with swl1-")
	case !ok:
		return l, fmt.Errorf("not a login word: it must begin with %s; `selfware-node access add NAME` prints one", loginPrefix)
	case len(text) > maxWord:
		return l, fmt.Errorf("the login word is too long: %d characters", len(text))
	}
	body := decodeWord(word)
	if len(body) < len(l.CA)+secretSize {
		return l, errLoginDamaged
	}
	rest := body[copy(l.CA[:], body):]
	rest = rest[copy(l.Invitation[:], rest):]
	if l.Addresses = strings.Fields(string(rest)); len(l.Addresses) == 0 || len(l.Addresses) > MaxAddresses {
		return Login{}, errLoginDamaged
	}
	return l, nil
}

// InvitationText is the invitation as the API takes it.
func (l Login) InvitationText() string { return hex.EncodeToString(l.Invitation[:]) }

// String hides the secret. Use Encode to show the word.
func (l Login) String() string { return "login at " + strings.Join(l.Addresses, ", ") }
