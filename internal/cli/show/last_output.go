package show

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/colors"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose/composedeploy"
)

// maxQuotedLines is how many lines of the output a quote usually has.
const maxQuotedLines = 5

// QuoteLastOutput returns a heading and the most useful lines of a program's output without their colors or control
// characters, or nothing if there is no output.
func QuoteLastOutput(path string, output []string) (quoted []string) {
	output = slices.Clone(output)
	for i, line := range output {
		output[i] = colors.Remove(line)
	}
	lines := selectUsefulLines(output)
	if i := slices.IndexFunc(output, composedeploy.MentionsReadOnlyError); i >= 0 && !slices.ContainsFunc(lines, composedeploy.MentionsReadOnlyError) {
		lines = append([]string{output[i], "…"}, lines...)
	}
	for i, line := range lines {
		if i == 0 {
			quoted = append(quoted, "last output of "+textutil.EscapeControls(path)+":")
		}
		quoted = append(quoted, "  "+textutil.EscapeControls(strings.ReplaceAll(line, "\t", "    ")))
	}
	return quoted
}

// selectUsefulLines returns the last lines that are not blank. Servers often log their shutdown after an
// exception, and some languages print a long stack trace. So the last exception is kept even if it is
// further up.
func selectUsefulLines(output []string) []string {
	lines := slices.DeleteFunc(slices.Clone(output), func(line string) bool { return strings.TrimSpace(line) == "" })
	first := max(0, len(lines)-maxQuotedLines)
	if slices.ContainsFunc(lines[first:], textutil.IsExceptionLine) {
		return lines[first:]
	}
	for _, line := range slices.Backward(lines[:first]) {
		if textutil.IsExceptionLine(line) {
			return append([]string{line, "…"}, lines[first+2:]...)
		}
	}
	return lines[first:]
}
