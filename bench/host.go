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
	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/node"
	trees "github.com/selfware/selfware/tree"
)

// A host is a process with embedded nodes, whose children are functions. So one machine has room for
// more nodes and children than for processes; leader, log and agents are those of any cluster.

const (
	roleHost = "host"
	// idleFunc is the function of all children. It reports its start, and waits.
	idleFunc = "idle"
)

// hostConfig describes a host.
type hostConfig struct {
	Dir    string // has the data dirs
	Socket string // where children report their starts
	Nodes  []node.Options
	// Join is empty for the first node. Workers: Token is one for worker nodes.
	Join, Token string
	Workers     bool
}

// What a host is asked on stdin. Its first node does it.
const (
	askTerm     = "term"
	askChecksum = "checksum"
	askSnapshot = "snapshot"
	askToken    = "token"
)

// runHost runs until its stdin or one of its nodes ends.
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
		n, err := cfg.start(opt, idle(report))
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
	go func() { ended <- serveHost(nodes[0].Cluster()) }()
	return <-ended
}

func (cfg hostConfig) start(opt node.Options, f cluster.Func) (n *node.Node, err error) {
	e := node.Embed{
		Dir: filepath.Join(cfg.Dir, opt.Name), Options: opt, Join: cfg.Join, Token: cfg.Token,
		Functions: map[string]cluster.Func{idleFunc: f}, Logger: slog.New(slog.NewTextHandler(os.Stderr, nil)),
	}
	if cfg.Workers {
		if e.Token, err = enroll(e); err != nil {
			return nil, err
		}
	}
	return node.Start(context.Background(), e)
}

// enroll prepares the data dir of a worker node, and returns the token in it.
func enroll(e node.Embed) (string, error) {
	token, err := access.ParseWorkerToken(e.Token)
	if err != nil {
		return "", err
	}
	_, err = node.JoinAsWorker(e.Dir, e.Join, token.Cluster, e.Options, func(addr, name string, public []byte) (api.Enrolled, error) {
		return client.Enroll(context.Background(), addr, token, name, public)
	})
	if err != nil {
		return "", err
	}
	return node.Token(e.Dir)
}

func idle(report net.Conn) cluster.Func {
	pid := int64(os.Getpid())
	return func(ctx context.Context, life cluster.Life) error {
		at := now().Nanoseconds()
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

// hostAnswer is the answer of a host.
type hostAnswer struct {
	Term       uint64
	Token, Err string
}

func serveHost(n *cluster.Node) error {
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
			a.Token, err = workerToken(n)
		}
		if a.Term = n.Term(); err != nil {
			a.Err = err.Error()
		}
		if err := json.NewEncoder(os.Stdout).Encode(a); err != nil {
			return err
		}
	}
	return in.Err()
}

// workerToken makes a token for worker nodes that have idleFunc. Those of the API are for nodes with processes.
func workerToken(n *cluster.Node) (string, error) {
	var token access.WorkerToken
	rand.Read(token.Secret[:])
	n.Machine().View(func(v fsm.View) { token.Cluster, token.CA = v.ClusterID(), sha256.Sum256(v.Keys().CA[0]) })
	kept := &fsm.WorkerToken{Hash: access.Hash(string(token.Secret[:])), Labels: map[string]string{trees.FuncLabel(idleFunc): trees.LabelYes}}
	_, err := n.Submit(context.Background(), fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{WorkerToken: kept}})
	return token.Encode(), err
}
