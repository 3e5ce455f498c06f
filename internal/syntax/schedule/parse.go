package schedule

import (
	"errors"
	"fmt"
	"strings"
	"time"
	_ "time/tzdata" // for machines without zone files

	cron "github.com/netresearch/go-cron"

	"github.com/selfware/selfware/internal/base/cronstep"
)

// Manual is the schedule of a job that is never due, and runs only on request.
const Manual = "manual"

// Limits of an interval.
const (
	MinInterval = time.Second
	MaxInterval = 366 * 24 * time.Hour
)

// searchYears is the longest time between two leap days that fall on the same day of the week.
const searchYears = 40

// starBit is the bit with which the library marks a field that contains *.
const starBit = 1 << 63

var (
	parser     = cron.MustNewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow | cron.Extended).WithMaxSearchYears(searchYears)
	fieldNames = []string{"minute (0-59)", "hour (0-23)", "day of the month (1-31)", "month (1-12 or jan-dec)", "day of the week (0-7 or sun-sat)"}
	shortForms = map[string]string{
		"@hourly": "0 * * * *", "@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@weekly": "0 0 * * 0",
		"@monthly": "0 0 1 * *", "@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *",
	}
)

// Parse parses a schedule. zone is the name of its time zone. The text may also name the zone with the
// prefix CRON_TZ=NAME. If neither names a zone, it is UTC.
func Parse(text, zone string) (*Schedule, error) {
	words := strings.Fields(text)
	if len(words) > 0 && (strings.HasPrefix(words[0], "CRON_TZ=") || strings.HasPrefix(words[0], "TZ=")) {
		_, own, _ := strings.Cut(words[0], "=")
		if zone != "" && zone != own {
			return nil, fmt.Errorf("it has two time zones, %q and %q", own, zone)
		}
		zone, words = own, words[1:]
	}
	loc, err := Zone(zone)
	if err != nil {
		return nil, err
	}
	s := &Schedule{zone: loc}
	switch all := strings.Join(words, " "); {
	case all == Manual:
	case len(words) > 0 && strings.TrimPrefix(words[0], "@") == "every":
		s.interval, err = parseInterval(strings.Join(words[1:], " "))
	case shortForms[all] != "":
		err = s.parseFields(strings.Fields(shortForms[all]))
	case all == "@reboot":
		err = errors.New("@reboot is not a time; a child without a schedule and with restart_type: transient runs once when its tree starts")
	case strings.HasPrefix(all, "@"):
		err = errors.New("the short forms are @hourly, @daily, @weekly, @monthly and @yearly")
	default:
		err = s.parseFields(words)
	}
	if err != nil {
		return nil, err
	}
	return s, nil
}

// Zone returns a zone of the IANA database; UTC for an empty name.
func Zone(name string) (*time.Location, error) {
	if name == "" {
		return time.UTC, nil
	}
	// Local, and files such as localtime, mean something else on each machine.
	if name != "Local" && name[0] >= 'A' && name[0] <= 'Z' {
		if loc, err := time.LoadLocation(name); err == nil {
			return loc, nil
		}
	}
	return nil, fmt.Errorf("%.64q is not the name of a time zone, such as Europe/Berlin or UTC", name)
}

func parseInterval(text string) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	switch {
	case err != nil:
		return 0, errors.New("every takes a duration, such as 30s, 10m or 24h")
	case d < MinInterval || d > MaxInterval:
		return 0, errors.New("an interval is at least a second and at most a year")
	}
	return d.Truncate(time.Millisecond), nil
}

func (s *Schedule) parseFields(fields []string) error {
	if len(fields) != len(fieldNames) {
		return fmt.Errorf(`a cron expression has 5 fields (minute, hour, day, month, day of the week), not %d; write "15 3 * * *", "@hourly", "every 10m" or "manual"`, len(fields))
	}
	rewritten := cronstep.WrapBounds(cronstep.Rewrite(fields))
	for i, field := range fields { // one at a time, since the library's errors do not name the field
		alone := strings.Fields("* * * * *")
		alone[i] = rewritten[i]
		if _, err := parser.Parse(strings.Join(alone, " ")); err != nil || strings.Contains(","+field+",", ",,") {
			return fmt.Errorf("%q is not a valid %s", field, fieldNames[i])
		}
	}
	parsed, err := parser.Parse(strings.Join(rewritten, " "))
	if err != nil {
		return err
	}
	wild := func(i int) bool { return fields[i][0] == '*' || fields[i][0] == '?' }
	s.calendar, s.hasFixedTime = parsed.(*cron.SpecSchedule), !wild(0) && !wild(1)
	s.calendar.Location, s.calendar.DowOrDom = time.UTC, !wild(2) && !wild(4)
	if s.calendar.DowOrDom { // the library would treat 1,* like *,1, and cron does not
		s.calendar.Dom &^= starBit
		s.calendar.Dow &^= starBit
	}
	if s.calendar.Next(time.Unix(0, 0)).IsZero() {
		s.calendar = nil // a date such as February 30, with which people turn a job off
	}
	return nil
}
