package bench

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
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
	"github.com/selfware/selfware/node"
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

func (cfg hostConfig) startNode(opt node.Options, f cluster.Func) (n *node.Node, err error) {
	e := node.Embed{
		Dir: filepath.Join(cfg.Dir, opt.Name), Options: opt, Join: cfg.Join, Token: cfg.Token,
		Functions: map[string]cluster.Func{idleFunc: f}, Logger: slog.New(slog.NewTextHandler(os.Stderr, nil)),
	}
	if cfg.Workers {
		if e.Token, err = enrollWorkerNode(e); err != nil {
			return nil, err
		}
	}
	return node.Start(context.Background(), e)
}

// enrollWorkerNode prepares the data dir of a worker node, and returns the token that is stored there.
func enrollWorkerNode(e node.Embed) (string, error) {
	token, err := access.ParseWorkerToken(e.Token)
	if err != nil {
		return "", err
	}
	_, err = node.JoinAsWorker(e.Dir, e.Join, token.Cluster, e.Options, func(addr, name string, public []byte) (apitype.Enrolled, error) {
		return client.Enroll(context.Background(), addr, token, name, public)
	})
	if err != nil {
		return "", err
	}
	return node.Token(e.Dir)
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
