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
)

// Limits of one entry of WatchFiles.
const (
	maxWatched = 1000    // files and folders
	maxHashed  = 4 << 20 // bytes; of files beyond that, size and time stand for the content
)

// timeGrain is how coarse the times of files may be. Within it, a file can change and keep its time.
const timeGrain = 2 * time.Second

// fileWatch makes digests of the WatchFiles of a child. It is for one goroutine.
type fileWatch []watchedEntry

type watchedEntry struct {
	name    string
	pattern string
	cred    *syscall.Credential // the user of the child
	files   []fileStamp         // for which digest holds
	digest  string
}

// fileStamp is what tells that a file may have another content.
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
	cred := account{s.User, s.Group}.credential()
	for _, name := range s.Hooks.WatchFiles {
		pattern := name
		if !filepath.IsAbs(name) {
			pattern = filepath.Join(escapeGlob.Replace(s.Dir), name)
		}
		w = append(w, watchedEntry{name: name, pattern: pattern, cred: cred})
	}
	return w
}

// digests returns one for each entry; "" for a file or folder that is not there.
func (w fileWatch) digests() (all []string) {
	for i := range w {
		e := &w[i]
		files := e.list()
		young := slices.ContainsFunc(files, func(f fileStamp) bool { return time.Since(time.Unix(0, f.changed)).Abs() < timeGrain })
		switch {
		case len(files) == 0 && !strings.ContainsAny(e.name, "*?["):
			e.digest = ""
		case e.digest == "" || young || !slices.Equal(files, e.files):
			e.digest = digestOf(e.cred, files)
		}
		e.files, all = files, append(all, e.digest)
	}
	return all
}

// unwatched says which entry had too many files at the last look; "" if none had.
func (w fileWatch) unwatched() string {
	for _, e := range w {
		if len(e.files) == maxWatched {
			return fmt.Sprintf("only the first %d files of %s are watched", maxWatched, sanitize(e.name, maxLastLine))
		}
	}
	return ""
}

// list returns what the pattern matches, and all below that.
func (e *watchedEntry) list() (files []fileStamp) {
	for _, path := range glob(e.cred, e.pattern) {
		if !isScratch(filepath.Base(path)) || isScratch(filepath.Base(e.pattern)) {
			files = appendFiles(e.cred, files, path)
		}
	}
	return files
}

// glob returns what filepath.Glob would, and any path without wildcards. filepath.Glob opens whatever has taken
// the place of a folder, even a pipe or a device, and links to "." can multiply its matches without bound.
func glob(cred *syscall.Credential, pattern string) (matches []string) {
	if !strings.ContainsAny(pattern, `*?[\`) {
		return []string{pattern}
	}
	parent, last := filepath.Split(pattern)
	if parent != "/" {
		parent = cmp.Or(strings.TrimSuffix(parent, "/"), ".")
	}
	for _, folder := range glob(cred, parent) {
		for _, name := range folderNames(cred, folder) {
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

// isScratch tells whether a name is hidden, or that of an editor's backup.
func isScratch(name string) bool { return strings.HasPrefix(name, ".") || strings.HasSuffix(name, "~") }

// appendFiles appends path and all below it. It follows symbolic links; maxWatched ends a cycle of them.
func appendFiles(cred *syscall.Credential, files []fileStamp, path string) []fileStamp {
	if len(files) == maxWatched {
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
	for _, name := range folderNames(cred, path) {
		if !isScratch(name) {
			files = appendFiles(cred, files, filepath.Join(path, name))
		}
	}
	return files
}

// digestOf sums up the names and contents of files. Of an empty one the time counts: it is there to be touched.
func digestOf(cred *syscall.Credential, files []fileStamp) string {
	sum, left := sha256.New(), int64(maxHashed)
	for _, f := range files {
		if !f.regular {
			continue
		}
		fmt.Fprintf(sum, "%q %d\n", f.path, f.size)
		if f.size > 0 && f.size <= left {
			if text, _, err := readBeginning(cred, f.path, f.size); err == nil {
				left -= f.size
				sum.Write([]byte(text))
				continue
			}
		}
		fmt.Fprintln(sum, f.inode, f.modified)
	}
	return hex.EncodeToString(sum.Sum(nil)[:16])
}
