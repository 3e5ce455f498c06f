package webtest

import (
	"context"
	"maps"
	"math"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/cli/simulate"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/internal/server/usagehistory"
	"github.com/selfware/selfware/internal/server/web"
	"github.com/selfware/selfware/internal/test/oldspec"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// Operator may see and do everything.
var Operator = web.Viewer{Rights: access.Rights{Role: access.Operate}}

var start = time.Date(2029, 3, 7, 1, 20, 0, 0, time.UTC)

// Cluster is three simulated nodes, as a web.Source. Its time passes only when the test says so.
type Cluster struct {
	web.Offline
	// Looks counts how often a page was computed.
	Looks atomic.Int64

	t    testing.TB
	live *simulate.Live
	at   time.Duration

	mu     sync.Mutex
	output map[string][]web.LogLine
	slow   string // the node with a slow disk
}

// New returns a cluster in which trees have run for a minute.
func New(t testing.TB, faults []spec.Fault, files ...string) *Cluster {
	t.Helper()
	return NewWithProfile(t, "wan", faults, files...)
}

// NewWithProfile is like New, with the times of a profile.
func NewWithProfile(t testing.TB, profile string, faults []spec.Fault, files ...string) *Cluster {
	t.Helper()
	c := &Cluster{t: t, output: make(map[string][]web.LogLine)}
	cfg := simulate.Config{Nodes: 3, For: simulate.MaxFor, Profile: profile, Typical: true, Start: start, Faults: faults}
	for _, file := range files {
		cfg.Trees = append(cfg.Trees, *c.parse(file))
	}
	var err error
	c.live, err = simulate.Start(cfg)
	c.must(err)
	c.Offline = web.Offline{State: c.state, Submit: c.live.Submit}
	for _, name := range simulate.NodeNames(cfg.Nodes) {
		var up fsm.NodeUp
		c.View(func(v fsm.View) { n, _ := v.Node(name); up.Node = n.Node })
		up.Node.CPU, up.Node.Memory, up.Node.Address, up.Node.Version = 8000, 16<<30, "10.0.0."+name[1:]+":7401", "v1.0.0"
		c.must(c.Submit(fsm.Command{Type: fsm.TypeNodeUp, Up: &up}))
	}
	c.Pass(time.Minute)
	return c
}

func (c *Cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *Cluster) parse(file string) *tree.Spec {
	s, err := oldspec.Parse("tree.yaml", []byte(file))
	c.must(err)
	return &s
}

// Serve serves its pages until the test ends, and returns their address without a path.
func (c *Cluster) Serve(who web.Viewer) string {
	srv := httptest.NewServer(web.New(c).For(who))
	c.t.Cleanup(func() { _ = srv.Config.Close(); srv.Close() })
	return srv.URL
}

// View looks at the state.
func (c *Cluster) View(look func(fsm.View)) { c.State().Machine.View(look) }

// Status returns that of a child.
func (c *Cluster) Status(path string) (st tree.Status) {
	c.View(func(v fsm.View) { st, _ = v.Tree(tree.TreeName(path)).Child(path) })
	return st
}

// Pass lets time pass.
func (c *Cluster) Pass(d time.Duration) {
	c.at += d
	c.live.RunUntil(c.at)
}

// Apply applies a tree file.
func (c *Cluster) Apply(file string) {
	c.must(c.Submit(fsm.Command{Type: fsm.TypeApplyTree, Tree: c.parse(file), By: "ann"}))
}

// Verb does what an operator's command does.
func (c *Cluster) Verb(verb, path, why string) {
	c.must(c.Submit(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: verb, Path: path, Why: why}, By: "ann"}))
}

// Write adds a line to the log of a worker.
func (c *Cluster) Write(path, text string) { c.log(path, text, false) }

func (c *Cluster) log(path, text string, event bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.output[path] = append(c.output[path], web.LogLine{Time: start.Add(c.at), Text: text, Event: event})
}

// End ends the run of a worker as the event says, and lets five seconds pass.
func (c *Cluster) End(path string, how tree.ChildEvent) {
	c.t.Helper()
	how.Path, how.Epoch = path, c.Status(path).Epoch
	c.must(c.Submit(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{how}}))
	c.Pass(5 * time.Second)
}

// SlowDisk makes a node report slow writes.
func (c *Cluster) SlowDisk(node string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.slow = node
}

func (c *Cluster) state() web.Moment {
	m, now, r := c.live.State()
	c.mu.Lock()
	defer c.mu.Unlock()
	r.Nodes = map[string]problems.NodeReport{c.slow: {DiskP99: 340 * time.Millisecond}}
	return web.Moment{Machine: m, Now: now, Reports: r}
}

