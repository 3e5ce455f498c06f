package check

import (
	"testing"

	"github.com/selfware/selfware/jepsen-lite/history"
)

func TestNeedlessRestarts(t *testing.T) {
	c, _ := Find("restarts")
	for _, tt := range []struct {
		restarted, profile, nemesis string
		seconds                     int
		isValid                     bool
	}{
		{"solo/a", "cloud", "freeze-node", 15, false},
		{"solo/a", "cloud", "partition-shatter", 10, false},
		{"solo/a", "cloud", "freeze-node", 30, true},
		{"solo/a", "lan", "freeze-node", 15, true},
		{"steady/a", "lan", "disk-stall", 30, false},
		{"steady/a", "cloud", "kill-node", 1, true},
	} {
		in := loadedRun()
		in.Run.Profile, in.Stored = tt.profile, []history.Stored{{Child: "steady/a"}}
		in.Faults = []history.Fault{{Nemesis: tt.nemesis, Start: ms(5000), End: ms(5000 + 1000*tt.seconds)}}
		in.live(tt.restarted, "n3", 12, 12_000, 21_100, 0)
		if v := c.Check(in); v.Valid != tt.isValid || v.Get("restarts with a plain volume")+v.Get("restarts of exclusive children") != 1 {
			t.Errorf("%+v: %+v", tt, v)
		}
	}
}
