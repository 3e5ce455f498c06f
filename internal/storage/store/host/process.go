package host

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/storage/store"
)

// This file is the agent's side of a store process.

const (
	// processKeyPrefix begins the key of each store process in the runner.
	processKeyPrefix = runner.ServiceMark + processArgument + " "
	// startTimeout limits the start of a process. It may have to check a large store.
	startTimeout = 2 * time.Minute
	// exitPoll is how often a start checks whether the process has exited without reporting an error.
	exitPoll = 100 * time.Millisecond
)

// The suffixes of the two sockets of a process.
const (
	nodeSocket  = ".node"
	storeSocket = ".store"
)

// process is a store process, as its agent sees it.
type process struct {
	host     *Host
	services Services
	id       string
	sockets  *os.File     // Config.SocketDir
	calls    net.Listener // for the calls of the process

	cancel     context.CancelFunc
	goroutines sync.WaitGroup
	opened     chan error    // capacity 1: receives the result of opening the store
	ended      chan struct{} // closed when the process has closed its control connection
	attachOnce sync.Once
}

// killEarlierProcesses kills the store processes of earlier agents. They exit by themselves, unless they are stopped.
func killEarlierProcesses(services Services) {
	for key := range services.Services() {
		if strings.HasPrefix(key, processKeyPrefix) {
			services.Kill(key)
		}
	}
}

// startProcess starts a store process, and returns when it serves requests.
func (h *Host) startProcess(ctx context.Context, services Services) (*instance, error) {
	p := &process{host: h, services: services, id: rand.Text()[:8], opened: make(chan error, 1), ended: make(chan struct{})}
	if err := p.listenForCalls(); err != nil {
		return nil, fmt.Errorf("cannot create a socket for the store's process: %w", err)
	}
	ctx, p.cancel = context.WithCancel(ctx)
	p.goroutines.Go(func() { p.acceptCalls(ctx) })
	err := services.StartService(p.key(), "", processArgument, h.cfg.SocketDir, p.id)
	if err == nil {
		err = p.waitUntilOpened(ctx)
	}
	if err != nil {
		p.stop()
		return nil, err
	}
	// A dial can outlast its request, and so run while stop closes p.sockets. It then fails, because no other folder has p.id.
	socket := p.socketPath(storeSocket)
	proxy, closeIdle := newProxy(func(ctx context.Context) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", socket)
	}, h.cfg.Log)
	return &instance{handler: proxy, ended: p.ended, stop: func() { p.stop(); closeIdle() }}, nil
}

func (p *process) key() string { return processKeyPrefix + p.id }

// socketPath returns a path that is short enough for a unix socket, however long the data dir's path is.
func (p *process) socketPath(suffix string) string {
	return fmt.Sprintf("/proc/self/fd/%d/%s%s", p.sockets.Fd(), p.id, suffix)
}

// listenForCalls removes the sockets of earlier processes, and creates the socket for the calls of p.
func (p *process) listenForCalls() (err error) {
	dir := p.host.cfg.SocketDir
	earlier, _ := os.ReadDir(dir) // the folder itself stays, because a full disk might have no room for a new one
	for _, socket := range earlier {
		err = errors.Join(err, os.Remove(filepath.Join(dir, socket.Name())))
	}
	if err := errors.Join(err, os.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	if p.sockets, err = os.Open(dir); err != nil {
		return err
	}
	if p.calls, err = net.Listen("unix", p.socketPath(nodeSocket)); err != nil {
		p.sockets.Close()
	}
	return err
}

func (p *process) waitUntilOpened(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	poll := time.NewTicker(exitPoll)
	defer poll.Stop()
	for exited := false; ; {
		select {
		case err := <-p.opened:
			return err
		case <-ctx.Done():
			return fmt.Errorf("the store's process has not started: %w", ctx.Err())
		case <-poll.C:
		}
		if exited { // at the previous poll, so its last message would have arrived by now
			return errors.New("the store's process has exited during its start; the node's log says why")
		}
		_, runs := p.services.Services()[p.key()]
		exited = !runs
	}
}

// stop kills the process and ends its calls.
func (p *process) stop() {
	p.services.Kill(p.key())
	p.cancel()
	p.calls.Close()
	p.goroutines.Wait()
	p.sockets.Close()
}

func (p *process) acceptCalls(ctx context.Context) {
	for ctx.Err() == nil {
		conn, err := p.calls.Accept()
		if err != nil { // the listener is closed, or the agent is short of descriptors
			wait.Sleep(ctx, exitPoll)
			continue
		}
		p.goroutines.Go(func() { p.serveConn(ctx, conn) })
	}
}

func (p *process) serveConn(ctx context.Context, conn net.Conn) {
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	c, err := readFrame[call](conn)
	switch {
	case err != nil:
	case c.Kind == callAttach:
		p.attachOnce.Do(func() { p.serveControl(ctx, conn) })
	default:
		answerCall(ctx, conn, c, p.host.cfg.Node)
	}
}

// serveControl sends the process its settings, and copies its log to the node's log until it exits.
func (p *process) serveControl(ctx context.Context, conn net.Conn) {
	defer close(p.ended)
	log := p.host.cfg.Log
	err := writeFrame(conn, answer{Settings: p.host.cfg.Settings, Debug: log.Enabled(ctx, slog.LevelDebug)})
	for opened := false; err == nil; {
		var n bulletin
		n, err = readFrame[bulletin](conn)
		switch {
		case err != nil:
		case n.Log != nil:
			n.Log.writeTo(ctx, log)
		case !opened:
			opened = true
			p.opened <- store.Unusable(errorFromText(n.OpenError))
		}
	}
}