// Overview adds the last output, whoever asks: the pages must not count on its absence.
func (c *Cluster) Overview(ctx context.Context, rights access.Rights) view.Overview {
	c.Looks.Add(1)
	o := c.Offline.Overview(ctx, rights)
	for i, p := range o.Problems {
		if lines, _ := c.Log(ctx, web.LogQuery{Path: p.Culprit, Lines: 1}); len(lines) > 0 {
			o.Problems[i].Output = []string{lines[0].Text}
		}
	}
	return o
}

// Log implements web.Source.
func (c *Cluster) Log(_ context.Context, q web.LogQuery) ([]web.LogLine, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	lines := slices.DeleteFunc(slices.Clone(c.output[q.Path]), func(l web.LogLine) bool { return !strings.Contains(l.Text, q.Text) })
	return lines[max(0, len(lines)-q.Lines):], nil
}

// Usage implements web.Source.
func (c *Cluster) Usage(_ context.Context, children bool) map[string]nodereport.Sample {
	all, m := make(map[string]nodereport.Sample), c.State()
	m.Machine.View(func(v fsm.View) {
		for i, n := range v.Nodes() {
			all[n.ID] = nodereport.Sample{Machine: nodereport.MachineUsage{
				CPU: 1.7 - 0.4*float64(i), Cores: 8, MemoryTotal: 16 << 30, Memory: int64(3400-700*i) << 20, Pressure: 0.01 * float64(i),
				DiskP99: max(0.003, m.Reports.Nodes[n.ID].DiskP99.Seconds()), DiskWrites: 100,
			}}
		}
		if !children {
			return
		}
		for _, path := range slices.Sorted(maps.Keys(v.Where())) {
			u, s := nodereport.ChildUsage{Path: path, CPU: float64(len(path)%7) / 23, Memory: int64(len(path)) * 17 << 20}, all[v.Where()[path]]
			if p := v.Tree(tree.TreeName(path)).Program(path); p != nil && p.Resources != nil {
				u.MemoryLimit = p.Resources.Memory
			}
			u.MemoryPeak = u.Memory
			s.Children = append(s.Children, u)
			all[v.Where()[path]] = s
		}
	})
	return all
}

// UsageHistory makes up a wave that begins when the cluster has started.
func (c *Cluster) UsageHistory(_ context.Context, path, _ string) ([]usagehistory.NodeHistory, error) {
	cpu, memory := float64(len(path)%7)/23, float64(len(path)*17<<20)
	if path == "" {
		cpu, memory = 1.7, 3400<<20
	}
	var points []usagehistory.UsagePoint
	for age := min(c.State().Now, usagehistory.Length); age > 0; age -= usagehistory.Interval {
		wave := math.Sin(age.Minutes()/3) + math.Sin(2*age.Minutes())/3
		points = append(points, usagehistory.UsagePoint{Age: age, CPU: cpu * (1 + wave/2), Memory: int64(memory * (1 - age.Hours()/2))})
	}
	return []usagehistory.NodeHistory{{Points: points}}, nil
}

// Traffic makes up 20 minutes of requests for each URL. In the last minute, 2 % of them have failed.
func (c *Cluster) Traffic(_ context.Context, _ string, history bool) (all []site.Traffic, _ error) {
	minutes := make([]site.Figures, 20)
	for i := range minutes {
		minutes[i].Counts = site.Counts{Requests: int64(500 + 100*(i%6)), Errors: int64(12 * (i / 19))}
		minutes[i].Latencies.Observe(time.Duration(20+i) * time.Millisecond)
	}
	c.View(func(v fsm.View) {
		for _, r := range v.Routes() {
			all = append(all, site.Traffic{Key: r.Key(), Tree: r.Tree(), Recent: minutes[len(minutes)-1]})
			if history {
				all[len(all)-1].Minutes = append(make([]site.Figures, site.HistoryMinutes-len(minutes)), minutes...)
			}
		}
	})
	return all, nil
}

// EachVolume gives every volume the same size.
func (c *Cluster) EachVolume(_ context.Context, visit func(name string, bytes int64, fault string)) error {
	c.View(func(v fsm.View) {
		for _, volume := range v.Volumes() {
			visit(volume.Name, 3<<30, "")
		}
	})
	return nil
}

// WhyStarting gives every worker the same reason.
func (c *Cluster) WhyStarting(context.Context, string) (string, error) {
	return "its startup check has not passed: 503", nil
}
