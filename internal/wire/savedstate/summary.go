package savedstate

import (
	"fmt"
	"slices"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/base/release"
)

// Summary describes a snapshot.
type Summary struct {
	ClusterID string
	Level     int
	// Index and At are the log index and the leader's wall clock when the snapshot was saved.
	Index uint64
	At    time.Time
	Trees []string // by name
	// Secrets lists the names of the secrets. Recoverable is true if a recovery code can decrypt them.
	Secrets     []string
	Recoverable bool

	// Another cluster takes over none of the following.

	// Grants says who had access to the API, without the grants that had expired. Notify says where problems were posted.
	Grants []access.Grant
	Notify Notify
	// HasHeartbeat is true if the cluster sent a heartbeat, and HasWorkerTokens if worker nodes could join it with a token.
	HasHeartbeat, HasWorkerTokens bool
	// IsLocked is true if the key to the secrets was kept off all disks.
	IsLocked bool
}

// Notify is the part of fsm.Notify that is not encrypted and that an operator has set.
type Notify struct {
	Format    string `cbor:"1,keyasint"`
	Dashboard string `cbor:"3,keyasint"`
}

// describedPart has the fields of fsm's snapshot that a Summary needs, under the same keys.
type describedPart struct {
	Schema    uint8         `cbor:"1,keyasint"`
	ClusterID string        `cbor:"2,keyasint"`
	Index     uint64        `cbor:"4,keyasint"`
	Clock     time.Duration `cbor:"5,keyasint"`
	Wall      int64         `cbor:"6,keyasint"`
	Trees     []struct {
		Spec struct {
			Name string `json:"name"`
		} `json:"spec"`
	} `cbor:"8,keyasint"`
	Access struct {
		Grants       []access.Grant `cbor:"2,keyasint"`
		WorkerTokens []struct {
			Until time.Duration `cbor:"3,keyasint"` // 0 means that it never expires
		} `cbor:"3,keyasint"`
	} `cbor:"17,keyasint"`
	Keys struct {
		Envelope []byte `cbor:"5,keyasint"`
		Locked   bool   `cbor:"7,keyasint"`
	} `cbor:"18,keyasint"`
	Secrets []struct {
		Name string `cbor:"1,keyasint"`
	} `cbor:"19,keyasint"`
	Monitoring struct {
		Notify    Notify `cbor:"2,keyasint"`
		Heartbeat struct {
			Version uint64 `cbor:"2,keyasint"`
		} `cbor:"3,keyasint"`
	} `cbor:"25,keyasint"`
}

// Describe summarizes a snapshot.
func Describe(data []byte) (Summary, error) {
	snap, err := DecodePart[describedPart](data)
	if err != nil {
		return Summary{}, err
	}
	saved := Summary{ClusterID: snap.ClusterID, Level: int(snap.Schema) - release.Schema, Index: snap.Index, At: time.UnixMilli(snap.Wall)}
	for _, t := range snap.Trees {
		saved.Trees = append(saved.Trees, t.Spec.Name)
	}
	for _, s := range snap.Secrets {
		saved.Secrets = append(saved.Secrets, s.Name)
	}
	for _, token := range snap.Access.WorkerTokens {
		saved.HasWorkerTokens = saved.HasWorkerTokens || token.Until <= 0 || snap.Clock < token.Until
	}
	saved.Recoverable = len(snap.Keys.Envelope) > 0
	saved.Grants = slices.DeleteFunc(snap.Access.Grants, func(g access.Grant) bool { return g.Ended(snap.Clock) })
	saved.Notify, saved.IsLocked = snap.Monitoring.Notify, snap.Keys.Locked
	saved.HasHeartbeat = snap.Monitoring.Heartbeat.Version != 0
	return saved, nil
}

// DecodePart decodes those fields of a snapshot that the struct T has.
func DecodePart[T any](data []byte) (T, error) {
	var part, none T
	mode, err := cbor.DecOptions{MaxArrayElements: 4 << 20, MaxMapPairs: 4 << 20, MaxNestedLevels: 512, UTF8: cbor.UTF8DecodeInvalid}.DecMode()
	if err != nil {
		return none, err
	}
	if err := mode.Unmarshal(data, &part); err != nil {
		return none, fmt.Errorf("cannot decode a snapshot: %w", err)
	}
	return part, nil
}
