package runner

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/base/priority"
)

// Limits for one entry of WatchFiles.
const (
	maxWatchedFiles = 1000    // files and folders
	maxHashedBytes  = 4 << 20 // bytes; for files beyond that, size and modification time replace the content
)

// fileTimeGranularity is how coarse file times may be. Within that time, a file can change and keep its
// timestamps.
const fileTimeGranularity = 2 * time.Second

// fileWatch computes digests of the WatchFiles of a child. It is not safe for concurrent use.
type fileWatch []watchedEntry

type watchedEntry struct {
	name    string
	pattern string
	cred    *syscall.Credential // the user of the child
	files   []fileStamp         // the files from which digest was computed
	digest  string
}

// fileStamp is the metadata that shows that the content of a file may have changed.
type fileStamp struct {
	path              string
	regular           bool
	inode             uint64
	size              int64
	modified, changed int64 // nanoseconds
}

var escapeGlob = strings.NewReplacer(`\`, `\\`, `*`, `\*`, `?`, `\?`, `[`, `\[`)

func newFileWatch(s *Spec) (w fileWatch) {
	if len(s.Hooks.WatchFiles) == 0 {
		return nil
	}
	cred := account{s.User, s.Group}.lookUpCredential()
	for _, name := range s.Hooks.WatchFiles {
		pattern := name
		if !filepath.IsAbs(name) {
			pattern = filepath.Join(escapeGlob.Replace(s.Dir), name)
		}
		w = append(w, watchedEntry{name: name, pattern: pattern, cred: cred})
	}
	return w
}

// computeDigests returns a digest for each entry, or "" for a file or folder that does not exist.
func (w fileWatch) computeDigests() (all []string) {
	for i := range w {
		e := &w[i]
		files := e.listFiles()
		young := slices.ContainsFunc(files, func(f fileStamp) bool { return time.Since(time.Unix(0, f.changed)).Abs() < fileTimeGranularity })
		switch {
		case len(files) == 0 && !strings.ContainsAny(e.name, "*?["):
			e.digest = ""
		case e.digest == "" || young || !slices.Equal(files, e.files):
			e.digest = digestFiles(e.cred, files)
		}
		e.files = files
		all = append(all, e.digest)
	}
	return all
}

// describeUnwatched names the first entry that had too many files in the last call of computeDigests, or
// returns "" if there was none.
func (w fileWatch) describeUnwatched() string {
	for _, e := range w {
		if len(e.files) == maxWatchedFiles {
			return fmt.Sprintf("only the first %d files of %s are watched", maxWatchedFiles, sanitizeText(e.name, maxQuotedBytes))
		}
	}
	return ""
}

// listFiles returns the files and folders that the pattern matches, and everything below them.
func (e *watchedEntry) listFiles() (files []fileStamp) {
	for _, path := range globAsUser(e.cred, e.pattern) {
		if !isHiddenOrBackup(filepath.Base(path)) || isHiddenOrBackup(filepath.Base(e.pattern)) {
			files = appendFileStamps(e.cred, files, path)
		}
	}
	return files
}

// globAsUser is like filepath.Glob, but returns a path without wildcards even if it does not exist.
// filepath.Glob is unsafe here: it opens whatever has replaced a folder, even a pipe or a device, and
// links to "." can multiply its matches without limit.
func globAsUser(cred *syscall.Credential, pattern string) (matches []string) {
	if !strings.ContainsAny(pattern, `*?[\`) {
		return []string{pattern}
	}
	parent, last := filepath.Split(pattern)
	if parent != "/" {
		parent = cmp.Or(strings.TrimSuffix(parent, "/"), ".")
	}
	for _, folder := range globAsUser(cred, parent) {
		for _, name := range listFolder(cred, folder) {
			if matched, _ := filepath.Match(last, name); matched { // a bad pattern matches nothing
				matches = append(matches, filepath.Join(folder, name))
			}
		}
		if len(matches) >= maxFolderNames {
			break
		}
	}
	return matches
}

// isHiddenOrBackup reports whether name belongs to a hidden file or an editor's backup.
func isHiddenOrBackup(name string) bool {
	return strings.HasPrefix(name, ".") || strings.HasSuffix(name, "~")
}

// appendFileStamps appends path and everything below it. It follows symbolic links; maxWatchedFiles ends
// a cycle of links.
func appendFileStamps(cred *syscall.Credential, files []fileStamp, path string) []fileStamp {
	if len(files) == maxWatchedFiles {
		return files
	}
	info, err := statPath(cred, path)
	if err != nil {
		return files
	}
	stat := info.Sys().(*syscall.Stat_t)
	files = append(files, fileStamp{path, info.Mode().IsRegular(), stat.Ino, info.Size(), stat.Mtim.Nano(), stat.Ctim.Nano()})
	if !info.IsDir() {
		return files
	}
	for _, name := range listFolder(cred, path) {
		if !isHiddenOrBackup(name) {
			files = appendFileStamps(cred, files, filepath.Join(path, name))
		}
	}
	return files
}

// digestFiles hashes the names and contents of files. For an empty file it hashes the modification time,
// because such a file exists to be touched.
func digestFiles(cred *syscall.Credential, files []fileStamp) string {
	sum, left := sha256.New(), int64(maxHashedBytes)
	for _, f := range files {
		if !f.regular {
			continue
		}
		fmt.Fprintf(sum, "%q %d\n", f.path, f.size)
		if f.size > 0 && f.size <= left {
			if text, _, err := readFilePrefix(cred, f.path, f.size); err == nil {
				left -= f.size
				_, _ = priority.BulkWriter(sum).Write([]byte(text)) // a hash never fails
				continue
			}
		}
		fmt.Fprintln(sum, f.inode, f.modified)
	}
	return hex.EncodeToString(sum.Sum(nil)[:16])
}
