package bench

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/process/functions"
	trees "github.com/selfware/selfware/tree"
)

// A host is a process with embedded nodes, whose children are functions. This lets one machine run more
// nodes and children than it could with processes. The leader, the log and the agents are the same as in
// any other cluster.

const (
	roleHost = "host"
	// idleFunc is the name of the function that all children run (see newIdleFunc).
	idleFunc = "idle"
)

// hostConfig describes a host.
type hostConfig struct {
	Dir    string // parent folder of the data dirs
	Socket string // where children report their starts
	Nodes  []node.Options
	// Join is empty for the first node. If Workers is set, the nodes join as worker nodes, and Token
	// must be a worker token.
	Join, Token string
	Workers     bool
}

// Commands that a host reads from stdin. The host's first node carries them out.
const (
	askTerm     = "term"
	askChecksum = "checksum"
	askSnapshot = "snapshot"
	askToken    = "token"
)

// runHost runs the nodes of a host until stdin is closed or one of the nodes stops.
func runHost(cfg hostConfig) error {
	report, err := net.Dial("unixgram", cfg.Socket)
	if err != nil {
		return err
	}
	ended := make(chan error, len(cfg.Nodes)+1)
	var nodes []*node.Node
	var watchers sync.WaitGroup
	defer watchers.Wait()
	over := make(chan struct{})
	defer close(over)
	for _, opt := range cfg.Nodes {
		n, err := cfg.startNode(opt, newIdleFunc(report))
		if err != nil {
			return err
		}
		nodes = append(nodes, n)
		watchers.Go(func() {
			select {
			case <-n.Done():
				ended <- fmt.Errorf("node %s has ended: %v", opt.Name, n.Close())
			case <-over:
			}
		})
	}
	go func() { ended <- serveHostCommands(nodes[0].Cluster()) }()
	return <-ended
}

// startNode does not use the public package node, because the host's commands need the node's part of the cluster.
func (cfg hostConfig) startNode(opt node.Options, f cluster.Func) (*node.Node, error) {
	dir := filepath.Join(cfg.Dir, opt.Name)
	e := node.Embedding{Functions: new(functions.Registry)}
	if err := errors.Join(cfg.prepareDataDir(dir, opt), e.Functions.Register(idleFunc, f)); err != nil {
		return nil, err
	}
	return node.Start(context.Background(), dir, node.Config{Version: "embedded", Logger: slog.New(slog.NewTextHandler(os.Stderr, nil))}, e)
}

func (cfg hostConfig) prepareDataDir(dir string, opt node.Options) (err error) {
	switch {
	case cfg.Workers:
		err = cfg.enrollWorkerNode(dir, opt)
	case cfg.Join != "":
		_, err = node.Join(dir, cfg.Join, cfg.Token, opt)
	default:
		_, err = node.Init(dir, opt)
	}
	return err
}

func (cfg hostConfig) enrollWorkerNode(dir string, opt node.Options) error {
	token, err := access.ParseWorkerToken(cfg.Token)
	if err != nil {
		return err
	}
	_, err = node.JoinAsWorker(dir, cfg.Join, token.Cluster, opt, func(addr, name string, public []byte) (apitype.Enrolled, error) {
		return client.Enroll(context.Background(), addr, token, name, public)
	})
	return err
}

// newIdleFunc returns a function that reports its start and then waits until it is stopped.
func newIdleFunc(report net.Conn) cluster.Func {
	pid := int64(os.Getpid())
	return func(ctx context.Context, life cluster.Life) error {
		at := monotonicNow().Nanoseconds()
		var msg []byte
		for _, word := range [...]int64{at / 1e9, at % 1e9, pid} {
			msg = binary.NativeEndian.AppendUint64(msg, uint64(word))
		}
		if _, err := report.Write(append(msg, life.Path...)); err != nil {
			return err
		}
		<-ctx.Done()
		return nil
	}
}

// hostAnswer is a host's answer to a command.
type hostAnswer struct {
	Term       uint64
	Token, Err string
}

func serveHostCommands(n *cluster.Node) error {
	in := bufio.NewScanner(os.Stdin)
	for in.Scan() {
		var a hostAnswer
		var err error
		switch in.Text() {
		case askChecksum:
			_, err = n.Submit(context.Background(), fsm.Command{Type: fsm.TypeChecksum})
		case askSnapshot:
			err = n.Compact()
		case askToken:
			a.Token, err = createWorkerToken(n)
		}
		a.Term = n.Term()
		if err != nil {
			a.Err = err.Error()
		}
		if err := json.NewEncoder(os.Stdout).Encode(a); err != nil {
			return err
		}
	}
	return in.Err()
}

// createWorkerToken creates a token for worker nodes that provide idleFunc. The API cannot be used for
// this, because its tokens are for nodes that run processes.
func createWorkerToken(n *cluster.Node) (string, error) {
	var token access.WorkerToken
	rand.Read(token.Secret[:])
	n.Machine().View(func(v fsm.View) { token.Cluster, token.CA = v.ClusterID(), sha256.Sum256(v.Keys().CA[0]) })
	kept := &fsm.WorkerToken{Hash: access.Hash(string(token.Secret[:])), Labels: map[string]string{trees.FuncLabel(idleFunc): trees.LabelYes}}
	_, err := n.Submit(context.Background(), fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{WorkerToken: kept}})
	return token.Encode(), err
}
