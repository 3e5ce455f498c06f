package spec

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/syntax/schedule"
	"github.com/selfware/selfware/tree"
)

// This file reads the key keep of a backup, and compares it with the schedule.

const (
	day        = 24 * time.Hour
	maxKeepAge = 100 * 365 * day
	keepHint   = "such as 36h, 14d, 8w or 1y"

	daysPattern = `^([0-9]{1,5}) ?([dwyDWY]|days?|weeks?|months?|years?)$`
)

var (
	daysWithUnit = regexp.MustCompile(daysPattern)
	// daysOfUnit is indexed by the first letter of a unit.
	daysOfUnit = map[string]int{"d": 1, "w": 7, "m": 31, "y": 365}
)

// parseDays parses a whole number of days, weeks, months or years. It returns at most a day more than maxKeepAge.
func parseDays(text string) (time.Duration, bool) {
	match := daysWithUnit.FindStringSubmatch(text)
	if match == nil {
		return 0, false
	}
	count, _ := strconv.Atoi(match[1]) // it has only digits
	days := time.Duration(count * daysOfUnit[strings.ToLower(match[2][:1])])
	return min(days, maxKeepAge/day+1) * day, true
}

// daysKind accepts a duration, or what parseDays accepts.
func daysKind() kind[time.Duration] {
	k := durationKind(time.Second, maxKeepAge)
	k.schema = map[string]any{"anyOf": []any{k.schema, map[string]any{"type": "string", "pattern": `^[0-9]+d$|` + daysPattern}}}
	k.read = func(r *reader, n *node) (time.Duration, bool) {
		d, hint := parseDuration(n)
		if days, isDays := parseDays(n.text); isDays {
			d = days
		} else if hint != "" {
			r.addMustBeError(n, "a duration", keepHint+"; leave it out to keep all snapshots")
			return 0, false
		}
		return d, r.checkDurationRange(n, d, time.Second, maxKeepAge)
	}
	k.write = formatDays
	return k
}

func formatDays(d time.Duration) string {
	if d > 0 && d%day == 0 {
		return strconv.Itoa(int(d/day)) + "d"
	}
	return formatDuration(d)
}

// describeBackupMistake returns a warning if a backup is never due, or if its snapshots expire before the next run.
func describeBackupMistake(path string, b *tree.Backup) string {
	s, err := schedule.Parse(b.Schedule, "") // in UTC, where every day has 24 hours
	if err != nil {
		return ""
	}
	interval, minutes := findLongestInterval(s), int(b.Keep/time.Minute)
	mayMeanMonths := b.Keep%time.Minute == 0 && b.Keep < time.Hour
	switch {
	case interval == 0 && !strings.Contains(b.Schedule, schedule.Manual):
		return fmt.Sprintf("the backup of %s is never due, because there is no such date as in %q; if that is intended, write `schedule: manual`", path, b.Schedule)
	case b.Keep == 0:
	case mayMeanMonths && (b.Keep < interval || interval == 0):
		return fmt.Sprintf("%s has `keep: %dm`, where m means minutes and not months as in restic, so its repository keeps almost no history; "+
			"for months, write `keep: %dd`", path, minutes, minutes*daysOfUnit["m"])
	case b.Keep < interval:
		return fmt.Sprintf("%s has `keep: %s`, but up to %s pass between its backups, so its repository keeps almost no history; raise keep",
			path, formatDays(b.Keep), formatDays(interval))
	}
	return ""
}

// findLongestInterval returns the longest time between two of the first due times of a schedule, or 0 if it is never due.
func findLongestInterval(s *schedule.Schedule) (longest time.Duration) {
	const samples = 50
	due := s.Next(time.Unix(0, 0))
	for i := 0; i < samples && !due.IsZero(); i++ {
		next := s.Next(due)
		longest, due = max(longest, next.Sub(due)), next
	}
	return longest
}
