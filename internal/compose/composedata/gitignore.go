package composedata

import (
	"path/filepath"
	"strings"

	"github.com/git-pkgs/gitignore"
	"github.com/selfware/selfware/internal/remote/gitindex"
)

// ignoreFiles has the patterns of .gitignore files. Unlike the index, these files are also in an archive of a commit.
type ignoreFiles struct {
	top      string // the folder of the repository, or of the project if there is none
	patterns *gitignore.Matcher
	texts    map[string]string // of the files that have been read, by their folders
}

func newIgnoreFiles(top string) *ignoreFiles {
	return &ignoreFiles{top: top, patterns: gitignore.New(""), texts: make(map[string]string)}
}

// readFile returns the text of the .gitignore in dir. It adds the patterns of that file and of the files above it.
func (f *ignoreFiles) readFile(dir string) string {
	if text, isRead := f.texts[dir]; isRead {
		return text
	}
	if dir != f.top && dir != "/" {
		f.readFile(filepath.Dir(dir))
	}
	f.texts[dir] = strings.ReplaceAll(string(gitindex.ReadRegularFile(filepath.Join(dir, ".gitignore"))), "\r", "")
	f.patterns.AddPatterns([]byte(f.texts[dir]), dir[1:])
	return f.texts[dir]
}

// matches reports whether git would ignore an absolute path.
func (f *ignoreFiles) matches(name string, isDir bool) bool {
	f.readFile(filepath.Dir(name))
	return f.patterns.MatchPath(name[1:], isDir)
}

// matchesContent reports whether git would ignore a new file in dir.
func (f *ignoreFiles) matchesContent(dir string) bool {
	return f.matches(filepath.Join(dir, "new-file"), false)
}

// listPaths returns the absolute paths that the .gitignore in dir names without wildcards, as in /tmp/* or public/uploads/.
func (f *ignoreFiles) listPaths(dir string) (paths []string) {
	for line := range strings.Lines(f.readFile(dir)) {
		name := strings.TrimPrefix(strings.TrimRight(strings.TrimSpace(line), "/*"), "/")
		if filepath.IsLocal(name) && !strings.ContainsAny(name, `#!*?[\`) {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return paths
}
