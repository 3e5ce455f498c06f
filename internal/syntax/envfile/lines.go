package envfile

import (
	"errors"
	"strings"

	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/internal/base/textutil/textfile"
)

// This file decides where the lines of an env file end, for both formats.

const byteOrderMark = "\ufeff"

var (
	// quotedAssignment matches a line whose whole value is in quotes.
	quotedAssignment = lazyregexp.New(`^[^\r#=]*=[ \t]*("([^"\\]|\\.)*"|'[^']*')\s*$`)
	// ordinaryAssignment matches the start of a line that sets a variable with an ordinary name.
	ordinaryAssignment = lazyregexp.New(`^\s*(export\s+)?[\pL_][\pL\pN_.-]*\s*=`)
)

// decodeEnvFile returns the text of a file without byte order marks, and with Unix line endings. A carriage
// return stays only inside a quoted value on one line.
func decodeEnvFile(data []byte) (string, error) {
	decoded, err := textfile.Decode(data)
	if err != nil {
		return "", err
	}
	var text strings.Builder
	for line := range strings.Lines(strings.ReplaceAll(decoded, "\r\n", "\n")) {
		line = strings.TrimPrefix(line, byteOrderMark) // files that were concatenated have several
		if strings.Contains(line, "\r") && !quotedAssignment().MatchString(line) {
			line = strings.ReplaceAll(line, "\r", "\n")
		}
		text.WriteString(line)
	}
	return text.String(), nil
}

// endsInBackslash reports whether the last character of a line is a backslash that is not itself escaped.
func endsInBackslash(line string) bool {
	return (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1
}

// continuesOnNextLine reports whether the value without quotes in line is meant to continue in rest. A
// backslash at the end can also be part of a value, as in DIR=C:\. It is taken as that if no space comes
// before it, and the next line is empty, a comment, or an ordinary variable that is not indented further.
func continuesOnNextLine(line, value, rest string) bool {
	if !endsInBackslash(value) {
		return false
	}
	next, _, _ := strings.Cut(rest, "\n")
	switch {
	case strings.HasSuffix(value, ` \`), strings.HasSuffix(value, "\t\\"):
		return true
	case isBlankOrComment(next), strings.HasPrefix(next, ";"):
		return false
	}
	return !ordinaryAssignment().MatchString(next) || indentOf(next) > indentOf(line)
}

func indentOf(line string) int { return len(line) - len(strings.TrimLeft(line, " \t")) }

// joinContinuedLines joins value with the lines of rest that continue it. Like systemd, it removes each
// backslash with its line break, and keeps the indentation.
func joinContinuedLines(value, rest string) (joined, after string, err error) {
	var b strings.Builder
	for endsInBackslash(value) {
		b.WriteString(value[:len(value)-1])
		value, rest, _ = strings.Cut(rest, "\n")
		value = strings.TrimRight(value, " \t")
		if strings.HasPrefix(strings.TrimSpace(value), "#") {
			return "", "", errors.New("a backslash continues the value into a comment; remove one of them, or put the value in quotes")
		}
	}
	return strings.TrimRight(b.String()+value, " \t"), rest, nil
}
