package api

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/metrics"
	"github.com/selfware/selfware/notify"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/supervisor/breaker"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/usage"
	"github.com/selfware/selfware/view"
)

// clusterInstance is the label instance of the cluster's page, whichever node serves it. No node has this name.
const clusterInstance = "(cluster)"

// Scraped is the input of a page of metrics.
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

func (s *Server) metricsRoutes() {
	node := get("metrics", string(metrics.NodePage), "monitoring", "Metrics of this node and its children")
	whole := get("cluster-metrics", string(metrics.ClusterPage), "monitoring", "Metrics of the cluster, from this node's copy of the state, also without a leader")
	node.Responses, whole.Responses = raw("text/plain", "The metrics"), raw("text/plain", "The metrics")
	add(s, local, access.View, node, s.nodeMetrics)
	add(s, local, access.View, whole, s.clusterMetrics)
	add(s, local, access.View, get("scrape", "/v1/scrape", "monitoring", "All pages of metrics, for http_sd_configs of Prometheus"), s.scrapeTargets)
}

func (in *Scraped) page(fill func(*metrics.Writer)) *metricsPage {
	w := metrics.NewWriter(in.Accept)
	fill(w)
	contentType, body := w.End()
	return &metricsPage{contentType, body}
}

// needCopy refers a request to the leader if this node has no replica.
func (s *Server) needCopy(ctx context.Context) error {
	if s.hasCopy() {
		return nil
	}
	leader := new(fsm.Node)
	if leader.ID, leader.Address = s.cfg.Cluster.Leader(); leader.ID == "" {
		return newProblem(http.StatusBadGateway, CodeUnreachable, "this node has no copy of the state, and knows no leader; ask a node that votes")
	}
	return elsewhereOn(ctx, "the state", leader)
}

func (s *Server) clusterMetrics(ctx context.Context, in *Scraped) (*metricsPage, error) {
	if err := s.needCopy(ctx); err != nil {
		return nil, err
	}
	return in.page(func(w *metrics.Writer) { s.writeCluster(ctx, w) }), nil
}

func (s *Server) nodeMetrics(ctx context.Context, in *nodeMetricsInput) (*metricsPage, error) {
	switch {
	case in.Node == "" && in.Via == viaWorker: // it would get the page of the leader
		return nil, badRequest("a worker node passes encrypted requests on to the leader: ask for /metrics?node=NAME, as /v1/scrape does")
	case in.Node == "", in.Node == s.cfg.Self.ID, in.Node == s.cfg.Self.Name:
		return in.page(s.writeNode), nil
	case !s.hasCopy():
		return nil, badRequest("this node has no copy of the state, so it knows no other nodes; ask a node that votes")
	}
	var err error
	s.pictureFor(Asked{Stale: true}, func(p *picture) {
		switch n, unknown := p.v.Node(in.Node); {
		case unknown != nil:
			err = notFound("there is no node %q", in.Node)
		case n.State != fsm.NodeAlive:
			err = newProblem(http.StatusBadGateway, CodeUnreachable, fmt.Sprintf("cannot ask node %s: it is %s", n.Name, n.State))
		default:
			err = elsewhereOn(ctx, "the page", n)
		}
	})
	return nil, err
}

