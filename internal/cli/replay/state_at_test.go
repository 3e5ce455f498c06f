package replay

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
)

func TestStateAt(t *testing.T) {
	cfg := Config{Dir: written(t, 5)} // an entry a second, from 1970 on
	for text, want := range map[string]string{
		"":                       "index 14 at 14s",
		"5":                      "index 5 at 5s",
		"01:00:08":               "index 8 at 8s",
		"01:30":                  "index 14 at 30m0s",
		"1970-01-01T00:00:09.5Z": "index 9 at 9.5s",
		"4":                      "after its last snapshot, with index 5",
		"23:00":                  "after its last snapshot, with index 5",
		"15":                     "ends with index 14",
		"25:00":                  "write a time",
		"0":                      "write a time",
	} {
		var m *fsm.Machine
		var now time.Duration
		at, err := ParsePoint(text, time.FixedZone("CET", 3600))
		if err == nil {
			m, now, err = StateAt(cfg, at)
		}
		got := fmt.Sprint(err)
		if err == nil {
			m.View(func(v fsm.View) { got = fmt.Sprintf("index %d at %v", v.Index(), now) })
		}
		if !strings.Contains(got, want) {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}
