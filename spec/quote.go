package spec

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// plainScalar matches strings that YAML reads unchanged without quotes, also in flow style. It excludes
// colons and everything that could be a number.
var plainScalar = regexp.MustCompile(`^(--?)?[A-Za-z/.][A-Za-z0-9/._@%+=-]*$`)

// yamlWords are the words that some YAML readers, in upper or lower case, read as a boolean or null.
var yamlWords = map[string]bool{"true": true, "false": true, "null": true, "yes": true, "no": true, "on": true, "off": true, "y": true, "n": true}

// quoteYAML returns s as a YAML string on one line, in quotes if necessary.
func quoteYAML(s string) string {
	_, notNumber := strconv.ParseFloat(s, 64)
	if plainScalar.MatchString(s) && !yamlWords[strings.ToLower(s)] && notNumber != nil && !strings.HasPrefix(strings.TrimLeft(s, "-"), ".") || isPlainRelativePath(s) {
		return s
	}
	var b strings.Builder
	b.WriteByte('"')
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			b.WriteByte('\\')
			b.WriteRune(r)
		case r == '\n':
			b.WriteString(`\n`)
		case r == '\t':
			b.WriteString(`\t`)
		case r == ' ' || unicode.IsPrint(r):
			b.WriteRune(r)
		case r > 0xffff:
			fmt.Fprintf(&b, `\U%08x`, r)
		default:
			fmt.Fprintf(&b, `\u%04x`, r)
		}
	}
	b.WriteByte('"')
	return b.String()
}

// isPlainRelativePath reports whether s is a path such as ./api or ../api that needs no quotes.
func isPlainRelativePath(s string) bool {
	return (strings.HasPrefix(s, "./") || strings.HasPrefix(s, "../")) && plainScalar.MatchString(s)
}
