package cronstep

import (
	"slices"
	"strconv"
	"strings"
)

// field describes the values of one field of a cron expression.
type field struct {
	min, max int
	names    []string // names of the values, starting at min
}

// fields are minute, hour, day of the month, month and day of the week.
var fields = []field{
	{min: 0, max: 59},
	{min: 0, max: 23},
	{min: 1, max: 31},
	{min: 1, max: 12, names: strings.Fields("jan feb mar apr may jun jul aug sep oct nov dec")},
	{min: 0, max: 7, names: strings.Fields("sun mon tue wed thu fri sat")},
}

// HasLargeStep reports whether a schedule ends in a cron expression that Rewrite would change.
func HasLargeStep(schedule string) bool {
	words := strings.Fields(schedule)
	if len(words) < len(fields) {
		return false
	}
	expression := words[len(words)-len(fields):] // a time zone may come first
	return !slices.Equal(Rewrite(expression), expression)
}

// Rewrite takes the five fields of a cron expression, and replaces each range that has a large step
// with its first value. It leaves everything else as it is, including what is malformed.
func Rewrite(expression []string) []string {
	rewritten := make([]string, len(expression))
	for i, text := range expression {
		ranges := strings.Split(text, ",")
		for j, r := range ranges {
			ranges[j] = fields[i].rewriteRange(r)
		}
		rewritten[i] = strings.Join(ranges, ",")
	}
	return rewritten
}

func (f field) rewriteRange(text string) string {
	bounds, stepText, _ := strings.Cut(text, "/")
	step, err := strconv.Atoi(stepText)
	first, last, ok := f.parseBounds(bounds)
	if err != nil || !ok {
		return text
	}
	size := last - first + 1
	if first > last { // as in 22-2
		size += f.max - f.min + 1
	}
	if step < max(size, 2) {
		return text
	}
	return strconv.Itoa(first)
}

// parseBounds reads what comes before a step. A single value stands for the range from there to the end.
func (f field) parseBounds(text string) (first, last int, ok bool) {
	if text == "*" || text == "?" {
		return f.min, f.max, true
	}
	firstText, lastText, isRange := strings.Cut(text, "-")
	first, firstOK := f.parseValue(firstText)
	if !isRange {
		return first, f.max, firstOK
	}
	last, lastOK := f.parseValue(lastText)
	return first, last, firstOK && lastOK
}

func (f field) parseValue(text string) (value int, ok bool) {
	if i := slices.Index(f.names, strings.ToLower(text)); i >= 0 {
		return f.min + i, true
	}
	value, err := strconv.Atoi(text)
	return value, err == nil && value >= f.min && value <= f.max
}
