package colors

import (
	"strings"

	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/internal/base/textutil"
)

// code matches a sequence that sets a color or a style, without its escape character.
const code = `\[[0-9;:]*m`

// colorPattern returns the pattern of a color for one spelling of the escape character. It includes the sequences that tools
// write as part of a color: `tput sgr0` also selects the default character set, and `grep --color` erases the rest of the line.
func colorPattern(escape string) string {
	return `(?:` + escape + `\(B)?` + escape + code + `(?:` + escape + `(?:\[K|\(B))?`
}

var (
	rawColor = lazyregexp.New(colorPattern(`\x1b`))
	// quotedColor matches a color in a quoted string. It also matches an escaped backslash, which must not begin a color.
	quotedColor = lazyregexp.New(`(\\\\)|` + colorPattern(`\\x1b`))
	// blankedColor and blankedReset match sequences whose escape character has become a space.
	blankedColor = lazyregexp.New(`(^| )(\(B )?` + code)
	blankedReset = lazyregexp.New(` \[(0*|39)m`)
	// blankedErase matches a color of grep. Plain text can begin with "[K" too, so it applies only beside grep's reset.
	blankedErase = lazyregexp.New(`(` + code + `) \[K`)
)

// Remove returns a program's output without its colors.
func Remove(output string) string { return rawColor().ReplaceAllString(output, "") }

// RemoveBlanked is like Remove for text in which a node has replaced the control characters with spaces, such as the status
// line of a program. Plain text can contain "[5m" too, so the text is changed only if it also resets its color.
func RemoveBlanked(text string) string {
	if !blankedReset().MatchString(text) {
		return text
	}
	if strings.Contains(text, " [m [K") {
		text = blankedErase().ReplaceAllString(text, "$1")
	}
	return strings.TrimSpace(blankedColor().ReplaceAllString(text, ""))
}

// RemoveFromReason removes the colors from the output that a reason quotes. The quote may have been cut short. The output of
// a hook is quoted with spaces for its control characters.
func RemoveFromReason(reason string) string {
	const opening = textutil.OutputQuote + `"`
	before, quote, found := strings.Cut(reason, opening)
	if !found {
		return reason
	}
	return before + opening + RemoveBlanked(quotedColor().ReplaceAllString(quote, "$1"))
}
