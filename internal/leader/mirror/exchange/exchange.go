package exchange

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/netconn"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/tree"
)

const (
	// pollTime is how long the leader waits for a new plan, and so how old the reports of a node become.
	pollTime = 2 * time.Second
	// idlePollTime replaces pollTime for a node without mirrors.
	idlePollTime = time.Minute
	// answerTimeout is how much longer a node waits for the answer.
	answerTimeout = 5 * time.Second
	// reportLifetime is how long the reports of a node count as current.
	reportLifetime = 2 * (pollTime + answerTimeout)
	// minRecheck limits how often a waiting request computes its plan, and how often a node looks for another leader.
	minRecheck = 20 * time.Millisecond
	maxMessage = 4 << 20
)

// Cluster is what an Exchange needs of *cluster.Node.
type Cluster interface {
	Leader() (id, addr string)
	DialMirror(ctx context.Context, node, addr string) (net.Conn, error)
	Submit(context.Context, fsm.Command) (fsm.Result, error)
	Verify(context.Context) error
	Machine() *fsm.Machine
	Watch() <-chan struct{}
}

// Releases is what an Exchange needs of the Coordinator of the stores, which knows whose data may be deleted.
type Releases interface {
	ReleaseDuring(ctx context.Context, volumes []string, submit func() error) (kept []fsm.Volume, err error)
	FindRelease(volume string, generation uint64) (fsm.Volume, bool)
}

// Exchange is a node's end of the requests about mirrors. Its methods may be called concurrently.
type Exchange struct {
	nodeID   string
	cluster  Cluster
	releases Releases
	hasKeys  func() bool
	client   *http.Client

	mu      sync.Mutex
	reports map[string]timedReports // by node id
	turns   comparisonTurns
}

type timedReports struct {
	all []steps.Report
	at  time.Time
}

// The keys of context values: the id of the node to dial, and the connection of a request.
type (
	leaderKey struct{}
	connKey   struct{}
)

// New returns the Exchange of a node. hasKeys reports whether the cluster has keys. Until then, the join token is all that
// identifies a node.
func New(nodeID string, cluster Cluster, releases Releases, hasKeys func() bool) *Exchange {
	dial := func(ctx context.Context, _, addr string) (net.Conn, error) {
		id, _ := ctx.Value(leaderKey{}).(string)
		ctx, cancel := context.WithTimeout(ctx, answerTimeout)
		defer cancel()
		return cluster.DialMirror(ctx, id, addr)
	}
	client := &http.Client{Transport: &http.Transport{DialContext: dial, MaxIdleConnsPerHost: 8}}
	return &Exchange{
		nodeID: nodeID, cluster: cluster, releases: releases, hasKeys: hasKeys, client: client,
		reports: make(map[string]timedReports), turns: make(comparisonTurns),
	}
}

// holdTime returns how long the leader may wait before it answers.
func holdTime(req steps.Request) time.Duration {
	switch {
	case req.Change != nil:
		return 0
	case len(req.Reports) == 0:
		return idlePollTime
	}
	return pollTime
}

// Send sends a request to the leader. After an error, its change may or may not be committed.
func (e *Exchange) Send(ctx context.Context, req steps.Request) (plan steps.Plan, err error) {
	ctx, cancel := context.WithTimeout(ctx, holdTime(req)+answerTimeout)
	defer cancel()
	id, addr := e.cluster.Leader()
	if addr == "" {
		return plan, errors.New("the cluster has no leader")
	}
	go func() {
		for wait.Sleep(ctx, max(minRecheck, min(holdTime(req)/10, time.Second))) {
			if now, _ := e.cluster.Leader(); now != id && now != "" {
				cancel()
			}
		}
	}()
	if id == e.nodeID {
		return e.answerRequest(ctx, id, req)
	}
	body, err := json.Marshal(req)
	if err != nil {
		return plan, err
	}
	post, err := http.NewRequestWithContext(context.WithValue(ctx, leaderKey{}, id), http.MethodPost, "http://"+addr+"/", bytes.NewReader(body))
	if err != nil {
		return plan, err
	}
	resp, err := e.client.Do(post)
	if err != nil {
		e.client.CloseIdleConnections() // the others are probably dead too
		return plan, fmt.Errorf("cannot reach the leader: %w", errors.Unwrap(err))
	}
	defer resp.Body.Close()
	if body, err = io.ReadAll(io.LimitReader(resp.Body, maxMessage)); err != nil {
		return plan, err
	}
	if resp.StatusCode != http.StatusOK {
		return plan, fmt.Errorf("the leader has answered: %.200s", bytes.TrimSpace(body))
	}
	err = json.Unmarshal(body, &plan)
	return plan, err
}

