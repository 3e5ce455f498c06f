package access

import (
	"crypto/sha256"
	"errors"
	"slices"
	"strings"
)

const workerPrefix = "sw2-"

// WorkerToken lets a machine join as a worker node. It contains no key of the cluster. The replicated
// state stores the hash of its secret, together with the labels that the node gets.
type WorkerToken struct {
	Cluster string // the id of the cluster
	// CA is the SHA-256 of the cluster's CA certificate, in DER.
	CA     [sha256.Size]byte
	Secret [secretSize]byte
}

// Encode returns the token as text: "sw2-" followed by base32 with a checksum.
func (t WorkerToken) Encode() string {
	return encodeToken(workerPrefix, slices.Concat(t.CA[:], t.Secret[:], []byte(t.Cluster)))
}

// IsWorkerToken reports whether text has the prefix of a worker token. It does not validate the token.
func IsWorkerToken(text string) bool { return strings.HasPrefix(strings.TrimSpace(text), workerPrefix) }

// ParseWorkerToken parses a token from WorkerToken.Encode, ignoring surrounding white space. Errors
// never contain the token.
func ParseWorkerToken(text string) (t WorkerToken, err error) {
	word, ok := strings.CutPrefix(strings.TrimSpace(text), workerPrefix)
	body := decodeToken(word)
	if !ok || len(word) > maxTokenLength || len(body) <= len(t.CA)+secretSize {
		return t, errors.New("the token is damaged: copy all of it, starting with sw2-")
	}
	rest := body[copy(t.CA[:], body):]
	t.Cluster = string(rest[copy(t.Secret[:], rest):])
	return t, nil
}

// String hides the secret. Use Encode to show the token.
func (t WorkerToken) String() string { return "worker token of cluster " + t.Cluster }
