package runner

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"github.com/selfware/selfware/internal/expand"
)

// This file parses env files in the syntax of Docker Compose. As in envfile.go, errors never quote the
// file.

const (
	// maxInterpolatedBytes limits the text that variables add to one file.
	maxInterpolatedBytes = 1 << 20
	// maxInterpolationDepth limits the nesting in ${A:-${B:-…}}.
	maxInterpolationDepth = 16
)

type composeParser struct {
	rest      string            // the text that is not parsed yet
	values    map[string]string // the variables from earlier sources and earlier lines
	overrides map[string]string // the variables that no file can change
	added     int               // bytes that variables have added
}

// parseComposeEnv returns the KEY=VALUE entries of a file. A value may refer to earlier lines, to the
// variables in earlier, and to those in overrides, which take precedence.
func parseComposeEnv(data []byte, earlier, overrides []string) (env []string, err error) {
	text, err := decodeEnvFile(data)
	if err != nil {
		return nil, err
	}
	p := composeParser{rest: text, values: envToMap(earlier), overrides: envToMap(overrides)}
	for p.rest != "" {
		before := text[:len(text)-len(p.rest)]
		name, value, err := p.parseEntry()
		if err == nil && strings.ContainsRune(value, 0) {
			err = errors.New("the value holds a zero byte")
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %v", strings.Count(before, "\n")+1, err)
		}
		if name != "" {
			p.values[name] = value
			env = append(env, name+"="+value)
		}
	}
	return env, nil
}

func envToMap(env []string) map[string]string {
	values := make(map[string]string, len(env))
	for _, entry := range env {
		name, value, _ := strings.Cut(entry, "=")
		values[name] = value
	}
	return values
}

// parseEntry parses one variable. It returns no name for an empty line, for a comment, and for a name
// without a value, which leaves that variable as it is.
func (p *composeParser) parseEntry() (name, value string, err error) {
	line, next, _ := strings.Cut(p.rest, "\n")
	if isBlankOrComment(line) {
		p.rest = next
		return "", "", nil
	}
	end := strings.IndexAny(line+"=", "=:")
	words := strings.Fields(line[:end])
	if len(words) == 2 && words[0] == "export" {
		words = words[1:]
	}
	if len(words) != 1 || strings.ContainsFunc(words[0], isNotInComposeName) {
		return "", "", errors.New("the line does not begin with a variable name; write NAME=value, or begin a comment with #")
	}
	if end == len(line) {
		p.rest = next
		return "", "", nil
	}
	p.rest = p.rest[end+1:]
	value, err = p.parseValue()
	return words[0], value, err
}

func isNotInComposeName(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsNumber(r) && !strings.ContainsRune("_.-[]", r)
}

// parseValue parses what follows the =, to the end of the value's last line.
func (p *composeParser) parseValue() (string, error) {
	text := strings.TrimLeft(p.rest, " \t")
	if text == "" || text[0] != '"' && text[0] != '\'' {
		text, p.rest, _ = strings.Cut(text, "\n")
		text, _, _ = strings.Cut(text, " #")
		return p.interpolate(strings.TrimSpace(text), 0)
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
	return p.interpolate(composeEscape().ReplaceAllStringFunc(text[1:end], resolveComposeEscape), 0)
}

// composeEscape matches the escapes that Compose accepts between double quotes.
var composeEscape = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\\([abfnrtv"\\$]|0[0-3][0-7]{2})`) })

func resolveComposeEscape(escape string) string {
	if escape == `\$` {
		return "$$" // interpolate turns this into one dollar sign
	}
	char, _, _, _ := strconv.UnquoteChar(strings.Replace(escape, `\0`, `\`, 1), '"')
	return string(char)
}

// interpolate replaces $$, $NAME and ${…}. Any other dollar sign stays.
func (p *composeParser) interpolate(text string, depth int) (string, error) {
	var out strings.Builder
	for {
		before, after, found := strings.Cut(text, "$")
		out.WriteString(before)
		if !found {
			return out.String(), nil
		}
		value := "$"
		switch name := expand.LeadingName(after); {
		case name != "":
			value, _ = p.lookUp(name)
			text = after[len(name):]
		case strings.HasPrefix(after, "{"):
			var err error
			if value, text, err = p.interpolateBraces(after, depth); err != nil {
				return "", err
			}
		default:
			text = strings.TrimPrefix(after, "$")
		}
		p.added += len(value)
		if p.added > maxInterpolatedBytes {
			return "", fmt.Errorf("variables add more than %d bytes to the file", maxInterpolatedBytes)
		}
		out.WriteString(value)
	}
}

// interpolateBraces evaluates the {NAME} or {NAME:-default} at the start of text, or a similar form.
func (p *composeParser) interpolateBraces(text string, depth int) (value, rest string, err error) {
	end := 1
	for open := 1; open > 0; end++ {
		if end == len(text) || depth >= maxInterpolationDepth {
			return "", "", errors.New("a ${ is never closed, or nested too deeply; write $$ for a dollar sign")
		}
		open += strings.Count(text[end:end+1], "{") - strings.Count(text[end:end+1], "}")
	}
	inner, rest := text[1:end-1], text[end:]
	name := expand.LeadingName(inner)
	value, isSet := p.lookUp(name)
	operation, emptyIsUnset := strings.CutPrefix(inner[len(name):], ":")
	isSet = isSet && (value != "" || !emptyIsUnset)
	switch {
	case name != "" && name == inner:
	case name == "" || operation == "" || !strings.Contains("-+?", operation[:1]):
		err = errors.New("a ${…} is not valid; write ${NAME} or ${NAME:-default}, or $$ for a dollar sign")
	case operation[0] == '-' && !isSet, operation[0] == '+' && isSet:
		value, err = p.interpolate(operation[1:], depth+1)
	case operation[0] == '?' && !isSet:
		err = errors.New("a variable that the line requires with ? has no value")
	}
	return value, rest, err
}

func (p *composeParser) lookUp(name string) (value string, isSet bool) {
	value, isSet = p.overrides[name]
	if !isSet {
		value, isSet = p.values[name]
	}
	return value, isSet
}
