package runner

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// maxEnvFile bounds an env_file, in bytes.
const maxEnvFile = 1 << 20

const byteOrderMark = "\ufeff"

// readEnvFile reads a file as docs/environment.md describes it. Errors name the line and quote
// nothing: everybody may read them, and the file may hold secrets, or be another one by mistake.
func readEnvFile(cred *syscall.Credential, path string) ([]string, error) {
	text, info, err := readBeginning(cred, path, maxEnvFile+1)
	switch {
	case err != nil:
		return nil, fmt.Errorf("cannot read env_file: %v", err)
	case !info.Mode().IsRegular() && !isNullDevice(info):
		return nil, fmt.Errorf("cannot read env_file %s: it is a folder, pipe, socket or device; use a regular file", path)
	case len(text) > maxEnvFile:
		return nil, fmt.Errorf("cannot read env_file %s: it is larger than %d bytes", path, maxEnvFile)
	}
	env, err := parseEnv([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("cannot read env_file %s, %v", path, err)
	}
	return env, nil
}

// isNullDevice tells whether a file is /dev/null, which stands for an empty file.
func isNullDevice(info os.FileInfo) bool {
	return info.Mode()&os.ModeCharDevice != 0 && uint64(info.Sys().(*syscall.Stat_t).Rdev) == unix.Mkdev(1, 3)
}

// isUTF16 recognises such a text by its byte-order mark, or by two characters of ASCII.
func isUTF16(b []byte) bool {
	return bytes.HasPrefix(b, []byte("\xff\xfe")) || bytes.HasPrefix(b, []byte("\xfe\xff")) ||
		len(b) >= 4 && (b[0]|b[2] == 0 && min(b[1], b[3]) > 0 || b[1]|b[3] == 0 && min(b[0], b[2]) > 0)
}

// parseEnv returns the KEY=VALUE of a file. A line such as DIR="C:\" may be a whole value, or the
// beginning of a longer one. It is whole in a file that can be read line by line.
func parseEnv(data []byte) ([]string, error) {
	if isUTF16(data) {
		return nil, errors.New("line 1: the file is in UTF-16; save it as UTF-8")
	}
	text := strings.ReplaceAll(strings.TrimPrefix(string(data), byteOrderMark), "\r\n", "\n")
	if env, err := (&envParser{rest: text}).all(); err == nil {
		return env, nil
	}
	return (&envParser{rest: text, multiline: true}).all()
}

type envParser struct {
	rest      string // what is not read yet
	multiline bool   // quotes may hold several lines
}

func (p *envParser) all() (env []string, err error) {
	for text := p.rest; p.rest != ""; {
		before := text[:len(text)-len(p.rest)]
		entry, err := p.entry()
		if err != nil {
			return nil, fmt.Errorf("line %d: %v", strings.Count(before, "\n")+1, err)
		}
		if entry != "" {
			env = append(env, entry)
		}
	}
	return env, nil
}

// entry reads one variable, or a line that has none.
func (p *envParser) entry() (string, error) {
	line, next, _ := strings.Cut(p.rest, "\n")
	key, err := envKey(strings.TrimSpace(line))
	if isComment(line) || err != nil && strings.TrimSpace(line)[0] == ';' {
		p.rest = next
		return "", nil
	}
	if err != nil {
		return "", err
	}
	_, p.rest, _ = strings.Cut(p.rest, "=")
	value, err := p.value()
	if strings.ContainsRune(value, 0) {
		return "", errors.New("the value holds a zero byte")
	}
	return key + "=" + value, err
}

// isComment tells whether the rest of a line is empty or a comment.
func isComment(s string) bool {
	s = strings.TrimSpace(s)
	return s == "" || s[0] == '#'
}

func envKey(line string) (string, error) {
	key, _, ok := strings.Cut(line, "=")
	if !ok {
		return "", errors.New("there is no = between key and value")
	}
	key = strings.TrimSpace(key)
	if i := strings.IndexAny(key, " \t"); i >= 0 && key[:i] == "export" {
		key = strings.TrimSpace(key[i:])
	}
	if key == "" || strings.ContainsAny(key, " \t\x00\"'") {
		return "", errors.New("what stands before = is not a variable name")
	}
	return key, nil
}

// value reads what follows the =, to the end of its last line.
func (p *envParser) value() (string, error) {
	line, next, _ := strings.Cut(p.rest, "\n")
	if line = strings.TrimSpace(line); line == "" || line[0] != '"' && line[0] != '\'' {
		p.rest = next
		return line, nil
	}
	text := p.rest[strings.IndexByte(p.rest, line[0]):]
	end := closingQuote(text)
	after, beyond, _ := strings.Cut(text[end+1:], "\n")
	spans := p.multiline && end >= len(line) && isComment(after)
	switch {
	case !spans && len(line) > 1 && line[len(line)-1] == line[0]: // whatever quotes are between these two
		p.rest = next
		return unquote(line), nil
	case !spans && (end < 0 || end >= len(line)):
		return "", errors.New("the quote of the value is never closed")
	case !isComment(after):
		return "", errors.New("there is text after the closing quote; put the quotes around the whole value")
	}
	p.rest = beyond
	return unquote(text[:end+1]), nil
}

// closingQuote returns where the quote that text begins with is closed; -1 if it is not.
func closingQuote(text string) int {
	for i := 1; i < len(text); i++ {
		if text[i] == text[0] {
			return i
		}
		if text[i] == '\\' && text[0] == '"' {
			i++
		}
	}
	return -1
}

// envEscapes are those of a shell between double quotes.
var envEscapes = strings.NewReplacer(`\"`, `"`, `\\`, `\`, `\$`, `$`, "\\`", "`", "\\\n", "")

func unquote(quoted string) string {
	inner := quoted[1 : len(quoted)-1]
	if quoted[0] == '\'' {
		return inner
	}
	return envEscapes.Replace(inner)
}

// clip shortens s for a message.
func clip(s string, most int) string {
	if len(s) <= most {
		return s
	}
	return s[:most] + "..."
}
