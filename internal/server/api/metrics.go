package api

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"path"
	"slices"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// clusterInstance is the value of the "instance" label for the cluster's metrics page, whichever node
// serves it. No node can have this name.
const clusterInstance = "(cluster)"

// Scraped is the input of a request for a metrics page.
type Scraped struct {
	Accept string `header:"Accept" doc:"With application/openmetrics-text the answer is in that format, and has exemplars"`
}

type nodeMetricsInput struct {
	Scraped
	Node string `query:"node" maxLength:"256" doc:"Fetch the page of this node instead, by name or id. Worker nodes are scraped that way"`
	Via  string `header:"Via" hidden:"true"`
}

type metricsPage struct {
	ContentType string `header:"Content-Type"`
	Body        []byte
}

// ScrapeTarget is an entry of Prometheus' HTTP service discovery.
type ScrapeTarget struct {
	Targets []string          `json:"targets"`
	Labels  map[string]string `json:"labels"`
}

func (in *Scraped) renderPage(fill func(*metrics.Writer)) *metricsPage {
	w := metrics.NewWriter(in.Accept)
	fill(w)
	contentType, body := w.End()
	return &metricsPage{contentType, body}
}

// redirectIfNoReplica returns a redirect to the leader if this node has no replica.
func (s *localState) redirectIfNoReplica(ctx context.Context) error {
	if s.hasReplica() {
		return nil
	}
	leader := new(fsm.Node)
	leader.ID, leader.Address = s.cluster.Leader()
	if leader.ID == "" {
		return newProblem(http.StatusBadGateway, apitype.CodeUnreachable, "this node has no copy of the state, and knows no leader; ask a node that votes")
	}
	return redirectToNode(ctx, "the state", leader)
}

func (s *Server) getClusterMetrics(ctx context.Context, in *Scraped) (*metricsPage, error) {
	if err := s.redirectIfNoReplica(ctx); err != nil {
		return nil, err
	}
	return in.renderPage(func(w *metrics.Writer) { s.writeClusterMetrics(ctx, w) }), nil
}

func (m *monitoring) getNodeMetrics(ctx context.Context, in *nodeMetricsInput) (*metricsPage, error) {
	switch {
	case in.Node == "" && in.Via == viaWorker: // it would get the page of the leader
		return nil, badRequest("a worker node passes encrypted requests on to the leader: ask for /metrics?node=NAME, as /v1/scrape does")
	case in.Node == "", in.Node == m.self.ID, in.Node == m.self.Name:
		return in.renderPage(m.writeOwnMetrics), nil
	case !m.hasReplica():
		return nil, badRequest("this node has no copy of the state, so it knows no other nodes; ask a node that votes")
	}
	var err error
	m.readStateFor(Asked{Stale: true}, func(p *stateReader) {
		switch n, unknown := p.v.Node(in.Node); {
		case unknown != nil:
			err = notFound("there is no node %q", in.Node)
		case n.State != fsm.NodeAlive:
			err = newProblem(http.StatusBadGateway, apitype.CodeUnreachable, fmt.Sprintf("cannot ask node %s: it %s", n.Name, describeNodeState(n.State)))
		default:
			err = redirectToNode(ctx, "the page", n)
		}
	})
	return nil, err
}

// getScrapeTargets lists the metrics pages for Prometheus. It includes lost nodes, so that their "up"
// series is 0. All nodes name the same voter, because Prometheus merges only identical targets.
func (m *monitoring) getScrapeTargets(ctx context.Context, _ *struct{}) (*answer[[]ScrapeTarget], error) {
	if err := m.redirectIfNoReplica(ctx); err != nil {
		return nil, err
	}
	first := m.leaderOrFirstVoter()
	return m.answerRead(ctx, Asked{Stale: true}, func(p *stateReader) (list []ScrapeTarget, _ error) {
		voter, err := p.v.Node(first)
		if err != nil { // after an error Prometheus keeps its list
			return nil, newProblem(http.StatusBadGateway, apitype.CodeUnreachable, "this node does not know the cluster yet")
		}
		target := func(at *fsm.Node, instance string, page metrics.Page) map[string]string {
			labels := map[string]string{"cluster": p.v.ClusterID(), "instance": instance, "__metrics_path__": string(page)}
			list = append(list, ScrapeTarget{[]string{at.API}, labels})
			return labels
		}
		target(voter, clusterInstance, metrics.ClusterPage)
		for _, n := range p.v.Nodes() {
			switch {
			case n.State == fsm.NodeGone || n.Succeeded:
			case n.Worker:
				target(voter, n.Name, metrics.NodePage)["__param_node"] = n.Name
			default:
				target(n, n.Name, metrics.NodePage)
			}
		}
		return list, nil
	})
}

