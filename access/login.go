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

// Login is the content of a login token, which is used for the first login. It says where to connect and
// to which cluster, and has a secret that can be used once.
type Login struct {
	// Addresses are the API addresses of nodes, as host or host:port.
	Addresses []string
	// CA is the SHA-256 of the cluster's CA certificate, in DER.
	CA [sha256.Size]byte
	// Invitation is the secret.
	Invitation [secretSize]byte
}

const (
	loginPrefix      = "swl1-"
	credentialPrefix = "swc1-"
	secretSize       = 32   // bytes; too many to guess
	checksumSize     = 4    // bytes; one typo in 4 billion goes unnoticed
	maxTokenLength   = 1024 // characters
	// MaxAddresses is how many addresses a login token may have.
	MaxAddresses = 5
)

// tokenEncoding is lower-case base32, which can be read aloud, and which a double click selects in full.
var tokenEncoding = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)

var errLoginDamaged = errors.New("the login token is damaged: copy all of it, starting with swl1-")

// Credential encodes 32 random bytes as a credential.
func Credential(random []byte) string { return credentialPrefix + tokenEncoding.EncodeToString(random) }

// NewLogin builds a Login from the API's response: the addresses, the CA certificates (PEM, the current
// one first), and the invitation.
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

// Encode returns the login token: "swl1-" followed by base32 with a checksum.
func (l Login) Encode() string {
	return encodeToken(loginPrefix, slices.Concat(l.CA[:], l.Invitation[:], []byte(strings.Join(l.Addresses, " "))))
}

func encodeToken(prefix string, body []byte) string {
	sum := sha256.Sum256(body)
	return prefix + tokenEncoding.EncodeToString(append(body, sum[:checksumSize]...))
}

// decodeToken decodes a token whose prefix has been removed. It returns nil if the token is damaged.
func decodeToken(token string) []byte {
	raw, err := tokenEncoding.DecodeString(token)
	if err != nil || len(raw) < checksumSize {
		return nil
	}
	body, got := raw[:len(raw)-checksumSize], raw[len(raw)-checksumSize:]
	if sum := sha256.Sum256(body); !bytes.Equal(sum[:checksumSize], got) {
		return nil
	}
	return body
}

// ParseLogin parses a token from Login.Encode, ignoring surrounding white space. Errors never contain
// the token.
func ParseLogin(text string) (l Login, err error) {
	text = strings.TrimSpace(text)
	word, ok := strings.CutPrefix(text, loginPrefix)
	switch {
	case strings.HasPrefix(text, "sw1-"), IsWorkerToken(text):
		return l, errors.New("this is a join token, for nodes: `selfware-node access add NAME` prints a login token, which begins with swl1-")
	case !ok:
		return l, fmt.Errorf("not a login token: it must begin with %s; `selfware-node access add NAME` prints one", loginPrefix)
	case len(text) > maxTokenLength:
		return l, fmt.Errorf("the login token is too long: %d characters", len(text))
	}
	body := decodeToken(word)
	if len(body) < len(l.CA)+secretSize {
		return l, errLoginDamaged
	}
	rest := body[copy(l.CA[:], body):]
	rest = rest[copy(l.Invitation[:], rest):]
	l.Addresses = strings.Fields(string(rest))
	if len(l.Addresses) == 0 || len(l.Addresses) > MaxAddresses {
		return Login{}, errLoginDamaged
	}
	return l, nil
}

// InvitationText returns the invitation in hexadecimal, as the API expects it.
func (l Login) InvitationText() string { return hex.EncodeToString(l.Invitation[:]) }

// String hides the secret. Use Encode to show the token.
func (l Login) String() string { return "login at " + strings.Join(l.Addresses, ", ") }
