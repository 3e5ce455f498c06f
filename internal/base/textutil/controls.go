package textutil

import (
	"strconv"
	"strings"
	"unicode"
)

// EscapeControls replaces control characters by their codes, so that a terminal shows them as text.
func EscapeControls(text string) string {
	if !strings.ContainsFunc(text, unicode.IsControl) {
		return text
	}
	var b strings.Builder
	for _, r := range text {
		if unicode.IsControl(r) {
			b.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}
