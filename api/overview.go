package api

import (
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/childreport"
	"github.com/selfware/selfware/runner/logs"
	"github.com/selfware/selfware/view"
)

const (
	// problemsPath is the one read that is answered from the node's own replica by default.
	problemsPath = "/v1/problems"
	// overviewAge is how long a list of problems is used again.
	overviewAge = 250 * time.Millisecond
	// nodeWait is how long a list waits for what it asks of other nodes. What is late is in the next one.
	nodeWait = 200 * time.Millisecond
	// leastWrites is how many writes it takes to call a disk slow.
	leastWrites = 10
)

// overviews are the lists that were computed last, by the tree that their readers are kept to.
type overviews struct {
	mu     sync.Mutex
	at     time.Time
	byTree map[string]view.Overview
	output outputCache
}

type problemsInput struct {
	Fresh bool `query:"fresh" doc:"Ask the leader, as other reads do by default. Without it the node answers at once from its own copy of the state, also without a quorum."`
}

type dryRunInput struct {
	Asked
	Body view.Action
}

func (s *Server) overviewRoutes() {
	add(s, read, access.View, get("problems", problemsPath, "cluster", "What is wrong, why, and what to do about it"), s.getProblems)
	add(s, read, access.Operate, op(http.MethodPost, "dry-run", "/v1/dry-run", "children", "What an action would stop and start; nothing is done"), s.dryRun)
}

func (s *Server) getProblems(ctx context.Context, in *problemsInput) (*answer[view.Overview], error) {
	if err := s.fresh(ctx, Asked{Stale: !in.Fresh}); err != nil {
		return nil, err
	}
	if in.Fresh {
		s.awaitUsage(ctx)
		s.overviews.mu.Lock()
		s.overviews.at = time.Time{}
		s.overviews.mu.Unlock()
	}
	o := s.Overview(ctx, visitOf(ctx).rights)
	return &answer[view.Overview]{o.Index, o}, nil
}

// Overview returns the list of problems from this node's replica, as a reader with these rights may see
// it: of one tree or all, and with the output of programs from the role operate on. It is computed when it
// is asked for, at most four times a second. Do not change the result, and do not call it within a View.
func (s *Server) Overview(ctx context.Context, rights access.Rights) view.Overview {
	o := s.overview(rights.Tree, s.Usage(ctx, false, nodeWait))
	o.Problems = slices.Clone(o.Problems)
	if rights.Role >= access.Operate {
		s.addOutput(ctx, o.Problems)
		return o
	}
	for i := range o.Problems {
		o.Problems[i].Cause = withoutOutput(o.Problems[i].Cause)
	}
	return o
}

func (s *Server) overview(only string, figures []NodeUsage) view.Overview {
	c := &s.overviews
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.at) >= overviewAge {
		c.at, c.byTree = time.Now(), make(map[string]view.Overview)
	}
	o, ok := c.byTree[only]
	if !ok {
		k := s.known(Asked{Stale: true})
		r, now := s.reports(k), s.ClusterTime()
		r.Tree, r.Nodes = only, nodeReports(figures)
		s.machine(k).View(func(v fsm.View) {
			if k != nil { // it may be ahead of the replica
				now = max(now, v.Clock()+r.Age)
			}
			o = view.Summarize(v, r, now)
		})
		c.byTree[only] = o
	}
	return o
}

// ClusterTime returns the cluster time. A node that does not lead counts on from the last entry.
func (s *Server) ClusterTime() time.Duration {
	now := s.now()
	if !s.cfg.Cluster.Leads() {
		entry, _ := s.cfg.Ages()
		now += entry
	}
	return now
}

// reports collects what this node knows besides the state.
func (s *Server) reports(k *known) view.Reports {
	f := s.gather()
	r := view.Reports{Leader: f.leader, NoLeader: f.leader == "", Undecided: f.halted, Differed: f.differed, Silent: make(map[string]bool)}
	for id := range f.suspects {
		r.Silent[id] = id != f.leader
	}
	for _, id := range s.cfg.Unheard() {
		r.Silent[id] = true
	}
	for _, id := range sortedKeys(f.peers) {
		if f.peers[id].Voter {
			r.Voters = append(r.Voters, id)
			r.Silent[id] = r.Silent[id] || k != nil && !k.Alive[id]
		}
	}
	_, r.Age = s.cfg.Ages()
	if k != nil && r.Age == 0 && !k.AsOf.IsZero() {
		r.Age = max(0, time.Since(k.AsOf))
	}
	return r
}

