package volume

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/base/netconn"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

const pgdata = "shop/pgdata"

// testCluster has two nodes in a synctest bubble, and plays the leader for one volume.
type testCluster struct {
	*testing.T
	a, b *testNode

	home              *testNode
	volume            plan.Volume
	opened, last      uint64
	removed, released []plan.Volume
	transfer          *plan.Transfer
	target            *testNode // of the transfer
	seq               uint64
	recordsMarks      bool
	backups           []plan.Volume // recorded on b
	budget, received  atomic.Int64  // connections stall once they have received budget bytes
}

// testNode is a Manager with a server, on a disk that can lose power.
type testNode struct {
	// device is the snapshot of a mirror, or nil for a plain volume.
	device *fakeDevice

	c        *testCluster
	place    Place
	plans    []sentPlan
	isWorker bool
	stop     func()
	// backgroundCalls counts the calls of Config.InBackground.
	backgroundCalls atomic.Int64

	mu               sync.Mutex
	m                *Manager
	listener         *netconn.PipeListener
	inUse            bool
	free, freeInodes int64
	lacks            error
	onSync           func() error
	onFreeze         func(limit time.Duration) (thaw func() bool, err error)
	saved            map[string][]byte // the synced content of incoming files
}

type sentPlan struct {
	version plan.Version
	volumes plan.Volumes
}

const unlimited = 1 << 60

func runCluster(t *testing.T, test func(c *testCluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &testCluster{T: t}
		c.budget.Store(unlimited)
		c.a, c.b = c.newNode("a"), c.newNode("b")
		c.a.start()
		c.b.start()
		defer func() { c.a.stop(); c.b.stop() }()
		test(c)
	})
}

func (c *testCluster) newNode(id string) *testNode {
	store := filepath.Join(c.TempDir(), "store")
	c.Cleanup(func() { _ = removeTree(context.Background(), store) })
	return &testNode{c: c, place: Place{Store: store, Cluster: "c1", Node: id}, free: unlimited, freeInodes: unlimited, saved: map[string][]byte{}}
}

func (c *testCluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

// pass lets virtual time pass, and waits until the nodes are idle.
func (c *testCluster) pass(d time.Duration) {
	wait.Sleep(c.Context(), d)
	synctest.Wait()
}

func (c *testCluster) other(n *testNode) *testNode {
	if n == c.a {
		return c.b
	}
	return c.a
}

func (n *testNode) set(change func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	change()
}

func (n *testNode) start() {
	m := New(Config{
		Place: n.place, AllowTmpfs: true, Changed: func() {},
		InBackground: func(work func()) { n.backgroundCalls.Add(1); work() },
		Dial: func(ctx context.Context, peer plan.Peer) (net.Conn, error) {
			if peer.ID == n.place.Node {
				return n.dial(ctx, n.place.Node)
			}
			return n.c.other(n).dial(ctx, n.place.Node)
		},
		Freeze: n.freeze,
		InUse: func(context.Context) (paths []string, _ error) {
			n.set(func() {
				if n.inUse {
					paths = []string{n.data()}
				}
			})
			return paths, nil
		},
		CanStart:   func(context.Context, *tree.Program) (err error) { n.set(func() { err = n.lacks }); return err },
		FreeInodes: func() (free int64, _ error) { n.set(func() { free = n.freeInodes }); return free, nil },
		Free:       func() (free int64, _ error) { n.set(func() { free = n.free }); return free, nil },
	})
	m.syncData, m.settleTime = n.syncData, testSettleTime
	m.prepareSnapshot = n.prepareSnapshot
	ctx, cancel := context.WithCancel(context.Background())
	listener := netconn.NewPipeListener()
	server := &http.Server{
		BaseContext: func(net.Listener) context.Context { return ctx },
		Handler: m.Handler(func(r *http.Request) Caller {
			caller := r.Context().Value(http.LocalAddrContextKey).(net.Addr).String()
			return Caller{Node: caller, Worker: caller == "worker"}
		}),
	}
	n.set(func() { n.m, n.listener = m, listener })
	var running sync.WaitGroup
	running.Go(func() { m.Run(ctx) })
	running.Go(func() { _ = server.Serve(listener) })
	n.stop = func() {
		cancel()
		server.Close()
		running.Wait()
		n.c.pass(time.Second) // a server waits before it closes a connection with unread data
	}
}

// syncData records what a power cut would keep.
func (n *testNode) syncData(writes *linux.WriteWatch, paths []string) error {
	var hook func() error
	dir := writes.Dir()
	n.set(func() {
		hook = n.onSync
		for name, content := range readFiles(dir) {
			if rel, _ := filepath.Rel(dir, name); paths == nil || slices.Contains(paths, rel) {
				n.saved[name] = content
			}
		}
	})
	if hook != nil {
		return hook()
	}
	return nil
}

// readFiles returns the contents of the regular files below dir, each under its first name.
func readFiles(dir string) map[string][]byte {
	files, seen := map[string][]byte{}, map[uint64]bool{}
	_ = filepath.WalkDir(dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return nil
		}
		if info, err := entry.Info(); err == nil && !seen[statOf(info).Ino] {
			seen[statOf(info).Ino] = true
			files[name], _ = os.ReadFile(name)
		}
		return nil
	})
	return files
}

