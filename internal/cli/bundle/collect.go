package bundle

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/view"
)

const (
	nodeTimeout  = 2 * time.Second // for one answer of a node
	stateTimeout = 5 * time.Second
	// metricsGap is the time between the two samples of metrics.
	metricsGap  = 500 * time.Millisecond
	maxEvents   = 1000
	maxLogBytes = 16 << 20 // bytes of the output of one child
)

// State gives access to the replicated state. It is a client of the API, or an api.Stored.
type State interface {
	Status(ctx context.Context) (apitype.Status, error)
	Problems(ctx context.Context) (view.Overview, error)
	Events(ctx context.Context, since string, limit int) ([]apitype.Event, error)
	Why(ctx context.Context, path string) (apitype.Why, error)
	Spec(ctx context.Context, tree string) (string, error)
}

// Config says where the parts of a bundle come from.
type Config struct {
	Origin   string   // a sentence for the top of README.txt
	Names    []string // names that may appear in the bundle, besides those in the state
	State    func() (State, error)
	Nodes    []string
	Details  func(ctx context.Context, node string, brief bool) (doctor.NodeDetails, error)
	Doctor   func(ctx context.Context) []doctor.Finding
	Children []string // paths of the children whose output is included
	Logs     func(ctx context.Context, path string, each func(apitype.LogLine) error) error
	Progress io.Writer
}

// collector holds the answers that are not filtered yet. Filtering can begin only when all names are
// known.
type collector struct {
	Config
	*Bundle
	filter   *filter
	status   apitype.Status
	overview view.Overview
	events   []apitype.Event
	whys     map[string]apitype.Why
	findings []doctor.Finding
}

// Collect fetches all parts of a bundle concurrently, and then filters them.
func Collect(ctx context.Context, cfg Config) *Bundle {
	c := &collector{Config: cfg, Bundle: &Bundle{made: time.Now(), files: make(map[string][]byte)}, filter: newFilter(), whys: make(map[string]apitype.Why)}
	c.filter.allowNames(cfg.Names...)
	c.filter.allowNames(cfg.Nodes...)
	c.filter.allowNames(cfg.Children...)
	asks := []step{{"the state", func() { c.fetchState(ctx) }}, {"doctor", func() { c.findings = c.Doctor(ctx) }}}
	writes := []step{{"filtering the state", c.writeStateFiles}}
	for i, node := range cfg.Nodes {
		if i == doctor.MaxNodes {
			c.noteIfMissing("nodes "+strings.Join(cfg.Nodes[i:], ", "), fmt.Errorf("a bundle has at most %d nodes", i))
			break
		}
		var log string
		asks = append(asks, step{"node " + node, func() { log = c.fetchNodeDetails(ctx, node) }})
		writes = append(writes, step{"filtering the log of " + node, func() { c.addFile(nodeFolder(node)+"log.txt", c.filter.redactLog(log)) }})
	}
	for _, path := range cfg.Children {
		asks = append(asks, step{"the output of " + path, func() { c.fetchChildOutput(ctx, path) }})
	}
	runSteps(cfg.Progress, c.made, asks)
	runSteps(cfg.Progress, c.made, writes)
	c.missing = redactedCopy(c.filter, c.missing)
	c.addFile("MANIFEST", c.formatManifest())
	return c.Bundle
}

// pathToFileName turns the path of a child into a single file name.
func pathToFileName(path string) string { return url.PathEscape(strings.ReplaceAll(path, "/", "+")) }

func nodeFolder(node string) string { return "node-" + pathToFileName(node) + "/" }

func (c *collector) fetchState(ctx context.Context) {
	state, err := c.State()
	if c.noteIfMissing("the state", err) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, stateTimeout)
	defer cancel()
	c.status, err = state.Status(ctx)
	c.noteIfMissing("status", err)
	c.overview, err = state.Problems(ctx)
	c.noteIfMissing("problems", err)
	c.events, err = state.Events(ctx, "", maxEvents)
	c.noteIfMissing("events", err)
	c.allowClusterNames()
	for _, p := range c.overview.Problems {
		if p.Path == "" {
			continue
		}
		if y, err := state.Why(ctx, p.Path); !c.noteIfMissing("why "+p.Path, err) {
			c.whys[p.Path] = y
		}
	}
	for _, t := range c.status.Trees {
		text, err := state.Spec(ctx, t.Name)
		if c.noteIfMissing("tree "+t.Name, err) {
			continue
		}
		clean, ok := c.filter.redactTreeFile(t.Name, text)
		c.addFile("trees/"+pathToFileName(t.Name)+".yaml", string(clean))
		if !ok {
			c.noteIfMissing("tree "+t.Name, errors.New("this version cannot read its file"))
		}
	}
}