// scrapeTargets lists lost nodes too, so that their series up says 0. All nodes name the same voter, since
// Prometheus merges only equal targets.
func (s *Server) scrapeTargets(ctx context.Context, _ *struct{}) (*answer[[]ScrapeTarget], error) {
	if err := s.needCopy(ctx); err != nil {
		return nil, err
	}
	first := s.firstVoter()
	return look(ctx, s, Asked{Stale: true}, func(p *picture) (list []ScrapeTarget, _ error) {
		voter, err := p.v.Node(first)
		if err != nil { // after an error Prometheus keeps its list
			return nil, newProblem(http.StatusBadGateway, CodeUnreachable, "this node does not know the cluster yet")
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

// maxPathSeries is how many budgets, and how many pauses, have a series.
const maxPathSeries = 1000

func (s *Server) writeCluster(ctx context.Context, w *metrics.Writer) {
	writeOverview(w, s.Overview(ctx, access.Rights{Role: access.View}))
	now := s.ClusterTime()
	var windows []supervisor.WindowUse
	s.pictureFor(Asked{Stale: true}, func(p *picture) {
		w.Put(metrics.ClusterInfo, 1, p.v.ClusterID(), profileOf(s.cfg.Self.Profile))
		writeNodes(w, p)
		windows = writeTrees(w, p.v, max(now, p.v.Clock()))
		if p.v.Level() > 0 { // below it nothing is counted, and zeros would be untrue
			writeCounters(w, p.v, metrics.Restarts, tree.VerdictRestart, fsm.RestartCauses)
			writeCounters(w, p.v, metrics.Moves, tree.VerdictMove, fsm.MoveCauses)
			writeCounters(w, p.v, metrics.Escalations, tree.VerdictEscalate, []string{""})
		}
	})
	slices.SortFunc(windows, func(a, b supervisor.WindowUse) int { return cmp.Compare(b.Share, a.Share) })
	for _, use := range windows[:min(len(windows), maxPathSeries)] {
		w.Put(metrics.BudgetUsed, use.Share, tree.TreeName(use.Path), use.Path)
	}
}

func writeOverview(w *metrics.Writer, o view.Overview) {
	w.Put(metrics.QuorumMargin, float64(o.Margin))
	w.Put(metrics.Voters, float64(o.Voters))
	w.Flag(metrics.FailoverRoom, o.FailoverRoom)
	var order [][3]string
	counts := make(map[[3]string]float64)
	for _, p := range o.Problems {
		labels := [3]string{string(p.Severity), string(p.Kind), tree.TreeName(p.Path)}
		if counts[labels]++; counts[labels] == 1 {
			order = append(order, labels)
		}
	}
	for _, labels := range order {
		w.Put(metrics.Problem, counts[labels], labels[:]...)
	}
}

func writeNodes(w *metrics.Writer, p *picture) {
	counts := map[string]float64{"alive": 0, "suspect": 0, "draining": 0, "paused": 0, "lost": 0, "left": 0}
	for _, n := range p.nodes() {
		if counts[n.Status]++; n.Circuit != "" {
			w.Flag(metrics.CircuitOpen, n.Circuit == breaker.Open.String(), n.Name)
		}
	}
	for _, status := range sortedKeys(counts) {
		w.Put(metrics.Nodes, counts[status], status)
	}
}

// writeTrees returns the restart windows in use, which need no View to be sorted.
func writeTrees(w *metrics.Writer, v fsm.View, now time.Duration) (windows []supervisor.WindowUse) {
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
		windows, pauses = append(windows, c.Windows...), append(pauses, c.Pauses...)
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

// writeCounters writes zeros too, or increase() would miss the first of each.
func writeCounters(w *metrics.Writer, v fsm.View, f *metrics.Family, verdict tree.Verdict, causes []string) {
	for _, name := range v.TreeNames() {
		for _, cause := range causes {
			c := v.Count(name, verdict, cause)
			if w.Put(f, float64(c.Total), name, cause); c.Total > 0 {
				w.Exemplar(c.Index, c.Wall)
			}
		}
	}
}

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

// Monitoring is the part of Config for usage, metrics and notifications. All of it is optional.
type Monitoring struct {
	// Usage measures this node and its children.
	Usage func() *usage.Sample
	// Metrics writes those of this node that the API does not know itself.
	Metrics func(*metrics.Writer)
	// NotifyKeys is needed for notifications.
	NotifyKeys NotifyKeys
}

// NotifyKeys encrypts and decrypts the URL of the receiver; *cluster.Node implements it.
type NotifyKeys interface {
	SetNotify(ctx context.Context, cmd fsm.Command, setting fsm.Notify, url string) (fsm.Result, error)
	NotifyURL(m *fsm.Machine, url fsm.Sealed) (string, error)
}

// monitoring is the part of Server for the same.
type monitoring struct {
	usages       usageCache
	requestTimes [write + 1]metrics.Histogram // by kind
	notifier     notify.Notifier
}

func (s *Server) monitoringRoutes() {
	s.usageRoutes()
	s.metricsRoutes()
	s.notifyRoutes()
}

// timeRequest counts a request that has just ended. The short kinds after write are writes too.
func (m *monitoring) timeRequest(k kind, began time.Time) {
	if !k.long() {
		m.requestTimes[min(k, write)].Observe(time.Since(began))
	}
}
