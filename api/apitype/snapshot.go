package apitype

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/selfware/selfware/internal/base/bounded"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/wire/savedstate"
)

// Restore is the backup of another cluster, together with its secrets, which only the recovery code
// can decrypt. The client decrypts them, so the code is never sent.
type Restore struct {
	Snapshot []byte            `json:"snapshot" doc:"A sealed snapshot, in base64"`
	Replace  bool              `json:"replace,omitempty" doc:"Allow it to replace the trees of this cluster"`
	Secrets  map[string][]byte `json:"secrets,omitempty" doc:"The values of its secrets by name, in base64"`
	// NotifyURL is ignored. The command of version 0.9 sends it, and the API refuses unknown fields.
	NotifyURL string `json:"notify_url,omitempty" doc:"Ignored, because a restore brings no receiver of notifications"`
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
	out = binary.BigEndian.AppendUint32(out, release.Schema)
	out = append(out, sum[:]...)
	return append(out, state...)
}

// ReadSnapshot reads a sealed snapshot for OpenSnapshot. It stops with a *Problem as soon as the size or the first bytes show
// that r has no usable snapshot.
func ReadSnapshot(r io.Reader) ([]byte, error) {
	head, r, err := bounded.Peek(r, sealSize)
	if err != nil {
		return nil, err
	}
	if err := checkSizeAndHeader(bounded.KnownSize(r), head); err != nil {
		return nil, err
	}
	sealed, err := bounded.ReadAll(r, MaxSnapshot)
	if errors.Is(err, bounded.ErrTooLarge) {
		return nil, oversizedSnapshot()
	}
	return sealed, err
}

// OpenSnapshot checks a sealed snapshot and returns the state in it. The error is a *Problem.
func OpenSnapshot(sealed []byte) ([]byte, error) {
	if err := checkSizeAndHeader(int64(len(sealed)), sealed); err != nil {
		return nil, err
	}
	sum, state := sealed[sealSize-sha256.Size:sealSize], sealed[sealSize:]
	if have := sha256.Sum256(state); !bytes.Equal(have[:], sum) {
		return nil, invalidSnapshot("it is damaged or cut short: its SHA-256 differs")
	}
	return state, nil
}

// checkSizeAndHeader checks a sealed snapshot that begins with head.
func checkSizeAndHeader(size int64, head []byte) error {
	if size > MaxSnapshot {
		return oversizedSnapshot()
	}
	if !bytes.HasPrefix(head, []byte(snapshotMagic)) || len(head) < sealSize {
		return invalidSnapshot("this file was not written by `raft snapshot save`")
	}
	if schema := binary.BigEndian.Uint32(head[len(snapshotMagic):]); schema != release.Schema {
		return invalidSnapshot(fmt.Sprintf("it has schema %d, this build reads %d; use the selfware-node that wrote it", schema, release.Schema))
	}
	return nil
}

func oversizedSnapshot() *Problem {
	return unusableSnapshot(http.StatusRequestEntityTooLarge, CodeTooLarge, fmt.Sprintf("it has more than %d MiB", MaxSnapshot>>20))
}

func invalidSnapshot(reason string) *Problem {
	return unusableSnapshot(http.StatusBadRequest, CodeBadRequest, reason)
}

func unusableSnapshot(status int, code, reason string) *Problem {
	return &Problem{Title: http.StatusText(status), Status: status, Code: code, Detail: "cannot use the snapshot: " + reason}
}

// Saved describes a saved state.
type Saved = savedstate.Summary

// DescribeSnapshot summarizes a state that OpenSnapshot has returned.
func DescribeSnapshot(state []byte) (Saved, error) { return savedstate.Describe(state) }
