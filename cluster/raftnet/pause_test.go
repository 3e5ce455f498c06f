package raftnet

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/internal/test/need"
)

// The nodes of TestRaft695PauseLeader are processes of this test binary.
const nodeEnv = "RAFTNET_TEST_NODE" // "index addr0 addr1 addr2"

func TestMain(m *testing.M) {
	if spec := os.Getenv(nodeEnv); spec != "" {
		if err := runNode(strings.Fields(spec)); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// listFSM remembers what was applied where.
type listFSM struct {
	nullFSM
	mu   sync.Mutex
	list []string
}

func (f *listFSM) Apply(l *raft.Log) any {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.list = append(f.list, fmt.Sprintf("%d %d/%s", l.Index, l.Term, l.Data))
	if len(f.list)%100 == 0 {
		fmt.Println("says", progress)
	}
	return nil
}

// runNode is one node: it proposes as fast as it can while it leads, says when
// leadership comes and goes and at each hundredth entry, and lists what it
// applied when stdin ends.
func runNode(spec []string) error {
	id, addrs := spec[0], spec[1:]
	l, err := net.FileListener(os.NewFile(3, "listener"))
	if err != nil {
		return err
	}
	dial := func(ctx context.Context, _, addr string) (net.Conn, error) {
		var d net.Dialer
		return d.DialContext(ctx, "tcp", addr)
	}
	conf := raft.DefaultConfig()
	conf.LocalID, conf.Logger = raft.ServerID(id), hclog.NewNullLogger()
	conf.HeartbeatTimeout, conf.ElectionTimeout, conf.LeaderLeaseTimeout = 200*time.Millisecond, 200*time.Millisecond, 150*time.Millisecond
	conf.CommitTimeout = 10 * time.Millisecond
	var servers []raft.Server
	for i, a := range addrs {
		servers = append(servers, raft.Server{ID: raft.ServerID(fmt.Sprint(i)), Address: raft.ServerAddress(a)})
	}
	trans := New(Config{Layer: NewLayer(LayerConfig{Listener: l, Dial: dial}), Timeout: time.Second})
	store, snaps, fsm := raft.NewInmemStore(), raft.NewInmemSnapshotStore(), &listFSM{}
	if err := raft.BootstrapCluster(conf, store, store, snaps, trans, raft.Configuration{Servers: servers}); err != nil {
		return err
	}
	r, err := raft.NewRaft(conf, fsm, store, store, snaps, trans)
	if err != nil {
		return err
	}
	go func() {
		for lead := range r.LeaderCh() {
			fmt.Println("says", map[bool]string{true: won, false: lost}[lead])
		}
	}()
	for g := range 4 {
		go propose(r, fmt.Sprintf("%s.%d", id, g))
	}
	io.Copy(io.Discard, os.Stdin)
	fsm.mu.Lock() // for ever: the list is final
	fmt.Println(strings.Join(fsm.list, "\n"))
	return nil
}

func propose(r *raft.Raft, name string) {
	pace := time.NewTicker(300 * time.Microsecond)
	for n := 0; ; n++ {
		<-pace.C
		if r.State() == raft.Leader {
			r.Apply(fmt.Appendf(nil, "%s.%d", name, n), 0)
		}
	}
}

// pauseNode is the test's hold on one process.
type pauseNode struct {
	cmd     *exec.Cmd
	stdin   io.Closer
	applied chan map[string]string // by index, once at the end
}

// event is what a node says.
type event struct {
	node int
	what string
}

const won, lost, progress = "won", "lost", "progress"

func startNodes(t *testing.T, events chan<- event) (nodes [3]*pauseNode) {
	var addrs []string
	var files []*os.File
	for range nodes {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		f, err := l.(*net.TCPListener).File()
		if err != nil {
			t.Fatal(err)
		}
		addrs, files = append(addrs, l.Addr().String()), append(files, f)
		l.Close() // f keeps the port
	}
	for i := range nodes {
		cmd := exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), fmt.Sprintf("%s=%d %s", nodeEnv, i, strings.Join(addrs, " ")))
		cmd.ExtraFiles, cmd.Stderr = files[i:i+1], os.Stderr
		stdin, err1 := cmd.StdinPipe()
		stdout, err2 := cmd.StdoutPipe()
		if err := firstOf(err1, err2, cmd.Start()); err != nil {
			t.Fatal(err)
		}
		files[i].Close()
		nodes[i] = &pauseNode{cmd: cmd, stdin: stdin, applied: make(chan map[string]string, 1)}
		t.Cleanup(func() { cmd.Process.Kill(); cmd.Wait() })
		go nodes[i].read(stdout, i, events)
	}
	return nodes
}

func firstOf(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

func (n *pauseNode) read(out io.Reader, i int, events chan<- event) {
	applied := map[string]string{}
	for s := bufio.NewScanner(out); s.Scan(); {
		switch key, value, _ := strings.Cut(s.Text(), " "); key {
		case "says":
			events <- event{i, value}
		default:
			applied[key] = value
		}
	}
	n.applied <- applied
}

// TestRaft695PauseLeader pauses the leader of three processes under load until
// another has taken over, again and again, and compares what was applied at
// each index. Upstream diverges about 3 times in 100 pauses; the two tests
// above show why with certainty. This one sees that nothing of the real
// kernel, sockets and scheduler brings it back.
func TestRaft695PauseLeader(t *testing.T) {
	need.NotShort(t) // pauses real processes for several seconds
	const pauses = 12
	events := make(chan event, 10000)
	nodes := startNodes(t, events)
	next := func(want func(event) bool) int {
		deadline := time.After(20 * time.Second)
		for {
			select {
			case e := <-events:
				if want(e) {
					return e.node
				}
			case <-deadline:
				t.Fatal("nothing of what was expected within 20 s")
			}
		}
	}
	leader := next(func(e event) bool { return e.what == won })
	for range pauses {
		old := leader
		if err := nodes[old].cmd.Process.Signal(syscall.SIGSTOP); err != nil {
			t.Fatal(err)
		}
		leader = next(func(e event) bool { return e.what == won && e.node != old })
		if err := nodes[old].cmd.Process.Signal(syscall.SIGCONT); err != nil {
			t.Fatal(err)
		}
		next(func(e event) bool { return e.what == lost && e.node == old })
		next(func(e event) bool { return e.what == progress && e.node == leader })
	}
	compareApplied(t, nodes)
}

// compareApplied stops the nodes and fails for each index at which two of them
// applied different entries.
func compareApplied(t *testing.T, nodes [3]*pauseNode) {
	for _, n := range nodes {
		n.stdin.Close()
	}
	first, compared := map[string]string{}, 0
	for i, n := range nodes {
		for index, entry := range <-n.applied {
			other, seen := first[index]
			first[index] = entry
			if seen && other != entry {
				t.Errorf("index %s: %s, but node %d applied %s", index, other, i, entry)
			}
			if seen {
				compared++
			}
		}
	}
	if compared < 1000 {
		t.Errorf("only %d entries could be compared", compared)
	}
	t.Logf("%d indexes, %d comparisons", len(first), compared)
}
