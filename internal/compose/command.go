package compose

import (
	"errors"
	"strings"
)

// Command is an entrypoint, a command, or the command of a hook.
type Command struct {
	Words []string
	// IgnoredFrom is the first of the characters ; & | < > that is not in quotes, or empty. No shell reads the
	// command, and Compose drops everything from there on.
	IgnoredFrom string
	// Err says why Compose refuses the command.
	Err error
}

var errParenthesis = errors.New("a parenthesis must be in quotes")

// DecodeCommand reads a list of words, or splits a text into words.
func DecodeCommand(v *Value) Command {
	switch {
	case v.IsMap:
		return Command{Err: errors.New("it must be a string or a list")}
	case v.IsList:
		return Command{Words: v.itemTexts()}
	}
	return splitCommand(v.Text)
}

// splitCommand splits a text as Compose does. Unlike in a shell, a backslash between double quotes is
// always removed. `…` and $(…) stay in one word, and are not run. So does the text between two closing
// parentheses.
func splitCommand(text string) (c Command) {
	var word []byte
	var closer byte // the character that ends the open quote, or 0
	inWord := false
	for i := 0; i < len(text) && c.IgnoredFrom == ""; i++ {
		switch char := text[i]; {
		case char == '\\' && closer != '\'':
			i++
			if i == len(text) {
				return Command{Err: errors.New("it ends with a backslash")}
			}
			word, inWord = append(word, text[i]), true
		case closer == ')' && char == '(':
			return Command{Err: errParenthesis}
		case closer != 0:
			if char != closer || closer == '`' || closer == ')' {
				word = append(word, char)
			}
			if char == closer {
				closer = 0
			}
		case strings.IndexByte(" \t\r\n", char) >= 0:
			if inWord {
				c.Words = append(c.Words, string(word))
			}
			word, inWord = word[:0], false
		case char == '"' || char == '\'':
			closer, inWord = char, true
		case char == '`':
			word, closer, inWord = append(word, char), char, true
		case char == ')', char == '(' && len(word) > 0 && word[len(word)-1] == '$':
			word, closer, inWord = append(word, char), ')', true
		case char == '(':
			return Command{Err: errParenthesis}
		case strings.IndexByte(";&|<>", char) >= 0:
			c.IgnoredFrom = string(char)
			isDescriptor := char == '>' && len(word) > 0 && word[0] >= '0' && word[0] <= '9' // as in 2>&1
			inWord = inWord && !isDescriptor
		default:
			word, inWord = append(word, char), true
		}
	}
	if closer == ')' {
		return Command{Err: errParenthesis}
	}
	if closer != 0 {
		return Command{Err: errors.New("a quote is never closed")}
	}
	if inWord {
		c.Words = append(c.Words, string(word))
	}
	return c
}
