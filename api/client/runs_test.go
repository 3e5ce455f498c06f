package client

import (
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
)

// TestLogIsResumed: a log that is read again gives only what is new, also within a line, and also if its
// beginning is gone.
func TestLogIsResumed(t *testing.T) {
	line := func(second int64, text string, partial bool) apitype.LogLine {
		return apitype.LogLine{Source: "stdout", Time: time.Unix(second, 0), Text: text, Partial: partial}
	}
	var got []string
	var before logPositions
	for _, lines := range [][]apitype.LogLine{
		{line(1, "a", false), line(2, "b", false), line(3, "", false), line(3, "c", true), line(4, "d", true)},
		{line(2, "b", false), line(3, "", false), line(3, "cde", false), line(5, "f", false)},
	} {
		at := make(logPositions)
		for _, l := range lines {
			if at.advancePast(&l, before) {
				got = append(got, l.Text)
			}
		}
		before = at
	}
	if !slices.Equal(got, []string{"a", "b", "", "c", "d", "e", "f"}) {
		t.Errorf("%q", got)
	}
}
