package show

import (
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/view"
)

// maxJoinedLines is how many lines of output a node joins into the reason of a failed update.
const maxJoinedLines = 3

// trailingQuote matches the program output at the end of the reason of a failed update.
var trailingQuote = lazyregexp.New(textutil.OutputQuote + `("(?:\\.|[^"\\])*")$`)

// splitQuotedOutput separates the reason of a failed update from the lines of output that it quotes.
func splitQuotedOutput(why string) (reason string, output []string) {
	match := trailingQuote().FindStringSubmatch(why)
	if match == nil {
		return why, nil
	}
	text, err := strconv.Unquote(match[1])
	if err != nil {
		return why, nil
	}
	output = strings.Split(text, " | ")
	if len(output) > maxJoinedLines { // the program wrote the separator itself
		output = []string{text}
	}
	return strings.TrimSuffix(why, match[0]), output
}

func isFailedUpdate(p view.Problem) bool {
	return p.Severity != view.Note && (p.Kind == view.UpdateHalted || p.Kind == view.UpdateReverted)
}

// showsFailedUpdate reports whether the problems above the tables of status explain the failed update of a tree.
func showsFailedUpdate(o view.Overview, treeName string) bool {
	shown := o.Problems[:min(ShownProblems, len(o.Problems))]
	return slices.ContainsFunc(shown, func(p view.Problem) bool { return isFailedUpdate(p) && p.Path == treeName })
}
