package show

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// MaxColorLength is the length of the longest sequence that CleanOutput accepts as a color.
const MaxColorLength = len("\x1b[m") + 64

// CleanOutput is like Clean, but leaves the control characters that cannot harm a terminal: line ends, tabs and
// colors. Without keepColors it removes the colors. It replaces bytes that are not UTF-8.
func CleanOutput(text string, keepColors bool) string {
	if !utf8.ValidString(text) {
		text = strings.ToValidUTF8(text, "\ufffd")
	}
	at := strings.IndexFunc(text, unicode.IsControl)
	if at < 0 {
		return text
	}
	var b strings.Builder
	b.Grow(len(text))
	for ; at >= 0; at = strings.IndexFunc(text, unicode.IsControl) {
		b.WriteString(text[:at])
		text = text[at:]
		length := leadingColorLength(text)
		switch {
		case length > 0 && keepColors:
			b.WriteString(text[:length])
		case length > 0:
		case text[0] == '\t', text[0] == '\n', strings.HasPrefix(text, "\r\n"):
			length = 1
			b.WriteByte(text[0])
		default:
			_, length = utf8.DecodeRuneInString(text)
			b.WriteString(Clean(text[:length]))
		}
		text = text[length:]
	}
	b.WriteString(text)
	return b.String()
}

// leadingColorLength returns the length of the color sequence with which text begins, or 0 if there is none.
func leadingColorLength(text string) int {
	rest, hasStart := strings.CutPrefix(text[:min(len(text), MaxColorLength)], "\x1b[")
	parameters := strings.IndexFunc(rest, func(r rune) bool { return r != ';' && (r < '0' || r > '9') })
	if !hasStart || parameters < 0 || rest[parameters] != 'm' {
		return 0
	}
	return len("\x1b[m") + parameters
}
