package runner

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// maxEnvFileSize is the size limit of an env_file, in bytes.
const maxEnvFileSize = 1 << 20

const byteOrderMark = "\ufeff"

// readEnvFile reads a file in the format that docs/reference/programs.md describes. Its errors give the
// line number but never quote the file: everybody may see the errors, and the file may hold secrets or be
// the wrong file.
func readEnvFile(cred *syscall.Credential, path string, parse func([]byte) ([]string, error)) ([]string, error) {
	text, info, err := readFilePrefix(cred, path, maxEnvFileSize+1)
	switch {
	case err != nil:
		return nil, fmt.Errorf("cannot read env_file: %v", err)
	case !info.Mode().IsRegular() && !isNullDevice(info):
		return nil, fmt.Errorf("cannot read env_file %s: it is a folder, pipe, socket or device; use a regular file", path)
	case len(text) > maxEnvFileSize:
		return nil, fmt.Errorf("cannot read env_file %s: it is larger than %d bytes", path, maxEnvFileSize)
	}
	env, err := parse([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("cannot read env_file %s, %v", path, err)
	}
	return env, nil
}

// isNullDevice reports whether a file is /dev/null, which counts as an empty file.
func isNullDevice(info os.FileInfo) bool {
	return info.Mode()&os.ModeCharDevice != 0 && uint64(info.Sys().(*syscall.Stat_t).Rdev) == unix.Mkdev(1, 3)
}

// parseEnv returns the KEY=VALUE entries of a file. A line such as DIR="C:\" is ambiguous: it can be a
// complete value, or the start of a value with several lines. It is taken as complete if the whole file
// can be parsed line by line.
func parseEnv(data []byte) ([]string, error) {
	text, err := decodeEnvFile(data)
	if err != nil {
		return nil, err
	}
	if env, err := (&envParser{rest: text}).parseAll(); err == nil {
		return env, nil
	}
	return (&envParser{rest: text, multiline: true}).parseAll()
}

type envParser struct {
	rest      string // the text that is not parsed yet
	multiline bool   // a quoted value may span several lines
}

func (p *envParser) parseAll() (env []string, err error) {
	for text := p.rest; p.rest != ""; {
		before := text[:len(text)-len(p.rest)]
		entry, err := p.parseEntry()
		if err != nil {
			return nil, fmt.Errorf("line %d: %v", strings.Count(before, "\n")+1, err)
		}
		if entry != "" {
			env = append(env, entry)
		}
	}
	return env, nil
}

// parseEntry parses one variable. For an empty line or a comment it returns "".
func (p *envParser) parseEntry() (string, error) {
	line, next, _ := strings.Cut(p.rest, "\n")
	key, err := parseEnvKey(strings.TrimSpace(line))
	if isBlankOrComment(line) || err != nil && strings.TrimSpace(line)[0] == ';' {
		p.rest = next
		return "", nil
	}
	if err != nil {
		return "", err
	}
	_, p.rest, _ = strings.Cut(p.rest, "=")
	value, err := p.parseValue(line)
	if strings.ContainsRune(value, 0) {
		return "", errors.New("the value holds a zero byte")
	}
	return key + "=" + value, err
}

// isBlankOrComment reports whether the rest of a line is empty or a comment.
func isBlankOrComment(s string) bool {
	s = strings.TrimSpace(s)
	return s == "" || s[0] == '#'
}

func parseEnvKey(line string) (string, error) {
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

// parseValue parses what follows the = in wholeLine, to the end of the value's last line.
func (p *envParser) parseValue(wholeLine string) (value string, err error) {
	line, next, _ := strings.Cut(p.rest, "\n")
	line = strings.TrimSpace(line)
	if line == "" || line[0] != '"' && line[0] != '\'' {
		value, p.rest = line, next
		if continuesOnNextLine(wholeLine, line, next) {
			value, p.rest, err = joinContinuedLines(line, next)
		}
		return value, err
	}
	text := p.rest[strings.IndexByte(p.rest, line[0]):]
	end := indexClosingQuote(text)
	after, beyond, _ := strings.Cut(text[end+1:], "\n")
	spans := p.multiline && end >= len(line) && isBlankOrComment(after)
	switch {
	case !spans && len(line) > 1 && line[len(line)-1] == line[0]: // any quotes between the outer two are part of the value
		p.rest = next
		return unquoteEnvValue(line), nil
	case !spans && (end < 0 || end >= len(line)):
		return "", errors.New("the quote of the value is never closed")
	case !isBlankOrComment(after):
		return "", errors.New("there is text after the closing quote; put the quotes around the whole value")
	}
	p.rest = beyond
	return unquoteEnvValue(text[:end+1]), nil
}

// indexClosingQuote returns the index of the quote that closes the one at text[0], or -1.
func indexClosingQuote(text string) int {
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

// envEscapes resolves the escapes that a shell accepts between double quotes.
var envEscapes = strings.NewReplacer(`\"`, `"`, `\\`, `\`, `\$`, `$`, "\\`", "`", "\\\n", "")

func unquoteEnvValue(quoted string) string {
	inner := quoted[1 : len(quoted)-1]
	if quoted[0] == '\'' {
		return inner
	}
	return envEscapes.Replace(inner)
}

// truncateText shortens s for a message, and marks the cut with "...".
func truncateText(s string, maxBytes int) string {
	if len(s) <= maxBytes {
		return s
	}
	return s[:maxBytes] + "..."
}
