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

// filter lets through the vocabulary, figures, and the names in a cluster. Once it knows these, many goroutines
// may use it.
type filter struct {
	words    map[string]bool
	names    map[string]bool // whole, and their parts
	withheld map[string]bool // numbers that a tree file has in arguments and variables
	figure   *regexp.Regexp
	quote    *regexp.Regexp
}

// Text is split at gaps into tokens. A token passes if all its parts do.
const (
	gaps   = " \t\n=,;()[]{}`'\""
	joints = "/.:-_+×%#<>*"
	// Numbers with more digits are no ports, sizes or exit codes.
	shortNumber = 5
)

func newFilter() *filter {
	f := &filter{
		words: make(map[string]bool), names: make(map[string]bool), withheld: make(map[string]bool),
		figure: regexp.MustCompile(`^(\d{1,12}(ns|µs|ms|s|m|h|d|[KMGT]i?B|[TZ])?|(\d{1,5}[hmT]){1,2}\d{1,2}s?)$`),
		quote:  regexp.MustCompile(`"(\\.|[^"\\])*"?|\b\w+://[^\s"]*`),
	}
	for word := range strings.FieldsSeq(vocabulary) {
		f.words[word] = true
	}
	return f
}

func isGap(r rune) bool   { return strings.ContainsRune(gaps, r) }
func isJoint(r rune) bool { return strings.ContainsRune(joints, r) }

// lengthOf stands for a text that is left out.
func lengthOf(text string) string { return fmt.Sprintf("‹%d›", len(text)) }

// allow adds names.
func (f *filter) allow(names ...string) {
	for _, name := range names {
		f.names[name] = true
		for part := range strings.FieldsFuncSeq(name, isJoint) {
			f.names[part] = true
		}
	}
}

// withhold returns the length of a value, and keeps a PIN in it from passing elsewhere as a figure.
func (f *filter) withhold(value string) string {
	for number := range strings.FieldsFuncSeq(value, func(r rune) bool { return r < '0' || r > '9' }) {
		f.withheld[number] = len(number) > shortNumber
	}
	return lengthOf(value)
}

// text filters a sentence. Quotations and URLs in it are somebody else's words, even if they are ours too.
func (f *filter) text(text string) string {
	if f.names[text] {
		return text
	}
	if !strings.Contains(text, `"`) && !strings.Contains(text, "://") {
		return f.tokens(text)
	}
	return around(f.quote, text, f.tokens, func(quoted string) string {
		if inner := strings.Trim(quoted, `"`); !f.names[inner] {
			return lengthOf(inner)
		}
		return quoted
	})
}

// around changes the matches of a pattern in one way, and what is between them in another.
func around(pattern *regexp.Regexp, text string, between, match func(string) string) string {
	var b strings.Builder
	last := 0
	for _, at := range pattern.FindAllStringIndex(text, -1) {
		b.WriteString(between(text[last:at[0]]))
		b.WriteString(match(text[at[0]:at[1]]))
		last = at[1]
	}
	return b.String() + between(text[last:])
}

func (f *filter) tokens(text string) string {
	var b strings.Builder
	b.Grow(len(text))
	for token := range strings.FieldsFuncSeq(text, isGap) {
		before, after, _ := strings.Cut(text, token)
		if text = after; !f.passes(token) {
			token = lengthOf(token)
		}
		b.WriteString(before)
		b.WriteString(token)
	}
	return b.String() + text
}

func (f *filter) passes(token string) bool {
	if f.words[token] || f.names[token] {
		return true
	}
	for part := range strings.FieldsFuncSeq(token, isJoint) {
		if !f.names[part] && !f.words[strings.ToLower(part)] && (f.withheld[part] || !f.figure.MatchString(part)) {
			addr, err := netip.ParseAddr(token)
			return err == nil && addr.Zone() == ""
		}
	}
	return true
}

// log filters a log as text or JSON. Its outer quotes are syntax: what is in them is a sentence.
func (f *filter) log(log string) string {
	var b strings.Builder
	for line := range strings.Lines(log) {
		for {
			at := strings.IndexByte(line, '"')
			quoted, err := strconv.QuotedPrefix(line[max(at, 0):])
			if at < 1 || err != nil || !strings.ContainsRune("=:,{", rune(line[at-1])) {
				break
			}
			value, _ := strconv.Unquote(quoted)
			b.WriteString(f.text(line[:at]))
			b.WriteString(strconv.Quote(f.text(value)))
			line = line[at+len(quoted):]
		}
		b.WriteString(f.text(strings.TrimSuffix(line, "\n")))
		b.WriteByte('\n')
	}
	return b.String()
}

// filtered returns a copy of an answer of the API, with each text in it filtered.
func filtered[T any](f *filter, answer T) (clean T) {
	var generic any
	data, _ := json.Marshal(answer) // these types are made for JSON
	in := json.NewDecoder(bytes.NewReader(data))
	in.UseNumber()
	_ = in.Decode(&generic)
	data, _ = json.Marshal(f.walk("", generic))
	_ = json.Unmarshal(data, &clean) // what does not fit its type any more stays out
	return clean
}

func (f *filter) walk(key string, value any) any {
	switch v := value.(type) {
	case map[string]any:
		for key := range v {
			v[key] = f.walk(key, v[key])
		}
	case []any:
		for i := range v {
			v[i] = f.walk(key, v[i])
		}
	case string:
		if key == "output" || key == "args" { // of a program
			return lengthOf(v)
		}
		return f.text(v)
	}
	return value
}
