package importer

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/user"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"github.com/joho/godotenv"

	"github.com/selfware/selfware/spec"
)

// source is the file that is imported, and the way to the files around it.
type source struct {
	Options
	dir      string // absolute
	name     string // empty for standard input
	text     string
	size     int // of all files read so far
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
	if src.text, err = src.decode(data); err == nil && strings.TrimSpace(src.text) == "" {
		err = errors.New("it is empty")
	}
	return src, err
}

// decode returns text without a byte order mark, and with \n as its only line break.
func (src *source) decode(data []byte) (string, error) {
	switch src.size += len(data); {
	case src.size > MaxFile:
		return "", src.tooLarge()
	case bytes.IndexByte(data, 0) >= 0:
		return "", errors.New("it has zero bytes, so it is UTF-16 or no text; save it as UTF-8")
	}
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.TrimPrefix(string(data), "\uFEFF"))
	for i, line := range strings.Split(text, "\n") {
		if !utf8.ValidString(line) && !isComment(line, "#;") {
			return "", fmt.Errorf("line %d is not valid UTF-8; save the file as UTF-8", i+1)
		}
	}
	return strings.ToValidUTF8(text, "?"), nil
}

// isComment tells whether a line is empty or begins with one of marks.
func isComment(line, marks string) bool {
	line = strings.TrimSpace(line)
	return line == "" || strings.IndexByte(marks, line[0]) >= 0
}

// insert counts a text that is about to be copied. Beyond the limit it returns nothing, and the
// import fails.
func (src *source) insert(text string) string {
	if src.expanded += len(text); src.expanded > spec.MaxFile {
		return ""
	}
	return text
}

func (src *source) tooLarge() error {
	switch {
	case src.size > MaxFile:
		return fmt.Errorf("with the files that it includes it is larger than %d bytes; import them one by one", MaxFile)
	case src.expanded > spec.MaxFile:
		return fmt.Errorf("written out it is larger than a tree file may be (%d bytes); split it", spec.MaxFile)
	}
	return nil
}

// path makes a path absolute that starts at the folder of the source.
func (src *source) path(name string) string { return resolve(src.dir, name) }

func resolve(dir, name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(dir, name)
}

// read returns the text of a file that the source refers to.
func (src *source) read(name string) (string, error) {
	path := src.path(name)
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
	text, err := src.decode(data)
	if err != nil {
		return "", fmt.Errorf("%q: %w", path, err)
	}
	return text, nil
}

// dotenv returns the variables of the file .env beside the source, if there is one.
func (src *source) dotenv(n *notes) map[string]string {
	if !exists(src.path(".env")) {
		return nil
	}
	text, err := src.read(".env")
	if err != nil {
		n.skip(".env", err.Error())
		return nil
	}
	// The library would expand variables too, without a limit and without ${NAME:-default}.
	vars, err := godotenv.Unmarshal(strings.ReplaceAll(text, "$", "\x00"))
	if err != nil { // its text quotes values
		n.skip(".env", "it has a line that is not NAME=value")
		return nil
	}
	for name, value := range vars {
		vars[name] = strings.ReplaceAll(value, "\x00", "$")
	}
	return vars
}

// treeName is the name of the file, or that of its folder if all files of a format have this name.
func (src *source) treeName() string {
	if src.name == "" || matches(`(?i)^(procfile|(docker-)?compose|ecosystem)\b`, src.name) {
		return filepath.Base(src.dir)
	}
	return stem(src.name)
}

// stem is the name of a file without folder and extension.
func stem(path string) string { return strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)) }

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// home returns the home folder of an account of this machine, if both exist.
func home(account string) (dir string, ok bool) {
	u, err := user.Lookup(account)
	if err != nil || !exists(u.HomeDir) {
		return "", false
	}
	return u.HomeDir, true
}

// currentUser is the name of whoever runs the import, or their number.
func currentUser() string {
	if u, err := user.Current(); err == nil {
		return u.Username
	}
	return fmt.Sprint(os.Getuid())
}