// maxPathSeries limits the number of series for restart limits, the number for pauses, and the numbers of
// jobs and of named pools that have series.
const maxPathSeries = 1000

func (s *Server) writeClusterMetrics(ctx context.Context, w *metrics.Writer) {
	writeOverviewMetrics(w, s.Overview(ctx, access.Rights{Role: access.View}))
	now := s.clusterTime()
	var windows []core.WindowUse
	s.readStateFor(Asked{Stale: true}, func(p *stateReader) {
		w.Put(metrics.ClusterInfo, 1, p.v.ClusterID(), profileOrDefault(s.cfg.Self.Profile))
		writeNodeStatusMetrics(w, p)
		windows = writeTreeMetrics(w, p.v, max(now, p.v.Clock()))
		writeNamedPoolMetrics(w, p.v)
		writeJobMetrics(w, p.v, max(now, p.v.Clock()))
		writeCertificateMetrics(w, p.v)
		writeMirrorMetrics(w, p.v)
		writeCounters(w, p.v, metrics.Restarts, tree.VerdictRestart, fsm.RestartCauses)
		writeCounters(w, p.v, metrics.Moves, tree.VerdictMove, fsm.MoveCauses)
		writeCounters(w, p.v, metrics.Escalations, tree.VerdictEscalate, []string{""})
	})
	slices.SortFunc(windows, func(a, b core.WindowUse) int { return cmp.Compare(b.Share, a.Share) })
	for _, use := range windows[:min(len(windows), maxPathSeries)] {
		w.Put(metrics.BudgetUsed, use.Share, tree.TreeName(use.Path), use.Path)
	}
}

func writeOverviewMetrics(w *metrics.Writer, o view.Overview) {
	w.Put(metrics.QuorumMargin, float64(o.Margin))
	w.Put(metrics.Voters, float64(o.Voters))
	w.Flag(metrics.FailoverRoom, o.FailoverRoom)
	var order [][3]string
	counts := make(map[[3]string]float64)
	for _, p := range o.Problems {
		labels := [3]string{string(p.Severity), string(p.Kind), tree.TreeName(p.Path)}
		counts[labels]++
		if counts[labels] == 1 {
			order = append(order, labels)
		}
	}
	for _, labels := range order {
		w.Put(metrics.Problem, counts[labels], labels[:]...)
	}
}

func writeNodeStatusMetrics(w *metrics.Writer, p *stateReader) {
	counts := map[apitype.NodeState]float64{
		apitype.NodeAlive: 0, apitype.NodeSuspect: 0, apitype.NodeDraining: 0, apitype.NodePaused: 0, apitype.NodeLost: 0, apitype.NodeLeft: 0,
	}
	for _, n := range p.nodeStatuses() {
		counts[n.Status]++
		if n.Circuit != "" {
			w.Flag(metrics.CircuitOpen, n.Circuit == apitype.CircuitOpen, n.Name)
		}
	}
	for _, status := range slices.Sorted(maps.Keys(counts)) {
		w.Put(metrics.Nodes, counts[status], string(status))
	}
}

// writeTreeMetrics writes the metrics of all trees. It returns the restart windows in use, so that the
// caller can sort them outside the View.
func writeTreeMetrics(w *metrics.Writer, v fsm.View, now time.Duration) (windows []core.WindowUse) {
	names := v.TreeNames()
	var pauses []*tree.PauseStatus
	for _, name := range names {
		c := v.Tree(name).Census(now)
		w.Put(metrics.TreeChildren, float64(c.Up), name, "up")
		w.Put(metrics.TreeChildren, float64(c.Starting), name, "starting")
		w.Put(metrics.TreeChildren, float64(c.Waiting), name, "waiting")
		w.Put(metrics.TreeChildren, float64(c.Down), name, "down")
		w.Put(metrics.TreeChildren, float64(c.Stopped), name, "stopped")
		w.Put(metrics.TreeChildren, float64(c.Paused), name, "paused")
		windows, pauses = append(windows, mergeWindowsOfNames(v.Tree(name), c.Windows)...), append(pauses, c.Pauses...)
	}
	for _, name := range names {
		w.Flag(metrics.TreeFailed, v.Tree(name).Status() == tree.TreeFailed, name)
	}
	for _, name := range names {
		r, _ := v.Tree(name).Rollout()
		w.Flag(metrics.RolloutHalted, r.Phase == tree.RolloutHalted, name)
	}
	slices.SortStableFunc(pauses, func(a, b *tree.PauseStatus) int { return cmp.Compare(a.Since, b.Since) })
	for _, p := range pauses[:min(len(pauses), maxPathSeries)] {
		w.Put(metrics.PauseStart, float64(v.WallAt(p.Since)/1000), p.Path)
	}
	return windows
}

