package api

import (
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/preview"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/internal/relay/heldport"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

const (
	// overviewMaxAge is how long a list of problems is cached.
	overviewMaxAge = 250 * time.Millisecond
	// otherNodeTimeout is how long a list of problems waits for answers from other nodes. Late answers
	// appear in the next list.
	otherNodeTimeout = 200 * time.Millisecond
	// minDiskWrites is how many writes must have been measured before a disk can be reported as slow.
	minDiskWrites = 10
)

type overviewKey struct {
	onlyTree string // the tree that the reader is restricted to, or ""
	hasSleep bool
}

// overviewCache holds the most recent lists of problems.
type overviewCache struct {
	mu     sync.Mutex
	at     time.Time
	lists  map[overviewKey]view.Overview
	output outputCache
}

type problemsInput struct {
	Fresh bool `query:"fresh" doc:"Ask the leader, as other reads do by default. Without it the node answers at once from its own copy of the state, even without a quorum."`
}

type dryRunInput struct {
	Asked
	Body view.Action
}

func (s *Server) getProblems(ctx context.Context, in *problemsInput) (*answer[view.Overview], error) {
	if err := s.ensureFresh(ctx, Asked{Stale: !in.Fresh}); err != nil {
		return nil, err
	}
	if in.Fresh {
		s.monitoring.awaitUsage(ctx)
		s.overviews.mu.Lock()
		s.overviews.at = time.Time{}
		s.overviews.mu.Unlock()
	}
	o := s.overviewWithSleep(ctx, requestInfoOf(ctx).rights, s.monitoring.clusterSleep(ctx))
	return &answer[view.Overview]{o.Index, o}, nil
}

// Overview returns the list of problems from this node's replica, filtered for a reader with these
// rights. The list covers one tree or all trees, and includes program output for the role operate and
// above. It is computed on demand, at most four times a second. Do not modify the result, and do not
// call Overview within a View.
func (s *Server) Overview(ctx context.Context, rights access.Rights) view.Overview {
	return s.overviewWithSleep(ctx, rights, nil)
}

// overviewWithSleep is Overview for people, whose summary counts the sleepers. Alerts and metrics do not ask the nodes for them.
func (s *Server) overviewWithSleep(ctx context.Context, rights access.Rights, sleep map[string][]nodereport.Sleep) view.Overview {
	o := s.cachedOverview(rights.Tree, s.monitoring.clusterUsage(ctx, false, otherNodeTimeout), sleep)
	o.Problems = slices.Clone(o.Problems)
	if rights.Role >= access.Operate {
		s.addProgramOutput(ctx, o.Problems)
		s.explainHeldPorts(o.Problems)
		return o
	}
	for i := range o.Problems {
		o.Problems[i].Cause = redactOutput(o.Problems[i].Cause)
	}
	return o
}

func (s *Server) cachedOverview(onlyTree string, usages []apitype.NodeUsage, sleep map[string][]nodereport.Sleep) view.Overview {
	c := &s.overviews
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.at) >= overviewMaxAge {
		c.at, c.lists = time.Now(), make(map[overviewKey]view.Overview)
	}
	key := overviewKey{onlyTree, len(sleep) > 0}
	o, ok := c.lists[key]
	if !ok {
		k := s.stateWithoutLeader(Asked{Stale: true})
		r, now := s.collectReports(k), s.clusterTime()
		r.Tree, r.Nodes, r.Stores = onlyTree, nodeReports(usages), s.storeProblems(r.Leader, usages)
		r.Sleep = sleep
		s.machineFor(k).View(func(v fsm.View) {
			if k != nil { // the last known state may be ahead of the replica
				now = max(now, v.Clock()+r.Age)
			}
			o = problems.Summarize(v, r, now)
		})
		c.lists[key] = o
	}
	return o
}

