package cronstep

import (
	"cmp"
	"fmt"
	"hash/crc32"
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
	{min: 1, max: 12, names: strings.Fields("january february march april may june july august september october november december")},
	{min: 0, max: 7, names: strings.Fields("sunday monday tuesday wednesday thursday friday saturday")},
}

// shortName is the length of the names that the library knows.
const shortName = 3

// NeedsRewrite reports whether a schedule ends in a cron expression that Rewrite would change.
func NeedsRewrite(schedule string) bool {
	words := strings.Fields(schedule)
	if len(words) < len(fields) {
		return false
	}
	expression := words[len(words)-len(fields):] // a time zone may come first
	return !slices.Equal(Rewrite(expression), expression)
}

// Rewrite takes the five fields of a cron expression, and replaces what the library would refuse with a
// form that means the same. It leaves everything else as it is, including what is malformed.
func Rewrite(expression []string) []string {
	rewritten, whole := make([]string, len(expression)), strings.Join(expression, " ")
	for i, text := range expression {
		f, ranges := fields[i], strings.Split(text, ",")
		for j, r := range ranges {
			if strings.Contains(r, "~") {
				// Every leader must choose the same value, so the text takes the place of chance.
				ranges[j] = f.chooseValue(r, crc32.ChecksumIEEE(fmt.Append(nil, i, j, whole)))
			} else {
				ranges[j] = f.rewriteStep(f.shortenNames(r))
			}
		}
		rewritten[i] = strings.Join(ranges, ",")
	}
	return rewritten
}

// chooseValue replaces a random range with one of its values. Either bound may be missing.
func (f field) chooseValue(text string, random uint32) string {
	firstText, lastText, _ := strings.Cut(text, "~")
	first, firstOK := f.parseValue(cmp.Or(firstText, strconv.Itoa(f.min)))
	last, lastOK := f.parseValue(cmp.Or(lastText, strconv.Itoa(f.max)))
	if !firstOK || !lastOK || first > last {
		return text
	}
	return strconv.Itoa(first + int(random%uint32(last-first+1)))
}

// shortenNames cuts the names in a range to three letters.
func (f field) shortenNames(text string) string {
	bounds, _, _ := strings.Cut(text, "/")
	values := strings.Split(bounds, "-")
	for i, value := range values {
		if f.indexOfName(value) >= 0 {
			values[i] = value[:shortName]
		}
	}
	return strings.Join(values, "-") + text[len(bounds):]
}

// rewriteStep replaces a range that has a large step with its first value, and lowers an end that is
// too high if the step never gets there.
func (f field) rewriteStep(text string) string {
	bounds, stepText, _ := strings.Cut(text, "/")
	step, err := strconv.Atoi(stepText)
	first, last, ok := f.parseBounds(bounds)
	if err != nil || !ok || step < 2 {
		return text
	}
	size := last - first + 1
	if first > last { // as in 22-2
		size += f.max - f.min + 1
	}
	highest := first + (size-1)/step*step
	switch {
	case step >= size:
		return strconv.Itoa(first)
	case last > f.max && highest <= f.max:
		return fmt.Sprintf("%d-%d/%d", first, highest, step)
	}
	return text
}

// parseBounds reads what comes before a step. A single value stands for the range from there to the end.
// last may be higher than the field allows.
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
	return first, last, firstOK && (lastOK || last > f.max && last < 1000)
}

func (f field) parseValue(text string) (value int, ok bool) {
	if i := f.indexOfName(text); i >= 0 {
		return f.min + i, true
	}
	value, err := strconv.Atoi(text)
	return value, err == nil && value >= f.min && value <= f.max
}

// indexOfName returns the index of the name that begins with text, or -1. It needs at least three letters.
func (f field) indexOfName(text string) int {
	text = strings.ToLower(text)
	return slices.IndexFunc(f.names, func(name string) bool { return len(text) >= shortName && strings.HasPrefix(name, text) })
}