func nodeReports(figures []NodeUsage) map[string]view.NodeReport {
	all := make(map[string]view.NodeReport, len(figures))
	for _, u := range figures {
		var r view.NodeReport
		if u.Machine.DiskWrites >= leastWrites {
			r.DiskP99 = time.Duration(u.Machine.DiskP99 * float64(time.Second))
		}
		for _, c := range u.Children {
			r.Children = append(r.Children, childreport.ForView(c, u.At))
		}
		all[u.ID] = r
	}
	return all
}

func (s *Server) dryRun(ctx context.Context, in *dryRunInput) (*answer[view.Preview], error) {
	if err := s.fresh(ctx, in.Asked); err != nil {
		return nil, err
	}
	p, err := s.DryRun(ctx, visitOf(ctx).rights, in.Body)
	if err != nil {
		return nil, err
	}
	return &answer[view.Preview]{s.index(), p}, nil
}

// DryRun is view.DryRun on this node's replica, for a caller with these rights. It copies the whole
// state, so only one runs at a time. Its errors are a *Problem.
func (s *Server) DryRun(ctx context.Context, rights access.Rights, a view.Action) (view.Preview, error) {
	var asks any = &PathInput{Path: a.Target}
	if a.OnNode() {
		asks = &nodeInput{Node: a.Target}
	}
	if err := s.within(rights, asks); err != nil {
		return view.Preview{}, err
	}
	done, err := s.capacity.hashing.wait(ctx)
	if err != nil {
		return view.Preview{}, newProblem(http.StatusServiceUnavailable, CodeBusy, "other dry runs take too long; retry in a moment")
	}
	defer done()
	p, err := view.DryRun(s.machine(s.known(Asked{Stale: true})), a, rights.Tree, s.ClusterTime())
	if err != nil {
		return p, s.problem(err)
	}
	return p, nil
}

// schemaName tells a problem of the cluster from that of a request, in the OpenAPI document.
func schemaName(t reflect.Type, hint string) string {
	if t == reflect.TypeFor[view.Problem]() {
		return "ClusterProblem"
	}
	return huma.DefaultSchemaNamer(t, hint)
}

// The code below adds the last output of failed programs to the list of problems. It stays on their nodes.

const (
	maxOutputs    = 10 // problems with output
	outputLines   = 3
	outputWidth   = 300 // bytes of a line
	outputScanned = 100 // lines of a log
	outputAge     = 2 * time.Second
)

type outputCache struct {
	mu      sync.Mutex
	entries map[outputKey]*outputEntry
}

// outputKey has the problem's start, so that the output of an earlier failure is not shown for a new one.
type outputKey struct {
	path, node string
	since      time.Time
}

type outputEntry struct {
	lines  []string
	asked  time.Time
	asking chan struct{} // closed when the last request has ended
}

// addOutput fills in the Output of the first problems that have a culprit.
func (s *Server) addOutput(ctx context.Context, problems []view.Problem) {
	c, entries := &s.overviews.output, make(map[int]*outputEntry)
	var asking []chan struct{}
	c.mu.Lock()
	if c.entries == nil {
		c.entries = make(map[outputKey]*outputEntry)
	}
	maps.DeleteFunc(c.entries, func(_ outputKey, e *outputEntry) bool { return time.Since(e.asked) > 3*outputAge })
	for i, p := range problems {
		if p.Culprit == "" || p.Node == "" || len(entries) == maxOutputs || s.ending.Err() != nil {
			continue
		}
		if entries[i] = s.renewOutput(outputKey{p.Culprit, p.Node, p.Since}); entries[i].lines == nil && time.Since(entries[i].asked) < nodeWait {
			asking = append(asking, entries[i].asking)
		}
	}
	c.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, nodeWait)
	defer cancel()
	for _, done := range asking {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, e := range entries {
		problems[i].Output = e.lines
	}
}

