package gitindex

import (
	"bytes"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/internal/base/paths"
)

const maxIndexBytes = 256 << 20

// Indexes has the repository of each folder that has been looked at.
type Indexes map[string]*gitIndex

// gitIndex lists the files that a repository tracks. It is empty for a folder outside any repository.
type gitIndex struct {
	dir          string
	files        []string // relative to dir, sorted, and without placeholders
	placeholders []string // in the same form
	// databases has the object id of each of files that is named like a database.
	databases map[string][]byte
}

func newGitIndex(dir string, indexFile []byte) *gitIndex {
	names, databases := parseIndex(indexFile)
	index := &gitIndex{dir: dir, databases: databases}
	for _, name := range names {
		if IsPlaceholder(path.Base(name)) {
			index.placeholders = append(index.placeholders, name)
		} else {
			index.files = append(index.files, name)
		}
	}
	return index
}

// TracksPlaceholder reports whether git tracks a file such as .keep in or below dir.
func (g Indexes) TracksPlaceholder(dir string) bool {
	index := g.findIndex(dir)
	return HasPathInside(index.placeholders, strings.TrimPrefix(dir, index.dir+"/"))
}

// TracksAny reports whether git tracks a file, or any file in a folder. name is an absolute path without links.
func (g Indexes) TracksAny(name string) bool {
	index := g.findIndex(name)
	if name == index.dir {
		return len(index.files) > 0
	}
	relative := strings.TrimPrefix(name, index.dir+"/")
	_, isFile := slices.BinarySearch(index.files, relative)
	return isFile || HasPathInside(index.files, relative)
}

// IsChangedDatabase reports whether a file is a tracked database whose content is not what git has. name is as for TracksAny.
func (g Indexes) IsChangedDatabase(name string) bool {
	index := g.findIndex(name)
	id := index.databases[strings.TrimPrefix(name, index.dir+"/")]
	info, err := os.Lstat(name)
	if id == nil || err != nil || !info.Mode().IsRegular() {
		return false
	}
	sum := sha1.New()
	if len(id) == sha256.Size {
		sum = sha256.New()
	}
	fmt.Fprintf(sum, "blob %d\x00", info.Size())
	if f, err := os.Open(name); err == nil { // a file that cannot be read counts as changed
		defer f.Close()
		_, _ = io.Copy(sum, f)
	}
	return !bytes.Equal(sum.Sum(nil), id)
}

// NewTrackedCheck returns a function that reports whether git tracks a file. It reads each repository once.
func NewTrackedCheck() func(name string) bool {
	indexes := make(Indexes)
	return func(name string) bool {
		name, err := filepath.Abs(name)
		if err != nil {
			return false
		}
		name = ResolveLinks(name)
		index := indexes.findIndex(name)
		_, isTrackedPlaceholder := slices.BinarySearch(index.placeholders, strings.TrimPrefix(name, index.dir+"/"))
		return isTrackedPlaceholder || indexes.TracksAny(name)
	}
}

// HasPathInside reports whether one of the sorted paths is below dir.
func HasPathInside(sorted []string, dir string) bool {
	i, _ := slices.BinarySearch(sorted, dir+"/")
	return i < len(sorted) && paths.IsWithin(sorted[i], dir)
}

// findIndex returns the index of the innermost repository that has a path.
func (g Indexes) findIndex(name string) *gitIndex {
	if g[name] != nil {
		return g[name]
	}
	gitDir := filepath.Join(name, ".git")
	switch info, err := os.Stat(gitDir); {
	case filepath.Dir(name) == name:
		g[name] = new(gitIndex)
	case err != nil:
		g[name] = g.findIndex(filepath.Dir(name))
	default:
		if !info.IsDir() { // a submodule or a further work tree
			gitDir = strings.TrimSpace(strings.TrimPrefix(string(ReadRegularFile(gitDir)), "gitdir:"))
		}
		if !filepath.IsAbs(gitDir) {
			gitDir = filepath.Join(name, gitDir)
		}
		g[name] = newGitIndex(name, ReadRegularFile(filepath.Join(gitDir, "index")))
	}
	return g[name]
}

// ReadRegularFile returns nil if a file cannot be read, or is too large.
func ReadRegularFile(name string) []byte {
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() || info.Size() > maxIndexBytes {
		return nil
	}
	data, _ := os.ReadFile(name)
	return data
}

// parseIndex returns the sorted names in an index, or nil if the index is damaged. databases is as in gitIndex.
func parseIndex(index []byte) (files []string, databases map[string][]byte) {
	for _, hashSize := range []int{20, 32} { // the index does not say whether the repository uses SHA-1 or SHA-256
		databases = make(map[string][]byte)
		if files, ok := parseIndexEntries(index, hashSize, databases); ok {
			slices.Sort(files)
			return files, databases
		}
	}
	return nil, nil
}

func parseIndexEntries(index []byte, hashSize int, databases map[string][]byte) (files []string, ok bool) {
	const headerSize, statSize, hasMoreFlags, lengthMask = 12, 40, 0x4000, 0xfff
	if len(index) < headerSize || string(index[:4]) != "DIRC" {
		return nil, false
	}
	sharesPrefixes, rest, previous := binary.BigEndian.Uint32(index[4:]) == 4, index[headerSize:], ""
	for range binary.BigEndian.Uint32(index[8:]) {
		start := statSize + hashSize + 2
		if len(rest) < start+4 {
			return nil, false
		}
		flags, prefix := binary.BigEndian.Uint16(rest[start-2:]), ""
		if flags&hasMoreFlags != 0 {
			start += 2
		}
		if sharesPrefixes { // one or two bytes say how much to cut from the previous name
			cut := int(rest[start] & 0x7f)
			if rest[start]&0x80 != 0 {
				start++
				cut = (cut+1)<<7 | int(rest[start])
			}
			prefix, start = previous[:max(len(previous)-cut, 0)], start+1
		}
		name, _, _ := bytes.Cut(rest[start:], []byte{0})
		previous = prefix + string(name)
		end := start + len(name) + 1
		if !sharesPrefixes {
			end = (end + 7) &^ 7
		}
		if previous == "" || len(previous) != int(flags&lengthMask) || end > len(rest) {
			return nil, false
		}
		if IsDatabaseName(path.Ext(previous)) {
			databases[previous] = slices.Clone(rest[statSize : statSize+hashSize])
		}
		files, rest = append(files, previous), rest[end:]
	}
	return files, true
}

// ResolveLinks returns an absolute path without the links in that part of it which exists.
func ResolveLinks(name string) string {
	if resolved, err := filepath.EvalSymlinks(name); err == nil {
		return resolved
	}
	const maxMissingDepth = 64
	if filepath.Dir(name) == name || strings.Count(name, "/") > maxMissingDepth {
		return name
	}
	return filepath.Join(ResolveLinks(filepath.Dir(name)), filepath.Base(name))
}

var databaseName = lazyregexp.New(`(?i)\.(db|sqlite\d?|rdb|aof|duckdb)$`)

// IsDatabaseName reports whether a file is named like a database.
func IsDatabaseName(name string) bool { return databaseName().MatchString(name) }

// IsPlaceholder reports whether a file of this name only keeps its folder in git.
func IsPlaceholder(name string) bool {
	return name == ".gitkeep" || name == ".keep" || name == ".gitignore"
}

// Top returns the top folder of the innermost repository that has a path, or "".
func (g Indexes) Top(name string) string { return g.findIndex(name).dir }
