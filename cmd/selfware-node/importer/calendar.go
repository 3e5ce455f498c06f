package importer

import (
	"cmp"
	"os"
	"strings"
)

// localZone is the time zone of this machine as YAML, by which cron and systemd go. It is empty for
// UTC.
func localZone() string {
	link, _ := os.Readlink("/etc/localtime")
	_, zone, found := strings.Cut(link, "zoneinfo/")
	if !found {
		name, _ := os.ReadFile("/etc/timezone")
		zone = strings.TrimSpace(string(name))
	}
	if zone == "" || strings.HasSuffix(zone, "UTC") {
		return ""
	}
	return quote(zone)
}

// calendar is a calendar event of systemd.time(7) in the terms of cron.
type calendar struct {
	cron, zone string
	seconds    bool // it names a second other than 0, which cron cannot
}

// parseCalendar fails for what cron has no words for: years, days from the end of a month, and a
// weekday together with a day of the month, where systemd wants both and cron either.
func parseCalendar(text string) (cal calendar, ok bool) {
	words := strings.Fields(strings.ReplaceAll(text, ", ", " "))
	if n := len(words) - 1; n > 0 && matches(`^[A-Z][\w/+-]+$`, words[n]) {
		cal.zone, words = words[n], words[:n]
	}
	text = strings.ToLower(strings.Join(words, " "))
	if cal.cron, ok = map[string]string{
		"minutely": "* * * * *", "hourly": "0 * * * *", "daily": "0 0 * * *", "weekly": "0 0 * * 1", "monthly": "0 0 1 * *",
		"quarterly": "0 0 1 1,4,7,10 *", "semiannually": "0 0 1 1,7 *", "yearly": "0 0 1 1 *", "annually": "0 0 1 1 *",
	}[text]; ok {
		return cal, true
	}
	const field = `([\d*,./]+)`
	m := pattern(`^(?:([a-z,.-]+) )?(?:(?:\*-)?` + field + `-` + field + ` )?(?:` + field + `:` + field + `(?::` + field + `)? )?$`).FindStringSubmatch(text + " ")
	if m == nil {
		return cal, false
	}
	weekday, ok := weekdays(m[1])
	monthDay := cronField(m[3], "*", "31")
	cal.cron = strings.Join([]string{cronField(m[5], "0", "59"), cronField(m[4], "0", "23"), monthDay, cronField(m[2], "*", "12"), weekday}, " ")
	cal.seconds = strings.Trim(m[6], "0") != ""
	return cal, ok && (weekday == "*" || monthDay == "*")
}

// cronField rewrites 08..17 as 8-17, and 5/10 as 5-59/10 if last is 59.
func cronField(field, otherwise, last string) string {
	if field == "" {
		return otherwise
	}
	field = pattern(`\b0(\d)`).ReplaceAllString(strings.ReplaceAll(field, "..", "-"), "$1")
	return pattern(`(^|,)(\d+)/`).ReplaceAllString(field, "$1$2-"+last+"/")
}

// weekdays rewrites mon..fri,sunday with numbers. For systemd a week ends with Sunday.
func weekdays(text string) (string, bool) {
	if text == "" {
		return "*", true
	}
	const week, numbers = "mon tue wed thu fri sat sun", "1234560"
	const name = `(mon|tue|wed|thu|fri|sat|sun)(?:[a-z]*day)?`
	var days []string
	for part := range strings.SplitSeq(text, ",") {
		m := pattern(`^` + name + `(?:(?:\.\.|-)` + name + `)?$`).FindStringSubmatch(part)
		if m == nil {
			return "", false
		}
		first, last := strings.Index(week, m[1])/4, strings.Index(week, cmp.Or(m[2], m[1]))/4
		if first > last {
			return "", false
		}
		days = append(days, strings.Split(numbers[first:last+1], "")...)
	}
	return strings.Join(days, ","), true
}
