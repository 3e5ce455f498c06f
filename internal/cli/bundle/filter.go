package bundle

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"fmt"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
)

// vocabulary has the words of selfware's own messages. TestVocabularyReference writes it.
//
//go:embed words.txt
var vocabulary string

// filter redacts all text except the vocabulary, numbers, and the names in a cluster. Once all names
// have been added, it is safe for concurrent use.
type filter struct {
	words         map[string]bool
	names         map[string]bool // allowed names, and the parts of those names
	withheld      map[string]bool // numbers from the arguments and variables in a tree file; true if they must be redacted
	numberPattern *regexp.Regexp
	quotePattern  *regexp.Regexp
}

// Text is split into tokens at tokenSeparators, and a token into parts at partSeparators. A token is
// allowed if all its parts are allowed.
const (
	tokenSeparators = " \t\n=,;()[]{}`'\""
	partSeparators  = "/.:-_+×%#<>*"
	// A number with more digits than this is not a port, size or exit code.
	maxHarmlessDigits = 5
)

func newFilter() *filter {
	f := &filter{
		words: make(map[string]bool), names: make(map[string]bool), withheld: make(map[string]bool),
		numberPattern: regexp.MustCompile(`^(\d{1,12}(ns|µs|ms|s|m|h|d|[KMGT]i?B|[TZ])?|(\d{1,5}[hmT]){1,2}\d{1,2}s?)$`),
		quotePattern:  regexp.MustCompile(`"(\\.|[^"\\])*"?|\b\w+://[^\s"]*`),
	}
	for word := range strings.FieldsSeq(vocabulary) {
		f.words[word] = true
	}
	return f
}

func isTokenSeparator(r rune) bool { return strings.ContainsRune(tokenSeparators, r) }
func isPartSeparator(r rune) bool  { return strings.ContainsRune(partSeparators, r) }

// lengthPlaceholder returns the replacement for a redacted text, which shows only its length.
func lengthPlaceholder(text string) string { return fmt.Sprintf("‹%d›", len(text)) }

// allowNames lets the names, and their parts, appear in the bundle.
func (f *filter) allowNames(names ...string) {
	for _, name := range names {
		f.names[name] = true
		for part := range strings.FieldsFuncSeq(name, isPartSeparator) {
			f.names[part] = true
		}
	}
}

// redactValue returns the placeholder for a value. It also remembers long numbers in the value, such as
// a PIN, so that they are redacted elsewhere too.
func (f *filter) redactValue(value string) string {
	for number := range strings.FieldsFuncSeq(value, func(r rune) bool { return r < '0' || r > '9' }) {
		f.withheld[number] = len(number) > maxHarmlessDigits
	}
	return lengthPlaceholder(value)
}

// redactText redacts a sentence. Quotations and URLs come from outside selfware, so they are redacted
// even if their words are in the vocabulary.
func (f *filter) redactText(text string) string {
	if f.names[text] {
		return text
	}
	if !strings.Contains(text, `"`) && !strings.Contains(text, "://") {
		return f.redactTokens(text)
	}
	return replaceMatchesAndRest(f.quotePattern, text, f.redactTokens, func(quoted string) string {
		if inner := strings.Trim(quoted, `"`); !f.names[inner] {
			return lengthPlaceholder(inner)
		}
		return quoted
	})
}

// replaceMatchesAndRest returns text with match applied to each match of pattern, and between applied to
// the text around the matches.
func replaceMatchesAndRest(pattern *regexp.Regexp, text string, between, match func(string) string) string {
	var b strings.Builder
	last := 0
	for _, at := range pattern.FindAllStringIndex(text, -1) {
		b.WriteString(between(text[last:at[0]]))
		b.WriteString(match(text[at[0]:at[1]]))
		last = at[1]
	}
	return b.String() + between(text[last:])
}

func (f *filter) redactTokens(text string) string {
	var b strings.Builder
	b.Grow(len(text))
	for token := range strings.FieldsFuncSeq(text, isTokenSeparator) {
		before, after, _ := strings.Cut(text, token)
		text = after
		if !f.isAllowedToken(token) {
			token = lengthPlaceholder(token)
		}
		b.WriteString(before)
		b.WriteString(token)
	}
	return b.String() + text
}

func (f *filter) isAllowedToken(token string) bool {
	if f.words[token] || f.names[token] {
		return true
	}
	for part := range strings.FieldsFuncSeq(token, isPartSeparator) {
		if !f.names[part] && !f.words[strings.ToLower(part)] && (f.withheld[part] || !f.numberPattern.MatchString(part)) {
			addr, err := netip.ParseAddr(token)
			return err == nil && addr.Zone() == ""
		}
	}
	return true
}

// redactLog redacts a log in text or JSON format. The quotes around a value are only syntax, so the
// value is redacted as a sentence and not as a quotation.
func (f *filter) redactLog(log string) string {
	var b strings.Builder
	for line := range strings.Lines(log) {
		for {
			at := strings.IndexByte(line, '"')
			quoted, err := strconv.QuotedPrefix(line[max(at, 0):])
			if at < 1 || err != nil || !strings.ContainsRune("=:,{", rune(line[at-1])) {
				break
			}
			value, _ := strconv.Unquote(quoted)
			b.WriteString(f.redactText(line[:at]))
			b.WriteString(strconv.Quote(f.redactText(value)))
			line = line[at+len(quoted):]
		}
		b.WriteString(f.redactText(strings.TrimSuffix(line, "\n")))
		b.WriteByte('\n')
	}
	return b.String()
}

// redactedCopy returns a copy of an answer of the API in which every string is redacted.
func redactedCopy[T any](f *filter, answer T) (clean T) {
	var generic any
	data, _ := json.Marshal(answer) // these types are made for JSON
	in := json.NewDecoder(bytes.NewReader(data))
	in.UseNumber()
	_ = in.Decode(&generic)
	data, _ = json.Marshal(f.redactJSONValue("", generic))
	_ = json.Unmarshal(data, &clean) // a value that no longer fits its type is left out
	return clean
}

func (f *filter) redactJSONValue(key string, value any) any {
	switch v := value.(type) {
	case map[string]any:
		for key := range v {
			v[key] = f.redactJSONValue(key, v[key])
		}
	case []any:
		for i := range v {
			v[i] = f.redactJSONValue(key, v[i])
		}
	case string:
		if key == "output" || key == "args" { // the output or arguments of a program
			return lengthPlaceholder(v)
		}
		return f.redactText(v)
	}
	return value
}
