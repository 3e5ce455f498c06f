package api

import (
	"context"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/server/usagehistory"
)

// maxHistoryNodes is how many of the nodes on which a worker has run are asked for its history.
const maxHistoryNodes = 8

type usageHistoryInput struct {
	Asked
	Path string `query:"path" maxLength:"8192" doc:"A worker" example:"shop/web/1"`
	Node string `query:"node" maxLength:"256" doc:"A node, by name or id"`
}

// recordUsageHistory samples the usage of this node until the server stops.
func (m *monitoring) recordUsageHistory() {
	for {
		wait.Sleep(m.stopping, usagehistory.Interval)
		if m.stopping.Err() != nil {
			return
		}
		m.usageHistory.Record(m.node.Usage())
	}
}

func (m *monitoring) getUsageHistory(ctx context.Context, in *usageHistoryInput) (*answer[[]usagehistory.NodeHistory], error) {
	if requestInfoOf(ctx).here {
		return &answer[[]usagehistory.NodeHistory]{m.replicaIndex(), []usagehistory.NodeHistory{m.ownUsageHistory(in.Path)}}, nil
	}
	if (in.Path == "") == (in.Node == "") {
		return nil, badRequest("give either path, for the history of a worker, or node, for the history of a machine")
	}
	nodes, err := m.answerRead(ctx, in.Asked, in.nodesToQuery)
	if err != nil {
		return nil, err
	}
	list := make([]usagehistory.NodeHistory, len(nodes.Body))
	var fetching sync.WaitGroup
	for i, n := range nodes.Body {
		fetching.Go(func() { list[i] = m.fetchUsageHistory(&n, in.Path) })
	}
	fetching.Wait()
	return &answer[[]usagehistory.NodeHistory]{nodes.Index, list}, nil
}

// nodesToQuery returns the node that is asked for, or else the nodes of the worker, the most recent first.
func (in *usageHistoryInput) nodesToQuery(p *stateReader) (nodes []fsm.Node, err error) {
	if in.Node != "" {
		return (&usageInput{Node: in.Node}).nodesToQuery(p)
	}
	t, st, err := p.findChild(in.Path)
	if err != nil {
		return nil, err
	}
	if st.Supervisor {
		return nil, badRequest("%s is a supervisor, but only workers have a history of usage; name one of its workers", in.Path)
	}
	child, _ := t.Find(in.Path)
	ids := []string{child.Node()}
	for _, d := range slices.Backward(t.Decisions(child, nil)) {
		if !slices.Contains(ids, d.Node) && p.v.Clock()-d.Time <= usagehistory.Length {
			ids = append(ids, d.Node)
		}
	}
	for _, id := range ids {
		if n, err := p.v.Node(id); err == nil && id != "" && len(nodes) < maxHistoryNodes {
			nodes = append(nodes, *n)
		}
	}
	return nodes, nil
}

func (m *monitoring) ownUsageHistory(path string) usagehistory.NodeHistory {
	return usagehistory.NodeHistory{Node: m.self.Name, Points: m.usageHistory.Points(path, time.Now())}
}

func (m *monitoring) fetchUsageHistory(n *fsm.Node, path string) usagehistory.NodeHistory {
	switch {
	case n.ID == m.self.ID:
		return m.ownUsageHistory(path)
	case n.State != fsm.NodeAlive:
		return usagehistory.NodeHistory{Node: n.Name, Error: "it is unreachable"}
	}
	var got [1]usagehistory.NodeHistory
	if err := m.getFromNode(n, "/v1/usage/history?path="+url.QueryEscape(path), &got); err != nil {
		return usagehistory.NodeHistory{Node: n.Name, Error: "cannot ask it: " + err.Error()}
	}
	points := got[0].Points
	return usagehistory.NodeHistory{Node: n.Name, Points: points[max(0, len(points)-usagehistory.MaxPoints):]}
}