// collectReports collects what this node knows in addition to the replicated state. It must not be called within a View.
func (s *Server) collectReports(k *leaderlessState) problems.Reports {
	f := s.gatherFacts()
	f.leaderless = k
	var r problems.Reports
	s.machineFor(k).View(func(v fsm.View) { r = f.livenessReports(v) })
	r.NoLeader, r.Undecided, r.Differed = f.leader == "", f.halted, f.differed
	r.Profile, r.Gossiping = s.cfg.Self.Profile, f.gossiping
	for _, id := range sortedKeys(f.peers) {
		if f.peers[id].Voter {
			r.Voters = append(r.Voters, id)
		}
	}
	_, r.Age = s.cluster.Ages()
	if k != nil && r.Age == 0 && !k.AsOf.IsZero() {
		r.Age = max(0, time.Since(k.AsOf))
	}
	return r
}

func nodeReports(figures []apitype.NodeUsage) map[string]problems.NodeReport {
	all := make(map[string]problems.NodeReport, len(figures))
	for _, u := range figures {
		r := problems.NodeReport{
			IsMissing: u.Error != "",
			Pressure:  u.Machine.SustainedPressure, PressureOn: u.Machine.SustainedPressureOn, RelayFault: u.Machine.RelayFault,
			Disks: u.Disks, Network: u.Network, Notices: u.Notices, Traffic: u.Traffic, Children: u.Children, At: u.At,
		}
		if u.Machine.DiskWrites >= minDiskWrites {
			r.DiskP99 = time.Duration(u.Machine.DiskP99 * float64(time.Second))
		}
		all[u.ID] = r
	}
	return all
}

func (s *Server) dryRun(ctx context.Context, in *dryRunInput) (*answer[view.Preview], error) {
	if err := s.ensureFresh(ctx, in.Asked); err != nil {
		return nil, err
	}
	p, err := s.DryRun(ctx, requestInfoOf(ctx).rights, in.Body)
	if err != nil {
		return nil, err
	}
	return &answer[view.Preview]{s.replicaIndex(), p}, nil
}

// DryRun is preview.DryRun on this node's replica, for a caller with these rights. It copies the whole
// state, so only one runs at a time. Its errors are a *Problem.
func (s *Server) DryRun(ctx context.Context, rights access.Rights, a view.Action) (view.Preview, error) {
	var asks any = &PathInput{Path: a.Target}
	if a.OnNode() {
		asks = &nodeInput{Node: a.Target}
	}
	if err := s.checkTreeScope(rights, asks); err != nil {
		return view.Preview{}, err
	}
	done, err := s.capacity.hashing.waitForTurn(ctx)
	if err != nil {
		return view.Preview{}, newProblem(http.StatusServiceUnavailable, apitype.CodeBusy, "other dry runs are still running; retry in a moment")
	}
	defer done()
	machine := s.machineFor(s.stateWithoutLeader(Asked{Stale: true}))
	p, err := preview.DryRun(machine, a, rights.Tree, s.clusterTime())
	if err != nil {
		return p, s.toProblemFor(rights.Tree, err)
	}
	machine.View(func(v fsm.View) {
		if cmd, err := preview.Command(v, a); err == nil {
			p.Risks = listRisks(v, cmd).KeepHarmful().Shorten()
		}
	})
	return p, nil
}

// schemaName names the schemas of the OpenAPI document. It renames view.Problem, which would collide
// with Problem, and the types of package site, whose names are too general.
func schemaName(t reflect.Type, hint string) string {
	if t == reflect.TypeFor[view.Problem]() {
		return "ClusterProblem"
	}
	if t.PkgPath() == reflect.TypeFor[site.Report]().PkgPath() {
		return "Site" + t.Name()
	}
	return huma.DefaultSchemaNamer(t, hint)
}

// The code below adds the last output of failed programs to the list of problems. Output is not
// replicated, so it is fetched from the node of each program.

const (
	maxOutputs    = 10 // problems with output
	outputLines   = 3
	outputWidth   = 300 // characters of a line
	outputScanned = 100 // lines of a log
	outputAge     = 2 * time.Second
)

type outputCache struct {
	mu      sync.Mutex
	entries map[outputKey]*outputEntry
}

// outputKey identifies cached output. It includes the start time of the problem, so that the output of
// an earlier failure is not shown for a new failure.
type outputKey struct {
	kind       view.Kind
	path, node string // for a rollback, the tree and ""
	since      time.Time
}

