package keys

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

// workerPrefix begins the id of a worker node; no other id has a dot. The role is a part of the id so that
// whatever vouches for the one, a certificate or the state, vouches for the other.
const workerPrefix = "worker."

// WorkerID returns the id of the worker node with this public key (SPKI, DER).
func WorkerID(public []byte) string {
	sum := sha256.Sum256(public)
	return workerPrefix + hex.EncodeToString(sum[:12])
}

// IsWorker tells whether an id is that of a worker node, which runs children and is trusted with nothing else.
func IsWorker(id string) bool { return strings.HasPrefix(id, workerPrefix) }
