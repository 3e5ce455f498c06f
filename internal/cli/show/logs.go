package show

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/selfware/selfware/api/apitype"
)

const logTimeLayout = "2006-01-02T15:04:05.000Z07:00"

// harmlessControls matches the control characters that a program's log may send to the reader's
// terminal: tabs and colors.
var harmlessControls = regexp.MustCompile("\t|\x1b\\[[0-9;]*m")

// Logs prints lines of logs as text.
type Logs struct {
	W          io.Writer
	Style      Style
	Timestamps bool // print the time and source of each line, and the starts and ends of runs
	PathWidth  int  // width of the column with paths; 0 leaves it out

	openLine string          // path and source of the partial line that was printed last
	cutLines map[string]bool // paths and sources whose partial line was ended early by another line
}

// Print prints a line, or part of a line, of the child at path.
func (p *Logs) Print(path string, l apitype.LogLine) error {
	from := path + " " + l.Source
	onlyEnd := p.cutLines[from] && l.Text == ""
	delete(p.cutLines, from)
	if onlyEnd || l.Event != "" && !p.Timestamps {
		return nil
	}
	text := p.formatLineText(l)
	if p.openLine != from {
		text = p.formatLinePrefix(path, l) + text
	}
	if p.openLine != from && p.openLine != "" {
		if p.cutLines == nil {
			p.cutLines = make(map[string]bool)
		}
		text, p.cutLines[p.openLine] = "\n"+text, true
	}
	p.openLine = from
	if !l.Partial {
		text, p.openLine = text+"\n", ""
	}
	_, err := io.WriteString(p.W, text)
	return err
}

func (p *Logs) formatLinePrefix(path string, l apitype.LogLine) string {
	var columns []string
	if p.Timestamps {
		at := fmt.Sprintf("%-*s", len(p.Style.Now.Format(logTimeLayout)), "-")
		if !l.Time.IsZero() {
			at = l.Time.Local().Format(logTimeLayout)
		}
		columns = append(columns, p.Style.colorize(dim, at))
	}
	if p.PathWidth > 0 {
		columns = append(columns, p.Style.colorize(cyan, fmt.Sprintf("%-*s", p.PathWidth, Clean(path))))
	}
	switch source := Clean(cmp.Or(l.Source, l.Stream)); {
	case len(columns) == 0:
		return ""
	case l.Event != "":
		return strings.Join(columns, " ") + " -------- "
	case p.Timestamps && source == "stderr":
		columns = append(columns, p.Style.colorize(yellow, source))
	case p.Timestamps:
		columns = append(columns, p.Style.colorize(dim, source))
	}
	return strings.Join(columns, " ") + " | "
}

// formatLineText returns the text of a line. A program's bytes are unchanged unless they go to a
// terminal.
func (p *Logs) formatLineText(l apitype.LogLine) string {
	switch {
	case l.Event != "":
		return p.Style.colorize(bold, Clean(l.Text))
	case !p.Style.Person:
		return l.Text
	}
	var b strings.Builder
	text, done := strings.ToValidUTF8(strings.TrimSuffix(l.Text, "\r"), "\ufffd"), 0
	for _, at := range harmlessControls.FindAllStringIndex(text, -1) {
		b.WriteString(Clean(text[done:at[0]]))
		done = at[1]
		if p.Style.Color || text[at[0]] == '\t' {
			b.WriteString(text[at[0]:done])
		}
	}
	b.WriteString(Clean(text[done:]))
	if strings.Contains(b.String(), "\x1b") {
		b.WriteString("\x1b[0m")
	}
	return b.String()
}
