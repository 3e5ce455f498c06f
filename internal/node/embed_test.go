package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/process/functions"
	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/oldspec"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/tree"
)

// lab is three nodes in this process. It knows exactly which functions run.
type lab struct {
	t     *testing.T
	token string
	nodes []*Node
	base  int // goroutines before
	block loopback.Block
	hosts int // addresses of the block that were given out

	mu      sync.Mutex
	inside  map[string][]string // by path: the nodes whose function has yet to return
	begun   map[string][]cluster.Life
	doubles []string
	fatal   []error
	cables  map[string]*cable
	onFatal func(error)
}

// program has the settings of a program that embeds a node.
type program struct {
	Dir string
	Options
	Join, Token string
	Functions   map[string]cluster.Func
	Fatal       func(error)
	wrap        func(net.Conn) (net.Conn, error)
}

// startProgram prepares the data dir and starts the node.
func startProgram(ctx context.Context, p program) (n *Node, err error) {
	if p.Join == "" {
		_, err = Init(p.Dir, p.Options)
	} else {
		_, err = Join(p.Dir, p.Join, p.Token, p.Options)
	}
	e := Embedding{Functions: new(functions.Registry), wrap: p.wrap}
	for name, f := range p.Functions {
		err = errors.Join(err, e.Functions.Register(name, f))
	}
	if err != nil {
		return nil, err
	}
	return Start(ctx, p.Dir, Config{Version: "embedded", Fatal: p.Fatal}, e)
}

// cable has all connections of a node with others.
type cable struct {
	mu    sync.Mutex
	cut   bool
	conns []net.Conn
}

var errCut = errors.New("the cable is cut")

func (c *cable) wrap(conn net.Conn) (net.Conn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cut {
		conn.Close()
		return nil, errCut
	}
	c.conns = append(c.conns, conn)
	return conn, nil
}

// set cuts the cable, or mends it.
func (c *cable) set(cut bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cut = cut
	for _, conn := range c.conns {
		conn.Close()
	}
	c.conns = nil
}

// work returns a function that calls act, and records that it runs.
func (l *lab) work(act func(context.Context, cluster.Life) error) cluster.Func {
	return func(ctx context.Context, life cluster.Life) error {
		l.mu.Lock()
		if now := l.inside[life.Path]; len(now) > 0 {
			l.doubles = append(l.doubles, fmt.Sprintf("%s on %s while on %v", life.Path, life.Node, now))
		}
		l.inside[life.Path] = append(l.inside[life.Path], life.Node)
		l.begun[life.Path] = append(l.begun[life.Path], life)
		l.mu.Unlock()
		defer func() {
			l.mu.Lock()
			defer l.mu.Unlock()
			i := slices.Index(l.inside[life.Path], life.Node)
			l.inside[life.Path] = slices.Delete(l.inside[life.Path], i, i+1)
		}()
		return act(ctx, life)
	}
}

func untilDone(ctx context.Context, _ cluster.Life) error {
	<-ctx.Done()
	return ctx.Err()
}

// address returns a different address of this machine for each node. On a shared address, another
// connection could take a free port before the node listens on it.
func (l *lab) address() string {
	l.hosts++
	return l.block.IP(l.hosts)
}

// door returns the address of a node that runs; "" if there is none yet.
func (l *lab) door() string {
	for _, n := range l.nodes {
		if !n.closed() {
			return n.Self().Address
		}
	}
	return ""
}

func (l *lab) start(name string, funcs map[string]cluster.Func) *Node {
	l.t.Helper()
	e := program{
		Dir:  filepath.Join(l.t.TempDir(), name),
		Name: name, Profile: "fast", Bind: l.address(),
		Join: l.door(), Token: l.token, Functions: funcs,
		Fatal: func(err error) {
			l.mu.Lock()
			defer l.mu.Unlock()
			if l.onFatal != nil {
				l.onFatal(err)
				return
			}
			l.fatal = append(l.fatal, err)
		},
	}
	l.cables[name] = new(cable)
	e.wrap = l.cables[name].wrap
	n, err := startProgram(context.Background(), e)
	if err != nil {
		l.t.Fatal(err)
	}
	if l.token == "" {
		if l.token, err = Token(e.Dir); err != nil {
			l.t.Fatal(err)
		}
	}
	l.nodes = append(l.nodes, n)
	return n
}

func newLab(t *testing.T, funcs ...map[string]cluster.Func) *lab {
	l := emptyLab(t)
	for i, f := range funcs {
		l.start(fmt.Sprint("n", i+1), f)
	}
	l.untilWhole()
	return l
}

func emptyLab(t *testing.T) *lab {
	need.NotShort(t)
	l := &lab{t: t, block: loopback.Reserve(t), cables: make(map[string]*cable), base: runtime.NumGoroutine(), inside: make(map[string][]string), begun: make(map[string][]cluster.Life)}
	t.TempDir() // so that the folders of the nodes are removed after the nodes have ended
	t.Cleanup(l.end)
	return l
}

