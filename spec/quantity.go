package spec

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

const (
	maxDuration = 365 * 24 * time.Hour
	// maxBackoff is the longest back-off. The sum of tree.MaxRestarts such back-offs does not overflow.
	maxBackoff = 24 * time.Hour
	maxCPU     = 1_000_000 * 1000 // thousandths of a core
	maxMemory  = 1 << 60
)

const durationHint = "write a number with a unit, such as 500ms, 10s, 1m30s or 2h"

// durationKind accepts a duration with a unit, from least to most.
func durationKind(least, most time.Duration) kind[time.Duration] {
	return kind[time.Duration]{
		schema: map[string]any{"type": "string", "pattern": `^([0-9]*\.?[0-9]+(ns|us|µs|μs|ms|s|m|h))+$`},
		read: func(r *reader, n *node) (time.Duration, bool) {
			d, hint := parseDuration(n)
			if hint != "" {
				r.addMustBeError(n, "a duration", hint)
				return 0, false
			}
			return d, r.checkDurationRange(n, d, least, most)
		},
		write: formatDuration,
	}
}

// checkDurationRange reports an error and returns false if d is not between least and most.
func (r *reader) checkDurationRange(n *node, d, least, most time.Duration) bool {
	if d < least {
		r.addMustBeError(n, "at least "+formatDuration(least), "")
	} else if d > most {
		r.addMustBeError(n, "at most "+formatDuration(most), "")
	}
	return d >= least && d <= most
}

// parseDuration returns the duration in n, or a hint if n is not a duration.
func parseDuration(n *node) (time.Duration, string) {
	if n.typ != textValue && n.typ != bareValue {
		return 0, durationHint
	}
	if n.typ == bareValue || n.text == "0" { // a number without a unit; time.ParseDuration would accept "0"
		return 0, fmt.Sprintf("write %ss for seconds", textutil.Shorten(n.text, maxQuoted))
	}
	if d, err := time.ParseDuration(n.text); err == nil {
		return d, ""
	}
	if d, isDays := parseDays(n.text); isDays {
		return 0, "write it in hours, as " + formatDuration(d)
	}
	return 0, durationHint
}

// formatDuration returns 90s and 1h where Duration.String returns 1m30s and 1h0m0s.
func formatDuration(d time.Duration) string {
	switch {
	case d == 0:
		return "0s"
	case d%time.Hour == 0:
		return strconv.FormatInt(int64(d/time.Hour), 10) + "h"
	case d%time.Minute == 0 && d > time.Minute:
		return strconv.FormatInt(int64(d/time.Minute), 10) + "m"
	case d%time.Second == 0:
		return formatSecondsNumber(d) + "s"
	}
	return d.String()
}

// formatSecondsNumber formats d as a number of seconds, without a unit.
func formatSecondsNumber(d time.Duration) string {
	return strconv.FormatFloat(d.Seconds(), 'f', -1, 64)
}

// secondsKind accepts the value of max_seconds: a number of seconds, or a duration with a unit.
func secondsKind() kind[time.Duration] {
	k := durationKind(time.Millisecond, maxDuration)
	withUnit := k.read
	k.schema = map[string]any{"anyOf": []any{map[string]any{"type": "number", "exclusiveMinimum": 0}, k.schema}}
	k.read = func(r *reader, n *node) (time.Duration, bool) {
		if n.typ != bareValue {
			return withUnit(r, n)
		}
		const most = int64(maxDuration)
		number, negative := strings.CutPrefix(n.text, "-")
		v, ok := parseScaledDecimal(number, int64(time.Second), most)
		switch {
		case ok && !negative:
			return time.Duration(v), r.checkDurationRange(n, time.Duration(v), time.Millisecond, maxDuration)
		case ok:
			return 0, r.checkDurationRange(n, -time.Duration(v), time.Millisecond, maxDuration)
		}
		r.addMustBeError(n, "a number of seconds or a duration of at most a year", durationHint)
		return 0, false
	}
	k.write = func(d time.Duration) string {
		if d%time.Second == 0 {
			return formatSecondsNumber(d)
		}
		return formatDuration(d)
	}
	return k
}

// parseScaledDecimal parses a decimal number and multiplies it by scale. It returns false unless the
// result is a whole number of at most limit: 0.5 × 1000 is 500, but 0.0001 × 1000 fails.
func parseScaledDecimal(text string, scale, limit int64) (int64, bool) {
	whole, fraction, _ := strings.Cut(text, ".")
	fraction = strings.TrimRight(fraction, "0")
	digits := whole + fraction
	if whole == "" || len(digits) > 18 || strings.Trim(digits, "0123456789") != "" {
		return 0, false
	}
	v, err := strconv.ParseInt(digits, 10, 64)
	if err != nil || v != 0 && scale > math.MaxInt64/v {
		return 0, false
	}
	v *= scale
	for range fraction {
		if v%10 != 0 {
			return 0, false
		}
		v /= 10
	}
	return v, v <= limit
}

// unit is a suffix of an amount and its factor.
type unit struct {
	suffix string
	scale  int64
}

