package envfile

import (
	"errors"
	"fmt"
	"strings"
)

// ParsePlain returns the KEY=VALUE entries of a file. A line such as DIR="C:\" is ambiguous: it can be a
// complete value, or the start of a value with several lines. It is taken as complete if the whole file
// can be parsed line by line.
func ParsePlain(data []byte) (env []string, err error) {
	entries, err := parsePlainEntries(data)
	for _, e := range entries {
		env = append(env, e.variable)
	}
	return env, err
}

// plainEntry is a variable of a file in the format plain.
type plainEntry struct {
	variable string // KEY=VALUE
	source   string // as it is written, which may be on several lines
	line     int
}

func parsePlainEntries(data []byte) ([]plainEntry, error) {
	text, err := decodeEnvFile(data)
	if err != nil {
		return nil, err
	}
	if entries, err := (&envParser{rest: text}).parseAll(); err == nil {
		return entries, nil
	}
	return (&envParser{rest: text, multiline: true}).parseAll()
}

type envParser struct {
	rest      string // the text that is not parsed yet
	multiline bool   // a quoted value may span several lines
}

func (p *envParser) parseAll() (entries []plainEntry, _ error) {
	for line := 1; p.rest != ""; {
		start := p.rest
		variable, err := p.parseEntry()
		if err != nil {
			return nil, fmt.Errorf("line %d: %v", line, err)
		}
		source := start[:len(start)-len(p.rest)]
		if variable != "" {
			entries = append(entries, plainEntry{variable, source, line})
		}
		line += strings.Count(source, "\n")
	}
	return entries, nil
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