// end closes all nodes, and checks that nothing is left.
func (l *lab) end() {
	var wg sync.WaitGroup
	for _, n := range l.nodes {
		wg.Go(func() {
			if err := n.Close(); err != nil {
				l.t.Errorf("%s: %v", n.Self().Name, err)
			}
		})
	}
	wg.Wait()
	l.mu.Lock()
	for path, on := range l.inside {
		if len(on) > 0 {
			l.t.Errorf("%s still runs on %v", path, on)
		}
	}
	if len(l.doubles) > 0 || len(l.fatal) > 0 {
		l.t.Errorf("ran twice at once: %v; fatal: %v", l.doubles, l.fatal)
	}
	l.mu.Unlock()
	// What the Go library keeps for a moment (closing connections, timers) may end late.
	more := poll.Try(func() string {
		if n := runtime.NumGoroutine() - l.base; n > 0 {
			return fmt.Sprint(n, " goroutines more than before")
		}
		return ""
	})
	if more != "" {
		stacks := make([]byte, 1<<20)
		l.t.Fatalf("%s:\n%s", more, stacks[:runtime.Stack(stacks, true)])
	}
}

// until waits for something that the cluster will do.
func (l *lab) until(what string, ok func() bool) {
	l.t.Helper()
	poll.Wait(l.t, what, func() string {
		if ok() {
			return ""
		}
		return "the state is\n" + l.state()
	})
}

func (l *lab) leader() *Node {
	for _, n := range l.nodes {
		if !n.closed() && n.cluster.Leads() {
			return n
		}
	}
	return nil
}

// untilWhole waits until all nodes that were not closed are alive, and vote.
func (l *lab) untilWhole() {
	l.t.Helper()
	l.until("all nodes are alive and vote", func() bool {
		up := 0
		for _, n := range l.nodes {
			if !n.closed() {
				up++
			}
		}
		n := l.leader()
		if n == nil || len(l.alive()) != up {
			return false
		}
		for _, p := range n.raftServers() { // one that is closed must have lost its vote, too
			i := slices.IndexFunc(l.nodes, func(n *Node) bool { return n.Self().ID == p.ID })
			if !p.Voter || l.nodes[i].closed() {
				return false
			}
			up--
		}
		return up == 0
	})
}

func (n *Node) closed() bool {
	select {
	case <-n.Done():
		return true
	default:
		return false
	}
}

func (l *lab) alive() (names []string) {
	if n := l.leader(); n != nil {
		n.cluster.Machine().View(func(v fsm.View) {
			for _, node := range v.Nodes() {
				if node.State == fsm.NodeAlive {
					names = append(names, node.Name)
				}
			}
		})
	}
	return names
}

func (l *lab) state() string {
	n := l.leader()
	if n == nil {
		return "no leader"
	}
	var out strings.Builder
	n.cluster.Machine().View(func(v fsm.View) {
		for _, node := range v.Nodes() {
			fmt.Fprintf(&out, "%s %s %v\n", node.Name, node.State, node.Labels)
		}
		for _, name := range v.TreeNames() {
			for _, c := range v.Tree(name).Children() {
				fmt.Fprintf(&out, "%+v\n", c)
			}
		}
	})
	return out.String()
}

// submit gives the cluster a command, as soon as there is a leader.
func (l *lab) submit(cmd fsm.Command) {
	l.t.Helper()
	l.until("a command is taken", func() bool {
		n := l.leader()
		if n == nil {
			return false
		}
		ctx, cancel := context.WithTimeout(l.t.Context(), 5*time.Second)
		defer cancel()
		r, err := n.cluster.Submit(ctx, cmd)
		if err == nil && r.Err != nil {
			l.t.Fatal(r.Err)
		}
		return err == nil
	})
}

// runs waits until the path runs on exactly one node, and returns its name.
func (l *lab) runs(path string) (node string) {
	l.t.Helper()
	l.until(path+" runs", func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		if len(l.inside[path]) != 1 {
			return false
		}
		node = l.inside[path][0]
		return true
	})
	return node
}

// apply gives the cluster a tree.
func (l *lab) apply(text string) {
	l.t.Helper()
	tree, err := oldspec.Parse("t.yaml", []byte(text))
	if err != nil {
		l.t.Fatal(err)
	}
	l.submit(fsm.Command{Type: fsm.TypeApplyTree, Tree: &tree, By: "test"})
}

func (l *lab) verb(verb, path string) {
	l.t.Helper()
	l.submit(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: verb, Path: path}, By: "test"})
}

// child is its status, as the leader has it.
func (l *lab) child(path string) (s tree.Status) {
	if n := l.leader(); n != nil {
		n.cluster.Machine().View(func(v fsm.View) {
			if t := v.Tree(tree.TreeName(path)); t != nil {
				s, _ = t.Child(path)
			}
		})
	}
	return s
}

// node finds one that runs.
func (l *lab) node(name string) *Node {
	i := slices.IndexFunc(l.nodes, func(n *Node) bool { return n.Self().Name == name })
	return l.nodes[i]
}

// lives is how often the function of a path has begun.
func (l *lab) lives(path string) []cluster.Life {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.begun[path])
}
