package api

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/sitestatus"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/tree"
)

// This file collects what the relays of all nodes have counted and logged about the requests for URLs. None of it is replicated.

// trafficTimeout is how long a sum of the traffic waits for other nodes.
const trafficTimeout = 500 * time.Millisecond

type trafficInput struct {
	Asked
	Tree    string `query:"tree" maxLength:"64" doc:"Only the URLs of this tree"`
	History bool   `query:"history" doc:"Add each minute of the last hour"`
	Visits  bool   `query:"visits" hidden:"true"` // only between nodes
}

type requestsInput struct {
	PathInput
	Node  string    `query:"node" maxLength:"256" doc:"Only the requests that this node has accepted, by name or id"`
	Since time.Time `query:"since" doc:"Only requests that ended after this time"`
	Last  int       `query:"last" default:"100" minimum:"0" maximum:"10000" doc:"At most this many requests, the latest ones"`
}

// askOwnRelay returns the answer of this node's relay. It is empty if the node has no sites, or the relay does not answer.
func (m *monitoring) askOwnRelay(ctx context.Context, q site.Query) *site.Report {
	if m.relay == nil || !slices.ContainsFunc(m.relay.Addresses(), func(a link.Address) bool { return a.HasURL }) {
		return new(site.Report)
	}
	usage, _ := m.relay.Ask(ctx, relay.Request{Sites: &q}) // a relay that is down is a problem of its own
	return cmp.Or(usage[""].Sites, new(site.Report))
}

// listeningNodes returns the nodes that are alive and accept requests. There are none while no tree has a URL.
func (m *monitoring) listeningNodes() (nodes []fsm.Node) {
	m.machineFor(m.stateWithoutLeader(Asked{Stale: true})).View(func(v fsm.View) {
		if settings := v.Sites().Settings; len(v.Routes()) > 0 {
			nodes = slices.DeleteFunc(aliveNodes(v), func(n fsm.Node) bool { return !settings.Selects(n.Labels, n.Worker) })
		}
	})
	return nodes
}

// askNodes calls ask for each node at the same time, and returns the results that arrive before ctx ends, by the name of the
// node. It leaves out the nodes for which ask returns nil.
func (m *monitoring) askNodes(ctx context.Context, nodes []fsm.Node, ask func(*fsm.Node) *site.Report) map[string]*site.Report {
	type result struct {
		node   string
		report *site.Report
	}
	results, reports := make(chan result, len(nodes)), make(map[string]*site.Report)
	for _, n := range nodes {
		m.fetches.Go(func() { results <- result{n.Name, ask(&n)} })
	}
	for range nodes {
		select {
		case r := <-results:
			if r.report != nil {
				reports[r.node] = r.report
			}
		case <-ctx.Done():
			return reports
		}
	}
	return reports
}

// collectTraffic returns the reports of all nodes that answer in time, by the name of the node.
func (m *monitoring) collectTraffic(ctx context.Context, q site.Query) map[string]*site.Report {
	ctx, cancel := context.WithTimeout(ctx, trafficTimeout)
	defer cancel()
	query := url.Values{"tree": {q.Tree}, "history": {strconv.FormatBool(q.History)}}
	if q.Visits {
		query.Set("visits", "true")
	}
	return m.askNodes(ctx, m.listeningNodes(), func(n *fsm.Node) (report *site.Report) {
		if n.ID == m.self.ID {
			return m.askOwnRelay(ctx, q)
		}
		if m.getFromNode(n, "/v1/traffic?"+query.Encode(), &report) != nil {
			return nil
		}
		return report
	})
}

// sumTraffic returns the traffic of the whole cluster, by site.URL.Key.
func (m *monitoring) sumTraffic(ctx context.Context, q site.Query) map[string]*site.Traffic {
	var all [][]site.Traffic
	for _, report := range m.collectTraffic(ctx, q) {
		all = append(all, report.URLs)
	}
	return sitestatus.SumTraffic(all...)
}

// RecentVisits returns, for each host with an automatic certificate that has had a visitor within a minute, how long ago the
// last visitor reached any node.
func (s *Server) RecentVisits(ctx context.Context) map[string]time.Duration {
	ages := make(map[string]time.Duration)
	for _, report := range s.monitoring.collectTraffic(ctx, site.Query{Visits: true}) {
		for host, age := range report.Visits {
			if known, found := ages[host]; !found || age < known {
				ages[host] = age
			}
		}
	}
	return ages
}

func (m *monitoring) getTraffic(ctx context.Context, in *trafficInput) (*answer[site.Report], error) {
	q := site.Query{Tree: cmp.Or(in.tree, in.Tree), History: in.History}
	if requestInfoOf(ctx).here {
		q.Visits = in.Visits && q.Tree == ""
		return &answer[site.Report]{m.replicaIndex(), *m.askOwnRelay(ctx, q)}, nil
	}
	if err := m.ensureFresh(ctx, in.Asked); err != nil {
		return nil, err
	}
	out, sums := &answer[site.Report]{Index: m.replicaIndex()}, m.sumTraffic(ctx, q)
	for _, key := range sortedKeys(sums) {
		out.Body.URLs = append(out.Body.URLs, *sums[key])
	}
	return out, nil
}

