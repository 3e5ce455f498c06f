package folder

import (
	"bytes"
	"iter"
	"slices"
)

// Changes is the difference between two manifests. The paths are in the order of the manifests.
type Changes struct {
	Added, Changed, Removed []string
}

// Diff compares two valid manifests, ignoring times. If before is nil, everything in after is added. Folders are
// listed like other entries, but "." is never added or removed.
func Diff(before, after *Manifest) Changes {
	if before == nil {
		before = &Manifest{Entries: after.Entries[:1]}
	}
	var changes Changes
	for i := range after.Entries {
		e := &after.Entries[i]
		old, found := before.Find(e.Path)
		if !found {
			changes.Added = append(changes.Added, e.Path)
		} else if !equalExceptTime(&before.Entries[old], e) {
			changes.Changed = append(changes.Changed, e.Path)
		}
	}
	for i := range before.Entries {
		if _, found := after.Find(before.Entries[i].Path); !found {
			changes.Removed = append(changes.Removed, before.Entries[i].Path)
		}
	}
	return changes
}

// unchangedFiles returns the files that old has too, perhaps with another time: the position of each, and its entry in old.
func (m *Manifest) unchangedFiles(old *Manifest) iter.Seq2[int, *Entry] {
	return func(yield func(int, *Entry) bool) {
		rest := old.Entries
		for i := range m.Entries {
			e := &m.Entries[i]
			for len(rest) > 0 && ComparePaths(rest[0].Path, e.Path) < 0 {
				rest = rest[1:]
			}
			isUnchanged := len(rest) > 0 && e.Kind == File && rest[0].Path == e.Path && equalExceptTime(e, &rest[0])
			if isUnchanged && !yield(i, &rest[0]) {
				return
			}
		}
	}
}

func equalExceptTime(a, b *Entry) bool {
	sameAccess := a.Mode == b.Mode && a.UID == b.UID && a.GID == b.GID
	sameContent := a.Kind == b.Kind && a.Size == b.Size && a.Target == b.Target && slices.Equal(a.Blocks, b.Blocks)
	return sameAccess && sameContent &&
		slices.EqualFunc(a.Xattrs, b.Xattrs, func(x, y Xattr) bool { return x.Name == y.Name && bytes.Equal(x.Value, y.Value) })
}