// cutPower restarts a node, whose incoming files lose what was not synced. The node has no plan afterwards.
func (n *testNode) cutPower() {
	n.stop()
	for _, c := range listNumbered(n.place.incomingRoot()) {
		if s, _ := readStamp(c.dir); s.FromBackup != 0 {
			continue // its data was synced as a backup
		}
		for name, content := range readFiles(filepath.Join(c.dir, dataFolder)) {
			if !slices.Equal(content, n.saved[name]) {
				n.c.must(errors.Join(os.Chmod(name, 0o600), os.WriteFile(name, n.saved[name], 0)))
			}
		}
	}
	n.start()
}

func (n *testNode) restart() {
	n.stop()
	n.start()
}

func (n *testNode) data() string { return Path(n.place.Store, pgdata) }

func (n *testNode) follow(p sentPlan) {
	n.m.SetPlan(p.version, p.volumes)
	synctest.Wait()
}

func (n *testNode) dial(ctx context.Context, caller string) (net.Conn, error) {
	var l *netconn.PipeListener
	n.set(func() { l = n.listener })
	client, server := net.Pipe()
	if l.Deliver(ctx, namedConn{server, caller}) != nil {
		return nil, errors.New("connection refused")
	}
	return &meteredConn{Conn: client, c: n.c, closed: make(chan struct{})}, nil
}

func (n *testNode) client(caller string) *http.Client {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) { return n.dial(ctx, caller) }
	return &http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: dial}}
}

// namedConn has the name of the caller as its address.
type namedConn struct {
	net.Conn
	caller string
}

func (c namedConn) LocalAddr() net.Addr { return &net.UnixAddr{Name: c.caller} }

type meteredConn struct {
	net.Conn
	c      *testCluster
	closed chan struct{}
	once   sync.Once
}

func (m *meteredConn) Read(p []byte) (int, error) {
	if m.c.received.Load() >= m.c.budget.Load() {
		<-m.closed
	}
	n, err := m.Conn.Read(p)
	m.c.received.Add(int64(n))
	return n, err
}

func (m *meteredConn) Close() error {
	m.once.Do(func() { close(m.closed) })
	return m.Conn.Close()
}

