package show

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/selfware/selfware/api/apitype"
)

const logTimeLayout = "2006-01-02T15:04:05.000Z07:00"

// Logs prints lines of logs as text.
type Logs struct {
	W          io.Writer
	Style      Style
	Timestamps bool // print the time and source of each line, and the starts and ends of runs
	PathWidth  int  // width of the column with paths; 0 leaves it out

	openLine logOrigin          // of the partial line that was printed last; zero if there is none
	cutLines map[logOrigin]bool // origins whose partial line was ended early by another line

	prefixKey logPrefixKey // of the last line, since the next one often has the same prefix
	prefix    string
	buffer    []byte
}

// logOrigin is the child and the source of a line.
type logOrigin struct{ path, source string }

// logPrefixKey has all that the prefix of a line depends on.
type logPrefixKey struct {
	logOrigin
	event  string
	millis int64
}

// Print prints a line, or part of a line, of the child at path.
func (p *Logs) Print(path string, l apitype.LogLine) error {
	from := logOrigin{path, cmp.Or(l.Source, l.Stream)}
	onlyEnd := p.cutLines[from] && l.Text == ""
	delete(p.cutLines, from)
	if onlyEnd || l.Event != "" && !p.Timestamps {
		return nil
	}
	text := p.buffer[:0]
	if p.openLine != from && p.openLine != (logOrigin{}) {
		if p.cutLines == nil {
			p.cutLines = make(map[logOrigin]bool)
		}
		text, p.cutLines[p.openLine] = append(text, '\n'), true
	}
	if p.openLine != from {
		text = append(text, p.cachedLinePrefix(from, l)...)
	}
	text, p.openLine = append(text, p.formatLineText(l)...), from
	if !l.Partial {
		text, p.openLine = append(text, '\n'), logOrigin{}
	}
	p.buffer = text
	_, err := p.W.Write(text)
	return err
}

func (p *Logs) cachedLinePrefix(from logOrigin, l apitype.LogLine) string {
	key := logPrefixKey{logOrigin: from, event: l.Event}
	if p.Timestamps {
		key.millis = l.Time.UnixMilli()
	}
	if key != p.prefixKey {
		p.prefixKey, p.prefix = key, p.formatLinePrefix(from.path, l)
	}
	return p.prefix
}

func (p *Logs) formatLinePrefix(path string, l apitype.LogLine) string {
	var columns []string
	if p.Timestamps {
		at := l.Time.Local().Format(logTimeLayout)
		if l.Time.IsZero() {
			at = fmt.Sprintf("%-*s", len(p.Style.Now.Format(logTimeLayout)), "-")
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
	text := CleanOutput(strings.ReplaceAll(strings.TrimSuffix(l.Text, "\r"), "\n", `\n`), p.Style.Color)
	if strings.Contains(text, "\x1b") {
		text += "\x1b[0m"
	}
	return text
}
