package volume

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/treeinfo/volumeuse"
	"github.com/selfware/selfware/tree"
)

// This file remembers whether a volume may still get first content.
//
// A new volume waits for the content of each use that its tree has at the first start, because children start in any order.
// Each of those uses adds its files once, and no other use adds any. A volume without a record is new only if nothing shows
// that it was imported or used. That covers the volumes of version 0.8, and those whose tree had no first content.

const (
	// contentRecordFile has the contentRecord of a copy, beside its data.
	contentRecordFile = "first-content"
	// maxMovedContentRecord limits the record that a move takes along. With a larger one, the volume gets no more content.
	maxMovedContentRecord = 1 << 20
)

// contentRecord is stored as JSON. The zero value is the record of a volume that gets no more first content.
type contentRecord struct {
	// IsUnused is true until a start has been prepared completely.
	IsUnused bool `json:"unused,omitempty"`
	// Waiting has the uses whose content is still to be copied.
	Waiting []tree.VolumeUse `json:"waiting,omitempty"`
	// Given has the entries that earlier uses have brought.
	Given contentList `json:"given,omitempty"`
	// Writable has the subfolders that programs may have changed. "" is the top folder.
	Writable []string `json:"writable,omitempty"`
}

// contentList has paths inside a volume. The value is false for a folder and for an empty file, which may be mount points.
type contentList map[string]bool

func contentRecordPath(data string) string {
	return filepath.Join(filepath.Dir(data), contentRecordFile)
}

// readContentRecord returns nil if the volume at data has no record. A damaged record counts as the zero value.
func readContentRecord(data string) (*contentRecord, error) {
	text, err := os.ReadFile(contentRecordPath(data))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var r contentRecord
	if err != nil || json.Unmarshal(text, &r) != nil {
		return new(contentRecord), err
	}
	return &r, nil
}

// readContentRecordForMove is like readContentRecord, but returns the zero value in place of a record that is too large.
func readContentRecordForMove(data string) (*contentRecord, error) {
	if info, err := os.Stat(contentRecordPath(data)); err == nil && info.Size() > maxMovedContentRecord {
		return new(contentRecord), nil
	}
	return readContentRecord(data)
}

// writeContentRecord replaces the record of the volume at data, atomically and durably. It does nothing if r is nil.
func writeContentRecord(data string, r *contentRecord) error {
	if r == nil {
		return nil
	}
	text, _ := json.Marshal(r)                                                  // only strings and bools
	if old, _ := os.ReadFile(contentRecordPath(data)); bytes.Equal(old, text) { // children must start on a full disk
		return nil
	}
	return linux.WriteFileDurably(contentRecordPath(data), text, 0o600)
}

// openContentRecord returns the record of the volume at data, or nil if the volume gets no more first content. It must be
// called before a start changes anything, because the volume no longer looks new afterwards.
func openContentRecord(data string, u Use) (*contentRecord, error) {
	r, err := readContentRecord(data)
	switch {
	case err != nil:
		return nil, err
	case r != nil && len(r.Waiting) == 0:
		return nil, nil
	case r != nil && !r.IsUnused:
		return r, nil
	case r == nil:
		if isNew, err := looksNew(data); !isNew || len(u.listUsesWithContent()) == 0 {
			return nil, err
		}
	}
	r = &contentRecord{IsUnused: true, Waiting: u.listUsesWithContent()}
	return r, writeContentRecord(data, r)
}

// looksNew reports whether the volume at data has no trace of an import or a start. An import and the start of a program leave
// an ownerRecord, and the start of a container gives it the top folder. Moves and backups keep both.
func looksNew(data string) (bool, error) {
	owners, err := readRecord(data)
	if err != nil {
		return false, err
	}
	top, err := readOwner(data)
	return err == nil && owners.isEmpty() && !top.isInContainer() && linux.IsEmptyFolder(data), err
}

// listUsesWithContent returns u.AllUses, and the use of u itself, which may be from an earlier revision.
func (u Use) listUsesWithContent() []tree.VolumeUse {
	if u.Own.Content == "" || slices.Contains(u.AllUses, u.Own) {
		return slices.Clone(u.AllUses)
	}
	return append(slices.Clone(u.AllUses), u.Own)
}

// removeWaiting removes the uses from r.Waiting that u fulfills, and reports whether there were any. isChanged is true if the
// volume has waited for the place of u, but with content that a deploy has replaced since.
func (r *contentRecord) removeWaiting(u Use) (found, isChanged bool) {
	count, isChanged := len(r.Waiting), !slices.Contains(r.Waiting, u.Own)
	r.Waiting = slices.DeleteFunc(r.Waiting, func(w tree.VolumeUse) bool {
		isReplaced := w.Content == volumeuse.UnknownContent || !slices.Contains(u.AllUses, w)
		hasSamePlace := w.Subfolder == u.Own.Subfolder && w.ReadOnly == u.Own.ReadOnly
		return w == u.Own || u.Own.Content != "" && hasSamePlace && isReplaced
	})
	return len(r.Waiting) < count, isChanged
}

// dropUnsafeEntries removes the entries from offered that could undo what a program has done, and reports whether there were
// any. isChanged is the result of removeWaiting.
func (r *contentRecord) dropUnsafeEntries(offered contentList, isChanged bool) (found bool) {
	for name, hasContent := range offered {
		hadContent, wasGiven := r.Given[string([]rune(name))] // JSON has replaced invalid bytes in the same way
		isWritable := slices.ContainsFunc(r.Writable, func(subfolder string) bool { return isInSubfolder(name, subfolder) })
		if isWritable && (isChanged || wasGiven && (hadContent || !hasContent)) {
			delete(offered, name)
			found = true
		}
	}
	return found
}

// hasGivenMore reports whether earlier uses have brought a file into a subfolder that offered lacks.
func (r *contentRecord) hasGivenMore(offered contentList, subfolder string) bool {
	for name, hasContent := range r.Given {
		if hasContent && !offered[name] && isInSubfolder(name, subfolder) {
			return true
		}
	}
	return false
}

// addStart records a start that has been prepared, and the entries that it has brought.
func (r *contentRecord) addStart(u Use, offered contentList) {
	r.IsUnused = false
	if r.Given == nil {
		r.Given = make(contentList)
	}
	for name, hasContent := range offered {
		r.Given[name] = r.Given[name] || hasContent
	}
	if !u.ReadOnly && !slices.Contains(r.Writable, u.Subfolder) {
		r.Writable = append(r.Writable, u.Subfolder)
	}
}

// isInSubfolder reports whether a path inside a volume is at or below a subfolder. "" is the top folder.
func isInSubfolder(name, subfolder string) bool {
	return subfolder == "" || strings.HasPrefix(name+"/", subfolder+"/")
}
