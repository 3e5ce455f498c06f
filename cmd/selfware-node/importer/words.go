package importer

import (
	"strconv"
	"strings"
)

const openQuote = "a quote is never closed"

// unescaper reads the escape at the start of s, inside the quote open, or outside of any if that is 0.
type unescaper func(s string, open byte) (text, rest string)

// split splits a line at white space that is not in quotes. It fails if a quote stays open.
func split(line string, unescape unescaper) (words []string, ok bool) {
	var word strings.Builder
	var open byte
	begun := false
	for line != "" {
		c, text, rest := line[0], line[:1], line[1:]
		switch {
		case open == 0 && strings.Contains(" \t\n", text):
			if begun {
				words = append(words, word.String())
			}
			word.Reset()
			begun, line = false, rest
			continue
		case c == '\\' && rest != "":
			text, rest = unescape(line, open)
		case c == open:
			text, open = "", 0
		case open == 0 && (c == '"' || c == '\''):
			text, open = "", c
		}
		word.WriteString(text)
		begun, line = true, rest
	}
	if begun {
		words = append(words, word.String())
	}
	return words, open == 0
}

// shellWords splits as a shell does, and expands nothing.
func shellWords(line string) ([]string, bool) {
	return split(line, func(s string, open byte) (string, string) {
		if open == '\'' || open == '"' && s[1] != '"' && s[1] != '\\' {
			return s[:1], s[1:]
		}
		return s[1:2], s[2:]
	})
}

// unitWords splits as systemd does: the escapes of C count in both kinds of quotes.
func unitWords(line string) ([]string, bool) {
	return split(line, func(s string, _ byte) (string, string) {
		if s[1] == 's' {
			return " ", s[2:]
		}
		r, multibyte, rest, err := strconv.UnquoteChar(s, s[1])
		switch {
		case err != nil:
			return s[:2], s[2:]
		case multibyte:
			return string(r), rest
		}
		return string([]byte{byte(r)}), rest
	})
}

// words returns a command that is a list, or a text to be split. Without it c cannot run.
func (c *child) words(s *setting) []string {
	if s == nil || s.IsList {
		return s.texts()
	}
	words, ok := shellWords(s.Text)
	if s.IsMap {
		c.leaveOut(s, "it must be a text or a list")
	} else if !ok {
		c.leaveOut(s, openQuote)
	}
	return words
}

// shellQuote makes one word for a shell of any text.
func shellQuote(s string) string {
	if matches(`^[\w@%+=:,./-]+$`, s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// inShell is the command that runs a script.
func inShell(script string) []string { return []string{"/bin/sh", "-c", script} }
