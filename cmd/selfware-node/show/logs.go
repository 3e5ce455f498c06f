package show

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/selfware/selfware/api"
)

const logTime = "2006-01-02T15:04:05.000Z07:00"

// harmless is what a program may send to the terminal of who reads its log: tabs and colors.
var harmless = regexp.MustCompile("\t|\x1b\\[[0-9;]*m")

// Logs prints lines of logs as text.
type Logs struct {
	W          io.Writer
	Style      Style
	Timestamps bool // with time and source, and with the starts and ends of runs
	PathWidth  int  // of the column with paths; 0 = there is none

	open string          // path and source of the line that lacks its end
	cut  map[string]bool // of the lines that another one has ended early
}

// Print prints a line of the child at path, or a part of one.
func (p *Logs) Print(path string, l api.LogLine) error {
	from := path + " " + l.Source
	onlyEnd := p.cut[from] && l.Text == ""
	delete(p.cut, from)
	if onlyEnd || l.Event != "" && !p.Timestamps {
		return nil
	}
	text := p.text(l)
	if p.open != from {
		text = p.prefix(path, l) + text
	}
	if p.open != from && p.open != "" {
		if p.cut == nil {
			p.cut = make(map[string]bool)
		}
		text, p.cut[p.open] = "\n"+text, true
	}
	if p.open = from; !l.Partial {
		text, p.open = text+"\n", ""
	}
	_, err := io.WriteString(p.W, text)
	return err
}

func (p *Logs) prefix(path string, l api.LogLine) string {
	var columns []string
	if p.Timestamps {
		at := fmt.Sprintf("%-*s", len(p.Style.Now.Format(logTime)), "-")
		if !l.Time.IsZero() {
			at = l.Time.Local().Format(logTime)
		}
		columns = append(columns, p.Style.paint(dim, at))
	}
	if p.PathWidth > 0 {
		columns = append(columns, p.Style.paint(cyan, fmt.Sprintf("%-*s", p.PathWidth, Clean(path))))
	}
	switch source := Clean(cmp.Or(l.Source, l.Stream)); {
	case len(columns) == 0:
		return ""
	case l.Event != "":
		return strings.Join(columns, " ") + " -------- "
	case p.Timestamps && source == "stderr":
		columns = append(columns, p.Style.paint(yellow, source))
	case p.Timestamps:
		columns = append(columns, p.Style.paint(dim, source))
	}
	return strings.Join(columns, " ") + " | "
}

// text leaves the bytes of a program as they are, unless they go to a terminal.
func (p *Logs) text(l api.LogLine) string {
	switch {
	case l.Event != "":
		return p.Style.paint(bold, Clean(l.Text))
	case !p.Style.Person:
		return l.Text
	}
	var b strings.Builder
	text, done := strings.ToValidUTF8(strings.TrimSuffix(l.Text, "\r"), "\ufffd"), 0
	for _, at := range harmless.FindAllStringIndex(text, -1) {
		b.WriteString(Clean(text[done:at[0]]))
		if done = at[1]; p.Style.Color || text[at[0]] == '\t' {
			b.WriteString(text[at[0]:done])
		}
	}
	b.WriteString(Clean(text[done:]))
	if strings.Contains(b.String(), "\x1b") {
		b.WriteString("\x1b[0m")
	}
	return b.String()
}
