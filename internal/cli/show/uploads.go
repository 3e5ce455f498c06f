package show

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/remote/upload"
)

// maxListedFiles is how many of the files that differ a plan lists for each folder.
const maxListedFiles = 20

// printUploads prints, for each folder that an apply would upload, the bytes to send and the files that differ.
func printUploads(w io.Writer, previews []upload.Preview, s Style) {
	marks := map[string]cell{"add": {"+", green}, "change": {"~", yellow}, "remove": {"-", red}}
	for _, p := range previews {
		fmt.Fprintf(w, "  files of %s from %s: %s; %s of %s to upload\n",
			Clean(strings.Join(p.Children, ", ")), Clean(p.Source), countFileChanges(p), textutil.Bytes(p.Bytes), textutil.Bytes(p.Size))
		listed := p.Changes[:min(len(p.Changes), maxListedFiles)]
		for _, change := range listed {
			mark := marks[change.Kind]
			fmt.Fprintf(w, "    %s\n", s.colorize(mark.color, mark.text+" "+quoteIfOdd(change.Path)))
		}
		if more := p.Added + p.Changed + p.Removed - len(listed); more > 0 {
			fmt.Fprintf(w, "    and %d more\n", more)
		}
	}
}

func countFileChanges(p upload.Preview) string {
	var parts []string
	for i, count := range []int{p.Added, p.Changed, p.Removed} {
		if count > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", count, []string{"added", "changed", "removed"}[i]))
		}
	}
	if len(parts) == 0 {
		return "only empty folders differ"
	}
	return strings.Join(parts, ", ")
}

// quoteIfOdd quotes a file name that has control characters, quotes or backslashes.
func quoteIfOdd(name string) string {
	if quoted := strconv.Quote(name); quoted != `"`+name+`"` {
		return quoted
	}
	return name
}
