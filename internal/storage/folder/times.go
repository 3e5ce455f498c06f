package folder

import (
	"path"
	"slices"
	"strings"
)

// KeepUnchangedTimes gives each file that is the same as in the previous revision the time that it had there, which does not
// change the digest. A fresh checkout gives all files new times, and only files with the same time can be linked.
//
// previous must be the folder that this one replaces, and not an earlier one. If a file had other content in between, a
// cache that compares times would go on using that content.
//
// Images keep their times. So does a folder that has compiled code in which the times of its sources are recorded.
func (m *Manifest) KeepUnchangedTimes(previous *Manifest) {
	if m.IsImage() || slices.ContainsFunc(m.Entries, func(e Entry) bool { return recordsFileTimes(e.Path) }) {
		return
	}
	for entry, before := range m.unchangedFiles(previous) {
		m.Entries[entry].ModTime = before.ModTime
	}
}

// recordsFileTimes recognizes the caches of Python, Java and Ruby that are ignored if a source file has another time. The
// program would still be correct, but would start more slowly.
func recordsFileTimes(entryPath string) bool {
	extension := path.Ext(entryPath)
	return extension == ".pyc" || extension == ".jsa" || extension == ".aot" || strings.HasSuffix(entryPath, "cache/bootsnap")
}
