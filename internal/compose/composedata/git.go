package composedata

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
)

// This file finds out what git tracks. It reads the index itself, so that the result is the same for every user of the
// machine, whether git is installed or not. The format is described in gitformat-index(5).

const maxIndexBytes = 256 << 20

// gitIndexes has the repository of each folder that has been looked at.
type gitIndexes map[string]*gitIndex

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
		if isPlaceholder(path.Base(name)) {
			index.placeholders = append(index.placeholders, name)
		} else {
			index.files = append(index.files, name)
		}
	}
	return index
}

// tracksPlaceholder reports whether git tracks a file such as .keep in or below dir.
func (g gitIndexes) tracksPlaceholder(dir string) bool {
	index := g.findIndex(dir)
	return hasPathInside(index.placeholders, strings.TrimPrefix(dir, index.dir+"/"))
}

// tracksAny reports whether git tracks a file, or any file in a folder. name is an absolute path without links.
func (g gitIndexes) tracksAny(name string) bool {
	index := g.findIndex(name)
	if name == index.dir {
		return len(index.files) > 0
	}
	relative := strings.TrimPrefix(name, index.dir+"/")
	_, isFile := slices.BinarySearch(index.files, relative)
	return isFile || hasPathInside(index.files, relative)
}

// isChangedDatabase reports whether a file is a tracked database whose content is not what git has. name is as for tracksAny.
func (g gitIndexes) isChangedDatabase(name string) bool {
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
	indexes := make(gitIndexes)
	return func(name string) bool {
		name, err := filepath.Abs(name)
		if err != nil {
			return false
		}
		name = resolveLinks(name)
		index := indexes.findIndex(name)
		_, isTrackedPlaceholder := slices.BinarySearch(index.placeholders, strings.TrimPrefix(name, index.dir+"/"))
		return isTrackedPlaceholder || indexes.tracksAny(name)
	}
}

// hasPathInside reports whether one of the sorted paths is below dir.
func hasPathInside(paths []string, dir string) bool {
	i, _ := slices.BinarySearch(paths, dir+"/")
	return i < len(paths) && IsWithin(paths[i], dir)
}

// findIndex returns the index of the innermost repository that has a path.
func (g gitIndexes) findIndex(name string) *gitIndex {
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
			gitDir = strings.TrimSpace(strings.TrimPrefix(string(readRegularFile(gitDir)), "gitdir:"))
		}
		if !filepath.IsAbs(gitDir) {
			gitDir = filepath.Join(name, gitDir)
		}
		g[name] = newGitIndex(name, readRegularFile(filepath.Join(gitDir, "index")))
	}
	return g[name]
}

// readRegularFile returns nil if a file cannot be read, or is too large.
func readRegularFile(name string) []byte {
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
		if isDatabaseName(path.Ext(previous)) {
			databases[previous] = slices.Clone(rest[statSize : statSize+hashSize])
		}
		files, rest = append(files, previous), rest[end:]
	}
	return files, true
}
