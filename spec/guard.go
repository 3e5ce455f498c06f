package spec

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/selfware/selfware/internal/base/textutil/textfile"
	"github.com/selfware/selfware/tree"
)

const (
	// MaxFile is the maximum size of a file, in bytes.
	MaxFile = 4 << 20
	// maxValues limits the number of list items and map entries in a file, counting each use of an alias.
	maxValues = 1_000_000
	// maxWrittenValues limits the values that are written in a file, for each of which the YAML library may need a
	// kilobyte. A file of the maximum size stays below it if a value takes seven bytes on average.
	maxWrittenValues = 600_000
	// maxNesting limits the recursion of the YAML parser. Each level of the tree needs two levels of
	// nesting, a list and a map. The rest is for the values in a child.
	maxNesting = 4 * tree.MaxDepth
)

// normalizeText checks the size and the characters of a file, because the YAML library reports no position for a wrong
// character. It returns the text in UTF-8, without a byte order mark and with \n as the only line break.
func normalizeText(data []byte) (string, *Error) {
	if len(data) > MaxFile {
		return "", &Error{Line: 1, Column: 1, Msg: fmt.Sprintf(
			"the file has %d bytes; a tree file has at most %d (4 MiB)", len(data), MaxFile)}
	}
	text, err := textfile.Decode(data)
	if err != nil {
		return "", errorAtOffset(string(data), max(0, bytes.IndexByte(data, 0)), err.Error(), "")
	}
	text = strings.ReplaceAll(text, "\r\n", "\n")
	text = strings.ReplaceAll(text, "\r", "\n")
	for i, r := range text {
		switch {
		case r == utf8.RuneError && !strings.HasPrefix(text[i:], "\uFFFD"):
			return "", errorAtOffset(text, i, fmt.Sprintf("the byte %#x is not valid UTF-8", text[i]), "save the file as UTF-8")
		case isForbiddenCharacter(r):
			return "", errorAtOffset(text, i, fmt.Sprintf("the control character %U is not allowed", r),
				fmt.Sprintf(`remove it, or write it as "\u%04x" in double quotes`, r))
		}
	}
	return text, nil
}

// isForbiddenCharacter reports whether r must be written as an escape.
func isForbiddenCharacter(r rune) bool {
	switch r {
	case 0x7f, 0xfeff, 0xfffe, 0xffff:
		return true
	case 0x85, 0x2028, 0x2029: // line breaks to the YAML library, but not to most editors
		return true
	}
	return r < ' ' && r != '\t' && r != '\n'
}

// lineAt returns the line with the given number, counted from 1.
func lineAt(text string, number int) string {
	for range number - 1 {
		_, text, _ = strings.Cut(text, "\n")
	}
	line, _, _ := strings.Cut(text, "\n")
	return line
}

func errorAtOffset(text string, offset int, msg, hint string) *Error {
	before := text[:offset]
	column := 1 + utf8.RuneCountInString(before[strings.LastIndexByte(before, '\n')+1:])
	return &Error{Line: 1 + strings.Count(before, "\n"), Column: column, Msg: msg, Hint: hint}
}
