package flags

import (
	"testing"
	"time"
)

// TestWithDays: --for takes days as well.
func TestWithDays(t *testing.T) {
	for text, want := range map[string]string{"": "", "90d": "2160h", "8h": "8h", "0d": "", "-1d": "", "d": "", "1w": "", "-1h": "", "99999999d": ""} {
		if got, err := DaysToHours(text); got != want || (err == nil) != (want != "" || text == "") {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}

func TestSince(t *testing.T) {
	now := time.Date(2026, 11, 4, 12, 0, 0, 0, time.FixedZone("", 3600))
	for text, hours := range map[string]float64{
		"90m": 1.5, "2d": 48, "11:30": 0.5, "13:00:00": 23, "2026-11-04": 12, "2026-11-04 10:00": 2, "2026-11-04T10:00:00Z": 1, "2026-11-04 10:00:00.000 +02:00": 3,
	} {
		if got, err := ParseSince(text, now); err != nil || now.Sub(got).Hours() != hours {
			t.Errorf("%s: %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "5", "-1h", "d", "25:00", "2026-13-01"} {
		if got, err := ParseSince(text, now); err == nil {
			t.Errorf("%q is taken for %v", text, got)
		}
	}
}
