package spec

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// syntaxError turns an error of the YAML library into an Error with a position and a hint.
func syntaxError(text string, err error) *Error {
	var cause *yaml.LoadError
	if !errors.As(err, &cause) {
		return &Error{Line: 1, Column: 1, Msg: "cannot read this as YAML: " + textutil.Shorten(err.Error(), maxQuoted)}
	}
	at := cause.Mark
	// The library notices a missing colon, quote or bracket only at the next line or at the end of the file.
	isLate := cause.Message == "could not find expected ':'" || at.Index >= utf8.RuneCountInString(text)
	if isLate && cause.ContextMark.Line > 0 {
		at = cause.ContextMark
	}
	e := &Error{Line: max(1, at.Line), Column: max(1, at.Column)}
	if content := strings.TrimRight(text, " \t\n"); isLate && e.Line > 1+strings.Count(content, "\n") {
		e = errorAtOffset(content, len(content), "", "") // instead of a line that the file does not have
	}
	switch {
	case strings.HasPrefix(cause.Message, "exceeded max depth"):
		e.Msg, e.Hint = fmt.Sprintf("lists and maps are nested deeper than %d", maxNesting), fmt.Sprintf("a tree has at most %d levels", tree.MaxDepth)
	case strings.HasPrefix(cause.Message, "unknown anchor '"):
		name := textutil.Shorten(strings.TrimSuffix(strings.TrimPrefix(cause.Message, "unknown anchor '"), "' referenced"), maxQuoted)
		e.Msg, e.Hint = "the alias *"+name+" has no anchor before it", "write &"+name+" before the value it stands for, or put the text in quotes"
	default:
		e.Msg, e.Hint = "cannot read this as YAML: "+cause.Message, syntaxHint(cause, markPosition(text, e.Line, e.Column))
	}
	return e
}

const (
	colonHint = "write a space after the colon, or put the text in quotes"
	quoteHint = "put a value in quotes if it begins with punctuation"
)

// syntaxHints explains the common mistakes in YAML. The first row that matches applies. message is a pattern for the
// library's context and message, and place is a pattern for the result of markPosition.
var syntaxHints = []struct{ message, place, hint string }{
	{``, `\x{a0}.*\x00|\x00.*\x{a0}`, "this line has a no-break space (U+00A0), which YAML does not count as a space"},
	{`mapping values`, `[:-]\x{a0}(?s:.*)\x00`, "a line before this one has a no-break space (U+00A0), which YAML does not count as a space"},
	{``, "\\x00```", "remove the lines with ```, which belong to Markdown"},
	{``, `\n\s*//(?s:.*)\x00`, "a comment begins with #, not with //"},
	{`tab character|cannot start any token`, `\x00\t|\n *\t.*\x00`, "indent with spaces"},
	{`invalid Unicode`, ``, `write the character itself (in Python's JSON, ensure_ascii=False), or one escape with eight digits, such as \U0001F600 for \ud83d\ude00`},
	{`escape character|hexadecimal`, ``, `write \\ for a backslash, or use single quotes`},
	{`quoted scalar`, ``, "look for a quote that is never closed"},
	{`without preceding whitespace`, ``, "write a space before the #"},
	{`directive|incompatible`, ``, "remove this line; the only directives are %YAML 1.1 and %TAG"},
	{`an anchor|an alias`, ``, "the name after & or * may have only ASCII characters; " + quoteHint},
	{``, `![a-z]+ +\x00\*`, "an alias cannot have a tag; write the tag at the anchor, or for a map write !override {<<: *name}"},
	{``, `[|>][-+]?\n+ +\n(\s*#.*\n)*.*\x00`, "remove the spaces from the empty line at the start of the block above"},
	{`flow|cannot start any token`, `\x00-[],}\s]`, `in brackets, write a dash in quotes: "-"`},
	{`flow`, `:\x00[\[{]`, colonHint},
	{`flow`, `[^\s,\[]\x00[\[{]|\x00[:?\]}]`, "in brackets, put a value in quotes if it has a bracket, a question mark or a colon; or look for a missing comma or bracket"},
	{`flow`, ``, "look for a bracket that is never closed, or a comma too few or too many"},
	{`cannot start any token|node content|tag|block scalar|not allowed`, `\x00[^:\w]`, quoteHint},
	{`mapping values`, `: .*\x00`, "put a value in quotes if it has a colon and a space, or ends with a colon"},
	{``, `[-:] *\n *\x00`, "indent a value further than its key or dash; a key needs a colon and a space after it"},
	{``, ``, "a key needs a colon and a space after it, and the keys of one map start at one column"},
}