type outputEntry struct {
	lines    []string
	asked    time.Time
	fetching chan struct{} // closed when the last request has ended
}

// addProgramOutput fills in the Output of the first problems that have a culprit, or are about a rollback.
func (s *Server) addProgramOutput(ctx context.Context, problems []view.Problem) {
	c, entries := &s.overviews.output, make(map[int]*outputEntry)
	var asking []chan struct{}
	c.mu.Lock()
	if c.entries == nil {
		c.entries = make(map[outputKey]*outputEntry)
	}
	maps.DeleteFunc(c.entries, func(_ outputKey, e *outputEntry) bool { return time.Since(e.asked) > 3*outputAge })
	for i, p := range problems {
		key := outputKey{p.Kind, p.Culprit, p.Node, p.Since}
		isRollback := p.Kind == view.UpdateReverted || p.Kind == view.Updating && p.Cause != ""
		if isRollback {
			key.path, key.node = p.Path, ""
		}
		if key.path == "" || key.node == "" && !isRollback || len(entries) == maxOutputs || s.stopping.Err() != nil {
			continue
		}
		entries[i] = s.refreshOutput(key)
		if entries[i].lines == nil && time.Since(entries[i].asked) < otherNodeTimeout {
			asking = append(asking, entries[i].fetching)
		}
	}
	c.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, otherNodeTimeout)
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

// refreshOutput returns a cache entry, and fetches the output again in the background if the entry is
// old. The caller holds the lock of the cache.
func (s *Server) refreshOutput(key outputKey) *outputEntry {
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
	e.asked, e.fetching = time.Now(), done
	s.wg.Go(func() {
		defer close(done)
		if lines := s.fetchOutput(key); lines != nil {
			c.mu.Lock()
			defer c.mu.Unlock()
			e.lines = lines
		}
	})
	return e
}

// fetchOutput returns the lines that explain a problem.
func (s *Server) fetchOutput(key outputKey) []string {
	switch key.kind {
	case view.UpdateReverted, view.Updating:
		failed := s.findRolledBackRun(key.path)
		log := s.fetchLogTail(failed.Path, failed.Node, logs.Options{Last: outputScanned, Epoch: uint64(failed.Epoch)})
		return lastOutput(append(log, apitype.LogLine{Event: apitype.LogEnd})) // it may still be running
	case view.NotReady, view.SlowStart:
		log := s.fetchLogTail(key.path, key.node, logs.Options{Tail: outputLines, Run: -1})
		log = slices.DeleteFunc(log, func(l apitype.LogLine) bool { return l.Source != logs.HealthCheck })
		return lastOutput(append(log, apitype.LogLine{Event: apitype.LogEnd}))
	}
	return lastOutput(s.fetchLogTail(key.path, key.node, logs.Options{Last: outputScanned}))
}

// findRolledBackRun returns a decision about the run whose failure caused the last rollback of a tree, or the zero value.
// It reads the events, because the rollback may have removed that worker with its history.
func (s *Server) findRolledBackRun(treeName string) tree.Decision {
	var records []fsm.Record
	s.cluster.Machine().View(func(v fsm.View) { records, _ = v.Records(0, -1, fsm.MaxRecords) })
	var rollback *tree.Decision
	for _, r := range slices.Backward(records) {
		switch d := r.Decision; {
		case d == nil:
		case rollback == nil && d.Path == treeName && d.Verdict == tree.VerdictUpdate && d.Cause.Kind != tree.CauseRevert:
			rollback = d
		case rollback != nil && d.Path == rollback.Cause.Path && d.Node != "" && d.Epoch != 0:
			return *d
		}
	}
	return tree.Decision{}
}

