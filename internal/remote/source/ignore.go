package source

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/git-pkgs/gitignore"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/textutil/textfile"
	"github.com/selfware/selfware/internal/storage/folder"
)

const (
	ignoreFile         = ".selfwareignore"
	maxIgnoreFileBytes = 1 << 20
)

// alwaysLeftOut are the names that are never shipped, at any depth.
var alwaysLeftOut = []string{".git", ".hg", ".svn", ".bzr", ".jj", ".DS_Store", ignoreFile}

func isAlwaysLeftOut(entry string) bool { return slices.Contains(alwaysLeftOut, path.Base(entry)) }

// ignoreRules decides which entries of a local folder are left out.
type ignoreRules struct {
	dir      string
	treeFile string          // as in Options
	leftOut  map[string]bool // relative to dir
	patterns *gitignore.Matcher
	includes func(dir, entry string) bool // as in Options
}

// newIgnoreRules returns the rules for dir, which must be an absolute path without links.
func newIgnoreRules(dir string, opts Options) *ignoreRules {
	r := &ignoreRules{dir: dir, treeFile: opts.TreeFile, leftOut: make(map[string]bool), patterns: gitignore.New(""), includes: opts.Includes}
	for _, file := range append([]string{opts.TreeFile}, opts.LeftOut...) {
		if file != "" {
			r.leaveOutFile(file)
		}
	}
	for _, point := range opts.MountPoints {
		r.leftOut[point.Path] = r.leftOut[point.Path] || point.OmitsContent && !isLink(filepath.Join(dir, point.Path))
	}
	return r
}

// leaveOutFile leaves out a file. If it is a link, both the link and its target are left out.
func (r *ignoreRules) leaveOutFile(file string) {
	parent, name := filepath.Split(file)
	if realParent, err := realPath(parent); err == nil {
		r.leaveOutRealPath(filepath.Join(realParent, name))
	}
	if target, err := realPath(file); err == nil {
		r.leaveOutRealPath(target)
	}
}

func (r *ignoreRules) leaveOutRealPath(file string) {
	if relative, err := filepath.Rel(r.dir, file); err == nil {
		r.leftOut[relative] = true
	}
}

// skipFunc returns the function for folder.Scan. It reads the ignore file of each folder before Scan enters that
// folder, and calls fail if it cannot.
func (r *ignoreRules) skipFunc(fail func(error)) folder.SkipFunc {
	enter := func(dir string) {
		if err := r.addIgnoreFile(dir); err != nil {
			fail(fmt.Errorf("cannot use %q: %w", path.Join(dir, ignoreFile), err))
		}
	}
	enter("")
	return func(entry string, isDir bool) bool {
		skip := isAlwaysLeftOut(entry) || r.leftOut[entry] || r.patterns.MatchPath(entry, isDir)
		skip = skip || r.includes != nil && !r.includes(r.dir, entry)
		if isDir && !skip {
			enter(entry)
		}
		return skip
	}
}

// addIgnoreFile adds the patterns of the ignore file in dir, if there is one. The top folder is "".
func (r *ignoreRules) addIgnoreFile(dir string) error {
	file := filepath.Join(r.dir, dir, ignoreFile)
	if _, err := os.Lstat(file); errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
		return nil // Scan reports a folder that cannot be read
	}
	text, err := readIgnoreFile(file)
	if err != nil {
		return withoutPath(err)
	}
	r.patterns.AddPatterns(text, dir)
	if bad := r.patterns.Errors(); len(bad) > 0 {
		return fmt.Errorf("line %d: %.100q is not a pattern of gitignore(5): %q", bad[0].Line, bad[0].Pattern, bad[0].Message)
	}
	return nil
}

// readIgnoreFile returns the text of a file in UTF-8, with "\n" after each line. A pattern that is misread would
// silently ship what it should keep out.
func readIgnoreFile(file string) ([]byte, error) {
	info, err := os.Stat(file)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() || info.Size() > maxIgnoreFileBytes {
		return nil, fmt.Errorf("it must be a text file of at most %s", textutil.Bytes(maxIgnoreFileBytes))
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	text, err := textfile.Decode(data)
	return []byte(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)), err
}
