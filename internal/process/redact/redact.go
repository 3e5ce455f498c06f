package redact

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// minLength is the length of the shortest value that is replaced wherever it appears. Shorter values, such as 1 or true,
// appear in ordinary messages by chance, so they are replaced only between quotes.
const minLength = 6

const (
	wordSeparators = " \t\r\n\"'`;"
	partSeparators = wordSeparators + "=:@/?&,()"
)

// Values returns text with $(NAME) in place of each value of env, whose entries are NAME=value.
func Values(text string, env []string) string {
	references := make(map[string]string)
	add := func(found, reference string) {
		if references[found] == "" && strings.Contains(text, found) {
			references[found] = reference
		}
	}
	for _, entry := range env {
		name, value, _ := strings.Cut(entry, "=")
		reference, quoted := "$("+name+")", strconv.Quote(value)
		if len(value) >= minLength {
			add(value, reference)
			add(quoted[1:len(quoted)-1], reference)
		} else if value != "" {
			add(quoted, `"`+reference+`"`)
			add("`"+value+"`", "`"+reference+"`")
		}
	}
	var pairs []string
	longestFirst := func(a, b string) int { return cmp.Compare(len(b), len(a)) }
	for _, found := range slices.SortedFunc(maps.Keys(references), longestFirst) {
		pairs = append(pairs, found, references[found])
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// ValuesAndParts is like Values, but also replaces the words of each value, such as the password in a URL or in a script.
func ValuesAndParts(text string, env []string) string {
	if text == "" || len(env) == 0 {
		return text
	}
	all := slices.Clone(env)
	for _, entry := range env {
		name, value, _ := strings.Cut(entry, "=")
		for _, separators := range []string{wordSeparators, partSeparators} {
			for part := range strings.FieldsFuncSeq(value, func(r rune) bool { return strings.ContainsRune(separators, r) }) {
				if len(part) >= minLength {
					all = append(all, name+"="+part)
				}
			}
		}
	}
	return Values(text, all)
}

// Tail is ValuesAndParts for the end of some output, which may begin in the middle of a value.
func Tail(text string, env []string) string {
	for _, entry := range env {
		_, value, _ := strings.Cut(entry, "=")
		for n := min(len(value)-1, len(text)); n >= minLength; n-- {
			if strings.HasSuffix(value, text[:n]) {
				return ValuesAndParts(value+text[n:], env)
			}
		}
	}
	return ValuesAndParts(text, env)
}
