package apitype

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"net/http"

	"github.com/selfware/selfware/fsm"
)

// Restore is the backup of another cluster, together with the values in it that only the recovery code
// can decrypt. The client decrypts them, so the code is never sent.
type Restore struct {
	Snapshot  []byte            `json:"snapshot" doc:"A sealed snapshot, in base64"`
	Replace   bool              `json:"replace,omitempty" doc:"Allow it to replace the trees of this cluster"`
	Secrets   map[string][]byte `json:"secrets,omitempty" doc:"The values of its secrets by name, in base64"`
	NotifyURL string            `json:"notify_url,omitempty" doc:"The URL of its receiver of notifications"`
}

// MaxSnapshot is the largest size of a sealed snapshot, in bytes.
const MaxSnapshot = 256 << 20

// A sealed snapshot is: magic, schema (4 bytes, big endian), SHA-256 of the
// rest, the rest.
const (
	// snapshotMagic contains line ends, which a transfer in text mode would change.
	snapshotMagic = "SELFWARE-SNAP\r\n\x1a"
	sealSize      = len(snapshotMagic) + 4 + sha256.Size
)

// SealSnapshot adds the header to a snapshot by which OpenSnapshot recognizes and checks it.
func SealSnapshot(state []byte) []byte {
	sum := sha256.Sum256(state)
	out := make([]byte, 0, sealSize+len(state))
	out = append(out, snapshotMagic...)
	out = binary.BigEndian.AppendUint32(out, fsm.Schema)
	out = append(out, sum[:]...)
	return append(out, state...)
}

// OpenSnapshot checks a sealed snapshot and returns the state in it. The error is a *Problem.
func OpenSnapshot(sealed []byte) ([]byte, error) {
	refuse := func(format string, args ...any) ([]byte, error) {
		return nil, unusableSnapshot(http.StatusBadRequest, CodeBadRequest, fmt.Sprintf(format, args...))
	}
	if len(sealed) > MaxSnapshot {
		return nil, unusableSnapshot(http.StatusRequestEntityTooLarge, CodeTooLarge, fmt.Sprintf("it has more than %d MiB", MaxSnapshot>>20))
	}
	if !bytes.HasPrefix(sealed, []byte(snapshotMagic)) || len(sealed) < sealSize {
		return refuse("this file was not written by `raft snapshot save`")
	}
	rest := sealed[len(snapshotMagic):]
	if schema := binary.BigEndian.Uint32(rest); schema != fsm.Schema {
		return refuse("it has schema %d, this build reads %d; use the selfware-node that wrote it", schema, fsm.Schema)
	}
	sum, state := rest[4:4+sha256.Size], rest[4+sha256.Size:]
	if have := sha256.Sum256(state); !bytes.Equal(have[:], sum) {
		return refuse("it is damaged or cut short: its SHA-256 differs")
	}
	return state, nil
}

func unusableSnapshot(status int, code, reason string) *Problem {
	return &Problem{Title: http.StatusText(status), Status: status, Code: code, Detail: "cannot use the snapshot: " + reason}
}

// Saved describes a saved state.
type Saved = fsm.Saved

// DescribeSnapshot summarizes a state that OpenSnapshot has returned.
func DescribeSnapshot(state []byte) (Saved, error) { return fsm.Describe(state) }