// fetchLogTail returns the last lines of a log, or as many of them as its node delivers in time. It uses the options Last,
// Tail, Run and Epoch.
func (s *Server) fetchLogTail(path, node string, opt logs.Options) (lines []apitype.LogLine) {
	ctx, cancel := context.WithTimeout(s.stopping, outputAge)
	defer cancel()
	var id string
	s.machineFor(s.stateWithoutLeader(Asked{Stale: true})).View(func(v fsm.View) {
		if n, err := v.Node(node); err == nil && n.State == fsm.NodeAlive {
			id = n.ID
			s.otherNodes.addrs.Store(id, n.Address)
		}
	})
	switch id {
	case "":
	case s.cfg.Self.ID:
		opt.Details = true
		_ = s.node.Logs(ctx, path, opt, func(l logs.Line) error {
			lines = append(lines, apitype.LogLine{Stream: l.Stream, Source: l.Source, Text: l.Text, Event: l.Event})
			return nil
		})
	default:
		lines = s.fetchRemoteLogTail(ctx, id, path, opt)
	}
	return lines
}

func (s *Server) fetchRemoteLogTail(ctx context.Context, nodeID, path string, opt logs.Options) (lines []apitype.LogLine) {
	query := url.Values{
		"path": {path}, "last": {strconv.Itoa(opt.Last)}, "tail": {strconv.Itoa(max(opt.Tail, opt.Last))},
		"run": {strconv.Itoa(opt.Run)}, "epoch": {strconv.FormatUint(opt.Epoch, 10)}, "details": {"true"},
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+nodeID+"/v1/logs?"+query.Encode(), nil)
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
		var l apitype.LogLine
		if in.Decode(&l) != nil {
			break
		}
		lines = append(lines, l)
	}
	return lines
}

// lastOutput returns the last lines of the most recent run that has ended. It prefers stderr to stdout.
// The last lines of failed health checks follow.
func lastOutput(log []apitype.LogLine) []string {
	ended, by := false, make(map[string][]string)
	for _, l := range slices.Backward(log) {
		if ended && l.Event == apitype.LogStart {
			break
		}
		ended = ended || l.Event == apitype.LogEnd
		if !ended || l.Event != "" || strings.TrimSpace(l.Text) == "" {
			continue
		}
		l.Text = textutil.Shorten(l.Text, outputWidth)
		if l.Source == logs.HealthCheck {
			l.Stream, l.Text = l.Source, "a failed health check wrote: "+l.Text
		}
		by[l.Stream] = slices.Insert(by[l.Stream], 0, strings.ToValidUTF8(l.Text, "\uFFFD"))
	}
	ofChecks := selectOutputLines(by[logs.HealthCheck])
	if by["stderr"] != nil {
		return append(selectOutputLines(by["stderr"]), ofChecks...)
	}
	return append(selectOutputLines(by["stdout"]), ofChecks...)
}

// selectOutputLines returns the last outputLines lines. If the last exception is further up, followed by a
// stack trace or by messages about shutting down, its line comes first.
func selectOutputLines(lines []string) []string {
	first := max(0, len(lines)-outputLines)
	last := slices.Clone(lines[first:])
	for i, line := range slices.Backward(lines) {
		if !textutil.IsExceptionLine(line) && !heldport.IsAddressInUse(line) {
			continue
		}
		if i < first {
			return slices.Insert(last, 0, line)
		}
		break
	}
	return last
}

// redactOutput removes quoted program output from one sentence, as outputRedactor does for a whole
// answer.
func redactOutput(sentence string) (redacted string) {
	data, _ := json.Marshal(sentence) // a string never fails
	_ = json.Unmarshal(quotedOutput().ReplaceAll(data, nil), &redacted)
	return redacted
}

// quotedOutput matches the part of a JSON-encoded reason that quotes the output of a hook or of a failed
// update. A truncated reason has no closing quote.
var quotedOutput = lazyregexp.New(textutil.OutputQuote + `\\"(\\\\(\\.)?|\\[^"\\]|[^"\\])*(\\")?`)

// outputRedactor removes quoted program output from an answer, for callers who may not read logs. Each
// Write must contain whole JSON values.
type outputRedactor struct{ http.ResponseWriter }

func (r outputRedactor) Write(data []byte) (int, error) {
	if _, err := r.ResponseWriter.Write(quotedOutput().ReplaceAll(data, nil)); err != nil {
		return 0, err
	}
	return len(data), nil
}

// Unwrap is for http.ResponseController.
func (r outputRedactor) Unwrap() http.ResponseWriter { return r.ResponseWriter }
