package spec

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/token"
)

// The scanner of the YAML library finds the right tokens, but loses white space inside scalars: tabs,
// spaces at the end of a block, and some line breaks. So this file takes the text of scalars from the
// source. The library's positions are not exact enough for that. Instead, the tokens are matched against the
// source one after another, which also proves that the scanner has dropped nothing but white space.

const whiteSpace = " \t\n"

// maskForScanner replaces what the scanner cannot handle, without changing any offset. A tab after the
// indentation becomes a space, because the scanner skips characters after a tab in double quotes. Runs of <
// are replaced because they take quadratic time, and |+ becomes |- because it fails for an empty block.
func maskForScanner(text string) string {
	masked := []byte(strings.ReplaceAll(text, "<<<", "^^^"))
	inIndent := true
	for i, c := range masked {
		if c == '\t' && !inIndent {
			masked[i] = ' '
		}
		if c == '+' && strings.ContainsAny(text[max(0, i-2):i], "|>") && strings.IndexByte("|>123456789", text[i-1]) >= 0 {
			masked[i] = '-'
		}
		inIndent = c == '\n' || inIndent && (c == ' ' || c == '\t')
	}
	return string(masked)
}

// scalarRestorer follows the tokens through the source.
type scalarRestorer struct {
	source, masked string
	pos            int          // offset after the previous token
	tokens         token.Tokens // the tokens so far, without comments
	parentIndent   int          // indentation of the latest key or dash
	brackets       []token.Type // the brackets that are open
}

// restoreScalars gives each scalar token the value that it has in the source. It removes the comments.
func restoreScalars(tokens token.Tokens, source, masked string) (token.Tokens, *Error) {
	r := scalarRestorer{source: source, masked: masked, tokens: tokens[:0]}
	for _, tk := range tokens {
		if fault := r.restore(tk); fault != nil {
			return nil, fault
		}
	}
	if isBlockHeader(typeAt(r.tokens, len(r.tokens)-1)) { // an empty block at the end has no token
		fault := r.restore(token.String("", "", r.tokens[len(r.tokens)-1].Position))
		return r.tokens, fault
	}
	return r.tokens, nil
}

func isBlockHeader(t token.Type) bool { return t == token.LiteralType || t == token.FoldedType }

// restore handles the next token.
func (r *scalarRestorer) restore(tk *token.Token) *Error {
	start, last := r.pos, len(r.tokens)-1
	var problem, hint string
	switch {
	case tk.Type == token.CommentType && r.skipComment():
		return nil
	case isBlockHeader(typeAt(r.tokens, last)):
		problem, hint = r.restoreBlock(tk, r.tokens[last].Value)
	case tk.Indicator == token.QuotedScalarIndicator:
		problem, hint = r.restoreQuoted(tk)
	default:
		problem, hint = r.restorePlain(tk)
	}
	if problem != "" {
		r.pos = start
		r.skipWhiteSpace()
		return errorAtOffset(r.source, r.pos, "cannot read this as YAML: "+problem, hint)
	}
	switch tk.Type {
	case token.SequenceEntryType:
		r.parentIndent = tk.Position.Column - 1
	case token.MappingValueType:
		if last >= 0 {
			r.parentIndent = keyColumn(r.tokens, last) - 1
		}
	case token.SequenceStartType, token.MappingStartType:
		r.brackets = append(r.brackets, tk.Type)
	case token.SequenceEndType, token.MappingEndType:
		r.brackets = r.brackets[:max(0, len(r.brackets)-1)]
	}
	if !r.rejoinAtColon(tk, start) {
		r.tokens = append(r.tokens, tk)
	}
	return nil
}

// rejoinAtColon appends tk to the text before it, if the scanner has split a list item at a colon, as in
// {run: [nc, db:80]}. start is the offset after the previous token.
func (r *scalarRestorer) rejoinAtColon(tk *token.Token, start int) bool {
	last := len(r.tokens) - 1
	if len(r.brackets) == 0 || r.brackets[len(r.brackets)-1] != token.SequenceStartType ||
		typeAt(r.tokens, last) != token.MappingValueType {
		return false
	}
	if tk.Indicator != token.NotIndicator || r.tokens[last-1].Indicator != token.NotIndicator || isWhiteSpace(r.source[start]) {
		return false
	}
	first := r.tokens[last-1]
	space := r.source[len(strings.TrimRight(r.source[:start-1], " \t")) : start-1]
	first.Type, first.Value = token.StringType, first.Value+space+":"+tk.Value
	r.tokens = r.tokens[:last]
	return true
}

