package node

import (
	"cmp"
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
	"sync"
	"time"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/agent/table"
	"github.com/selfware/selfware/internal/process/functions"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/internal/server/api"
)

// Embed configures Start. Dir is required.
type Embed struct {
	// Dir is the data dir of this node. It is prepared if that is necessary.
	Dir string
	// Options configure a new node. For a node that has run before, they must be the same as in that
	// run. By default the first node listens on 127.0.0.1, at the ports 7400 to 7402.
	Options
	// Join is a node of the cluster to join, as host or host:port with its cluster port (7401).
	// Token is the token of the cluster. If both are empty, the node begins a new cluster. If nodes on
	// other machines are to join it, set Options.Bind to an address that they can reach.
	//
	// Leave them empty only at the cluster's very first start. A first node that has lost its data dir would
	// otherwise begin a second cluster, and exclusive functions could run in both.
	Join, Token string
	// Functions are registered before the node connects, so children that are assigned to the node can
	// start at once. Register adds more.
	Functions map[string]cluster.Func
	// Version is the version of this program that other nodes see. The default is "embedded".
	Version string
	// Logger receives the node's log. If it is nil, the log is discarded. It must not block: see Fatal.
	Logger *slog.Logger
	// Fatal is called when the program must exit: an exclusive function has not returned although the
	// lease of its node has expired, or the storage or state of the node has failed. Fatal must end the
	// process at once, or exclusive children may run twice. The default logs the error and exits with
	// code 1 within 20 ms.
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
		return errors.New("cannot start a node: Join and Token must be set together; the token is in the data dir of every node of the cluster")
	}
	return nil
}

// embedHost is what an embedded node has instead of a keeper.
type embedHost struct {
	functions functions.Registry
	table     *table.Table
	record    *leftover.Record // the lock of the data dir

	wrap   func(net.Conn) (net.Conn, error)
	cancel context.CancelFunc
	done   chan struct{}
	err    error // the result of Run; valid once done is closed
}

// Start starts a node within this program. It returns once the node has locked the data dir and opened
// its ports. The node finds the other nodes in the background. It runs until ctx ends, Close is called,
// or one of its parts fails. Then Done is closed.
func Start(ctx context.Context, e Embed) (*Node, error) {
	n, err := startEmbedded(ctx, e)
	return n, withFieldNames(err)
}

func startEmbedded(ctx context.Context, e Embed) (*Node, error) {
	if err := e.Validate(); err != nil {
		return nil, err
	}
	h := &embedHost{wrap: e.wrap, done: make(chan struct{})}
	for _, name := range slices.Sorted(maps.Keys(e.Functions)) {
		if err := h.functions.Register(name, e.Functions[name]); err != nil {
			return nil, err
		}
	}
	isProfileAssumed, err := e.prepareDataDir(ctx)
	if err != nil {
		return nil, err
	}
	if err := h.lockDataDir(&e); err != nil {
		return nil, err
	}
	e.Version = cmp.Or(e.Version, "embedded")
	if e.Fatal == nil {
		e.Fatal = e.logAndExit
	}
	n, err := Open(e.Dir, Config{Logger: e.Logger, Version: e.Version, Fatal: e.Fatal, host: h})
	if err != nil {
		h.record.Close()
		return nil, err
	}
	ctx, h.cancel = context.WithCancel(ctx)
	go h.runNode(ctx, n, isProfileAssumed)
	return n, nil
}

// runNode runs the node until it stops, and then releases the data dir.
func (h *embedHost) runNode(ctx context.Context, n *Node, isProfileAssumed bool) {
	defer close(h.done)
	var checking sync.WaitGroup
	var wrongProfile error
	if isProfileAssumed {
		checking.Go(func() {
			wrongProfile = n.checkAssumedProfile(ctx)
			if wrongProfile != nil {
				h.cancel()
			}
		})
	}
	err := n.Run(ctx)
	h.cancel()
	checking.Wait()
	h.err = cmp.Or(wrongProfile, err)
	h.unlockDataDir()
}

// flagsToFields replaces the flags of selfware-node with the fields of Embed that a program sets
// instead.
var flagsToFields = strings.NewReplacer(
	"--advertise", "Options.Advertise", "--bind", "Options.Bind", "--data", "Dir", "--label", "Options.Labels",
	"--name", "Options.Name", "--port", "Options.Port", "--profile", "Options.Profile", "--store", "Options.Store",
)

// fieldError is an error that names fields instead of flags.
type fieldError struct{ error }

func (e fieldError) Error() string { return flagsToFields.Replace(e.error.Error()) }
func (e fieldError) Unwrap() error { return e.error }

func withFieldNames(err error) error {
	if err == nil {
		return nil
	}
	return fieldError{err}
}

func (e *Embed) prepareDataDir(ctx context.Context) (isProfileAssumed bool, err error) {
	if e.Join != "" {
		return e.joinCluster(ctx)
	}
	_, err = Init(e.Dir, e.Options)
	return false, err
}

// logAndExit is the default for Fatal. It ends the process even if the logger blocks.
func (e *Embed) logAndExit(err error) {
	time.AfterFunc(20*time.Millisecond, func() { os.Exit(1) })
	if e.Logger != nil {
		e.Logger.Error("the program must end", "why", err)
	}
	fmt.Fprintln(os.Stderr, "selfware:", err)
	os.Exit(1)
}