func (m *monitoring) getRequests(ctx context.Context, in *requestsInput) (*answer[[]site.Request], error) {
	own := site.Query{Log: &site.LogQuery{Path: in.Path, Since: in.Since, Last: in.Last}}
	if requestInfoOf(ctx).here {
		return &answer[[]site.Request]{m.replicaIndex(), m.askOwnRelay(ctx, own).Log}, nil
	}
	nodes, err := m.answerRead(ctx, in.Asked, in.nodesToQuery)
	if err != nil {
		return nil, err
	}
	query := url.Values{"path": {in.Path}, "since": {in.Since.UTC().Format(time.RFC3339Nano)}, "last": {strconv.Itoa(in.Last)}}
	reports := m.askNodes(ctx, nodes.Body, func(n *fsm.Node) *site.Report {
		if n.ID == m.self.ID {
			return m.askOwnRelay(ctx, own)
		}
		report := new(site.Report)
		_ = m.getFromNode(n, "/v1/requests?"+query.Encode(), &report.Log) // the lines of the other nodes are still useful
		return report
	})
	all := []site.Request{}
	for node, report := range reports {
		for _, r := range report.Log {
			r.Node = node
			all = append(all, r)
		}
	}
	slices.SortFunc(all, func(a, b site.Request) int { return a.Time.Compare(b.Time) })
	return &answer[[]site.Request]{nodes.Index, all[max(0, len(all)-in.Last):]}, nil
}

func (in *requestsInput) nodesToQuery(p *stateReader) ([]fsm.Node, error) {
	t, _, err := p.findChild(in.Path)
	if err != nil {
		return nil, err
	}
	isRelated := func(r site.Route) bool {
		return (&tree.Address{Path: in.Path}).Serves(r.Child()) || (&tree.Address{Path: r.Child()}).Serves(in.Path)
	}
	if !slices.ContainsFunc(t.Routes(), isRelated) {
		return nil, notFound("%s has no url, so it has no log of requests; `selfware-node urls` lists the children that have one", in.Path)
	}
	return (&usageInput{Node: in.Node}).nodesToQuery(p)
}

// JudgeUpdates passes or rolls back updates by the answers of their sites whenever this node leads, until ctx ends.
func (s *Server) JudgeUpdates(ctx context.Context) { s.judge.Run(ctx) }

// judgedRelays implements judge.Relays.
type judgedRelays struct{ m *monitoring }

func (r judgedRelays) Traffic(ctx context.Context, treeName string) map[string]*site.Report {
	return r.m.collectTraffic(ctx, site.Query{Tree: treeName})
}

func (r judgedRelays) Probe(ctx context.Context, p site.Probe) site.Reply {
	return r.m.askOwnRelay(ctx, site.Query{Probe: &p}).Reply
}

// ownTraffic returns the traffic of this node's relay, and the limits that it has reached.
func (m *monitoring) ownTraffic() *site.Report {
	ctx, cancel := context.WithTimeout(m.stopping, trafficTimeout)
	defer cancel()
	return m.askOwnRelay(ctx, site.Query{Limits: true})
}

// noticesOfLimits returns a notice for each limit at which a site or a client has just had to give way.
func noticesOfLimits(limits map[site.Limit]site.LimitReport) (all []notice.Notice) {
	for _, row := range site.Limits() {
		r := limits[row.Limit]
		if r.Since.IsZero() {
			continue
		}
		who := cmp.Or(r.Key, r.Child, "connections without a request, from many addresses")
		if r.Client != "" {
			who = "the address " + r.Client
		}
		detail := "the limit for " + row.What + " is reached, mostly because of " + who
		all = append(all, notice.Notice{Kind: notice.SiteLimitReached, Subject: r.Child, Since: r.Since, Detail: detail})
	}
	return all
}

// writeTrafficMetrics must directly follow metrics.Writer.Limits, whose family it continues.
func (m *monitoring) writeTrafficMetrics(w *metrics.Writer) {
	report := m.ownTraffic()
	for _, row := range site.Limits() {
		w.Put(metrics.LimitReached, float64(report.Limits[row.Limit].Times), string(row.Limit))
	}
	all := report.URLs
	for _, t := range all {
		for class, count := range t.Statuses {
			w.Put(metrics.HTTPRequests, float64(count), t.Tree, t.Key, strconv.Itoa(class+1)+"xx")
		}
	}
	for _, t := range all {
		w.Put(metrics.HTTPFailures, float64(t.Total.Errors), t.Tree, t.Key)
	}
	for _, t := range all {
		w.Buckets(metrics.HTTPLatency, t.Total.Latencies, t.Seconds, t.Tree, t.Key)
	}
}

func writeCertificateMetrics(w *metrics.Writer, v fsm.View) {
	written := make(map[string]bool)
	for _, st := range sitestatus.List(v, "", nil) {
		if st.Certificate != nil && !written[st.Host] {
			written[st.Host] = true
			w.Put(metrics.CertificateExpiry, float64(max(0, st.Certificate.NotAfter.Unix())), st.Tree(), st.Host)
		}
	}
}

// targetsOfTraffic is targetsOfInput for the inputs of this file.
func targetsOfTraffic(in any) (paths []string, err error) {
	switch in := in.(type) {
	case *trafficInput:
		if in.Tree != "" {
			paths = []string{in.Tree}
		}
		return paths, nil
	case *requestsInput:
		return []string{in.Path}, nil
	}
	return nil, wholeClusterRefusal()
}
