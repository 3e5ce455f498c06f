package schedule

import (
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

func mustParse(t *testing.T, text, zone string) *Schedule {
	t.Helper()
	s, err := Parse(text, zone)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestDueTimes(t *testing.T) {
	const layout = "2006-01-02 15:04 -0700"
	for _, c := range []struct{ name, text, after, want string }{
		{"UTC by default", "15 3 * * *", "2025-06-01 03:15 +0000", "06-02 03:15 +0000, 06-03 03:15 +0000"},
		{"short form", "TZ=Asia/Kolkata @hourly", "2025-06-01 00:00 +0000", "06-01 06:00 +0530"},
		{"interval", "every 10m", "2025-06-01 00:03 +0000", "06-01 00:13 +0000, 06-01 00:23 +0000"},
		{"7 is Sunday", "0 0 * * 6-7", "2025-06-02 00:00 +0000", "06-07 00:00 +0000, 06-08 00:00 +0000"},
		{"day or weekday", "0 0 10 * FRI", "2025-06-01 00:00 +0000", "06-06 00:00 +0000, 06-10 00:00 +0000"},
		{"day and weekday after a star", "0 0 */2 * fri", "2025-06-01 00:00 +0000", "06-13 00:00 +0000, 06-27 00:00 +0000"},
		{"last day", "0 0 L * *", "2028-02-01 00:00 +0000", "02-29 00:00 +0000, 03-31 00:00 +0000"},
		{"eight years without a leap day", "TZ=Europe/Berlin 0 0 29 2 *", "2096-03-01 00:00 +0000", "02-29 00:00 +0100"},
		{"end of a leap year", "TZ=Europe/Berlin 0 12 * * *", "2040-12-31 06:00 +0000", "12-31 12:00 +0100, 01-01 12:00 +0100"},
		{"time left out", "CRON_TZ=Europe/Berlin 15,30 2 * * *", "2025-03-29 12:00 +0100", "03-30 03:00 +0200, 03-31 02:15 +0200"},
		{"time shown twice", "CRON_TZ=Europe/Berlin 30 2 * * *", "2025-10-25 12:00 +0200", "10-26 02:30 +0200, 10-27 02:30 +0100"},
		{"from the repeated hour", "CRON_TZ=Europe/Berlin 30 2 * * *", "2025-10-26 02:10 +0100", "10-27 02:30 +0100"},
		{"hourly in autumn", "CRON_TZ=Europe/Berlin @hourly", "2025-10-26 01:30 +0200", "10-26 02:00 +0200, 10-26 02:00 +0100, 10-26 03:00 +0100"},
		{"hourly in spring", "CRON_TZ=Europe/Berlin 30 * * * *", "2025-03-30 01:00 +0100", "03-30 01:30 +0100, 03-30 03:30 +0200"},
		{"no midnight", "CRON_TZ=America/Santiago @daily", "2024-09-07 12:00 -0400", "09-08 01:00 -0300, 09-09 00:00 -0300"},
	} {
		s := mustParse(t, c.text, "")
		at, _ := time.Parse(layout, c.after)
		for want := range strings.SplitSeq(c.want, ", ") {
			if at = s.Next(at); at.Format(layout)[5:] != want {
				t.Errorf("%s: due at %s, not %s", c.name, at.Format(layout), want)
			}
		}
	}
	if next := mustParse(t, Manual, "").Next(time.Unix(1, 0)); !next.IsZero() {
		t.Errorf("manual is due at %v", next)
	}
}

// TestWithoutZoneFiles runs TestDueTimes where neither the machine nor Go has any.
func TestWithoutZoneFiles(t *testing.T) {
	if err := exec.Command("unshare", "-rm", "true").Run(); err != nil {
		t.Skipf("cannot have a mount namespace: %v", err)
	}
	const hidden = `test ! -d /usr/share/zoneinfo || mount -t tmpfs none /usr/share/zoneinfo; GOROOT=/none ZONEINFO= "$0" -test.run '^TestDueTimes$'`
	if out, err := exec.Command("unshare", "-rm", "sh", "-ec", hidden, os.Args[0]).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

// TestOnceEveryDay: whatever daylight saving does, a daily job has one due time on each day, and Latest
// finds it from any moment before the next.
func TestOnceEveryDay(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, zone := range []string{"Europe/Berlin", "America/New_York", "America/Havana", "Australia/Lord_Howe", "Antarctica/Troll", "Africa/Casablanca"} {
		for _, text := range []string{"0 0 * * *", "30 0 * * *", "45 1 * * *", "0 2 * * *", "15 2 * * *", "0 3 * * *", "59 23 * * *"} {
			s := mustParse(t, text, zone)
			first := s.Next(time.Date(2024, 1, 1, 0, 0, -1, 0, s.zone))
			for day, at := 1, first; day <= 366; day, at = day+1, s.Next(at) {
				now := at.Add(time.Duration(r.Int64N(int64(s.Next(at).Sub(at)))))
				if at.YearDay() != day || !s.Latest(first, now).Equal(at) {
					t.Fatalf("%s in %s: due time %d is %v, and the latest at %v is %v", text, zone, day, at, now, s.Latest(first, now))
				}
			}
		}
	}
}

var mistakes = map[string]string{
	"": "5 fields", "* * * * * *": "not 6", "60 * * * *": "minute", "* 24 * * *": "hour", "* * 0 * *": "day of the month", "* * * foo *": "month",
	"* * * * 8": "day of the week", ", * * * *": "minute", "*/0 * * * *": "minute", "9~3 * * * *": "minute", "0-60/15 * * * *": "minute", "0 0 * * mondays": "day of the week", "@reboot": "transient",
	"@often": "@hourly", "every": "duration", "every 1d": "24h", "every 10ms": "at least", "every 9000h": "at most", "TZ=Mars/Base @daily": "time zone",
	"TZ=Local @daily": "time zone", "TZ=localtime @daily": "time zone", "TZ=UTC TZ=UTC @every 1m 1m 1m": "minute",
}

func TestMistakes(t *testing.T) {
	for text, want := range mistakes {
		if _, err := Parse(text, ""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

// FuzzParse: what is accepted moves forward in time.
func FuzzParse(f *testing.F) {
	for text := range mistakes {
		f.Add(text, uint32(0))
	}
	f.Add("TZ=Europe/Berlin * 2 * 3 0#L", uint32(1<<31)) // always in the hour that is left out
	f.Fuzz(func(t *testing.T, text string, seconds uint32) {
		s, err := Parse(text, "")
		if err != nil {
			return
		}
		now := time.Unix(int64(seconds), 0)
		if next := s.Next(now); !next.IsZero() && !next.After(now) {
			t.Errorf("after %v comes %v", now, next)
		}
	})
}
