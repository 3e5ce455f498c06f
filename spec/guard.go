package spec

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml/scanner"
	"github.com/goccy/go-yaml/token"

	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/tree"
)

const (
	// MaxFile is the maximum size of a file, in bytes.
	MaxFile = 4 << 20
	// maxValues limits the number of list items and map entries in a file, counting each use of an alias.
	maxValues = 1_000_000
	// maxNesting limits the recursion of the YAML parser. Each level of the tree needs two levels of
	// nesting, a list and a map. The rest is for the values in a child.
	maxNesting = 4 * tree.MaxDepth
	// maxKeys limits the number of keys in one map. The YAML parser recurses for each key and copies the
	// keys before it, which takes quadratic time.
	maxKeys = 1000
)

// normalizeText checks the size and the characters of a file. It returns the text without a byte order
// mark and with \n as the only line break, which is how YAML reads it anyway.
func normalizeText(data []byte) (string, *Error) {
	if len(data) > MaxFile {
		return "", &Error{Line: 1, Column: 1, Msg: fmt.Sprintf(
			"the file has %d bytes; a tree file has at most %d (4 MiB)", len(data), MaxFile)}
	}
	if textutil.IsUTF16(data) {
		return "", &Error{Line: 1, Column: 1, Msg: "the file is in UTF-16", Hint: "save the file as UTF-8"}
	}
	data = bytes.TrimPrefix(data, []byte("\xef\xbb\xbf"))
	text := strings.ReplaceAll(string(data), "\r\n", "\n")
	text = strings.ReplaceAll(text, "\r", "\n")
	line, col := 1, 0
	for i, r := range text {
		col++
		switch {
		case r == '\n':
			line, col = line+1, 0
		case r == utf8.RuneError && !strings.HasPrefix(text[i:], "\uFFFD"):
			return "", &Error{Line: line, Column: col, Text: fmt.Sprintf("%#x", text[i]), Msg: fmt.Sprintf(
				"the byte %#x is not valid UTF-8", text[i]), Hint: "save the file as UTF-8"}
		case r < ' ' && r != '\t', r == 0x7f, r == 0xFEFF:
			return "", &Error{Line: line, Column: col, Text: fmt.Sprintf("%U", r), Msg: fmt.Sprintf(
				"the control character %U is not allowed", r), Hint: `write it as an escape in double quotes, such as "\t"`}
		}
	}
	return text, nil
}

// lineAt returns the line with the given number, counted from 1.
func lineAt(text string, number int) string {
	for range number - 1 {
		_, text, _ = strings.Cut(text, "\n")
	}
	line, _, _ := strings.Cut(text, "\n")
	return line
}

// tokenGuard rejects files that must not reach the YAML parser, which is recursive and has no limits. It
// looks only at the tokens.
type tokenGuard struct {
	acceptedTags []string

	flowDepth int // number of unclosed [ and {
	flowKeys  int // keys since the last bracket or comma in flow style, as in "[a: b: c: …"
	stack     []openBlock
	markers   map[token.Type]bool // document markers seen so far: --- and ...
}

// openBlock is a list or map in block style that has not ended yet.
type openBlock struct {
	column, keys int
	list         bool
	childList    int // the offset of a list with the key "children", or else 0; only the skimmer sets it
}

// tokenize splits a file into tokens. It stops at the first token that is not allowed.
func (g *tokenGuard) tokenize(text string) (tokens token.Tokens, fault *Error) {
	var s scanner.Scanner
	shortened, lineNumbers := dropBlankLines(text)
	s.Init(shortened)
	for {
		next, err := s.Scan()
		restoreLineNumbers(next, lineNumbers)
		from := len(tokens)
		tokens.Add(next...)
		if fault := g.checkTokens(tokens, from); fault != nil {
			return nil, fault
		}
		if err == io.EOF {
			return tokens, nil
		}
		if err != nil { // the scanner also returns an invalid token, so this is only a safeguard
			return nil, &Error{Line: 1, Column: 1, Msg: "cannot read this as YAML: " + truncateText(err.Error())}
		}
	}
}

// checkTokens returns an error for the first token in tokens[from:] that is not allowed.
func (g *tokenGuard) checkTokens(tokens token.Tokens, from int) *Error {
	for i := from; i < len(tokens); i++ {
		tk := tokens[i]
		if err := g.checkSupported(tokens, i); err != nil {
			return err
		}
		g.trackNesting(tokens, i)
		if msg, hint := g.exceededLimit(); msg != "" {
			return errorAtToken(tk, msg, hint)
		}
	}
	return nil
}

