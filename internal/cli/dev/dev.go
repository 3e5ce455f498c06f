package dev

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/view"
)

const (
	requestTimeout = 5 * time.Second
	startTimeout   = 60 * time.Second
	pollInterval   = 250 * time.Millisecond
	restartDelay   = 5 * time.Second
	// quietPeriod is how long nothing must happen before dev suggests what to kill next.
	quietPeriod = time.Second
	// stopTimeout is a little longer than the default grace period of a child.
	stopTimeout = 15 * time.Second
	maxNodes    = 99
)

// Config describes the cluster to run. Zero values are defaults.
type Config struct {
	// Binary is the path of the selfware-node that runs the nodes. Called is the name under which the
	// user runs it, for printed commands.
	Binary, Called string
	// Nodes is the number of nodes, at least 1. The default is 3.
	Nodes   int
	Profile string // as in node.Options
	// Data is the folder of the nodes' data dirs, n1 and so on; if it is empty, a temporary
	// folder is used and removed at the end.
	Data string
	// TreePath and Tree are the path and the text of a valid tree file to apply. If they are empty, no
	// tree is applied.
	TreePath, Tree string
	// NoRestart keeps nodes that exit from being restarted.
	NoRestart bool
	LogLevel  string // for the nodes' log files; the default is info
	// Out is where everything is printed; nil discards it.
	Out   io.Writer
	Color bool
	// Closing AtOnce kills the nodes without waiting for their children to stop.
	AtOnce <-chan struct{}
}

// Validate fills in the defaults and reports what is wrong.
func (c *Config) Validate() error {
	c.Nodes = cmp.Or(c.Nodes, 3)
	c.LogLevel = cmp.Or(c.LogLevel, "info")
	if c.Out == nil {
		c.Out = io.Discard
	}
	switch {
	case c.Nodes < 1 || c.Nodes > maxNodes:
		return fmt.Errorf("cannot run %d nodes: the number must be between 1 and %d", c.Nodes, maxNodes)
	case c.Binary == "":
		return errors.New("cannot run nodes without the path of the binary")
	}
	return nil
}

type nodeExit struct {
	m   *member
	err error
}

// devCluster is the state of one call of Run. Only the goroutine of Run uses its fields, except for the
// channels.
type devCluster struct {
	cfg     Config
	dir     string
	temp    bool
	resumed bool // the data dir was prepared before
	members []*member
	wg      sync.WaitGroup

	exits    chan nodeExit
	events   chan apitype.Event
	statuses chan statusResult

	polling        bool
	changed        time.Time     // when something last happened; zero after the suggestion was printed
	lastSuggestion string        // the last suggestion
	lastEvent      apitype.Event // the last event printed
}

// statusResult is the cluster's status, or the error from fetching it.
type statusResult struct {
	status apitype.Status
	err    error
	urls   []apitype.URL
}

// Run runs the cluster until ctx ends, and leaves nothing behind.
func Run(ctx context.Context, cfg Config) error {
	if err := cfg.Validate(); err != nil {
		return err
	}
	// The kernel signals the nodes when the thread that forked them exits.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	d := &devCluster{
		cfg: cfg, exits: make(chan nodeExit, cfg.Nodes), events: make(chan apitype.Event, 256), statuses: make(chan statusResult, 1),
	}
	if err := d.makeDataDir(); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	err := d.startAndSupervise(ctx)
	cancel()
	return errors.Join(err, d.stopAndCleanUp())
}

// passableMode lets children of other users reach the stores, which are beside the nodes' private data dirs.
const passableMode = 0o711

func (d *devCluster) makeDataDir() (err error) {
	if d.cfg.Data == "" {
		d.temp = true
		if d.dir, err = os.MkdirTemp("", "selfware-dev-"); err != nil {
			return fmt.Errorf("cannot make a data dir: %w", err)
		}
		return os.Chmod(d.dir, passableMode)
	}
	d.dir, err = filepath.Abs(d.cfg.Data)
	if err != nil {
		return err
	}
	return os.MkdirAll(d.dir, passableMode)
}

func (d *devCluster) startAndSupervise(ctx context.Context) error {
	if err := d.prepareDataDirs(); err != nil {
		return err
	}
	for _, m := range d.members {
		if err := d.startNode(m); err != nil {
			return err
		}
	}
	if err := d.waitUntilAllAlive(ctx); err != nil || ctx.Err() != nil {
		return err
	}
	d.setSitePorts(ctx)
	d.printBanner()
	d.followEvents(ctx)
	if d.cfg.Tree != "" {
		if err := d.applyTree(ctx); err != nil {
			return err
		}
	}
	return d.runEventLoop(ctx)
}

