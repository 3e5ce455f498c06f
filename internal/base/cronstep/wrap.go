package cronstep

import (
	"fmt"
	"strings"
)

// WrapBounds takes the five fields of a cron expression, and brings the bounds of each range that wraps around into their
// field. So the hours 24-6 become 0-6, and the months 11-0 become 11-12.
func WrapBounds(expression []string) []string {
	wrapped := make([]string, len(expression))
	for i, text := range expression {
		ranges := strings.Split(text, ",")
		for j, r := range ranges {
			ranges[j] = fields[i].wrapBounds(r)
		}
		wrapped[i] = strings.Join(ranges, ",")
	}
	return wrapped
}

func (f field) wrapBounds(text string) string {
	bounds, _, _ := strings.Cut(text, "/")
	firstText, lastText, _ := strings.Cut(bounds, "-")
	first, firstOK := f.parseValue(firstText)
	last, lastOK := f.parseValue(lastText)
	size := f.max - f.min + 1
	switch {
	case lastOK && first > f.max && first-size <= last:
		first -= size
	case firstOK && f.min == 1 && lastText == "0":
		last = f.max
	default:
		return text
	}
	return fmt.Sprintf("%d-%d%s", first, last, text[len(bounds):])
}
