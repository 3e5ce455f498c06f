package schedule

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/cronstep"
)

func TestLargeStepSelectsTheStartOfItsRange(t *testing.T) {
	for text, same := range map[string]string{
		"*/60 * * * *":        "0 * * * *",
		"*/90 * * * *":        "0 * * * *",
		"0 */24 * * *":        "0 0 * * *",
		"5,10-20/30 * * * *":  "5,10 * * * *",
		"0 22-2/6 * * *":      "0 22 * * *",
		"0 0 1 */12 *":        "0 0 1 1 *",
		"0 0 1 Mar-may/3 *":   "0 0 1 3 *",
		"0 0 * * mon-fri/5":   "0 0 * * 1",
		"0 0 */31 * mon":      "0 0 */30,1 * mon", // a day that begins with * must match as well as the weekday
		"TZ=UTC */60 * * * *": "0 * * * *",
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
		if !cronstep.HasLargeStep(text) {
			t.Errorf("%s is not recognized as new", text)
		}
	}
}

// Version 0.2 gave each expression to the library as it was. Exactly those that the library refuses
// for their step need level 2.
func TestLargeStepsAreThoseThatTheLibraryRefuses(t *testing.T) {
	for i, bounds := range []string{"0 59 0-59 50-10", "0 23 9-17 22-2", "1 31 1-31 28-3", "1 dec nov-feb 1-12", "0 7 0-7 7-0 sat-sun Mon-fri"} {
		for b := range strings.FieldsSeq(bounds + " * ? 3-3 x - 1-99") {
			for step := range 62 {
				fields := strings.Fields("* * * * *")
				fields[i] = fmt.Sprintf("%s/%d", b, step)
				text := strings.Join(fields, " ")
				_, err := parser.Parse(text)
				refused := err != nil && strings.Contains(err.Error(), "must be less than range size")
				if cronstep.HasLargeStep(text) != refused {
					t.Fatalf("%s: HasLargeStep is %v, and the library says: %v", text, !refused, err)
				}
			}
		}
	}
}
