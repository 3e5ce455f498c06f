package compose

import (
	"errors"
	"fmt"
	"strings"

	"github.com/mattn/go-shellwords"

	"github.com/selfware/selfware/internal/base/textutil"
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

// maxCommandText is the size of the longest argument that Linux accepts. The time to split a word grows with the square of
// its length.
const maxCommandText = 128 << 10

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

// splitCommand splits a text with the library that Compose uses. It runs and expands nothing.
func splitCommand(text string) Command {
	if len(text) > maxCommandText {
		return Command{Err: fmt.Errorf("it is longer than %s; put the script into a file", textutil.Bytes(maxCommandText))}
	}
	var parser shellwords.Parser
	words, err := parser.Parse(text)
	if err != nil {
		return Command{Err: errors.New("a quote is never closed, a parenthesis is not in quotes, or it ends with a backslash")}
	}
	c := Command{Words: words}
	if parser.Position >= 0 {
		rest := string([]rune(text)[parser.Position:]) // it begins with the 2 of 2>&1
		c.IgnoredFrom = string(rest[strings.IndexAny(rest, ";&|<>")])
	}
	return c
}
