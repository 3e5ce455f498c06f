package bundle

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/view"
)

const (
	nodeTime  = 2 * time.Second // for one answer of a node
	stateTime = 5 * time.Second
	// metricsGap is the time between the two samples of metrics.
	metricsGap = 500 * time.Millisecond
	maxEvents  = 1000
	maxLog     = 16 << 20 // bytes of the output of one child
)

// State is where the replicated state comes from: a client of the API, or api.Stored.
type State interface {
	Status(ctx context.Context) (api.Status, error)
	Problems(ctx context.Context) (view.Overview, error)
	Events(ctx context.Context, since string, limit int) ([]api.Event, error)
	Why(ctx context.Context, path string) (api.Why, error)
	Spec(ctx context.Context, tree string) (string, error)
}

// Config says where the parts of a bundle come from.
type Config struct {
	Origin   string   // a sentence for the top of README.txt
	Names    []string // may stand in the bundle, besides those in the state
	State    func() (State, error)
	Nodes    []string
	Details  func(ctx context.Context, node string, brief bool) (doctor.NodeDetails, error)
	Doctor   func(ctx context.Context) []doctor.Finding
	Children []string // whose output is wanted
	Logs     func(ctx context.Context, path string, each func(api.LogLine) error) error
	Progress io.Writer
}

// collector holds what is not filtered yet: that needs all names.
type collector struct {
	Config
	*Bundle
	f        *filter
	status   api.Status
	overview view.Overview
	events   []api.Event
	whys     map[string]api.Why
	findings []doctor.Finding
}

// Collect asks for all parts at once.
func Collect(ctx context.Context, cfg Config) *Bundle {
	c := &collector{Config: cfg, Bundle: &Bundle{made: time.Now(), files: make(map[string][]byte)}, f: newFilter(), whys: make(map[string]api.Why)}
	c.f.allow(cfg.Names...)
	c.f.allow(cfg.Nodes...)
	c.f.allow(cfg.Children...)
	asks := []step{{"the state", func() { c.askState(ctx) }}, {"doctor", func() { c.findings = c.Doctor(ctx) }}}
	writes := []step{{"filtering the state", c.writeState}}
	for i, node := range cfg.Nodes {
		if i == doctor.MaxNodes {
			c.miss("nodes "+strings.Join(cfg.Nodes[i:], ", "), fmt.Errorf("only %d are asked", i))
			break
		}
		var log string
		asks = append(asks, step{"node " + node, func() { log = c.askNode(ctx, node) }})
		writes = append(writes, step{"filtering the log of " + node, func() { c.add(folderOf(node)+"log.txt", c.f.log(log)) }})
	}
	for _, path := range cfg.Children {
		asks = append(asks, step{"the output of " + path, func() { c.askOutput(ctx, path) }})
	}
	runSteps(cfg.Progress, c.made, asks)
	runSteps(cfg.Progress, c.made, writes)
	c.missing = filtered(c.f, c.missing)
	c.add("MANIFEST", c.manifest())
	return c.Bundle
}

// fileName makes one name of a path.
func fileName(path string) string { return url.PathEscape(strings.ReplaceAll(path, "/", "+")) }

func folderOf(node string) string { return "node-" + fileName(node) + "/" }

func (c *collector) askState(ctx context.Context) {
	state, err := c.State()
	if c.miss("the state", err) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, stateTime)
	defer cancel()
	c.status, err = state.Status(ctx)
	c.miss("status", err)
	c.overview, err = state.Problems(ctx)
	c.miss("problems", err)
	c.events, err = state.Events(ctx, "", maxEvents)
	c.miss("events", err)
	c.allowNames()
	for _, p := range c.overview.Problems {
		if p.Path == "" {
			continue
		}
		if y, err := state.Why(ctx, p.Path); !c.miss("why "+p.Path, err) {
			c.whys[p.Path] = y
		}
	}
	for _, t := range c.status.Trees {
		text, err := state.Spec(ctx, t.Name)
		if c.miss("tree "+t.Name, err) {
			continue
		}
		clean, ok := c.f.treeFile(t.Name, text)
		if c.add("trees/"+fileName(t.Name)+".yaml", string(clean)); !ok {
			c.miss("tree "+t.Name, errors.New("this version cannot read its file"))
		}
	}
}

