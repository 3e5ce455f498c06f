package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

const (
	probeInterval = 250 * time.Millisecond
	// probeTimeout is how long a node may take to respond. A stopped node never responds.
	probeTimeout = time.Second
)

// probeHealthLoop polls the health of every node, as a load balancer does. A node that does not respond
// does not delay the others.
func (t *tester) probeHealthLoop(ctx context.Context) {
	var all sync.WaitGroup
	defer all.Wait()
	for sleepOrCancel(ctx, probeInterval) == nil {
		for _, n := range t.memberNodes() {
			all.Go(func() { t.probes.Put(probeNodeHealth(n)) })
		}
	}
}

// probeNodeHealth probes one node. The request ends by its own timeout, not with the run, because a
// cancelled request would look like a node that does not respond.
func probeNodeHealth(n lab.Node) history.Probe {
	ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
	defer cancel()
	p := history.Probe{Time: history.Now(), Node: n.Name()}
	p.Status, p.Says, p.Leader = fetchHealth(ctx, n)
	p.Answered = history.Now()
	return p
}

// fetchHealth returns the HTTP status (0 if there is no response), the health status or error, and the
// leader that the node reports.
func fetchHealth(ctx context.Context, n lab.Node) (status int, says, leader string) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, lab.URL(n)+"/v1/health", nil)
	if err != nil {
		return 0, err.Error(), ""
	}
	res, err := n.HTTP().Do(req)
	if err != nil {
		return 0, err.Error(), ""
	}
	defer res.Body.Close()
	// A refusal has a code in place of a status.
	var h struct {
		apitype.Health
		Status any    `json:"status"`
		Code   string `json:"code"`
	}
	if err := json.NewDecoder(io.LimitReader(res.Body, 1<<16)).Decode(&h); err != nil {
		return res.StatusCode, err.Error(), ""
	}
	if h.Code != "" {
		return res.StatusCode, h.Code, ""
	}
	return res.StatusCode, fmt.Sprint(h.Status), h.Leader
}
