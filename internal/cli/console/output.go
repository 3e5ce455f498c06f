package console

import (
	"encoding/json"
	"io"
	"os"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
)

// Style returns the style that suits standard output.
func Style() show.Style {
	s := show.Style{Color: ShouldUseColor(), Now: time.Now(), Dates: show.DatesLast}
	if IsTerminal(os.Stdout) {
		s.Dates, s.Person = show.DatesFirst, true
	}
	return s
}

// ShouldUseColor reports whether standard output is a terminal and the user has not turned colors off.
func ShouldUseColor() bool {
	return os.Getenv(flags.EnvPlain) == "" && os.Getenv("TERM") != "dumb" && IsTerminal(os.Stdout)
}

// PrintJSON prints the output of a command as indented JSON.
func PrintJSON(c *cli.Context, v any) error {
	e := NewJSONEncoder(c.App.Writer)
	e.SetIndent("", "  ")
	return e.Encode(v)
}

// PrintJSONLine prints JSON on one line, for streams.
func PrintJSONLine(c *cli.Context, v any) error { return NewJSONEncoder(c.App.Writer).Encode(v) }

// NewJSONEncoder returns an encoder for the output of commands.
func NewJSONEncoder(w io.Writer) *json.Encoder {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	return e
}

// ShortList joins the first five names with commas, and adds an ellipsis if there are more.
func ShortList(names []string) string {
	if len(names) > 5 {
		return strings.Join(names[:5], ", ") + ", …"
	}
	return strings.Join(names, ", ")
}
