package importer

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"github.com/selfware/selfware/internal/base/textutil/textfile"
	"github.com/selfware/selfware/spec"
)

// source is the file that is imported. It also gives access to the files that it refers to.
type source struct {
	Options
	dir      string // absolute
	name     string // empty for standard input
	text     string
	size     int // bytes in all files read so far
	expanded int // bytes that variables and copies have added
}

func newSource(path string, data []byte, o Options) (src *source, err error) {
	src = &source{Options: o}
	if path != "-" {
		src.name = filepath.Base(path)
	}
	if src.dir, err = filepath.Abs(filepath.Dir(path)); err != nil {
		return nil, err
	}
	if src.text, err = src.decodeText(data); err == nil && strings.TrimSpace(src.text) == "" {
		err = errors.New("it is empty")
		if matchesRegexp(`\.(service|timer)$`, path) && isMask(path) {
			err = errors.New("it is empty, so it masks a unit; import the unit's own file, which is usually in /lib/systemd/system")
		}
	}
	return src, err
}

// decodeText returns data as text without a byte order mark, and with \n as its only line break.
func (src *source) decodeText(data []byte) (string, error) {
	src.size += len(data)
	if src.size > MaxFile {
		return "", src.checkSizeLimits()
	}
	text, err := textfile.Decode(data)
	if err != nil {
		return "", err
	}
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
	for i, line := range strings.Split(text, "\n") {
		if !utf8.ValidString(line) && !isBlankOrComment(line, "#;") {
			return "", fmt.Errorf("line %d is not valid UTF-8; save the file as UTF-8", i+1)
		}
	}
	return strings.ToValidUTF8(text, "?"), nil
}

// isBlankOrComment reports whether a line is empty or begins with one of the characters in marks.
func isBlankOrComment(line, marks string) bool {
	line = strings.TrimSpace(line)
	return line == "" || strings.IndexByte(marks, line[0]) >= 0
}

// countExpansion adds text that is about to be copied to the size of the result, and returns it. Beyond
// the limit it returns "", and the import fails.
func (src *source) countExpansion(text string) string {
	src.expanded += len(text)
	if src.expanded > spec.MaxFile {
		return ""
	}
	return text
}

func (src *source) checkSizeLimits() error {
	switch {
	case src.size > MaxFile:
		return fmt.Errorf("with the files that it includes it is larger than %d bytes; import them one by one", MaxFile)
	case src.expanded > spec.MaxFile:
		return fmt.Errorf("the result would be larger than a tree file may be (%d bytes); split it", spec.MaxFile)
	}
	return nil
}

// absPath makes a path absolute, relative to the folder of the source.
func (src *source) absPath(name string) string { return joinUnlessAbs(src.dir, name) }

func joinUnlessAbs(dir, name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(dir, name)
}

// readFile returns the text of a file that the source refers to.
func (src *source) readFile(name string) (string, error) {
	path := src.absPath(name)
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() { // a pipe would never end
		return "", fmt.Errorf("%q is not a regular file", path)
	}
	var data []byte
	f, err := os.Open(path)
	if err == nil {
		defer f.Close()
		data, err = io.ReadAll(io.LimitReader(f, int64(MaxFile-src.size+1)))
	}
	if err != nil {
		return "", fmt.Errorf("%q: %w", path, errors.Unwrap(err))
	}
	text, err := src.decodeText(data)
	if err != nil {
		return "", fmt.Errorf("%q: %w", path, err)
	}
	return text, nil
}

// treeName returns the name of the file, or the name of its folder if the file has its format's standard
// name.
func (src *source) treeName() string {
	if src.name == "" || matchesRegexp(`(?i)^(procfile|(docker-)?compose|ecosystem)\b`, src.name) {
		return filepath.Base(src.dir)
	}
	return fileStem(src.name)
}

// fileStem returns the name of a file without folder and extension.
func fileStem(path string) string { return strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)) }

func pathExists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