// Serve answers the requests of other nodes until ctx ends.
func (e *Exchange) Serve(ctx context.Context, port net.Listener) {
	server := &http.Server{
		Handler: http.HandlerFunc(e.serveRequest), ReadHeaderTimeout: answerTimeout, IdleTimeout: time.Hour,
		BaseContext: func(net.Listener) context.Context { return ctx },
		ConnContext: func(ctx context.Context, c net.Conn) context.Context { return context.WithValue(ctx, connKey{}, c) },
	}
	context.AfterFunc(ctx, func() { server.Close() })
	_ = server.Serve(port) // it ends with the cluster port
	<-ctx.Done()
	e.client.CloseIdleConnections()
}

func (e *Exchange) serveRequest(w http.ResponseWriter, r *http.Request) {
	conn, isNode := r.Context().Value(connKey{}).(netconn.Authenticated)
	if !isNode || conn.ByToken() && e.hasKeys() {
		w.Header().Set("Connection", "close") // the connection may be older than the keys
		http.Error(w, "only a node with a key of the cluster may keep mirrors", http.StatusForbidden)
		return
	}
	var req steps.Request
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxMessage)).Decode(&req); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	plan, err := e.answerRequest(r.Context(), conn.Peer(), req)
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	_ = json.NewEncoder(w).Encode(plan) // the node asks again
}

func (e *Exchange) answerRequest(ctx context.Context, node string, req steps.Request) (plan steps.Plan, err error) {
	isRefused := false
	if req.Change == nil {
		err = e.cluster.Verify(ctx)
	} else if err = e.commitChange(ctx, node, *req.Change); errors.Is(err, tree.ErrStale) {
		isRefused, err = true, nil
	}
	if err != nil {
		return plan, err
	}
	e.mu.Lock()
	e.reports[node] = timedReports{req.Reports, time.Now()}
	e.mu.Unlock()
	if req.Change == nil { // a node that proposes a change may be frozen, and must not wait for other commits
		e.actOnReports(ctx, node, req)
	}
	ctx, cancel := context.WithTimeout(ctx, holdTime(req))
	defer cancel()
	for {
		changed := e.cluster.Watch()
		e.cluster.Machine().View(func(v fsm.View) { plan = e.planFor(v, node, req.Reports) })
		plan.IsRefused = isRefused
		if plan.Digest != req.Known || ctx.Err() != nil {
			return plan, nil
		}
		wait.Sleep(ctx, minRecheck)
		wait.SleepUntilWoken(ctx, changed, 0)
	}
}

// commitChange commits a change in the name of the node that has sent it.
func (e *Exchange) commitChange(ctx context.Context, node string, c record.Change) error {
	c.Node = node
	switch {
	case c.Op == record.Register && c.Host != nil && len(c.Host.Key)+len(c.Host.Endpoint) < 200:
		c.Host = &record.Host{Node: node, Key: c.Host.Key, Endpoint: c.Host.Endpoint}
	case c.Op.IsFromHome(), c.Op.IsFromStandby():
		c.Host, c.Why = nil, c.Why[:min(len(c.Why), tree.MaxWhy)]
	default:
		return fmt.Errorf("a node may not propose %.20q", c.Op)
	}
	submit := func() error {
		_, err := e.cluster.Submit(ctx, fsm.Command{Type: fsm.TypeMirror, Mirror: &c})
		return err
	}
	if isEmptied := c.Op == record.Converted && c.Why == "" && c.Number != c.ID; !isEmptied {
		return submit()
	}
	_, err := e.releases.ReleaseDuring(ctx, []string{c.Volume}, submit) // a plain folder replaces the images
	return err
}

// Report returns what a node has recently reported about the image of a mirror. Only the leader has reports.
func (e *Exchange) Report(node string, mirrorID uint64) (steps.Report, bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	latest := e.reports[node]
	for _, r := range latest.all {
		if r.ID == mirrorID && time.Since(latest.at) < reportLifetime {
			return r, true
		}
	}
	return steps.Report{}, false
}

// LastReports returns what a node has last reported to this node, however long ago. The result must not be changed.
func (e *Exchange) LastReports(node string) []steps.Report {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.reports[node].all
}
