package importer

import (
	"strconv"
	"strings"
)

const openQuote = "a quote is never closed"

// unescaper reads the escape sequence at the start of s. open is the enclosing quote character, or 0
// outside quotes.
type unescaper func(s string, open byte) (text, rest string)

// quotedWord is a word of a line.
type quotedWord struct {
	text string // without quotes, and with escape sequences resolved
	raw  string // as it is written
}

// scanQuotedWords splits a line at white space that is not in quotes. closed is false if the last word has
// a quote that is not closed.
func scanQuotedWords(line string, unescape unescaper) (words []quotedWord, closed bool) {
	var open byte
	for line = strings.TrimLeft(line, " \t\n"); line != ""; line = strings.TrimLeft(line, " \t\n") {
		var word strings.Builder
		start := line
		for line != "" && (open != 0 || !strings.Contains(" \t\n", line[:1])) {
			c, text, rest := line[0], line[:1], line[1:]
			switch {
			case c == '\\' && rest != "":
				text, rest = unescape(line, open)
			case c == open:
				text, open = "", 0
			case open == 0 && (c == '"' || c == '\''):
				text, open = "", c
			}
			word.WriteString(text)
			line = rest
		}
		words = append(words, quotedWord{text: word.String(), raw: start[:len(start)-len(line)]})
	}
	return words, open == 0
}

// splitQuotedWords is like scanQuotedWords, but returns only the text of each word.
func splitQuotedWords(line string, unescape unescaper) (texts []string, closed bool) {
	words, closed := scanQuotedWords(line, unescape)
	for _, w := range words {
		texts = append(texts, w.text)
	}
	return texts, closed
}

// splitShellWords splits a line as a shell does, and expands nothing.
func splitShellWords(line string) ([]string, bool) {
	return splitQuotedWords(line, func(s string, open byte) (string, string) {
		if open == '\'' || open == '"' && s[1] != '"' && s[1] != '\\' {
			return s[:1], s[1:]
		}
		return s[1:2], s[2:]
	})
}

// splitUnitWords splits a line as systemd does, where C escapes work in both kinds of quotes.
func splitUnitWords(line string) ([]string, bool) { return splitQuotedWords(line, unescapeUnit) }

// unescapeUnit is the unescaper for the settings of a unit. An unknown sequence stays as it is.
func unescapeUnit(s string, _ byte) (text, rest string) {
	if s[1] == 's' {
		return " ", s[2:]
	}
	r, multibyte, rest, err := strconv.UnquoteChar(s, s[1])
	switch {
	case err != nil || r == 0:
		return s[:2], s[2:]
	case multibyte:
		return string(r), rest
	}
	return string([]byte{byte(r)}), rest
}

// hasUnknownEscape reports whether a word of a unit has a backslash that begins no escape sequence.
func hasUnknownEscape(raw string) bool {
	for i := strings.IndexByte(raw, '\\'); i >= 0; i = strings.IndexByte(raw, '\\') {
		if i == len(raw)-1 {
			return true
		}
		text, rest := unescapeUnit(raw[i:], 0)
		if text == raw[i:i+2] {
			return true
		}
		raw = rest
	}
	return false
}

// splitUnitVariable splits the value of $NAME as systemd does. Quotes group words, and a backslash stands
// for the character after it.
func splitUnitVariable(value string) []string {
	words, _ := splitQuotedWords(value, func(s string, _ byte) (string, string) { return s[1:2], s[2:] })
	return words
}

// commandWords returns the words of a command that is given as a list, or as text to be split. If the
// command is invalid, c is left out.
func (c *child) commandWords(s *setting) []string {
	if s == nil || s.IsList {
		return s.itemTexts()
	}
	words, ok := splitShellWords(s.Text)
	if s.IsMap {
		c.excludeFromTree(s, "it must be a string or a list")
	} else if !ok {
		c.excludeFromTree(s, openQuote)
	}
	return words
}

// shellCommand returns the command line that runs a script.
func shellCommand(script string) []string { return []string{"/bin/sh", "-c", script} }
