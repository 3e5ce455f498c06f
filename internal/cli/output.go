package cli

import (
	"encoding/json"
	"os"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/show"
)

func outputStyle() show.Style {
	s := show.Style{Color: shouldUseColor(), Now: time.Now(), Dates: show.DatesLast}
	if isTerminal(os.Stdout) {
		s.Dates, s.Person = show.DatesFirst, true
	}
	return s
}

// shouldUseColor reports whether standard output is a terminal and the user has not turned colors off.
func shouldUseColor() bool {
	return os.Getenv(envPlain) == "" && os.Getenv("TERM") != "dumb" && isTerminal(os.Stdout)
}

func printJSON(c *cli.Context, v any) error {
	e := json.NewEncoder(c.App.Writer)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(v)
}

// printJSONLine prints JSON on one line, for streams.
func printJSONLine(c *cli.Context, v any) error {
	e := json.NewEncoder(c.App.Writer)
	e.SetEscapeHTML(false)
	return e.Encode(v)
}

// shortList joins the first five names with commas, and adds an ellipsis if there are more.
func shortList(names []string) string {
	if len(names) > 5 {
		return strings.Join(names[:5], ", ") + ", …"
	}
	return strings.Join(names, ", ")
}