// exceededLimit describes the limit that the open lists and maps exceed. msg is empty if there is none.
func (g *tokenGuard) exceededLimit() (msg, hint string) {
	if g.flowDepth+len(g.stack) > maxNesting || g.flowKeys > maxNesting {
		return fmt.Sprintf("lists and maps are nested deeper than %d", maxNesting), fmt.Sprintf("a tree has at most %d levels", tree.MaxDepth)
	}
	if n := len(g.stack); n > 0 && g.stack[n-1].keys > maxKeys {
		return fmt.Sprintf("a map has at most %d keys", maxKeys), ""
	}
	return "", ""
}

func errorAtOffset(text string, offset int, msg, hint string) *Error {
	before := text[:offset]
	column := 1 + utf8.RuneCountInString(before[strings.LastIndexByte(before, '\n')+1:])
	return &Error{Line: 1 + strings.Count(before, "\n"), Column: column, Msg: msg, Hint: hint}
}

func errorAtToken(tk *token.Token, msg, hint string) *Error {
	return &Error{Line: tk.Position.Line, Column: tk.Position.Column, Text: truncateText(tk.Value), Msg: msg, Hint: hint}
}

// checkSupported returns an error if token i is invalid or uses a YAML feature that tree files do not
// support.
func (g *tokenGuard) checkSupported(tokens token.Tokens, i int) *Error {
	tk := tokens[i]
	switch tk.Type {
	case token.InvalidType:
		return invalidYAMLError(tk, tk.Error)
	case token.DocumentHeaderType, token.DocumentEndType:
		if g.markers[tk.Type] {
			return errorAtToken(tk, "a second document begins here", "a file holds one tree")
		}
		*g = tokenGuard{acceptedTags: g.acceptedTags, markers: map[token.Type]bool{tk.Type: true, token.DocumentHeaderType: true}}
	case token.TagType:
		if !slices.Contains(g.acceptedTags, tk.Value) {
			return errorAtToken(tk, fmt.Sprintf("the tag %q is not supported", truncateText(tk.Value)), `leave it out; put the value in quotes if it is a text`)
		}
	case token.DirectiveType:
		return errorAtToken(tk, "directives (%) are not supported", "")
	case token.MappingKeyType:
		return errorAtToken(tk, `a key after "?" is not supported`, "write key: value")
	case token.AnchorType:
		if i >= 2 && tokens[i-2].Type == token.AnchorType {
			return errorAtToken(tk, "a value has at most one anchor", "")
		}
	}
	return nil
}

// trackNesting updates which lists and maps are open after token i.
func (g *tokenGuard) trackNesting(tokens token.Tokens, i int) {
	tk := tokens[i]
	switch tk.Type {
	case token.SequenceStartType, token.MappingStartType:
		g.flowDepth, g.flowKeys = g.flowDepth+1, 0
	case token.SequenceEndType, token.MappingEndType:
		g.flowDepth, g.flowKeys = max(0, g.flowDepth-1), 0
	case token.CollectEntryType:
		g.flowKeys = 0
	case token.SequenceEntryType:
		g.addEntry(openBlock{column: tk.Position.Column, list: true})
	case token.MappingValueType:
		if i > 0 {
			tk = tokens[i-1]
		}
		g.addEntry(openBlock{column: tk.Position.Column})
	}
}

// addEntry records an entry of a list or map, and closes all blocks that are indented further.
func (g *tokenGuard) addEntry(block openBlock) {
	if g.flowDepth > 0 {
		g.flowKeys++
		return
	}
	n := len(g.stack)
	for n > 0 && (g.stack[n-1].column > block.column || g.stack[n-1].column == block.column && g.stack[n-1].list && !block.list) {
		n--
	}
	g.stack = g.stack[:n]
	if n > 0 && g.stack[n-1].column == block.column && g.stack[n-1].list == block.list {
		if !block.list {
			g.stack[n-1].keys++
		}
		return
	}
	g.stack = append(g.stack, block)
}

// invalidYAMLError turns a message of the YAML library into an Error with a hint.
func invalidYAMLError(tk *token.Token, msg string) *Error {
	msg = strings.ReplaceAll(msg, "\t", `\t`)
	return errorAtToken(tk, "cannot read this as YAML: "+msg, yamlHint(msg))
}

// yamlHint explains the most common mistakes in YAML.
func yamlHint(msg string) string {
	switch {
	case strings.Contains(msg, "tab character"), strings.Contains(msg, `\t`):
		return "indent with spaces"
	case strings.Contains(msg, "non-map value"), strings.Contains(msg, "value is not allowed"):
		return "a key needs a colon and a space after it, and the keys of one map start at one column"
	case strings.Contains(msg, "could not find flow map"), strings.Contains(msg, "could not find flow sequence"),
		strings.Contains(msg, "sequence end token"), strings.Contains(msg, "flow map"):
		return "look for a bracket that is never closed, or a comma too few"
	}
	return ""
}
