package schedule

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/cronstep"
)

func TestFormsThatOnlyCronAccepts(t *testing.T) {
	for text, same := range map[string]string{
		"*/60 * * * *":           "0 * * * *",
		"*/90 * * * *":           "0 * * * *",
		"0 */24 * * *":           "0 0 * * *",
		"5,10-20/30 * * * *":     "5,10 * * * *",
		"0 22-2/6 * * *":         "0 22 * * *",
		"0 0 1 */12 *":           "0 0 1 1 *",
		"0 0 1 Mar-may/3 *":      "0 0 1 3 *",
		"0 0 * * mon-fri/5":      "0 0 * * 1",
		"0 0 */31 * mon":         "0 0 */30,1 * mon", // a day that begins with * must match as well as the weekday
		"1-60/29 * * * *":        "1,30,59 * * * *",
		"0 0 * Sept Monday-tues": "0 0 * 9 1,2",
		"7~7 23~ ~1 * *":         "7 23 1 * *",
		"TZ=UTC */60 * * * *":    "0 * * * *",
	} {
		got, err := Parse(text, "")
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		want, err := Parse(same, "")
		if err != nil {
			t.Fatal(err)
		}
		at := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
		for range 2 {
			next := got.Next(at)
			if !next.Equal(want.Next(at)) {
				t.Errorf("%s is next due at %v, want %v", text, next, want.Next(at))
			}
			at = next
		}
		if !cronstep.NeedsRewrite(text) {
			t.Errorf("%s is not recognized as new", text)
		}
	}
}

func TestRangeMayBeginWhereItsFieldWrapsAround(t *testing.T) {
	for text, same := range map[string]string{
		"0 24-6 * * *":      "0 0-6 * * *",
		"0 12,25-7/2 * * *": "0 12,1,3,5,7 * * *",
		"60-10 0 32-2 * *":  "0-10 0 1,2 * *",
		"0 0 28-0 13-feb *": "0 0 28-31 1,2 *",
		"0 0 * nov-0 8-mon": "0 0 * 11,12 0,1",
	} {
		if got, want := mustParse(t, text, "").calendar, mustParse(t, same, "").calendar; !reflect.DeepEqual(got, want) {
			t.Errorf("%s is %+v, want %+v", text, got, want)
		}
	}
	for _, text := range []string{"0 24 * * *", "0 50-6 * * *", "0 6-24 * * *", "0 0 0-0 * *"} {
		if _, err := Parse(text, ""); err == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}

// Version 0.2 gave each expression to the library as it was. Exactly those that the library refuses
// for their step need level 2.
func TestLargeStepsAreThoseThatTheLibraryRefuses(t *testing.T) {
	for i, bounds := range []string{"0 59 0-59 50-10", "0 23 9-17 22-2", "1 31 1-31 28-3", "1 dec nov-feb 1-12", "0 7 0-7 7-0 sat-sun Mon-fri"} {
		for b := range strings.FieldsSeq(bounds + " * ? 3-3 x -") {
			for step := range 62 {
				fields := strings.Fields("* * * * *")
				fields[i] = fmt.Sprintf("%s/%d", b, step)
				text := strings.Join(fields, " ")
				_, err := parser.Parse(text)
				refused := err != nil && strings.Contains(err.Error(), "must be less than range size")
				if cronstep.NeedsRewrite(text) != refused {
					t.Fatalf("%s: NeedsRewrite is %v, and the library says: %v", text, !refused, err)
				}
			}
		}
	}
}

func TestRandomValueIsWithinItsRangeAndStaysTheSame(t *testing.T) {
	minutes := make(map[int]bool)
	for hour := range 24 {
		text := fmt.Sprintf("10~40 %d * * *", hour)
		due := mustParse(t, text, "").Next(time.Unix(0, 0))
		if again := mustParse(t, text, "").Next(time.Unix(0, 0)); !due.Equal(again) || due.Minute() < 10 || due.Minute() > 40 {
			t.Errorf("%s is due at %v, and then at %v", text, due, again)
		}
		minutes[due.Minute()] = true
	}
	if len(minutes) < 8 {
		t.Errorf("24 schedules have only these minutes: %v", minutes)
	}
}

func TestDaysAreThoseOfCron(t *testing.T) {
	for text, want := range map[string]string{ // June 1, 2025 is a Sunday
		"0 0 * * sat-sun/2": "7 14 21",
		"0 0 * * fri-mon/2": "6 8 13",
		"0 0 * * 2-0/2":     "3 5 7 10",
		"0 0 * * fri-sun":   "6 7 8 13",
		"0 0 1,* * mon":     "2 3 4",
		"0 0 *,1 * mon":     "2 9 16",
		"0 0 31 2 *":        "",
	} {
		s, at := mustParse(t, text, ""), time.Date(2025, 6, 1, 0, 0, 0, 0, time.UTC)
		for day := range strings.FieldsSeq(want) {
			at = s.Next(at)
			if strconv.Itoa(at.Day()) != day {
				t.Errorf("%s is due on day %d, want %s", text, at.Day(), day)
			}
		}
		if want == "" && !s.Next(at).IsZero() {
			t.Errorf("%s is due at %v", text, s.Next(at))
		}
	}
}
