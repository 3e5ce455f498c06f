package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/agent"
	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/function"
	"github.com/selfware/selfware/function/table"
	"github.com/selfware/selfware/keeper/leftover"
	"github.com/selfware/selfware/runner"
	"github.com/selfware/selfware/runner/logs"
)

// Embed configures Start. Dir is required.
type Embed struct {
	// Dir is the data dir of this node. It is prepared if that is necessary.
	Dir string
	// Options are for a new node. For a node that has run before, they must be the same as then. By
	// default the first node listens on 127.0.0.1, at the ports 7400 to 7402.
	Options
	// Join is a node of the cluster to join, as host or host:port with its cluster port (7401).
	// Token is the token of the cluster. If both are empty, the node begins a new cluster. If nodes on
	// other machines are to join it, set Options.Bind to an address that they can reach.
	Join, Token string
	// Functions are registered before the node connects, so children that are assigned to it can
	// start at once. Register adds more.
	Functions map[string]cluster.Func
	// Version of this program, for others to see. Empty: "embedded".
	Version string
	// Logger may be nil: discard. It must not block: see Fatal.
	Logger *slog.Logger
	// Fatal is called when the program must end: an exclusive function has not returned although
	// the lease of its node is over, or the storage or state of the node has failed. Fatal must end
	// the process at once. If it does not, exclusive children may run twice. Nil: it logs, and
	// exits with 1 within 20 ms.
	Fatal func(error)

	// wrap, if set, wraps each connection with other nodes. Tests use it to cut nodes off.
	wrap func(net.Conn) (net.Conn, error)
}

// Validate returns an error if something is missing.
func (e *Embed) Validate() error {
	switch {
	case e.Dir == "":
		return errors.New("cannot start a node: Dir is empty; give it a data dir of its own")
	case (e.Join == "") != (e.Token == ""):
		return errors.New("cannot start a node: Join and Token belong together; the token of a cluster is in the data dir of each of its nodes")
	}
	return nil
}

// host is what an embedded node has instead of a keeper.
type host struct {
	functions function.Registry
	table     *table.Table
	record    *leftover.Record // the lock of the data dir

	wrap   func(net.Conn) (net.Conn, error)
	cancel context.CancelFunc
	done   chan struct{}
	err    error // of Run; valid when done is closed
}

// Start starts a node within this program. It returns when it has the data dir and the ports, and
// finds the other nodes in the background. The node runs until ctx ends, Close is called, or a part
// of it fails. Then Done is closed.
func Start(ctx context.Context, e Embed) (*Node, error) {
	n, err := start(ctx, e)
	return n, inFields(err)
}

func start(ctx context.Context, e Embed) (*Node, error) {
	if err := e.Validate(); err != nil {
		return nil, err
	}
	h := &host{wrap: e.wrap, done: make(chan struct{})}
	for _, name := range slices.Sorted(maps.Keys(e.Functions)) {
		if err := h.functions.Register(name, e.Functions[name]); err != nil {
			return nil, err
		}
	}
	if err := e.prepare(); err != nil {
		return nil, err
	}
	if err := h.lock(&e); err != nil {
		return nil, err
	}
	if e.Version == "" {
		e.Version = "embedded"
	}
	if e.Fatal == nil {
		e.Fatal = e.exit
	}
	n, err := Open(e.Dir, Config{Logger: e.Logger, Version: e.Version, Fatal: e.Fatal, host: h})
	if err != nil {
		h.record.Close()
		return nil, err
	}
	ctx, h.cancel = context.WithCancel(ctx)
	go func() {
		defer close(h.done)
		defer h.cancel()
		h.err = n.Run(ctx)
		h.unlock()
	}()
	return n, nil
}

// fields maps the flags of selfware-node to the fields that a program sets instead.
var fields = strings.NewReplacer(
	"--advertise", "Options.Advertise", "--bind", "Options.Bind", "--data", "Dir", "--label", "Options.Labels",
	"--name", "Options.Name", "--port", "Options.Port", "--profile", "Options.Profile",
)

// fieldError is an error that names fields instead of flags.
type fieldError struct{ error }

func (e fieldError) Error() string { return fields.Replace(e.error.Error()) }
func (e fieldError) Unwrap() error { return e.error }

func inFields(err error) error {
	if err == nil {
		return nil
	}
	return fieldError{err}
}

// prepare makes the data dir.
func (e *Embed) prepare() (err error) {
	if e.Join == "" {
		_, err = Init(e.Dir, e.Options)
		return err
	}
	_, err = Join(e.Dir, e.Join, e.Token, e.Options)
	return err
}

// exit ends the process, even if the logger blocks.
func (e *Embed) exit(err error) {
	time.AfterFunc(20*time.Millisecond, func() { os.Exit(1) })
	if e.Logger != nil {
		e.Logger.Error("the program must end", "why", err)
	}
	fmt.Fprintln(os.Stderr, "selfware:", err)
	os.Exit(1)
}

