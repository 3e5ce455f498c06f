package check

import (
	"testing"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/tree"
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
		{"job/a", "cloud", "freeze-node", 15, true},
		{"job/a", "patient", "freeze-node", 15, false},
		{"job/a", "patient", "disk-stall", 15, true},
		{"connection", "cloud", "partition-one", 10, true},
		{"connection", "patient", "partition-one", 10, false},
	} {
		in := loadedRun()
		in.Run.Children = in.Run.Children[:2] // the others never run
		in.Run.Profile, in.Stored = tt.profile, []history.Stored{{Child: "steady/a"}}
		in.Faults = []history.Fault{{Nemesis: tt.nemesis, Start: ms(5000), End: ms(5000 + 1000*tt.seconds)}}
		in.Exchanges = []history.Exchange{{Ended: ms(6000)}}
		counted := tree.TreeName(tt.restarted) + " stops"
		switch tt.restarted {
		case "connection":
			in.Exchanges, counted = append(in.Exchanges, history.Exchange{Ended: ms(12_000), Error: "reset"}), "reset connections"
		case "job/a": // it has no successor
			in.Run.Children = append(in.Run.Children, history.Child{Path: "job/a"})
			in.live("job/a", "n3", 12, 100, 12_000, 12_100)
		default:
			in.live(tt.restarted, "n3", 12, 12_000, 21_100, 0)
		}
		if v := c.Check(in); v.Valid != tt.isValid || v.Get(counted) != 1 {
			t.Errorf("%+v: %+v", tt, v)
		}
	}
}