const (
	misreadProblem = "the text here would not be read as it is written"
	misreadHint    = "write it in double quotes, on one line"
)

func (r *scalarRestorer) skipWhiteSpace() {
	for r.pos < len(r.masked) && isWhiteSpace(r.masked[r.pos]) {
		r.pos++
	}
}

func isWhiteSpace(c byte) bool { return c == ' ' || c == '\t' || c == '\n' }

// match advances over text, ignoring white space on both sides. It returns false if the source differs.
func (r *scalarRestorer) match(text string) bool {
	for i := range len(text) {
		if isWhiteSpace(text[i]) {
			continue
		}
		r.skipWhiteSpace()
		if r.pos == len(r.masked) || r.masked[r.pos] != text[i] {
			return false
		}
		r.pos++
	}
	return true
}

func (r *scalarRestorer) skipComment() bool {
	found := r.match("#")
	r.pos = endOfLine(r.source, r.pos)
	return found
}

// endOfLine returns the offset of the first line break from start on, or else the length of text.
func endOfLine(text string, start int) int {
	if i := strings.IndexByte(text[start:], '\n'); i >= 0 {
		return start + i
	}
	return len(text)
}

var (
	lineBreaks    = regexp.MustCompile(`[ \t]*\n[ \t\n]*`)
	comments      = regexp.MustCompile(`[ \t\n]+#.*`)
	escapesOrTabs = regexp.MustCompile(`\\\n[ \t\n]*|\\.|[ \t]*\n[ \t\n]*|\t`)
	hexEscape     = regexp.MustCompile(`^(x[[:xdigit:]]{2}|u[[:xdigit:]]{4}|U[[:xdigit:]]{8})`)
)

// foldBreaks returns what white space with line breaks stands for: one line break is a space, and each
// further one is a line break.
func foldBreaks(space string) string {
	if breaks := strings.Count(space, "\n"); breaks > 1 {
		return strings.Repeat("\n", breaks-1)
	}
	return " "
}

func foldLines(text string) string {
	if !strings.Contains(text, "\n") {
		return text
	}
	return lineBreaks.ReplaceAllStringFunc(text, foldBreaks)
}

// restorePlain handles a scalar without quotes, and also punctuation, which stays as it is.
func (r *scalarRestorer) restorePlain(tk *token.Token) (problem, hint string) {
	r.skipWhiteSpace()
	start := r.pos
	if !r.match(tk.Value) {
		return misreadProblem, misreadHint
	}
	if tk.Type != token.StringType && !isBlockHeader(tk.Type) {
		return "", ""
	}
	text := r.source[start:r.pos]
	if strings.Contains(text, "\n") { // after a line that begins with a dash, the scanner overlooks comments
		if at := comments.FindStringIndex(text); at != nil {
			if comments.ReplaceAllString(text[at[0]:], "") != "" {
				return "this text continues after a comment", "move the comment, or put the text in quotes"
			}
			text = text[:at[0]]
		}
	}
	tk.Value = strings.Clone(foldLines(text)) // a tree must not keep the whole file in memory
	return "", ""
}

// endOfQuoted returns the offset after the quote that closes the quote at start, or else the length of text.
func endOfQuoted(text string, start int) int {
	quote := text[start]
	for i := start + 1; i < len(text); i++ {
		if quote == '"' && text[i] == '\\' || quote == '\'' && strings.HasPrefix(text[i:], "''") {
			i++
		} else if text[i] == quote {
			return i + 1
		}
	}
	return len(text)
}

