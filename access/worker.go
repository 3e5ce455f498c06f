package access

import (
	"crypto/sha256"
	"errors"
	"slices"
	"strings"
)

const workerPrefix = "sw2-"

// WorkerToken lets a machine join as a worker node. It is no key of the cluster: the state has the hash of
// its secret, with the labels that it gives.
type WorkerToken struct {
	Cluster string // its id
	// CA is the SHA-256 of the cluster's CA certificate, in DER.
	CA     [sha256.Size]byte
	Secret [secretSize]byte
}

// Encode writes the token as one word, "sw2-" and base32 with a checksum.
func (t WorkerToken) Encode() string {
	return encodeWord(workerPrefix, slices.Concat(t.CA[:], t.Secret[:], []byte(t.Cluster)))
}

// IsWorkerToken tells whether a text is meant as one.
func IsWorkerToken(text string) bool { return strings.HasPrefix(strings.TrimSpace(text), workerPrefix) }

// ParseWorkerToken reads what Encode wrote. Space around it is ignored. Errors never contain the token.
func ParseWorkerToken(text string) (t WorkerToken, err error) {
	word, ok := strings.CutPrefix(strings.TrimSpace(text), workerPrefix)
	body := decodeWord(word)
	if !ok || len(word) > maxWord || len(body) <= len(t.CA)+secretSize {
		return t, errors.New("the token is damaged: copy all of it, from sw2- on")
	}
	rest := body[copy(t.CA[:], body):]
	t.Cluster = string(rest[copy(t.Secret[:], rest):])
	return t, nil
}

// String hides the secret. Use Encode to show the token.
func (t WorkerToken) String() string { return "worker token of cluster " + t.Cluster }
