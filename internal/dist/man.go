package main

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"
)

// manTitle is the heading of a man page.
type manTitle struct{ name, section, date, summary string }

// roffWriter converts the Markdown that package reference writes to roff. It handles headings,
// paragraphs, code and tables.
type roffWriter struct {
	lines          []string
	columns        []string // the headings of the current table
	inCodeBlock    bool
	afterBlankLine bool // the next text begins a paragraph
}

func renderManPage(t manTitle, markdown string) string {
	var r roffWriter
	r.addLines(fmt.Sprintf(".TH %s %s %s selfware", strings.ToUpper(t.name), t.section, t.date), ".ad l", ".nh", ".SH NAME", t.name+` \- `+t.summary)
	if t.section == "1" {
		r.addLines(".SH SYNOPSIS", ".B "+escapeRoff(t.name), `\fIcommand\fR [\fIflags\fR] [\fIarguments\fR]`)
	}
	for line := range strings.Lines(markdown) {
		r.convertLine(strings.TrimRight(line, " \n"))
	}
	r.addLines(".SH SEE ALSO")
	for _, other := range []string{"selfware-node (1)", "selfware-settings (5)", "selfware-tree (5)"} {
		if !strings.HasPrefix(other, t.name+" ") {
			r.addLines(".BR " + other + ",")
		}
	}
	r.addLines("and the manual in share/doc/selfware/docs.")
	return strings.Join(r.lines, "\n") + "\n"
}

func (r *roffWriter) addLines(lines ...string) { r.lines = append(r.lines, lines...) }

func (r *roffWriter) convertLine(line string) {
	mark, rest, _ := strings.Cut(line, " ")
	switch {
	case strings.HasPrefix(line, "```") && r.inCodeBlock:
		r.addLines(".EE", ".RE")
		r.inCodeBlock = false
	case strings.HasPrefix(line, "```"):
		r.startParagraphIfNeeded()
		r.addLines(".RS 4", ".EX")
		r.inCodeBlock = true
	case r.inCodeBlock:
		r.addLines(`\&` + escapeRoff(line))
	case line == "":
		r.afterBlankLine, r.columns = true, nil
	case mark == "<!--", strings.HasPrefix(line, "|---"):
	case mark == "#":
		r.addLines(".SH DESCRIPTION")
	case mark == "##":
		r.addLines(".SH " + convertInlineMarkdown(strings.ToUpper(rest)))
	case strings.HasPrefix(mark, "###"):
		r.addLines(".SS " + convertInlineMarkdown(rest))
	case mark == "|":
		r.writeTableRow(strings.Split(strings.TrimSuffix(rest, " |"), " | "))
	case mark == "": // indented: an example
		r.startParagraphIfNeeded()
		r.addLines(".EX", escapeRoff(line), ".EE")
	default:
		r.startParagraphIfNeeded()
		r.writeWrappedText(line)
	}
}

func (r *roffWriter) startParagraphIfNeeded() {
	if afterHeading := strings.HasPrefix(r.lines[len(r.lines)-1], ".S"); r.afterBlankLine && !afterHeading {
		r.addLines(".PP")
	}
	r.afterBlankLine = false
}

// writeTableRow writes a table row as a list item, since the tables are too wide for a terminal.
func (r *roffWriter) writeTableRow(cells []string) {
	if r.columns == nil {
		r.columns = cells
		return
	}
	r.addLines(".TP", `\&`+convertInlineMarkdown(cells[0]))
	var parts []string
	for i := 1; i < min(len(cells), len(r.columns)); i++ {
		switch {
		case cells[i] == "":
		case r.columns[i] == "Meaning" || len(cells) == 2:
			parts = append([]string{cells[i]}, parts...)
		default:
			parts = append(parts, r.columns[i]+": "+cells[i])
		}
	}
	for i, part := range parts {
		if i > 0 {
			r.addLines(".br")
		}
		r.writeWrappedText(part)
	}
}

// writeWrappedText writes running text in short lines. Each line begins with \& so that roff cannot
// mistake it for a request.
func (r *roffWriter) writeWrappedText(markdown string) {
	const width = 76
	line := ""
	for word := range strings.FieldsSeq(convertInlineMarkdown(markdown)) {
		if line != "" && len(line)+len(word) > width {
			r.addLines(`\&` + line[1:])
			line = ""
		}
		line += " " + word
	}
	r.addLines(`\&` + strings.TrimSpace(line))
}

var (
	linkPattern           = regexp.MustCompile(`\[([^\[\]]+)\]\([^() ]+\)`)
	codeOrEmphasisPattern = regexp.MustCompile("`[^`]+`|\\*\\w[\\w ]*\\*")
	markdownUnescaper     = strings.NewReplacer(`\|`, "|", `\*`, "*", `\<`, "<", "&lt;", "<", "&gt;", ">")
)

func convertInlineMarkdown(markdown string) string {
	return codeOrEmphasisPattern.ReplaceAllStringFunc(escapeRoff(markdownUnescaper.Replace(linkPattern.ReplaceAllString(markdown, "$1"))), func(s string) string {
		font := `\fB`
		if s[0] == '*' {
			font = `\fI`
		}
		return font + s[1:len(s)-1] + `\fR`
	})
}

// roffEscapes maps the characters that roff would interpret, or would print in a form that cannot be
// pasted into a shell.
var roffEscapes = map[rune]string{'\\': `\e`, '-': `\-`, '\'': `\(aq`, '"': `\(dq`, '~': `\(ti`, '^': `\(ha`}

func escapeRoff(text string) string {
	var b strings.Builder
	for _, c := range text {
		switch {
		case roffEscapes[c] != "":
			b.WriteString(roffEscapes[c])
		case c > unicode.MaxASCII:
			fmt.Fprintf(&b, `\[u%04X]`, c)
		default:
			b.WriteRune(c)
		}
	}
	return b.String()
}
