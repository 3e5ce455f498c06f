package source

import (
	"context"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/internal/storage/folder"
)

// This file finds the private files in a local folder. Every account of a node can read a shipped file, and a web server
// may hand it to visitors.

// testFolders hold a project's own tests, whose committed keys protect nothing.
var testFolders = []string{"test", "tests", "__tests__", "testdata", "spec", "fixtures"}

// CheckPrivateFiles returns an error that names the private files of a local folder, and says how to leave them out or to
// ship them. isTracked reports whether git tracks the file at an absolute path. envFiles has the entries that env_file
// needs. A single file or a download was asked for by its name, so it passes.
func (s *Source) CheckPrivateFiles(ctx context.Context, isTracked func(path string) bool, envFiles []string) error {
	if s.rules == nil {
		return nil
	}
	own := s.listOwnEntries()
	closed, linked := s.findClosedPaths(own), s.findLinkedEnvFiles(own)
	var found []privateFile
	isListed := make(map[string]bool)
	for _, e := range own {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		f := privateFile{e.Path, s.judgeFile(e)}
		switch {
		case e.Size == 0 || s.rules.asksFor(e.Path, false):
			continue
		case f.why != notSecret:
		case linked[e.Path]:
			f.why = envFile
		case closed[e.Path] != "" && !s.rules.asksFor(closed[e.Path], true):
			f = privateFile{closed[e.Path], ownerOnly}
		default:
			continue
		}
		commitExcuses := f.why != privateKey || hasFolderNamed(path.Dir(e.Path), testFolders)
		if !isListed[f.path] && !(commitExcuses && isTracked(filepath.Join(s.Dir, e.Path))) {
			found, isListed[f.path] = append(found, f), true
		}
	}
	return s.refusePrivateFiles(found, envFiles)
}

// privateFile is a file or a folder that must not be shipped by accident.
type privateFile struct {
	path string
	why  secrecy
}

// refusePrivateFiles returns the error for files, or nil if there are none.
func (s *Source) refusePrivateFiles(files []privateFile, envFiles []string) error {
	const maxNamed = 20
	if len(files) == 0 {
		return nil
	}
	var list strings.Builder
	for _, f := range files[:min(len(files), maxNamed)] {
		fmt.Fprintf(&list, "\n  /%s %s", escapePattern(f.path), f.why)
	}
	if len(files) > maxNamed {
		fmt.Fprintf(&list, "\n  and %d more", len(files)-maxNamed)
	}
	return fmt.Errorf("shipped files are not encrypted, and every account of a node can read them, but these look private:%s\n"+
		"give each a line in %q: %s; to give a program a secret, use `secrets` or an encrypted value of `env`",
		list.String(), filepath.Join(s.Dir, ignoreFile), adviseIgnoreLines(files, envFiles))
}

// adviseIgnoreLines shows the lines for the first of the files that can be left out, and for each file that env_file needs.
func adviseIgnoreLines(files []privateFile, envFiles []string) string {
	var usual, needed []string
	for _, f := range files {
		pattern := "/" + escapePattern(f.path)
		if slices.ContainsFunc(envFiles, func(entry string) bool { return strings.HasPrefix(entry+"/", f.path+"/") }) {
			needed = append(needed, fmt.Sprintf("`env_file` needs %s, so ship it on purpose with `!%[1]s`, "+
				"or remove it from `env_file` and leave it out with `%[1]s`", pattern))
		} else if usual == nil {
			usual = []string{fmt.Sprintf("`%s` leaves the file out, and `!%[1]s` ships it on purpose", pattern)}
		}
	}
	return strings.Join(append(usual, needed...), "; ")
}

// findClosedPaths returns, for each of the files that only its owner may read, the outermost path that is closed to others:
// a folder above the file, or the file itself. After a strict umask, modes say nothing about a file, so it returns none.
func (s *Source) findClosedPaths(entries []*folder.Entry) map[string]string {
	closed, isDirClosed := make(map[string]string), map[string]bool{".": false}
	surplus := 0 // of the files whose own mode is closed, over the others
	for _, e := range entries {
		switch {
		case e.Kind != folder.File:
			continue
		case isClosed(filepath.Join(s.Dir, e.Path)):
			closed[e.Path] = e.Path
			surplus++
		default:
			surplus--
		}
		for dir := path.Dir(e.Path); dir != "."; dir = path.Dir(dir) {
			if _, isKnown := isDirClosed[dir]; !isKnown {
				isDirClosed[dir] = isClosed(filepath.Join(s.Dir, dir))
			}
			if isDirClosed[dir] {
				closed[e.Path] = dir
			}
		}
	}
	if surplus > 0 && (isClosed(s.Dir) || isClosed(s.rules.treeFile)) {
		return nil
	}
	return closed
}

// isClosed reports whether a file or a folder exists, and only its owner may read it.
func isClosed(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.Mode()&0o044 == 0
}

// findLinkedEnvFiles returns the files that a link with the name of an env file leads to.
func (s *Source) findLinkedEnvFiles(entries []*folder.Entry) map[string]bool {
	linked := make(map[string]bool)
	for _, e := range entries {
		if e.Kind != folder.Symlink || !isEnvFileName(path.Base(e.Path)) {
			continue
		}
		target, err := filepath.EvalSymlinks(filepath.Join(s.Dir, e.Path))
		if err == nil {
			linked[strings.TrimPrefix(target, s.Dir+"/")] = true
		}
	}
	return linked
}

// asksFor reports whether a line of an ignore file, such as !/.env, asks for an entry by its name. A line such as !dist/**
// only undoes an earlier line, and says nothing about the private files that it matches.
func (r *ignoreRules) asksFor(entry string, mayBeDir bool) bool {
	name := path.Base(entry)
	if mayBeDir {
		entry += "/"
	}
	match := r.patterns.MatchDetail(entry)
	return match.Negate && slices.Contains([]string{name, escapePattern(name)}, path.Base(match.Pattern[1:]))
}

// specialInPattern matches what gitignore(5) does not take literally.
var specialInPattern = lazyregexp.New(`[\\*?\[]| $`)

// escapePattern returns a pattern for a path. What cannot be printed becomes wildcards.
func escapePattern(name string) string {
	escaped := strings.ToValidUTF8(specialInPattern().ReplaceAllString(name, `\$0`), "*")
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return '*'
		}
		return r
	}, escaped)
}
