package keys

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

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
