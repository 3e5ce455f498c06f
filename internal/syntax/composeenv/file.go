package composeenv

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"github.com/selfware/selfware/internal/base/lazyregexp"
)

// Entry is a variable in an env file.
type Entry struct {
	Name, Value string
	// IsBare is true for a name without a value.
	IsBare bool
	Line   int
	// Source is the entry as it is written, which may span several lines.
	Source string
	// HasUnsetVariable is true if Value lacks a variable that has neither a value nor a default.
	HasUnsetVariable bool
}

type parser struct {
	Interpolator
	rest string // the text that is not parsed yet
}

// Parse returns the entries of an env file whose lines end with \n. A variable in a value is looked up in
// overrides, then in the lines before it, and then in earlier.
func Parse(text string, overrides, earlier LookUp) ([]Entry, error) {
	values := make(map[string]string)
	p := parser{rest: text, LookUp: FirstOf(overrides, FromMap(values), earlier)}
	var entries []Entry
	for line := 1; p.rest != ""; {
		start := p.rest
		e, err := p.parseEntry()
		if err == nil && strings.ContainsRune(e.Value, 0) {
			err = errors.New("the value holds a zero byte")
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", line, err)
		}
		source := start[:len(start)-len(p.rest)]
		e.Line, e.Source = line, strings.TrimSpace(source)
		e.HasUnsetVariable, p.sawUnset = p.sawUnset, false
		line += strings.Count(source, "\n")
		if e.Name == "" {
			continue
		}
		entries = append(entries, e)
		if !e.IsBare {
			values[e.Name] = e.Value
		}
	}
	return entries, nil
}

// parseEntry parses one variable. For an empty line or a comment, the entry has no name.
func (p *parser) parseEntry() (Entry, error) {
	line, next, _ := strings.Cut(p.rest, "\n")
	if isBlankOrComment(line) {
		p.rest = next
		return Entry{}, nil
	}
	end := strings.IndexAny(line+"=", "=:")
	words := strings.Fields(line[:end])
	if len(words) == 2 && words[0] == "export" {
		words = words[1:]
	}
	if len(words) != 1 || strings.ContainsFunc(words[0], isNotInName) {
		return Entry{}, errors.New("the line does not begin with a variable name; write NAME=value, or begin a comment with #")
	}
	if end == len(line) {
		p.rest = next
		return Entry{Name: words[0], IsBare: true}, nil
	}
	p.rest = p.rest[end+1:]
	value, err := p.parseValue()
	return Entry{Name: words[0], Value: value}, err
}

func isBlankOrComment(line string) bool {
	line = strings.TrimSpace(line)
	return line == "" || line[0] == '#'
}

func isNotInName(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsNumber(r) && !strings.ContainsRune("_.-[]", r)
}

// parseValue parses what follows the =, to the end of the value's last line.
func (p *parser) parseValue() (string, error) {
	text := strings.TrimLeft(p.rest, " \t")
	if text == "" || text[0] != '"' && text[0] != '\'' {
		text, p.rest, _ = strings.Cut(text, "\n")
		text, _, _ = strings.Cut(text, " #")
		return p.Interpolate(strings.TrimSpace(text))
	}
	end := 1
	for ; end < len(text) && text[end] != text[0]; end++ {
		if text[end] == '\\' {
			end++
		}
	}
	if end >= len(text) {
		return "", errors.New("the quote of the value is never closed")
	}
	after, rest, _ := strings.Cut(text[end+1:], "\n")
	if !isBlankOrComment(after) {
		return "", errors.New("there is text after the closing quote; put a backslash before a quote that is part of the value")
	}
	p.rest = rest
	if text[0] == '\'' {
		return strings.ReplaceAll(text[1:end], `\'`, "'"), nil
	}
	return p.Interpolate(escapePattern().ReplaceAllStringFunc(text[1:end], resolveEscape))
}

// escapePattern matches the escapes that Compose accepts between double quotes.
var escapePattern = lazyregexp.New(`\\([abfnrtv"\\$]|0[0-3][0-7]{2})`)

func resolveEscape(escape string) string {
	if escape == `\$` {
		return "$$" // Interpolate turns this into one dollar sign
	}
	char, _, _, _ := strconv.UnquoteChar(strings.Replace(escape, `\0`, `\`, 1), '"')
	return string(char)
}