func (r *scalarRestorer) restoreQuoted(tk *token.Token) (problem, hint string) {
	quote := `"`
	if tk.Type == token.SingleQuoteType {
		quote = "'"
	}
	if !r.match(quote) {
		return misreadProblem, misreadHint
	}
	start := r.pos
	r.pos = endOfQuoted(r.source, start-1)
	text := r.source[start : r.pos-1]
	if quote == "'" {
		tk.Value = strings.Clone(strings.ReplaceAll(foldLines(text), "''", "'"))
		return "", ""
	}
	if letter := findBadHexEscape(text); letter != 0 {
		return fmt.Sprintf(`\%c does not begin a valid escape`, letter), `write \\ for a backslash, or use single quotes`
	}
	if strings.Contains(text, "\n") || text != r.masked[start:r.pos-1] {
		// The scanner does read a text correctly that is on one line and has no tabs.
		tk.Value = lexer.Tokenize(`"` + escapesOrTabs.ReplaceAllStringFunc(text, escapeWhiteSpace) + "\"\n")[0].Value
	}
	if strings.Contains(tk.Value, "\uFFFD") && !strings.Contains(text, "\uFFFD") && !strings.Contains(strings.ToLower(text), "fffd") {
		return "this text has an escape that stands for no character", ""
	}
	return "", ""
}

// findBadHexEscape returns the letter of the first \x, \u or \U that lacks its digits, or else 0. The scanner
// takes any character for a digit.
func findBadHexEscape(text string) byte {
	for {
		_, rest, _ := strings.Cut(text, `\`)
		if rest == "" {
			return 0
		}
		if strings.IndexByte("xuU", rest[0]) >= 0 && !hexEscape.MatchString(rest[:min(len(rest), 9)]) {
			return rest[0]
		}
		text = rest[1:]
	}
}

// escapeWhiteSpace rewrites a match of escapesOrTabs without tabs and line breaks.
func escapeWhiteSpace(match string) string {
	switch {
	case match == "\t", match == "\\\t":
		return `\t`
	case strings.HasPrefix(match, "\\\n"):
		return strings.Repeat(`\n`, strings.Count(match, "\n")-1)
	case match[0] == '\\':
		return match
	}
	return strings.ReplaceAll(foldBreaks(match), "\n", `\n`)
}

// restoreBlock handles the text after a header such as | or >2-.
func (r *scalarRestorer) restoreBlock(tk *token.Token, header string) (problem, hint string) {
	start := min(endOfLine(r.source, r.pos)+1, len(r.source))
	if tk.Type != token.StringType || !r.match(tk.Value) {
		return misreadProblem, misreadHint
	}
	r.skipWhiteSpace()
	end := r.pos
	if end < len(r.source) { // the indentation of the next token is not part of the block
		end = max(start, strings.LastIndexByte(r.source[:end], '\n')+1)
	}
	lines := r.source[start:end]
	indent := 0
	if i := strings.IndexAny(header, "123456789"); i >= 0 {
		indent = max(0, r.parentIndent) + int(header[i]-'0')
	} else if first := len(lines) - len(strings.TrimLeft(lines, " \n")); first < len(lines) {
		blankLines := strings.LastIndexByte(lines[:first], '\n') + 1
		indent = first - blankLines
		lines = strings.ReplaceAll(lines[:blankLines], " ", "") + lines[blankLines:]
	} else {
		lines = strings.ReplaceAll(lines, " ", "")
	}
	text, ok := joinBlockLines(lines, indent, header)
	if !ok {
		return "a line of this block is indented less than the block", "indent all its lines with the same number of spaces"
	}
	tk.Value = text
	return "", ""
}

// joinBlockLines removes the indentation from the lines of a block, and joins them as the header says.
func joinBlockLines(lines string, indent int, header string) (text string, ok bool) {
	var b strings.Builder
	breaks, previousFolds := 0, false // breaks counts the line breaks since the last text
	for line := range strings.Lines(lines) {
		line, hasBreak := strings.CutSuffix(line, "\n")
		if strings.Trim(line[:min(indent, len(line))], " \t") != "" {
			return "", false
		}
		if len(line) > indent {
			folds := header[0] == '>' && !isWhiteSpace(line[indent])
			separator := strings.Repeat("\n", breaks)
			if folds && previousFolds {
				separator = foldBreaks(separator)
			}
			b.WriteString(separator)
			b.WriteString(line[indent:])
			breaks, previousFolds = 0, folds
		}
		if hasBreak {
			breaks++
		}
	}
	if strings.Contains(header, "+") {
		b.WriteString(strings.Repeat("\n", breaks))
	} else if !strings.Contains(header, "-") && b.Len() > 0 && breaks > 0 {
		b.WriteByte('\n')
	}
	return b.String(), true
}