// renewOutput returns an entry, and asks again in the background if it is old. The cache is locked.
func (s *Server) renewOutput(key outputKey) *outputEntry {
	c := &s.overviews.output
	e := c.entries[key]
	if e == nil {
		e = new(outputEntry)
		c.entries[key] = e
	}
	if time.Since(e.asked) < outputAge {
		return e
	}
	done := make(chan struct{})
	e.asked, e.asking = time.Now(), done
	s.wg.Go(func() {
		defer close(done)
		if lines := lastOutput(s.endOfLog(key.path, key.node)); lines != nil {
			c.mu.Lock()
			defer c.mu.Unlock()
			e.lines = lines
		}
	})
	return e
}

// endOfLog returns the last lines of a log, as far as its node gives them in time.
func (s *Server) endOfLog(path, node string) (lines []LogLine) {
	ctx, cancel := context.WithTimeout(s.ending, outputAge)
	defer cancel()
	var id string
	s.machine(s.known(Asked{Stale: true})).View(func(v fsm.View) {
		if n, err := v.Node(node); err == nil && n.State == fsm.NodeAlive {
			id = n.ID
			s.otherNodes.addrs.Store(id, n.Address)
		}
	})
	switch id {
	case "":
	case s.cfg.Self.ID:
		_ = s.cfg.Logs.Logs(ctx, path, logs.Options{Last: outputScanned, Details: true}, func(l logs.Line) error {
			lines = append(lines, LogLine{Stream: l.Stream, Text: l.Text, Event: l.Event})
			return nil
		})
	default:
		lines = s.endOfLogOn(ctx, id, path)
	}
	return lines
}

func (s *Server) endOfLogOn(ctx context.Context, id, path string) (lines []LogLine) {
	query := url.Values{"path": {path}, "last": {strconv.Itoa(outputScanned)}, "details": {"true"}}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+id+"/v1/logs?"+query.Encode(), nil)
	if err != nil {
		return nil
	}
	r.Header.Set(headerHere, "true")
	res, err := s.otherNodes.transport.RoundTrip(r)
	if err != nil {
		return nil
	}
	defer res.Body.Close()
	for in := json.NewDecoder(io.LimitReader(res.Body, maxLogMessage)); res.StatusCode == http.StatusOK; {
		var l LogLine
		if in.Decode(&l) != nil {
			break
		}
		lines = append(lines, l)
	}
	return lines
}

// lastOutput picks the last lines of the last run that has ended: of stderr, or else of stdout.
func lastOutput(log []LogLine) []string {
	ended, by := false, make(map[string][]string)
	for _, l := range slices.Backward(log) {
		if ended && l.Event == LogStart {
			break
		}
		ended = ended || l.Event == LogEnd
		if !ended || l.Event != "" || strings.TrimSpace(l.Text) == "" || len(by[l.Stream]) == outputLines {
			continue
		}
		if len(l.Text) > outputWidth {
			l.Text = l.Text[:outputWidth] + "…"
		}
		by[l.Stream] = slices.Insert(by[l.Stream], 0, strings.ToValidUTF8(l.Text, "\uFFFD"))
	}
	if by["stderr"] != nil {
		return by["stderr"]
	}
	return by["stdout"]
}

// withoutOutput does to one sentence what redactor does to an answer.
func withoutOutput(sentence string) (redacted string) {
	data, _ := json.Marshal(sentence) // a string never fails
	_ = json.Unmarshal(quotedOutput().ReplaceAll(data, nil), &redacted)
	return redacted
}

// quotedOutput matches, in JSON, where a reason quotes the output of a hook or of a failed update. A reason
// that was cut short lacks the closing quote.
var quotedOutput = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`, and wrote \\"(\\\\(\\.)?|\\[^"\\]|[^"\\])*(\\")?`)
})

// redactor leaves such quotes out, for callers who may read no logs. Each Write must have whole JSON values.
type redactor struct{ http.ResponseWriter }

func (r redactor) Write(data []byte) (int, error) {
	if _, err := r.ResponseWriter.Write(quotedOutput().ReplaceAll(data, nil)); err != nil {
		return 0, err
	}
	return len(data), nil
}

// Unwrap is for http.ResponseController.
func (r redactor) Unwrap() http.ResponseWriter { return r.ResponseWriter }
