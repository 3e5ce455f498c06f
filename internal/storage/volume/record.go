package volume

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/selfware/selfware/internal/base/linux"
)

const (
	// recordFile has the ownerRecord of a copy. It is beside the data, where no child can change it.
	recordFile = "owners"
	// maxRecordBytes is more than a record with two changes of the largest size takes.
	maxRecordBytes = 8 << 20
)

// ownerRecord says who has used a volume. It is stored as JSON, and a move takes it along. Version 0.3 wrote no record,
// and a new volume has none until its first start.
type ownerRecord struct {
	// User is the user of the last start. It is nil if no child has started since the import.
	User *owner `json:"user,omitempty"`
	// TopMode is the mode that the top folder had in the imported archive. The first start uses it and clears it.
	TopMode *uint32 `json:"top_mode,omitempty"`
	// Last is the change that gave the volume to User. Next is a change that has begun, and may be incomplete.
	Last *ownerChange `json:"last,omitempty"`
	Next *ownerChange `json:"next,omitempty"`
	// Shared describes the folders that the writers of a shared volume have mounted, by subfolder.
	Shared map[string]sharing `json:"shared,omitempty"`
}

func (r ownerRecord) isEmpty() bool {
	return r.User == nil && r.TopMode == nil && r.Last == nil && r.Next == nil && r.Shared == nil
}

// mayHaveRunUnrecorded reports whether a child of an unknown user may have written the data in this folder.
func (r ownerRecord) mayHaveRunUnrecorded(data string) bool {
	return r.isEmpty() && !linux.IsEmptyFolder(data)
}

func recordPath(data string) string { return filepath.Join(filepath.Dir(data), recordFile) }

// readRecord returns the record of the copy whose data is in the folder data. A record that is missing or damaged counts
// as empty, because a child can start without it.
func readRecord(data string) (ownerRecord, error) {
	text, err := os.ReadFile(recordPath(data))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return ownerRecord{}, err
	}
	var r ownerRecord
	if json.Unmarshal(text, &r) != nil {
		return ownerRecord{}, nil
	}
	return r, nil
}

// writeRecord replaces the record of a copy, atomically and durably. It writes nothing if the record is unchanged.
func writeRecord(data string, r ownerRecord) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	old, err := os.ReadFile(recordPath(data))
	if bytes.Equal(old, text) || errors.Is(err, fs.ErrNotExist) && r.isEmpty() {
		return nil
	}
	return linux.WriteFileDurably(recordPath(data), text, 0o600)
}

// dropPrivileges keeps a rollback from giving any file setuid bits or capabilities.
func (r ownerRecord) dropPrivileges() {
	for _, c := range []*ownerChange{r.Last, r.Next} {
		if c != nil {
			c.Privileged = nil
		}
	}
}
