package api

import (
	"context"
	"fmt"
	"net/http"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/metrics"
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