func (c *collector) allowNames() {
	c.f.allow(c.status.Cluster.ID)
	for _, n := range c.status.Nodes {
		c.f.allow(n.ID, n.Name, n.Version)
		for key, value := range n.Labels {
			c.f.allow(key, value)
		}
	}
	for _, t := range c.status.Trees {
		for _, child := range t.Children {
			c.f.allow(child.Path)
		}
	}
	for _, e := range c.events { // also of what is gone
		c.f.allow(e.Path, e.Node)
	}
}

// askNode adds the files of a node that have no free text, and returns its log.
func (c *collector) askNode(ctx context.Context, node string) (log string) {
	ask := func(brief bool) (doctor.NodeDetails, error) {
		ctx, cancel := context.WithTimeout(ctx, nodeTime)
		defer cancel()
		d, err := c.Details(ctx, node, brief)
		if err != nil && ctx.Err() != nil {
			err = fmt.Errorf("no answer within %v", nodeTime)
		}
		return d, err
	}
	d, err := ask(false)
	if c.miss("node "+node, err) {
		return ""
	}
	if d.LogError != "" {
		c.miss("the log of "+node, errors.New(d.LogError))
	}
	c.add(folderOf(node)+"goroutines.txt", d.Goroutines)
	c.add(folderOf(node)+"system.txt", d.System)
	if c.add(folderOf(node)+"metrics-1.txt", d.Metrics); d.Metrics != "" {
		<-time.After(metricsGap)
		again, err := ask(true)
		c.miss("the second metrics of "+node, err)
		c.add(folderOf(node)+"metrics-2.txt", again.Metrics)
	}
	return d.Log
}

func (c *collector) askOutput(ctx context.Context, path string) {
	ctx, cancel := context.WithTimeout(ctx, stateTime)
	defer cancel()
	var text strings.Builder
	c.miss("the output of "+path, c.Logs(ctx, path, func(line api.LogLine) error {
		if text.Len() > maxLog {
			return fmt.Errorf("it is cut after %d MiB", maxLog>>20)
		}
		fmt.Fprintln(&text, line.Text)
		return nil
	}))
	c.add("logs/"+fileName(path)+".txt", text.String())
}

// writeState prints filtered answers as the commands do.
func (c *collector) writeState() {
	style := show.Style{Now: c.made, Person: true, Dates: show.DatesFirst}
	file := func(name string, write func(io.Writer)) {
		var text strings.Builder
		write(&text)
		c.add(name, text.String())
	}
	status, overview := filtered(c.f, c.status), filtered(c.f, c.overview)
	file("README.txt", func(w io.Writer) {
		fmt.Fprintf(w, "%s\nMade at %s. MANIFEST says what is left out.\n\n", c.Origin, c.made.Format(time.RFC3339))
		if status.Cluster.ID != "" {
			show.Problems(w, overview, view.MaxProblems, style)
			fmt.Fprintln(w)
			show.Nodes(w, status.Nodes, style)
			c.addJSON("status.json", status)
			c.addJSON("problems.json", overview)
		}
	})
	file("doctor.txt", func(w io.Writer) { show.Findings(w, filtered(c.f, c.findings)) })
	file("versions.txt", func(w io.Writer) {
		for _, n := range status.Nodes {
			fmt.Fprintln(w, n.Name, show.Clean(n.Version))
		}
	})
	file("events.txt", func(w io.Writer) {
		for _, e := range filtered(c.f, c.events) {
			show.Event(w, e, style)
		}
	})
	for path, y := range c.whys {
		file("why/"+fileName(path)+".txt", func(w io.Writer) { show.Why(w, filtered(c.f, y), style) })
	}
}