// markPosition returns a line, with \x00 before the given column, after the few lines before it.
func markPosition(text string, line, column int) (place string) {
	for number := max(1, line-4); number < line; number++ {
		place += "\n" + lineAt(text, number)
	}
	chars := []rune(lineAt(text, line))
	at := min(column-1, len(chars))
	const margin = 200 // a line may have megabytes
	place += "\n" + string(chars[:at])
	return place[max(0, len(place)-5*margin):] + "\x00" + string(chars[at:min(at+margin, len(chars))]) + "\n"
}

func syntaxHint(cause *yaml.LoadError, place string) string {
	for _, row := range syntaxHints {
		if regexp.MustCompile(row.message).MatchString(cause.ContextMsg+": "+cause.Message) && regexp.MustCompile(row.place).MatchString(place) {
			return row.hint
		}
	}
	return ""
}

// The functions below refuse valid YAML that version 0.8 read in another way, so that no file changes its meaning.

// refuseKeyWithColon refuses {id:api}. To YAML that is one key without a value, which is hardly ever meant. Keys such
// as http://host are accepted.
func (c *converter) refuseKeyWithColon(key *yaml.Node) {
	if key.Style == 0 && key.Kind == yaml.ScalarNode && strings.Count(key.Value, ":") > strings.Count(key.Value, ":/") {
		n := &node{line: key.Line, col: key.Column, text: key.Value}
		c.recordError(n, fmt.Sprintf("YAML reads all of %q as a key", textutil.Shorten(n.text, maxQuoted)), colonHint)
	}
}

// refuseItemWithColon refuses the last item of [scp, host:], which is a map to YAML, and the item of {run: [encrypt:"x"]},
// which is a text.
func (c *converter) refuseItemWithColon(item *yaml.Node) {
	n := &node{line: item.Line, col: item.Column, text: item.Value}
	switch {
	case len(item.Content) == 2 && item.Kind == yaml.MappingNode:
		key := item.Content[0]
		if hasBrace := key.Line != item.Line || key.Column != item.Column; !hasBrace && isOmitted(item.Content[1]) {
			c.recordError(n, fmt.Sprintf("YAML reads %q as a map, because it ends with a colon", textutil.Shorten(key.Value+":", maxQuoted)), "put it in quotes")
		}
	case c.inBraces && item.Style == 0 && (strings.Contains(n.text, `:"`) || strings.Contains(n.text, ":'")):
		c.recordError(n, fmt.Sprintf("YAML reads all of %q as a text", textutil.Shorten(n.text, maxQuoted)), colonHint)
	}
}

// refuseSpacesAtEnd refuses a file that ends in a block whose last line has only white space and no line break. YAML adds
// a line break to such a block.
func (c *converter) refuseSpacesAtEnd(text string) {
	lastLine := text[strings.LastIndexByte(text, '\n')+1:]
	if c.lastBlock == nil || lastLine == "" || strings.Trim(lastLine, " \t") != "" {
		return
	}
	if rest, hasBreak := strings.CutSuffix(c.lastBlock.text, "\n"); hasBreak && strings.TrimRight(rest, " \t\n") != rest {
		c.recordError(c.lastBlock, "the spaces at the end of the file would become a line of this block", "remove them")
	}
}
