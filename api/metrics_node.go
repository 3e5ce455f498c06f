package api

import (
	"github.com/selfware/selfware/metrics"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/usage"
)

// maxChildSeries is how many children of a node have series of their own.
const maxChildSeries = 2000

func (s *Server) writeNode(w *metrics.Writer) {
	leader, _ := s.cfg.Cluster.Leader()
	w.Put(metrics.BuildInfo, 1, s.cfg.Version)
	w.Flag(metrics.LeaderKnown, leader != "")
	w.Flag(metrics.Leads, s.cfg.Cluster.Leads())
	s.cfg.Metrics(w)
	for k, name := range []string{local: "local", read: "read", write: "write"} {
		w.Histogram(metrics.APIRequest, &s.requestTimes[k], name)
	}
	w.Limits()
	w.Put(metrics.Notifications, float64(s.notifier.Sent.Load()), "sent")
	w.Put(metrics.Notifications, float64(s.notifier.Failed.Load()), "failed")
	writeChildren(w, s.ownUsage(true).Children)
}

// childSeries are the metrics of a child. A value may be absent.
var childSeries = []struct {
	family *metrics.Family
	summed bool
	value  func(*usage.ChildUsage) (float64, bool)
}{
	{metrics.ChildCPU, false, func(c *usage.ChildUsage) (float64, bool) { return c.CPUSeconds, true }},
	{metrics.ChildThrottled, false, func(c *usage.ChildUsage) (float64, bool) { return c.Throttled, c.CPULimit > 0 }},
	{metrics.ChildMemory, true, func(c *usage.ChildUsage) (float64, bool) { return float64(c.Memory), true }},
	{metrics.ChildMemoryLimit, false, func(c *usage.ChildUsage) (float64, bool) { return float64(c.MemoryLimit), c.MemoryLimit > 0 }},
	{metrics.ChildProcesses, true, func(c *usage.ChildUsage) (float64, bool) { return float64(c.Processes), true }},
	{metrics.ChildStart, false, func(c *usage.ChildUsage) (float64, bool) { return float64(c.Started.Unix()), true }},
}

func writeChildren(w *metrics.Writer, all []usage.ChildUsage) {
	for _, series := range childSeries {
		sums := make(map[string]float64)
		for i := range all {
			value, has := series.value(&all[i])
			if name := tree.TreeName(all[i].Path); has && i < maxChildSeries {
				w.Put(series.family, value, name, all[i].Path)
			} else if series.summed {
				sums[name] += value
			}
		}
		for _, name := range sortedKeys(sums) {
			w.Put(series.family, sums[name], name, "")
		}
	}
	rest := all[min(len(all), maxChildSeries):]
	w.Put(metrics.Unmeasured, float64(len(rest)))
	cores := make(map[string]float64) // a sum of counters would fall whenever one of them ends
	for i := range rest {
		cores[tree.TreeName(rest[i].Path)] += rest[i].CPU
	}
	for _, name := range sortedKeys(cores) {
		w.Put(metrics.UnmeasuredCPU, cores[name], name)
	}
}
