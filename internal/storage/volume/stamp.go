package volume

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// stampFormat is the version of the stamp file, and of the layout around it.
const stampFormat = 1

// stamp says which copy of which volume a folder holds. It is stored as JSON.
type stamp struct {
	Format     int    `json:"format"`
	Cluster    string `json:"cluster"`
	Node       string `json:"node"`
	ID         uint64 `json:"id"`
	Generation uint64 `json:"generation"`
	// Sealed is the generation of the last move that began its last pass on this copy.
	Sealed uint64 `json:"sealed"`
	// Plan is the version of the plan under which the copy was completed: generation, term and sequence number.
	Plan [3]uint64 `json:"plan"`
	// Mark grows as the copy is used (marks.go). MarkedAt is when it last grew, in Unix seconds, and is only for messages.
	Mark     uint64 `json:"mark,omitempty"`
	MarkedAt int64  `json:"marked_at,omitempty"`
	// Instant is set for a backup, whose number is in Generation. SharesFilesWith is the number of its targetCopy's base, or 0.
	Instant         plan.Instant `json:"instant,omitzero"`
	SharesFilesWith uint64       `json:"shares_files_with,omitempty"`
	// BaseAt is the instant of that base as the log has it, and RunBegan is plan.Transfer.Began.
	BaseAt   tree.WallTime `json:"base_at,omitempty"`
	RunBegan tree.WallTime `json:"run_began,omitempty"`
	// FromBackup is set for a restored copy. Until that copy is installed, its data is in the backup with this number.
	FromBackup uint64 `json:"from_backup,omitempty"`
}

// isAfter reports whether the copy was completed under a plan that is newer than v. The plan v then says nothing about it.
func (s stamp) isAfter(v plan.Version) bool {
	return plan.Version{Generation: s.Plan[0], Term: s.Plan[1], Seq: s.Plan[2]}.Compare(v) > 0
}

// owns reports whether a copy belongs to this cluster and node.
func (p Place) owns(s stamp) bool { return s.Cluster == p.Cluster && s.Node == p.Node }

// readStamp reads the stamp of the copy in dir.
func readStamp(dir string) (stamp, error) {
	path := filepath.Join(dir, stampFile)
	text, err := os.ReadFile(path)
	if err != nil {
		return stamp{}, err
	}
	var s stamp
	err = json.Unmarshal(text, &s)
	switch {
	case s.Format > stampFormat:
		return stamp{}, fmt.Errorf("%s has format %d, which needs a newer version of selfware", path, s.Format)
	case err != nil || s.Format < 1 || s.Generation == 0:
		return stamp{}, fmt.Errorf("%s is damaged", path)
	}
	return s, nil
}

// writeStamp replaces the stamp of the copy in dir, atomically and durably. If the disk is full, it overwrites the
// stamp's one sector in place, so that a volume can still be sealed and moved away.
func writeStamp(dir string, s stamp) error {
	s.Format = stampFormat
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	path, text := filepath.Join(dir, stampFile), append(text, '\n')
	err = linux.WriteFileDurably(path, text, 0o600)
	if folder.IsNoSpace(err) && linux.OverwriteInPlace(path, text) == nil {
		return nil
	}
	return err
}
