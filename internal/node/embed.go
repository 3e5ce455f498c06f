package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/agent/table"
	"github.com/selfware/selfware/internal/process/functions"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/runner"
)

// Embedding configures a node that runs within another program. The public package node fills it in.
type Embedding struct {
	// Functions are the children that the node can run.
	Functions *functions.Registry
	// Check, if set, runs beside the node until its context ends. If it returns an error, the node stops with that error.
	Check func(context.Context) error

	// wrap, if set, wraps each connection with other nodes. Tests use it to cut nodes off.
	wrap func(net.Conn) (net.Conn, error)
}

// embedHost is what an embedded node has instead of a keeper.
type embedHost struct {
	Embedding
	table  *table.Table
	record *leftover.Record // the lock of the data dir

	cancel context.CancelFunc
	done   chan struct{}
	err    error // the result of Run; valid once done is closed
}

// Start locks a prepared data dir, opens an embedded node, and runs it in the background until ctx ends, Close is called,
// or one of its parts fails.
func Start(ctx context.Context, dir string, c Config, e Embedding) (*Node, error) {
	h := &embedHost{Embedding: e, done: make(chan struct{})}
	if err := h.lockDataDir(dir, c.Logger); err != nil {
		return nil, err
	}
	c.host = h
	n, err := Open(dir, c)
	if err != nil {
		h.record.Close()
		return nil, err
	}
	ctx, h.cancel = context.WithCancel(ctx)
	go h.runNode(ctx, n)
	return n, nil
}

// runNode runs the node until it stops, and then releases the data dir.
func (h *embedHost) runNode(ctx context.Context, n *Node) {
	defer close(h.done)
	var checking sync.WaitGroup
	var checkErr error
	if h.Check != nil {
		checking.Go(func() {
			checkErr = h.Check(ctx)
			if checkErr != nil {
				h.cancel()
			}
		})
	}
	err := n.Run(ctx)
	h.cancel()
	checking.Wait()
	h.err = cmp.Or(checkErr, err)
	h.unlockDataDir()
}

// AskSeedForProfile asks the first seed of a node that joins for the profile of its cluster. It returns "" if there is no answer.
func AskSeedForProfile(ctx context.Context, dir string, s Settings, timeout time.Duration) string {
	t, err := readToken(dir) // a running node may replace it
	if err != nil {
		return ""
	}
	d := mux.Dialer{
		Self:             mux.Identity{ClusterID: t.ClusterID, NodeID: "knock-" + rand.Text(), Key: t.Key},
		HandshakeTimeout: timeout,
		TLS:              new(mux.TLS),
	}
	return d.AskProfile(ctx, addPortOffset(s.Seeds[0], 1))
}

// lockDataDir takes the same lock that a keeper takes.
func (h *embedHost) lockDataDir(dir string, log *slog.Logger) (err error) {
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	run := filepath.Join(dir, "run")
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
		Node: n.settings.Name, Functions: h.Functions, Fatal: fatal, IsLeaseFailing: n.isLeaseFailing,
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

// labelsFunc returns a function that gives the node's current labels: those in the settings, plus those
// of the relay or, on an embedded node, of the registered functions.
func (n *Node) labelsFunc() func() map[string]string {
	if n.host == nil {
		return func() map[string]string { return n.ports.Labels(n.settings.Labels) }
	}
	return func() map[string]string { return n.host.Functions.Labels(n.settings.Labels) }
}

// resendLabelsOnRegister makes the agent send the labels again whenever a function is registered.
func (n *Node) resendLabelsOnRegister() {
	if n.host != nil {
		n.host.Functions.Notify(func(string) { n.agent.Introduce() })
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

// listProcesses lists the node's processes or, on an embedded node, its running functions.
func (n *Node) listProcesses() []runner.Process {
	if n.host != nil {
		return n.host.table.Processes()
	}
	return n.runner.Live()
}

// Cluster returns the part of the node that takes part in the cluster. The benchmark needs it for its embedded nodes.
func (n *Node) Cluster() *cluster.Node { return n.cluster }

// Close stops an embedded node and its functions, and waits for that. If some functions have not returned, the error is
// table.ErrStuck, and the data dir stays locked until they return.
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
