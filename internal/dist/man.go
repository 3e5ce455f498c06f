package main

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"
)

// title is the head of a man page.
type title struct{ name, section, date, summary string }

// roff converts the Markdown that package reference writes: headings, paragraphs, code and tables.
type roff struct {
	lines   []string
	columns []string // of the table that is open
	code    bool
	gap     bool // the next text begins a paragraph
}

func manPage(t title, markdown string) string {
	var r roff
	r.add(fmt.Sprintf(".TH %s %s %s selfware", strings.ToUpper(t.name), t.section, t.date), ".ad l", ".nh", ".SH NAME", t.name+` \- `+t.summary)
	if t.section == "1" {
		r.add(".SH SYNOPSIS", ".B "+escape(t.name), `\fIcommand\fR [\fIflags\fR] [\fIarguments\fR]`)
	}
	for line := range strings.Lines(markdown) {
		r.convert(strings.TrimRight(line, " \n"))
	}
	r.add(".SH SEE ALSO")
	for _, other := range []string{"selfware-node (1)", "selfware-settings (5)", "selfware-tree (5)"} {
		if !strings.HasPrefix(other, t.name+" ") {
			r.add(".BR " + other + ",")
		}
	}
	r.add("and the manual in share/doc/selfware/docs.")
	return strings.Join(r.lines, "\n") + "\n"
}

func (r *roff) add(lines ...string) { r.lines = append(r.lines, lines...) }

func (r *roff) convert(line string) {
	mark, rest, _ := strings.Cut(line, " ")
	switch {
	case strings.HasPrefix(line, "```") && r.code:
		r.add(".EE", ".RE")
		r.code = false
	case strings.HasPrefix(line, "```"):
		r.paragraph()
		r.add(".RS 4", ".EX")
		r.code = true
	case r.code:
		r.add(`\&` + escape(line))
	case line == "":
		r.gap, r.columns = true, nil
	case mark == "<!--", strings.HasPrefix(line, "|---"):
	case mark == "#":
		r.add(".SH DESCRIPTION")
	case mark == "##":
		r.add(".SH " + inline(strings.ToUpper(rest)))
	case strings.HasPrefix(mark, "###"):
		r.add(".SS " + inline(rest))
	case mark == "|":
		r.row(strings.Split(strings.TrimSuffix(rest, " |"), " | "))
	case mark == "": // indented: an example
		r.paragraph()
		r.add(".EX", escape(line), ".EE")
	default:
		r.paragraph()
		r.text(line)
	}
}

func (r *roff) paragraph() {
	if afterHeading := strings.HasPrefix(r.lines[len(r.lines)-1], ".S"); r.gap && !afterHeading {
		r.add(".PP")
	}
	r.gap = false
}

// row writes a row as an item of a list, since no terminal is as wide as these tables.
func (r *roff) row(cells []string) {
	if r.columns == nil {
		if r.columns = cells; cells[len(cells)-1] == "" { // the first cell is a caption
			r.add(".SS " + inline(cells[0]))
		}
		return
	}
	r.add(".TP", `\&`+inline(cells[0]))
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
			r.add(".br")
		}
		r.text(part)
	}
}

// text writes running text in short lines, none of which can be taken for a request.
func (r *roff) text(markdown string) {
	const width = 76
	line := ""
	for word := range strings.FieldsSeq(inline(markdown)) {
		if line != "" && len(line)+len(word) > width {
			r.add(`\&` + line[1:])
			line = ""
		}
		line += " " + word
	}
	r.add(`\&` + strings.TrimSpace(line))
}

var (
	link    = regexp.MustCompile(`\[([^\[\]]+)\]\([^() ]+\)`)
	span    = regexp.MustCompile("`[^`]+`|\\*\\w[\\w ]*\\*")
	escaped = strings.NewReplacer(`\|`, "|", `\*`, "*", `\<`, "<", "&lt;", "<", "&gt;", ">")
)

func inline(markdown string) string {
	return span.ReplaceAllStringFunc(escape(escaped.Replace(link.ReplaceAllString(markdown, "$1"))), func(s string) string {
		font := `\fB`
		if s[0] == '*' {
			font = `\fI`
		}
		return font + s[1:len(s)-1] + `\fR`
	})
}

// literal has the characters that roff would interpret, or print so that they cannot be pasted into a shell.
var literal = map[rune]string{'\\': `\e`, '-': `\-`, '\'': `\(aq`, '"': `\(dq`, '~': `\(ti`, '^': `\(ha`}

func escape(text string) string {
	var b strings.Builder
	for _, c := range text {
		switch {
		case literal[c] != "":
			b.WriteString(literal[c])
		case c > unicode.MaxASCII:
			fmt.Fprintf(&b, `\[u%04X]`, c)
		default:
			b.WriteRune(c)
		}
	}
	return b.String()
}
