package top

import (
	"strconv"
	"strings"
	"unicode"
)

// style is the parameter of an SGR sequence.
type style string

const (
	plain    style = ""
	bold     style = "1"
	dim      style = "2"
	reversed style = "7"
	red      style = "31"
	green    style = "32"
	yellow   style = "33"
)

type span struct {
	text  string
	style style
}

type line []span

// escapeInvisible escapes control characters, and characters that hide or reorder text.
func escapeInvisible(text string) string {
	var b strings.Builder
	b.Grow(len(text))
	for _, r := range text {
		switch {
		case r == '\t':
			b.WriteString("    ")
		case unicode.IsGraphic(r):
			b.WriteRune(r)
		default:
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		}
	}
	return b.String()
}

// runeWidth estimates how many columns a character takes. Terminals disagree on this. Since line
// wrapping is off, a wrong estimate affects no other line.
func runeWidth(r rune) int {
	switch {
	case r < 0x300:
		return 1
	case unicode.In(r, unicode.Mn, unicode.Me):
		return 0
	case r >= 0x2e80 && r <= 0xa4cf, r >= 0xac00 && r <= 0xd7a3, r >= 0xf900 && r <= 0xfaff, r >= 0xff01 && r <= 0xff60, r >= 0x1f300:
		return 2 // CJK, Hangul, full-width forms, emoji
	}
	return 1
}

func textWidth(text string) (n int) {
	for _, r := range text {
		n += runeWidth(r)
	}
	return n
}

// prefixThatFits returns the longest prefix of text that fits into room columns.
func prefixThatFits(text string, room int) string {
	for i, r := range text {
		room -= runeWidth(r)
		if room < 0 {
			return text[:i]
		}
	}
	return text
}

// truncateLeft shortens text to room columns. It keeps the end, which is where paths differ.
func truncateLeft(text string, room int) string {
	if over := textWidth(text) - room; over > 0 {
		return "…" + text[len(prefixThatFits(text, over+1)):]
	}
	return text
}

// escapeAndTruncate escapes the control characters in a line and cuts it to room columns.
func (l line) escapeAndTruncate(room int) line {
	out, total := make(line, len(l)), 0
	for i, s := range l {
		out[i] = span{escapeInvisible(s.text), s.style}
		total += textWidth(out[i].text)
	}
	for i := 0; total > room; i++ {
		n := textWidth(out[i].text)
		if n >= room {
			out[i].text = prefixThatFits(out[i].text, room-1) + "…"
			return out[:i+1]
		}
		total, room = total-n, room-n
	}
	return out
}

// render returns the line as it is sent to the terminal.
func (l line) render(room int, color bool) string {
	var b strings.Builder
	for _, s := range l.escapeAndTruncate(room) {
		if color && s.style != plain && s.text != "" {
			s.text = "\x1b[" + string(s.style) + "m" + s.text + "\x1b[m"
		}
		b.WriteString(s.text)
	}
	return strings.TrimRight(b.String(), " ")
}

// wrapWithLabel breaks text into lines at spaces. The first line begins with label, and the other lines
// are indented by the label's width.
func wrapWithLabel(label, text span, room int) (lines []line) {
	room = max(2, room-textWidth(label.text))
	for rest := escapeInvisible(text.text); ; label.text = strings.Repeat(" ", textWidth(label.text)) {
		part := prefixThatFits(rest, room)
		if i := strings.LastIndexByte(part, ' '); part != rest && i > room/2 {
			part = part[:i+1]
		}
		lines = append(lines, line{label, {part, text.style}})
		rest = rest[len(part):]
		if rest == "" {
			return lines
		}
	}
}

// clampedSlice returns up to n items, beginning at the index from. Both are clamped to the bounds of
// all.
func clampedSlice[T any](all []T, from, n int) []T {
	all = all[max(0, min(from, len(all))):]
	n = max(0, min(n, len(all)))
	return all[:n:n]
}

// padOrCutLines returns exactly n lines.
func padOrCutLines(lines []line, n int) []line {
	return append(clampedSlice(lines, 0, n), make([]line, max(0, n-len(lines)))...)
}

// withCursorColumn puts ">" before a selected line and a space before any other, so that the selection
// is visible without colors too.
func withCursorColumn(l line, selected bool) line {
	out := append(line{{" ", plain}}, l...)
	if selected {
		out[0].text = ">"
		for i := range out {
			out[i].style = reversed
		}
	}
	return out
}

// matchesFilter reports whether each word of filter occurs in one of the texts, ignoring case.
func matchesFilter(filter string, texts ...string) bool {
	for word := range strings.FieldsSeq(strings.ToLower(filter)) {
		if !strings.Contains(strings.ToLower(strings.Join(texts, " ")), word) {
			return false
		}
	}
	return true
}