// lockDataDir takes the same lock that a keeper takes.
func (h *embedHost) lockDataDir(e *Embed) (err error) {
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

// unlockDataDir releases the data dir once all functions of the node have returned. While a function
// hangs, another node on the same data dir must not start it a second time.
func (h *embedHost) unlockDataDir() {
	if h.table == nil || len(h.table.Running()) == 0 {
		h.record.Close()
		return
	}
	go func() {
		<-h.table.Idle()
		h.record.Close()
	}()
}

// openFunctionTable creates the table of running functions. First it kills any processes that a keeper
// left behind in this data dir. That is safe because the node already holds its ports (see
// Node.openParts).
func (h *embedHost) openFunctionTable(n *Node, fatal func(error)) (agent.Processes, error) {
	if _, err := h.record.Sweep(); err != nil {
		return nil, err
	}
	var err error
	h.table, err = table.New(table.Config{
		Node: n.settings.Name, Functions: &h.functions, Fatal: fatal, IsLeaseFailing: n.isLeaseFailing,
		Logger: n.log.With("part", "functions"),
	})
	return h.table, err
}

// wrapConn passes the result of a dial through h.wrap, if that is set. h may be nil.
func (h *embedHost) wrapConn(c net.Conn, err error) (net.Conn, error) {
	if err != nil || h == nil || h.wrap == nil {
		return c, err
	}
	return h.wrap(c)
}

// wrapListener returns a listener that passes each connection through h.wrap, if that is set. h may be
// nil.
func (h *embedHost) wrapListener(lis net.Listener) net.Listener {
	if h == nil || h.wrap == nil {
		return lis
	}
	return wrappingListener{lis, h}
}

type wrappingListener struct {
	net.Listener
	host *embedHost
}

func (w wrappingListener) Accept() (net.Conn, error) {
	for {
		c, err := w.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if c, err = w.host.wrapConn(c, nil); err == nil {
			return c, nil
		}
	}
}

// functionRegistry returns the registered functions, or nil if the node is not embedded.
func (n *Node) functionRegistry() *functions.Registry {
	if n.host == nil {
		return nil
	}
	return &n.host.functions
}

// labelsFunc returns a function that gives the node's current labels: those in the settings, plus those
// of the relay or, on an embedded node, of the registered functions.
func (n *Node) labelsFunc() func() map[string]string {
	if n.host == nil {
		return func() map[string]string { return n.ports.Labels(n.settings.Labels) }
	}
	return func() map[string]string { return n.host.functions.Labels(n.settings.Labels) }
}

// resendLabelsOnRegister makes the agent send the labels again whenever a function is registered.
func (n *Node) resendLabelsOnRegister() {
	if n.host != nil {
		n.host.functions.Notify(func(string) { n.agent.Introduce() })
	}
}

// reportRunningToKeeper tells the keeper that the node is running. yield is closed when the keeper wants
// to replace this agent.
func (n *Node) reportRunningToKeeper() (yield <-chan struct{}) {
	if n.keeper == nil {
		return nil
	}
	n.runner.Running()
	return n.runner.Yield()
}

func (n *Node) runChildTable(ctx context.Context) error {
	if n.host != nil {
		return n.host.table.Run(ctx)
	}
	return n.runner.Run(ctx)
}

func (n *Node) logReader() api.LogReader {
	if n.host != nil {
		return noLogs{}
	}
	return n.runner
}

// listProcessesFunc returns a function that lists the node's processes or, on an embedded node, its
// running functions.
func (n *Node) listProcessesFunc() func() []runner.Process {
	if n.host != nil {
		return n.host.table.Processes
	}
	return n.runner.Live
}

// reloadFunc returns the function that reloads a child. It returns nil for an embedded node, since
// functions cannot reload.
func (n *Node) reloadFunc() func(context.Context, string) (string, error) {
	if n.host != nil {
		return nil
	}
	return n.runner.Reload
}

// noLogs is the api.LogReader of an embedded node, whose functions have no logs of their own.
type noLogs struct{}

func (noLogs) Logs(context.Context, string, logs.Options, func(logs.Line) error) error {
	return fmt.Errorf("%w: it is a function, so its output is in the log of the program that runs it", logs.ErrNone)
}

// Register registers f for children with func: name. They may then run on this node. See
// cluster.Node.Register.
func (n *Node) Register(name string, f cluster.Func) error { return n.cluster.Register(name, f) }

// Cluster returns the part of the node that takes part in the cluster.
func (n *Node) Cluster() *cluster.Node { return n.cluster }

// Close stops an embedded node: it stops the node's functions in the reverse of their start order, and tells
// the other nodes. Each function gets its grace period, after at most 30 seconds of waiting for those that
// start after it. When the node is started again, it is back in the cluster. If some functions have not
// returned, the error is table.ErrStuck, and the data dir stays locked until they return.
func (n *Node) Close() error {
	if n.host == nil {
		return errors.New("cannot close a node that is not embedded: end the context of Run")
	}
	n.host.cancel()
	<-n.host.done
	return n.host.err
}

// Done returns a channel that is closed when an embedded node has stopped, by Close or by itself. Close
// then returns the reason.
func (n *Node) Done() <-chan struct{} { return n.host.done }
