package volume

import (
	"context"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/plan"
)

func TestLargePlanTouchesOnlyChangedVolumesUntilTheReview(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		n, version, volumes := c.a, plan.Version{Term: 1}, plan.Volumes{RecordsMarks: true}
		for i := range fewVolumes + 1 {
			volumes.All = append(volumes.All, plan.Volume{Name: fmt.Sprintf("other/v%03d", i), ID: 1, Generation: 1})
		}
		publish := func() {
			version.Seq++
			n.m.SetPlan(version, volumes)
			c.pass(time.Millisecond)
		}
		create := func(name string) plan.Volume {
			volumes.LastGeneration++
			v := plan.Volume{Name: name, ID: volumes.LastGeneration}
			volumes.Incoming = []plan.Transfer{{Generation: v.ID, Kind: plan.Create, Volumes: []plan.Volume{v}, Final: true}}
			publish()
			v.Generation, v.Here = v.ID, true
			volumes.Incoming, volumes.All = nil, append(slices.Clip(volumes.All), v)
			publish()
			c.must(n.place.Check(name, v.Generation, v.Generation, 0))
			return v
		}
		broken, removed := create("shop/a"), create("shop/b")
		c.must(os.Remove(Path(n.place.Store, broken.Name)))
		used := create("shop/c")
		n.m.NoteUse([]string{Path(n.place.Store, used.Name)})
		volumes.All = slices.DeleteFunc(slices.Clone(volumes.All), func(v plan.Volume) bool { return v == removed })
		volumes.Removed, volumes.Released = []plan.Volume{{Name: removed.Name, ID: removed.ID}}, []plan.Volume{removed}
		publish()
		if _, err := os.Lstat(homeDir(n.place.Store, removed.Name)); err == nil {
			c.Error("the removed volume is still there")
		}
		if copies := n.m.Report().Copies; len(copies) != 2 || copies[0].Fault != "" || copies[1].Mark != 0 {
			c.Errorf("before the review, the node reports %+v", copies)
		}
		c.pass(markDelay)
		if copies := n.m.Report().Copies; copies[0].Fault != "" || copies[1].Mark != 1 {
			c.Errorf("after the delay of marks, the node reports %+v", copies)
		}
		c.pass(reviewEvery)
		if copies := n.m.Report().Copies; copies[0].Fault == "" {
			c.Errorf("after the review, the node reports %+v", copies)
		}
		c.must(os.Mkdir(Path(n.place.Store, broken.Name), privateMode))
		publish()
		if copies := n.m.Report().Copies; copies[0].Fault != "" {
			c.Errorf("after the repair, the node reports %+v", copies)
		}

		n.m.NoteUse([]string{Path(n.place.Store, broken.Name)})
		stopping, cancel := context.WithTimeout(c.Context(), markDelay/2)
		defer cancel()
		n.m.AwaitMarks(stopping)
		if copies := n.m.Report().Copies; copies[0].Mark != 1 {
			c.Errorf("a node that stops reports %+v", copies)
		}
	})
}
