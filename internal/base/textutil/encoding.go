package textutil

import (
	"bytes"
	"strings"
	"unicode"
)

// HasByteOrderMark reports whether b begins with the byte order mark of UTF-8 or UTF-16.
func HasByteOrderMark(b []byte) bool {
	return bytes.HasPrefix(b, []byte("\ufeff")) || bytes.HasPrefix(b, []byte("\xff\xfe")) || bytes.HasPrefix(b, []byte("\xfe\xff"))
}

// IsUTF16 recognizes UTF-16 by its byte order mark, or by two leading ASCII characters.
func IsUTF16(b []byte) bool {
	if bytes.HasPrefix(b, []byte("\xff\xfe")) || bytes.HasPrefix(b, []byte("\xfe\xff")) {
		return true
	}
	if len(b) < 4 {
		return false
	}
	bigEndian := b[0]|b[2] == 0 && min(b[1], b[3]) > 0
	littleEndian := b[1]|b[3] == 0 && min(b[0], b[2]) > 0
	return bigEndian || littleEndian
}

// IsAlphanumeric reports whether r is an ASCII letter or digit.
func IsAlphanumeric(r rune) bool {
	isLetter := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z'
	return isLetter || r >= '0' && r <= '9'
}

// BlankUnprintable replaces unprintable characters with spaces, so that the text stays in its line and cannot control a
// terminal.
func BlankUnprintable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, text)
}
