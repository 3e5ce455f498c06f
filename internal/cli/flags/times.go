package flags

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/cli/exit"
)

// DaysToHours converts a duration in days, such as 90d, to hours, which package time can parse. Other
// valid durations and the empty string are returned unchanged.
func DaysToHours(duration string) (string, error) {
	if days, ok := strings.CutSuffix(duration, "d"); ok {
		if n, err := strconv.ParseUint(days, 10, 16); err == nil && n > 0 {
			return fmt.Sprintf("%dh", 24*n), nil
		}
	}
	if d, err := time.ParseDuration(duration); duration != "" && (err != nil || d <= 0) {
		return "", exit.Usagef("cannot use --for %q: write a duration such as 8h or 90d", duration)
	}
	return duration, nil
}

// ParseSince is ParsePastTime for the flag --since.
func ParseSince(text string, now time.Time) (time.Time, error) {
	return ParsePastTime("since", text, now)
}

// ParsePastTime parses the value of a flag, which is a duration before now or a point in time. A time
// without a zone is in the zone of now. A time of day means its most recent occurrence.
func ParsePastTime(flag, text string, now time.Time) (time.Time, error) {
	if d, err := time.ParseDuration(text); err == nil && d >= 0 {
		return now.Add(-d), nil
	}
	if days, ok := strings.CutSuffix(text, "d"); ok {
		if n, err := strconv.ParseUint(days, 10, 16); err == nil {
			return now.AddDate(0, 0, -int(n)), nil
		}
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05 -07:00", "2006-01-02T15:04:05", "2006-01-02T15:04", time.DateOnly} {
		if t, err := time.ParseInLocation(layout, strings.Replace(text, " ", "T", 1), now.Location()); err == nil {
			return t, nil
		}
	}
	for _, layout := range []string{time.TimeOnly, "15:04"} {
		if t, err := time.ParseInLocation(time.DateOnly+" "+layout, now.Format(time.DateOnly)+" "+text, now.Location()); err == nil {
			if t.After(now) {
				t = t.AddDate(0, 0, -1)
			}
			return t, nil
		}
	}
	return time.Time{}, exit.Usagef("cannot use --%s %q: write how long ago, such as 10m or 2d, or a time, such as 15:04, 2026-11-04 or 2026-11-04T03:00:00Z", flag, text)
}