// writeCounters writes the counters of one verdict. It also writes zeros, because Prometheus' increase()
// would otherwise miss the first event of each series.
func writeCounters(w *metrics.Writer, v fsm.View, f *metrics.Family, verdict tree.Verdict, causes []string) {
	for _, name := range v.TreeNames() {
		for _, cause := range causes {
			c := v.Count(name, verdict, cause)
			w.Put(f, float64(c.Total), name, cause)
			if c.Total > 0 {
				w.Exemplar(c.Index, c.Wall)
			}
		}
	}
}

// maxChildSeries is how many children of a node have series of their own.
const maxChildSeries = 2000

func (m *monitoring) writeOwnMetrics(w *metrics.Writer) {
	leader, _ := m.cluster.Leader()
	w.Put(metrics.BuildInfo, 1, m.version)
	w.Flag(metrics.LeaderKnown, leader != "")
	w.Flag(metrics.Leads, m.cluster.Leads())
	m.node.WriteMetrics(w)
	for k, name := range []string{local: "local", read: "read", write: "write"} {
		w.Histogram(metrics.APIRequest, &m.requestTimes[k], name)
	}
	w.Limits()
	m.writeTrafficMetrics(w)
	w.Put(metrics.Notifications, float64(m.notifier.Sent.Load()), "sent")
	w.Put(metrics.Notifications, float64(m.notifier.Failed.Load()), "failed")
	own := m.ownUsage(true)
	writeChildMetrics(w, filterChildren(own.Children, func(c *nodereport.ChildUsage) bool { return c.Waiting == "" }))
	writeSleepMetrics(w, own.Sleep)
}

// childSeries lists the metrics of a child. value returns false if the child has no such value.
var childSeries = []struct {
	family *metrics.Family
	summed bool
	value  func(*nodereport.ChildUsage) (float64, bool)
}{
	{metrics.ChildCPU, false, func(c *nodereport.ChildUsage) (float64, bool) { return c.CPUSeconds, true }},
	{metrics.ChildThrottled, false, func(c *nodereport.ChildUsage) (float64, bool) { return c.Throttled, c.CPULimit > 0 }},
	{metrics.ChildMemory, true, func(c *nodereport.ChildUsage) (float64, bool) { return float64(c.Memory), true }},
	{metrics.ChildMemoryLimit, false, func(c *nodereport.ChildUsage) (float64, bool) { return float64(c.MemoryLimit), c.MemoryLimit > 0 }},
	{metrics.ChildProcesses, true, func(c *nodereport.ChildUsage) (float64, bool) { return float64(c.Processes), true }},
	{metrics.ChildStart, false, func(c *nodereport.ChildUsage) (float64, bool) { return float64(c.Started.Unix()), true }},
}

// sortBySiblings returns the children with the fewest siblings first, so that a large pool cannot take the series of all others.
func sortBySiblings[T nodereport.ChildUsage | nodereport.Sleep](children []T, pathOf func(*T) string) []T {
	counts := make(map[string]int)
	for i := range children {
		counts[path.Dir(pathOf(&children[i]))]++
	}
	return slices.SortedStableFunc(slices.Values(children), func(a, b T) int {
		return cmp.Compare(counts[path.Dir(pathOf(&a))], counts[path.Dir(pathOf(&b))])
	})
}

func writeChildMetrics(w *metrics.Writer, all []nodereport.ChildUsage) {
	if len(all) > maxChildSeries {
		all = sortBySiblings(all, func(c *nodereport.ChildUsage) string { return c.Path })
	}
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
	cores := make(map[string]float64) // a sum of counters would fall whenever one of the children exits
	for i := range rest {
		cores[tree.TreeName(rest[i].Path)] += rest[i].CPU
	}
	for _, name := range sortedKeys(cores) {
		w.Put(metrics.UnmeasuredCPU, cores[name], name)
	}
}