// lock locks the data dir, as a keeper does.
func (h *host) lock(e *Embed) (err error) {
	log := e.Logger
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	run := filepath.Join(e.Dir, "run")
	if err := os.MkdirAll(run, 0o700); err != nil {
		return fmt.Errorf("cannot make the run folder: %w", err)
	}
	h.record, err = leftover.Open(run, "", log)
	return err
}

// unlock releases the data dir when no function of the node runs any more. If one hangs, another
// node on the same data dir must not start it again.
func (h *host) unlock() {
	if h.table == nil || len(h.table.Running()) == 0 {
		h.record.Close()
		return
	}
	go func() {
		<-h.table.Idle()
		h.record.Close()
	}()
}

// open makes the table of functions. The node has its ports, so it first kills processes that a
// keeper has left behind, if one used the data dir before.
func (h *host) open(n *Node, fatal func(error)) (agent.Processes, error) {
	if _, err := h.record.Sweep(); err != nil {
		return nil, err
	}
	var err error
	h.table, err = table.New(table.Config{
		Node: n.settings.Name, Functions: &h.functions, Fatal: fatal, Logger: n.log.With("part", "functions"),
	})
	return h.table, err
}

// conn passes a connection through wrap, if there is one. h may be nil.
func (h *host) conn(c net.Conn, err error) (net.Conn, error) {
	if err != nil || h == nil || h.wrap == nil {
		return c, err
	}
	return h.wrap(c)
}

// port passes what a listener accepts through wrap.
func (h *host) port(lis net.Listener) net.Listener {
	if h == nil || h.wrap == nil {
		return lis
	}
	return wrapped{lis, h}
}

type wrapped struct {
	net.Listener
	host *host
}

func (w wrapped) Accept() (net.Conn, error) {
	for {
		c, err := w.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if c, err = w.host.conn(c, nil); err == nil {
			return c, nil
		}
	}
}

// functions returns the functions of the program; nil if the node is not embedded.
func (n *Node) functions() *function.Registry {
	if n.host == nil {
		return nil
	}
	return &n.host.functions
}

// labels returns the labels with the names of the functions. It is nil if the node is not embedded,
// since its labels do not change.
func (n *Node) labels() func() map[string]string {
	if n.host == nil {
		return func() map[string]string { return n.ports.Labels(n.settings.Labels) }
	}
	return func() map[string]string { return n.host.functions.Labels(n.settings.Labels) }
}

// introduceFunctions makes the agent send the labels again when a function is registered.
func (n *Node) introduceFunctions() {
	if n.host != nil {
		n.host.functions.Notify(func(string) { n.agent.Introduce() })
	}
}

// began tells the keeper that the node runs. yield is closed when the keeper wants another agent.
func (n *Node) began() (yield <-chan struct{}) {
	if n.keeper == nil {
		return nil
	}
	n.runner.Running()
	return n.runner.Yield()
}

func (n *Node) runTable(ctx context.Context) error {
	if n.host != nil {
		return n.host.table.Run(ctx)
	}
	return n.runner.Run(ctx)
}

func (n *Node) logs() api.LogReader {
	if n.host != nil {
		return noLogs{}
	}
	return n.runner
}

// live returns the processes of the node, or its functions.
func (n *Node) live() func() []runner.Process {
	if n.host != nil {
		return n.host.table.Processes
	}
	return n.runner.Live
}

// reload is nil for an embedded node: functions do not reload.
func (n *Node) reload() func(context.Context, string) (string, error) {
	if n.host != nil {
		return nil
	}
	return n.runner.Reload
}

// noLogs is for an embedded node, whose functions have no logs of their own.
type noLogs struct{}

func (noLogs) Logs(context.Context, string, logs.Options, func(logs.Line) error) error {
	return fmt.Errorf("%w: it is a function, and logs where its program does", logs.ErrNone)
}

// Register registers f for children with func: name. They may then run on this node. See
// cluster.Node.Register.
func (n *Node) Register(name string, f cluster.Func) error { return n.cluster.Register(name, f) }

// Cluster returns the node's member of the cluster.
func (n *Node) Cluster() *cluster.Node { return n.cluster }

// Close ends an embedded node: it stops its functions and tells the other nodes. It waits for that,
// at most about 15 seconds. Started again, the node is back in the cluster. If functions have not
// returned, the error is table.ErrStuck, and the data dir stays locked until they have.
func (n *Node) Close() error {
	if n.host == nil {
		return errors.New("cannot close a node that is not embedded: end the context of Run")
	}
	n.host.cancel()
	<-n.host.done
	return n.host.err
}

// Done is closed when an embedded node has ended, by Close or by itself. Then Close returns why.
func (n *Node) Done() <-chan struct{} { return n.host.done }