// publish sends the current plan to nodes, or to both.
func (c *testCluster) publish(nodes ...*testNode) {
	if len(nodes) == 0 {
		nodes = []*testNode{c.a, c.b}
	}
	c.seq++
	for _, n := range nodes {
		p := plan.Volumes{LastGeneration: c.last, Removed: c.removed, Released: c.released, RecordsMarks: c.recordsMarks}
		if v := c.volume; c.home != nil {
			v.Here = n == c.home
			p.All = []plan.Volume{v}
		}
		if n == c.b {
			p.Backups = c.backups
		}
		if c.transfer != nil && c.target != nil {
			t := *c.transfer
			t.Peer = plan.Peer{ID: c.other(n).place.Node, Name: c.other(n).place.Node, Worker: c.other(n).isWorker}
			if n == c.target {
				p.Incoming = []plan.Transfer{t}
			} else if t.Kind == plan.Move || t.Kind == plan.Backup {
				p.Outgoing = []plan.Transfer{t}
			}
			if len(t.Sources) > 0 && n == c.b { // b has the backups
				t.Peer = plan.Peer{ID: c.target.place.Node, Name: c.target.place.Node}
				p.Outgoing = []plan.Transfer{t}
				copy(p.Incoming, p.Outgoing)
			}
		}
		n.plans = append(n.plans, sentPlan{plan.Version{Term: 1, Seq: c.seq}, p})
		n.follow(n.plans[len(n.plans)-1])
	}
}

// begin begins a transfer. A move first has no target.
func (c *testCluster) begin(kind plan.TransferKind, target *testNode) {
	c.last++
	if c.home == nil {
		c.volume = plan.Volume{Name: pgdata, ID: c.last}
	}
	c.transfer = &plan.Transfer{Generation: c.last, Kind: kind, Volumes: []plan.Volume{c.volume}, Final: kind == plan.Create || kind == plan.Import}
	if kind == plan.Move {
		c.transfer.Program, c.target = &tree.Program{}, nil
		c.publish()
	}
	c.target = target
	c.publish()
}

func (c *testCluster) freeze() {
	c.transfer.Final = true
	c.publish()
}

// commit changes the state, but sends no plan.
func (c *testCluster) commit() {
	c.home, c.volume.Generation, c.opened, c.transfer = c.target, c.transfer.Generation, c.transfer.Generation, nil
	c.volume.Mark, c.volume.AcceptsOlder = 0, false
}

func (c *testCluster) abort() {
	if c.transfer.Kind == plan.Move && c.transfer.Final {
		c.last++
		c.opened = c.last
	}
	c.transfer = nil
	c.publish()
}

func (c *testCluster) report() plan.TransferReport {
	for _, r := range c.target.m.Report().Transfers {
		if r.Generation == c.transfer.Generation {
			return r
		}
	}
	return plan.TransferReport{}
}

// await returns the report as soon as it shows a failure or what the transfer's phase waits for.
func (c *testCluster) await() plan.TransferReport {
	c.Helper()
	for range 400 {
		if r := c.report(); r.Failed != "" || r.Ready || r.Copied && !c.transfer.Final {
			return r
		}
		c.pass(250 * time.Millisecond)
	}
	c.Fatalf("the transfer is stuck: %+v", c.report())
	return plan.TransferReport{}
}

func (c *testCluster) awaitSuccess() plan.TransferReport {
	c.Helper()
	r := c.await()
	if r.Failed != "" {
		c.Fatalf("the transfer failed: %s", r.Failed)
	}
	return r
}

func (c *testCluster) complete() {
	c.Helper()
	c.awaitSuccess()
	c.commit()
	c.publish()
	c.must(c.check(c.home))
}

func (c *testCluster) create(n *testNode) {
	c.Helper()
	c.begin(plan.Create, n)
	c.complete()
}

// precopy begins a move to the other node, and waits for the early passes.
func (c *testCluster) precopy() plan.TransferReport {
	c.Helper()
	c.begin(plan.Move, c.other(c.home))
	return c.awaitSuccess()
}

// finishMove makes the last pass, cuts the target's power, commits, and compares the copy with the source.
func (c *testCluster) finishMove() {
	c.Helper()
	want := describeTree(c.T, c.home.data())
	c.freeze()
	c.awaitSuccess()
	c.target.cutPower()
	c.publish()
	c.complete()
	c.expectTree("P23: after the move", c.home.data(), want)
}

func (c *testCluster) check(n *testNode) error {
	return n.place.Check(pgdata, c.volume.Generation, c.opened, c.volume.Mark)
}

func (c *testCluster) expectFinding(err error, want Finding) {
	c.Helper()
	if got := FindingOf(err); got != want {
		c.Fatalf("the finding is %q (%v), want %q", got, err, want)
	}
}
