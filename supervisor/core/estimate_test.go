package core

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/release"
)

// In these trees the programs start at once, so the estimate must be exact before each round.
func TestEstimateOfARollout(t *testing.T) {
	for _, c := range []struct{ policy, children, want string }{
		{"1:10s", "a run=V; b run=V; c", "20s"},
		{"2:10s", "a run=V; b replicas=4 run=V", "30s"},
		{"1:10s", "a run=V; web replicas=3 port=80 run=V", "50s"},
		{"1:10s:per_child", "a replicas=2 run=V; web replicas=3 port=80 run=V", "40s"},
		{"1:10s:canary2", "a replicas=5 run=V", "20s"},
		{"1:10s", "a run=V; b replicas=2 update=1:20s run=V", "40s"},
		{"1:10s", "p named=99 run=V; z run=V", "1m10s"},
		{"1:10s:written", "p named=99 run=V", "2m0s"},
	} {
		t.Run(c.policy+" "+c.children, func(t *testing.T) {
			file := "t level9 edition=2 update=" + c.policy + "\n  " + strings.ReplaceAll(c.children, "; ", "\n  ")
			var p player
			if strings.Contains(file, "named") {
				p = newLargePool(t, file, 12)
			} else {
				p = newPlayerAt(t, release.Level, file, "boot")
			}
			p.edit(strings.ReplaceAll(file, "=V", "=2"))
			p.expect(c.want, p.tree.EstimateRollout())
			end := p.tree.at.Time + p.tree.EstimateRollout()
			for p.tree.at.Time < end {
				p.playHistory("settle now")
				if left := p.tree.EstimateRollout(); left < end-p.tree.at.Time || left > end-p.tree.at.Time+10*time.Second {
					t.Fatalf("%v before the end, the estimate is %v", end-p.tree.at.Time, left)
				}
				p.playHistory("wait 10s")
			}
			p.expect("0s []", p.tree.EstimateRollout(), p.listTrying())
		})
	}
}