// amountKind accepts a number with a unit. The first unit whose suffix matches is used, so longer
// suffixes must come first. Text and suffixes are compared after normalize. Amounts are stored without a unit.
func amountKind(what string, most int64, units []unit, normalize func(string) string, pattern string, write func(int64) string) kind[int64] {
	return kind[int64]{
		schema: map[string]any{"type": []any{"number", "string"}, "minimum": 0, "pattern": pattern},
		read: func(r *reader, n *node) (int64, bool) {
			for _, u := range units {
				number, found := strings.CutSuffix(normalize(n.text), normalize(u.suffix))
				if !found || n.typ != textValue && n.typ != bareValue {
					continue
				}
				if v, ok := parseScaledDecimal(strings.TrimSpace(number), u.scale, most); ok {
					return v, true
				}
			}
			r.addMustBeError(n, what, "")
			return 0, false
		},
		write: write,
	}
}

// cpuKind accepts a number of cores, and stores it in thousandths.
func cpuKind() kind[int64] {
	return amountKind(`a number of cores such as 2, 0.5 or 500m, in steps of 0.001`, maxCPU,
		[]unit{{"m", 1}, {"", 1000}}, strings.TrimSpace, `^[0-9]+(\.[0-9]+)?m?$`,
		func(v int64) string {
			if v%1000 == 0 {
				return strconv.FormatInt(v/1000, 10)
			}
			return strconv.FormatInt(v, 10) + "m"
		})
}

var memoryUnits = []unit{
	{"TiB", 1 << 40}, {"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10},
	{"TB", 1e12}, {"GB", 1e9}, {"MB", 1e6}, {"KB", 1e3}, {"kB", 1e3}, {"B", 1}, {"", 1},
}

// sizeSpellings are the units that a size may have, in any case. A single letter counts in 1024s, as in Docker and systemd.
var sizeSpellings = append([]unit{
	{"Ti", 1 << 40}, {"Gi", 1 << 30}, {"Mi", 1 << 20}, {"Ki", 1 << 10},
	{"T", 1 << 40}, {"G", 1 << 30}, {"M", 1 << 20}, {"K", 1 << 10},
}, memoryUnits...)

// memoryKind accepts a size in memory or on disk, and stores it in bytes.
func memoryKind() kind[int64] {
	return amountKind(`a size such as 64MiB, 20GiB, 512MB or a number of bytes`, maxMemory,
		sizeSpellings, strings.ToLower, `^[0-9]+(\.[0-9]+)? ?([KMGT]i?B|kB|B)?$|^[0-9]+(\.[0-9]+)? ?([KMGTkmgt][Ii]?)?[Bb]?$`,
		func(v int64) string {
			for _, u := range memoryUnits {
				if v > 0 && u.scale > 1 && v%u.scale == 0 {
					return strconv.FormatInt(v/u.scale, 10) + u.suffix
				}
			}
			return strconv.FormatInt(v, 10)
		})
}

// umaskKind reads octal digits, quoted or not: 022 and "022" are the same.
func umaskKind() kind[int] {
	return kind[int]{
		schema: map[string]any{"type": []any{"string", "integer"}, "pattern": "^0?[0-7]{1,3}$"},
		read: func(r *reader, n *node) (int, bool) {
			v, err := strconv.ParseInt(n.text, 8, 32)
			if n.typ != textValue && n.typ != bareValue || err != nil || v < 0 || v > 0o777 {
				r.addMustBeError(n, "octal digits from 000 to 777", `such as "022"`)
				return 0, false
			}
			return int(v), true
		},
		write: func(v int) string { return fmt.Sprintf("%q", fmt.Sprintf("%03o", v)) },
	}
}

// unlimited is how noLimit is written in the file; see tree.Limit.
const (
	unlimited       = "unlimited"
	noLimit   int64 = -1
)

// ulimitValueKind accepts a single soft or hard limit: a number or "unlimited".
func ulimitValueKind() kind[int64] {
	return kind[int64]{
		schema: map[string]any{"anyOf": []any{map[string]any{"type": "integer", "minimum": 0}, map[string]any{"const": unlimited}}},
		read: func(r *reader, n *node) (int64, bool) {
			if n.typ == textValue && n.text == unlimited {
				return noLimit, true
			}
			v, err := strconv.ParseInt(n.text, 10, 64)
			if n.typ != bareValue || err != nil || v < 0 {
				r.addMustBeError(n, `a whole number from 0 or "unlimited"`, "")
				return 0, false
			}
			return v, true
		},
		write: func(v int64) string {
			if v == noLimit {
				return unlimited
			}
			return strconv.FormatInt(v, 10)
		},
	}
}

// ulimitKind accepts one value for both limits, or a map with soft and hard.
func ulimitKind() kind[tree.Limit] {
	bound, both := ulimitValueKind(), ulimitTable.asKind()
	return kind[tree.Limit]{
		schema: map[string]any{"anyOf": []any{bound.schema, both.schema}},
		read: func(r *reader, n *node) (tree.Limit, bool) {
			if n.typ != mapValue {
				v, ok := bound.read(r, n)
				return tree.Limit{Soft: v, Hard: v}, ok
			}
			v, ok := both.read(r, n)
			if ok && v.Hard != noLimit && (v.Soft == noLimit || v.Soft > v.Hard) {
				r.addError(n, "", "%s: the soft limit %s is greater than the hard limit %s", r.key, bound.write(v.Soft), bound.write(v.Hard))
				return v, false
			}
			return v, ok
		},
		write: func(v tree.Limit) string {
			if v.Soft == v.Hard {
				return bound.write(v.Soft)
			}
			return fmt.Sprintf("{soft: %s, hard: %s}", bound.write(v.Soft), bound.write(v.Hard))
		},
	}
}
