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
	yellow   style = "33"
)

type span struct {
	text  string
	style style
}

type line []span

// visible escapes control characters, and those that hide or reorder text.
func visible(text string) string {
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

// cells estimates the width of a character. Terminals disagree on it; since they are told not to wrap,
// an error spoils no other line.
func cells(r rune) int {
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

func width(text string) (n int) {
	for _, r := range text {
		n += cells(r)
	}
	return n
}

// prefix returns as much of a text as fits.
func prefix(text string, room int) string {
	for i, r := range text {
		if room -= cells(r); room < 0 {
			return text[:i]
		}
	}
	return text
}

// suffix keeps the end of a text, which tells paths apart.
func suffix(text string, room int) string {
	if over := width(text) - room; over > 0 {
		return "…" + text[len(prefix(text, over+1)):]
	}
	return text
}

// fit makes a line harmless, and cuts it to a width.
func (l line) fit(room int) line {
	out, total := make(line, len(l)), 0
	for i, s := range l {
		out[i] = span{visible(s.text), s.style}
		total += width(out[i].text)
	}
	for i := 0; total > room; i++ {
		n := width(out[i].text)
		if n >= room {
			out[i].text = prefix(out[i].text, room-1) + "…"
			return out[:i+1]
		}
		total, room = total-n, room-n
	}
	return out
}

// render returns what is sent to the terminal.
func (l line) render(room int, color bool) string {
	var b strings.Builder
	for _, s := range l.fit(room) {
		if color && s.style != plain && s.text != "" {
			s.text = "\x1b[" + string(s.style) + "m" + s.text + "\x1b[m"
		}
		b.WriteString(s.text)
	}
	return strings.TrimRight(b.String(), " ")
}

// wrap breaks a text at spaces. It hangs behind its label.
func wrap(label, text span, room int) (lines []line) {
	room = max(2, room-width(label.text))
	for rest := visible(text.text); ; label.text = strings.Repeat(" ", width(label.text)) {
		part := prefix(rest, room)
		if i := strings.LastIndexByte(part, ' '); part != rest && i > room/2 {
			part = part[:i+1]
		}
		lines = append(lines, line{label, {part, text.style}})
		if rest = rest[len(part):]; rest == "" {
			return lines
		}
	}
}

// window returns at most n items from a place on.
func window[T any](all []T, from, n int) []T {
	all = all[max(0, min(from, len(all))):]
	n = max(0, min(n, len(all)))
	return all[:n:n]
}

// filled returns exactly n lines.
func filled(lines []line, n int) []line {
	return append(window(lines, 0, n), make([]line, max(0, n-len(lines)))...)
}

// marked puts the cursor before a line, or the room for it. It shows without colors, too.
func marked(l line, selected bool) line {
	out := append(line{{" ", plain}}, l...)
	if selected {
		out[0].text = ">"
		for i := range out {
			out[i].style = reversed
		}
	}
	return out
}

// matches tells whether each word of a filter is part of some text, in any case.
func matches(filter string, texts ...string) bool {
	for word := range strings.FieldsSeq(strings.ToLower(filter)) {
		if !strings.Contains(strings.ToLower(strings.Join(texts, " ")), word) {
			return false
		}
	}
	return true
}
