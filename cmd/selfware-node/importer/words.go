package importer

import (
	"strconv"
	"strings"
)

const openQuote = "a quote is never closed"

// unescaper reads the escape sequence at the start of s. open is the enclosing quote character, or 0
// outside quotes.
type unescaper func(s string, open byte) (text, rest string)

// splitQuotedWords splits a line at white space that is not in quotes. It fails if a quote is not
// closed.
func splitQuotedWords(line string, unescape unescaper) (words []string, ok bool) {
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
func splitUnitWords(line string) ([]string, bool) {
	return splitQuotedWords(line, func(s string, _ byte) (string, string) {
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

// shellQuote returns any text as one word for a shell.
func shellQuote(s string) string {
	if matchesRegexp(`^[\w@%+=:,./-]+$`, s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// shellCommand returns the command line that runs a script.
func shellCommand(script string) []string { return []string{"/bin/sh", "-c", script} }
