package workload

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/witness"
)

// largeSize is the number of children in the workload "large".
const largeSize = 2000

// largeWorkload combines the trees, operations and checkers of others, and adds idle children up to
// largeSize. It leaves out workloads that change the cluster's membership, fill it with trees, drain nodes,
// change names, need heartbeats in time, or have a stand-in behind the port that an exclusive child has here.
func largeWorkload(others []Workload) Workload {
	w := Workload{
		Name: "large", Line: "2,000 children, among them those of the other workloads",
		Mix: make(map[history.Kind]int), Restless: true, Clients: 7, Pace: 400 * time.Millisecond,
	}
	children := 0
	for _, o := range others {
		hasUnsuitedChild := slices.ContainsFunc(o.Expect(), func(c history.Child) bool { return c.Watched || c.MayHaveStandIn })
		if o.Churn || o.Crowd > 0 || o.HasVolumes() || o.MaxNames() > 0 || hasUnsuitedChild {
			continue
		}
		maps.Copy(w.Mix, o.Mix)
		w.Checkers, w.Subscribers = append(w.Checkers, o.Checkers...), max(w.Subscribers, o.Subscribers)
		for _, t := range o.Trees {
			t.notifies = t.MinUptime > 0 // among hundreds of starts, a program can take any time to reach its first line
			if !slices.ContainsFunc(w.Trees, func(has Tree) bool { return has.Name == t.Name }) {
				w.Trees, children = append(w.Trees, t), children+len(t.Children)
			}
		}
	}
	w.Checkers = slices.Compact(slices.Sorted(slices.Values(w.Checkers)))
	var quiet []Tree
	for children < largeSize {
		t := Tree{Name: fmt.Sprint("quiet", len(quiet)), Policy: generousPolicy}
		t.Children = membersWithScript(min(25, largeSize-children), witness.Script{Every: 5 * time.Second})
		quiet, children = append(quiet, t), children+len(t.Children)
	}
	w.Trees = append(quiet, w.Trees...)
	return w
}
