package plan

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// Erasure is an fsm.Erasure, as far as a node needs it. The leader sends it only after its commit, and may send it any number
// of times.
type Erasure struct {
	Number uint64 `cbor:"number" json:"number"`
	// Logs has the paths of the instances, whose runs have epochs below Epoch.
	Logs  []string   `cbor:"logs,omitempty" json:"-"`
	Epoch tree.Epoch `cbor:"epoch,omitempty" json:"-"`
	// Volumes are full names, sorted. All IDs, generations and backups of the erased volumes are below Number.
	Volumes []string `cbor:"volumes,omitempty" json:"volumes,omitempty"`
	// Backup and At, if they are set, select a single snapshot of Volumes by its tags.
	Backup string        `cbor:"-" json:"backup,omitempty"`
	At     tree.WallTime `cbor:"-" json:"at,omitempty"`
}

// Covers reports whether the erasure covers a volume that has a name, and has a number as its ID, generation or backup.
func (e Erasure) Covers(volume string, number uint64) bool {
	_, found := slices.BinarySearch(e.Volumes, volume)
	return found && number < e.Number
}

// ErasureReport is the answer of a node to some erasures.
type ErasureReport struct {
	// Done has the numbers of the erasures of which nothing is left in that place.
	Done []uint64 `cbor:"done,omitempty"`
	// Why says why one of the others is not done yet.
	Why string `cbor:"why,omitempty"`
}

// ReportErasures calls erase for each erasure, and collects the results.
func ReportErasures(erasures []Erasure, erase func(Erasure) error) (r ErasureReport) {
	for _, e := range erasures {
		if err := erase(e); err != nil {
			r.Why = err.Error()
		} else {
			r.Done = append(r.Done, e.Number)
		}
	}
	return r
}