// applyTree applies the tree file, with its files and images.
func (d *devCluster) applyTree(ctx context.Context) error {
	warn := func(path, warning string) { d.printf("%s: warning: %s\n", path, show.Clean(warning)) }
	const reportInterval = 5 * time.Second
	reported := time.Now()
	progress := func(waitingFor string) {
		if time.Since(reported) >= reportInterval {
			reported = time.Now()
			d.printf("Waiting for %s\n", show.Clean(waitingFor))
		}
	}
	acceptRisks := func(risks []view.Risk) { // the cluster is only for trying the file
		for _, r := range risks {
			warn(d.cfg.TreePath, r.String())
		}
	}
	options := upload.Options{Warn: warn, Progress: progress, AcceptRisks: acceptRisks}
	done, _, err := upload.Apply(ctx, d.members[0].client, upload.File{Path: d.cfg.TreePath, Text: d.cfg.Tree}, options)
	switch {
	case ctx.Err() != nil:
		return nil
	case err != nil:
		return fmt.Errorf("cannot apply the tree: %w", err)
	}
	d.printf("%s\n\n", done.Message)
	return nil
}

func (d *devCluster) waitUntilAllAlive(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, startTimeout, errStartTimeout)
	defer cancel()
	poll := time.NewTicker(pollInterval)
	defer poll.Stop()
	for {
		select {
		case e := <-d.exits:
			e.m.pid, e.m.dirty = 0, e.err != nil
			return fmt.Errorf("cannot start %s (%v); its log %s ends with:\n%s", e.m.name, e.err, e.m.log, e.m.logTail())
		case <-ctx.Done():
			if !errors.Is(context.Cause(ctx), errStartTimeout) {
				return nil
			}
			m := d.members[0]
			return fmt.Errorf("%w within %v; the log %s ends with:\n%s", errStartTimeout, startTimeout, m.log, m.logTail())
		case <-poll.C:
		}
		if st, err := d.members[0].client.Status(ctx); err == nil && countAliveNodes(st) == len(d.members) {
			return nil
		}
	}
}

var errStartTimeout = errors.New("the nodes did not find each other")

func countAliveNodes(st apitype.Status) (n int) {
	for _, s := range st.Nodes {
		if s.Status == apitype.NodeAlive {
			n++
		}
	}
	return n
}

// followEvents streams the cluster's events from all nodes at once into d.events.
func (d *devCluster) followEvents(ctx context.Context) {
	since := "0"
	if d.resumed {
		since = ""
	}
	for _, m := range d.members {
		d.wg.Go(func() {
			at := since
			for ctx.Err() == nil {
				err := m.client.Follow(ctx, at, func(e apitype.Event) error {
					at = fmt.Sprintf("%d.%d", e.Index, e.N)
					select {
					case d.events <- e:
					case <-ctx.Done():
					}
					return ctx.Err()
				})
				if p := (*apitype.Problem)(nil); errors.As(err, &p) && p.Code == apitype.CodeGone {
					at = ""
				}
				wait.Sleep(ctx, time.Second)
			}
		})
	}
}

// runEventLoop prints what happens and restarts nodes, until ctx ends.
func (d *devCluster) runEventLoop(ctx context.Context) error {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	d.changed = time.Now()
	for {
		select {
		case e := <-d.events:
			d.printEventOnce(e)
		case x := <-d.exits:
			d.handleNodeExit(x)
		case l := <-d.statuses:
			d.polling = false
			d.suggestNextKill(l)
		case <-ticker.C:
			if err := d.restartDueNodes(); err != nil {
				return err
			}
			d.pollIfQuiet(ctx)
		case <-ctx.Done():
			return nil
		}
	}
}

// printEventOnce prints an event, unless it has already arrived from another node.
func (d *devCluster) printEventOnce(e apitype.Event) {
	if e.Index < d.lastEvent.Index || e.Index == d.lastEvent.Index && e.N <= d.lastEvent.N {
		return
	}
	d.lastEvent, d.changed = e, time.Now()
	show.Event(d.cfg.Out, e, show.Style{Color: d.cfg.Color})
}

func (d *devCluster) handleNodeExit(x nodeExit) {
	why := "it exited by itself"
	if x.err != nil {
		why = x.err.Error()
	}
	next := "it stays down"
	if !d.cfg.NoRestart {
		next = fmt.Sprintf("restarting it in %v", restartDelay)
		x.m.restartAt = time.Now().Add(restartDelay)
	}
	d.printNotice("node %s (pid %d) is gone: %s; %s", x.m.name, x.m.pid, why, next)
	if time.Since(x.m.started) < restartDelay {
		d.printf("  its log %s ends with:\n%s\n", x.m.log, x.m.logTail())
	}
	x.m.pid, x.m.dirty, d.changed = 0, x.err != nil, time.Now()
}

func (d *devCluster) restartDueNodes() error {
	for _, m := range d.members {
		if m.pid != 0 || m.restartAt.IsZero() || time.Now().Before(m.restartAt) {
			continue
		}
		if err := d.startNode(m); err != nil {
			return err
		}
		d.printNotice("node %s runs again (pid %d)", m.name, m.pid)
		d.changed = time.Now()
	}
	return nil
}

// pollIfQuiet requests the status once nothing has happened for quietPeriod.
func (d *devCluster) pollIfQuiet(ctx context.Context) {
	if d.polling || d.changed.IsZero() || time.Since(d.changed) < quietPeriod {
		return
	}
	for _, m := range d.members {
		if m.pid != 0 {
			d.polling = true
			d.wg.Go(func() {
				st, err := m.client.Status(ctx)
				sites, _ := m.client.URLs(ctx) // they only add to the suggestion
				d.statuses <- statusResult{st, err, sites.URLs}
			})
			return
		}
	}
}
