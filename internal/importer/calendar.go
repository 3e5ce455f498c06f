package importer

import (
	"cmp"
	"os"
	"strings"
)

// localZoneYAML returns this machine's time zone, which cron and systemd use, as YAML. It returns "" for
// UTC.
func localZoneYAML() string {
	link, _ := os.Readlink("/etc/localtime")
	_, zone, found := strings.Cut(link, "zoneinfo/")
	if !found {
		name, _ := os.ReadFile("/etc/timezone")
		zone = strings.TrimSpace(string(name))
	}
	if zone == "" || strings.HasSuffix(zone, "UTC") {
		return ""
	}
	return yamlQuote(zone)
}

// calendar is a calendar event of systemd.time(7), translated to cron.
type calendar struct {
	cron, zone string
	seconds    bool // the event names a second other than 0, which cron cannot express
}

// parseCalendar translates a calendar event of systemd. It fails for what cron cannot express: years,
// days counted from the end of a month, and a weekday together with a day of the month (systemd requires
// both to match, cron either).
func parseCalendar(text string) (cal calendar, ok bool) {
	words := strings.Fields(strings.ReplaceAll(text, ", ", " "))
	if n := len(words) - 1; n > 0 && matchesRegexp(`^[A-Z][\w/+-]+$`, words[n]) {
		cal.zone, words = words[n], words[:n]
	}
	text = strings.ToLower(strings.Join(words, " "))
	cal.cron, ok = map[string]string{
		"minutely": "* * * * *", "hourly": "0 * * * *", "daily": "0 0 * * *", "weekly": "0 0 * * 1", "monthly": "0 0 1 * *",
		"quarterly": "0 0 1 1,4,7,10 *", "semiannually": "0 0 1 1,7 *", "yearly": "0 0 1 1 *", "annually": "0 0 1 1 *",
	}[text]
	if ok {
		return cal, true
	}
	const field = `([\d*,./]+)`
	m := cachedRegexp(`^(?:([a-z,.-]+) )?(?:(?:\*-)?` + field + `-` + field + ` )?(?:` + field + `:` + field + `(?::` + field + `)? )?$`).FindStringSubmatch(text + " ")
	if m == nil {
		return cal, false
	}
	weekday, ok := toCronWeekdays(m[1])
	monthDay := toCronField(m[3], "*", "31")
	cal.cron = strings.Join([]string{toCronField(m[5], "0", "59"), toCronField(m[4], "0", "23"), monthDay, toCronField(m[2], "*", "12"), weekday}, " ")
	cal.seconds = strings.Trim(m[6], "0") != ""
	return cal, ok && (weekday == "*" || monthDay == "*")
}

// toCronField rewrites 08..17 as 8-17, and 5/10 as 5-59/10 if last is 59. For an empty field it returns
// fallback.
func toCronField(field, fallback, last string) string {
	if field == "" {
		return fallback
	}
	field = cachedRegexp(`\b0(\d)`).ReplaceAllString(strings.ReplaceAll(field, "..", "-"), "$1")
	return cachedRegexp(`(^|,)(\d+)/`).ReplaceAllString(field, "$1$2-"+last+"/")
}

// toCronWeekdays rewrites a list such as mon..fri,sunday with cron's numbers. For systemd a week ends
// with Sunday.
func toCronWeekdays(text string) (string, bool) {
	if text == "" {
		return "*", true
	}
	const week, numbers = "mon tue wed thu fri sat sun", "1234560"
	const name = `(mon|tue|wed|thu|fri|sat|sun)(?:[a-z]*day)?`
	var days []string
	for part := range strings.SplitSeq(text, ",") {
		m := cachedRegexp(`^` + name + `(?:(?:\.\.|-)` + name + `)?$`).FindStringSubmatch(part)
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
