package lab

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/node"
)

// URL returns the base URL of a node's API, for use with [Node.HTTP]. Its host is not an address but the
// node's name, so that errors name the node.
func URL(n Node) string { return "http://" + n.Name() }

// newSocketClient returns a client for the unix socket in a node's data dir, which has all permissions.
// Each dial first calls Keeper, which reapplies the network cuts to a container that has restarted.
func newSocketClient(n Node) *http.Client {
	return &http.Client{Transport: &http.Transport{
		MaxIdleConnsPerHost: 64, DisableCompression: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			_, _ = n.Keeper()
			var d net.Dialer
			return d.DialContext(ctx, "unix", node.Socket(n.DataDir()))
		},
	}}
}

// requestTimeout limits one request to a node.
const requestTimeout = 3 * time.Second

// Ask gets a path of a node's API, such as "/v1/status", and decodes the response into a value.
func Ask(ctx context.Context, n Node, path string, into any) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, URL(n)+path, nil)
	if err != nil {
		return err
	}
	res, err := n.HTTP().Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(res.Body, 512))
		return fmt.Errorf("%s answers %s with %s: %s", n.Name(), path, res.Status, text)
	}
	return json.NewDecoder(res.Body).Decode(into)
}

// Status asks nodes in turn until one answers for the whole cluster.
func Status(ctx context.Context, l Lab) (apitype.Status, error) {
	var last error = newUnableError("no node runs")
	for _, n := range l.Nodes() {
		if _, err := n.Keeper(); err != nil || n.Left() {
			continue
		}
		var s apitype.Status
		last = Ask(ctx, n, "/v1/status", &s)
		if last == nil {
			return s, nil
		}
		if ctx.Err() != nil {
			break
		}
	}
	return apitype.Status{}, last
}

// Leader returns the current leader, according to a node that reaches a majority.
func Leader(ctx context.Context, l Lab) (Node, error) {
	s, err := Status(ctx, l)
	if err != nil {
		return nil, fmt.Errorf("cannot ask who leads: %w", err)
	}
	for _, n := range l.Nodes() {
		if n.Name() == s.Cluster.Leader {
			return n, nil
		}
	}
	return nil, fmt.Errorf("cannot find the leader %q", s.Cluster.Leader)
}

// pollUntil calls check until it returns "". Any other result says what is still missing, and becomes
// part of the error on timeout.
func pollUntil(ctx context.Context, limit time.Duration, what string, check func() string) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for {
		missing := check()
		if missing == "" {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%s: not within %v: %s", what, limit, missing)
		case <-tick.C:
		}
	}
}

// Settle waits until all nodes that have not left have an agent and are alive, and enough of them vote.
// It checks the agents itself, because the cluster may still consider a node alive whose agent has
// exited and not yet restarted.
func Settle(ctx context.Context, l Lab, limit time.Duration) error {
	here := Here(l)
	want := len(here)
	return pollUntil(ctx, limit, "all nodes are alive", func() string {
		if missing := WithoutAgent(here); missing != "" {
			return missing
		}
		s, err := Status(ctx, l)
		if err != nil {
			return err.Error()
		}
		alive, voters := 0, 0
		for _, n := range s.Nodes {
			if n.Status == apitype.NodeAlive {
				alive++
			}
			if n.Voter && n.Status == apitype.NodeAlive {
				voters++
			}
		}
		if alive < want || voters < Voters(want) || s.Cluster.Leader == "" {
			return fmt.Sprintf("%d of %d alive, %d of %d vote, leader %q", alive, want, voters, Voters(want), s.Cluster.Leader)
		}
		return describeOutdatedVoter(ctx, here, s)
	})
}

// describeOutdatedVoter names a voter that does not know all voters yet, or returns "". Such a node
// would refuse to vote for the others if the leader were cut off now.
func describeOutdatedVoter(ctx context.Context, nodes []Node, s apitype.Status) string {
	all := votersIn(s)
	for _, n := range nodes {
		if !slices.Contains(all, n.Name()) {
			continue
		}
		var own apitype.Status
		if err := Ask(ctx, n, "/v1/status?stale=true", &own); err != nil {
			return err.Error()
		}
		if !slices.Equal(votersIn(own), all) {
			return n.Name() + " does not know all voters yet"
		}
	}
	return ""
}

// votersIn lists the names of the nodes that vote, sorted.
func votersIn(s apitype.Status) (names []string) {
	for _, n := range s.Nodes {
		if n.Voter {
			names = append(names, n.Name)
		}
	}
	slices.Sort(names)
	return names
}

// Here returns the nodes that have not left.
func Here(l Lab) []Node {
	return slices.DeleteFunc(slices.Clone(l.Nodes()), Node.Left)
}

// WithoutAgent describes the first of nodes that has no agent now. It returns "" if all have one.
func WithoutAgent(nodes []Node) string {
	for _, n := range nodes {
		if _, err := n.Agent(); err != nil {
			return fmt.Sprintf("%s: %v", n.Name(), err)
		}
	}
	return ""
}

// Voters returns how many nodes vote in a cluster of the given size.
func Voters(nodes int) int {
	switch {
	case nodes >= 5:
		return 5
	case nodes >= 3:
		return 3
	}
	return 1
}