func (c *collector) allowClusterNames() {
	c.filter.allowNames(c.status.Cluster.ID)
	for _, n := range c.status.Nodes {
		c.filter.allowNames(n.ID, n.Name, n.Version)
		for key, value := range n.Labels {
			c.filter.allowNames(key, value)
		}
	}
	for _, t := range c.status.Trees {
		for _, child := range t.Children {
			c.filter.allowNames(child.Path)
		}
	}
	for _, e := range c.events { // includes children and nodes that no longer exist
		c.filter.allowNames(e.Path, e.Node)
	}
}

// fetchNodeDetails adds those files of a node that contain no free text, and returns the node's
// unfiltered log.
func (c *collector) fetchNodeDetails(ctx context.Context, node string) (log string) {
	ask := func(brief bool) (doctor.NodeDetails, error) {
		ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
		defer cancel()
		d, err := c.Details(ctx, node, brief)
		if err != nil && ctx.Err() != nil {
			err = fmt.Errorf("no answer within %v", nodeTimeout)
		}
		return d, err
	}
	d, err := ask(false)
	if c.noteIfMissing("node "+node, err) {
		return ""
	}
	if d.LogError != "" {
		c.noteIfMissing("the log of "+node, errors.New(d.LogError))
	}
	c.addFile(nodeFolder(node)+"goroutines.txt", d.Goroutines)
	c.addFile(nodeFolder(node)+"system.txt", d.System)
	c.addFile(nodeFolder(node)+"metrics-1.txt", d.Metrics)
	if d.Metrics != "" {
		<-time.After(metricsGap)
		again, err := ask(true)
		c.noteIfMissing("the second metrics of "+node, err)
		c.addFile(nodeFolder(node)+"metrics-2.txt", again.Metrics)
	}
	return d.Log
}

func (c *collector) fetchChildOutput(ctx context.Context, path string) {
	ctx, cancel := context.WithTimeout(ctx, stateTimeout)
	defer cancel()
	var text strings.Builder
	c.noteIfMissing("the output of "+path, c.Logs(ctx, path, func(line apitype.LogLine) error {
		if text.Len() > maxLogBytes {
			return fmt.Errorf("it was truncated after %d MiB", maxLogBytes>>20)
		}
		fmt.Fprintln(&text, line.Text)
		return nil
	}))
	c.addFile("logs/"+pathToFileName(path)+".txt", text.String())
}

// writeStateFiles filters the collected state and adds it to the bundle, formatted as the commands print
// it.
func (c *collector) writeStateFiles() {
	style := show.Style{Now: c.made, Person: true, Dates: show.DatesFirst}
	file := func(name string, write func(io.Writer)) {
		var text strings.Builder
		write(&text)
		c.addFile(name, text.String())
	}
	status, overview := redactedCopy(c.filter, c.status), redactedCopy(c.filter, c.overview)
	file("README.txt", func(w io.Writer) {
		fmt.Fprintf(w, "%s\nCollected at %s. MANIFEST lists what was left out.\n\n", c.Origin, c.made.Format(time.RFC3339))
		if status.Cluster.ID != "" {
			show.Problems(w, overview, view.MaxProblems, style)
			fmt.Fprintln(w)
			show.Nodes(w, status.Nodes, style)
			c.addJSON("status.json", status)
			c.addJSON("problems.json", overview)
		}
	})
	file("doctor.txt", func(w io.Writer) { show.Findings(w, redactedCopy(c.filter, c.findings)) })
	file("versions.txt", func(w io.Writer) {
		for _, n := range status.Nodes {
			fmt.Fprintln(w, n.Name, show.Clean(n.Version))
		}
	})
	file("events.txt", func(w io.Writer) {
		for _, e := range redactedCopy(c.filter, c.events) {
			show.Event(w, e, style)
		}
	})
	for path, y := range c.whys {
		file("why/"+pathToFileName(path)+".txt", func(w io.Writer) { show.Why(w, redactedCopy(c.filter, y), style) })
	}
}
