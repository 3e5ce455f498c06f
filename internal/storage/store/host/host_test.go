package host

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/base/netconn"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// As in the real binary, the main goroutine keeps the main thread.
func init() { runtime.LockOSThread() }

func TestMain(m *testing.M) {
	MaybeRunStore()
	os.Exit(m.Run())
}

// subprocesses implements Services with child processes of the test.
type subprocesses struct {
	ignoresKill bool

	mu      sync.Mutex
	running map[string]*os.Process
}

func (s *subprocesses) StartService(key, _ string, args ...string) error {
	cmd := exec.Command("/proc/self/exe", args...)
	cmd.Stderr = os.Stderr
	if err := cmd.Start(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running == nil {
		s.running = make(map[string]*os.Process)
	}
	s.running[key] = cmd.Process
	go func() {
		_ = cmd.Wait() // most of them are killed
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.running, key)
	}()
	return nil
}

func (s *subprocesses) Services() map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := make(map[string]string)
	for key := range s.running {
		all[key] = ""
	}
	return all
}

func (s *subprocesses) Kill(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := s.running[key]; p != nil && !s.ignoresKill {
		_ = p.Kill() // it may have exited
	}
}

func (s *subprocesses) pids() (pids []int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.running {
		pids = append(pids, p.Pid)
	}
	return pids
}

// fakeNode reaches one peer, which sends back what it receives.
type fakeNode struct{}

func (fakeNode) DialStore(_ context.Context, peer plan.Peer) (net.Conn, error) {
	if peer.ID != "echo" {
		return nil, errors.New("no route to " + peer.ID)
	}
	near, far := net.Pipe()
	go func() { _, _ = io.Copy(far, far) }()
	return near, nil
}

func (fakeNode) VolumesOfCommands(context.Context) ([]string, error) { return nil, nil }

func (fakeNode) FoldersInUse(context.Context) ([]string, error) { return []string{"/a", "/b"}, nil }

func (fakeNode) Freeze(context.Context, []string, time.Duration) (func() bool, error) {
	return func() bool { return true }, nil
}

func (fakeNode) FindImageLacks(context.Context) (plan.ImageLacks, error) {
	return plan.ImageLacks{}, nil
}

func (fakeNode) CanStart(_ context.Context, p *tree.Program) error {
	return errors.New("there is no " + p.Argv[0])
}

// authenticated is a connection as the cluster port delivers it.
type authenticated struct {
	net.Conn
	id      string
	byToken bool
}

func (c authenticated) Peer() string  { return c.id }
func (c authenticated) ByToken() bool { return c.byToken }

// rig is a running Host.
type rig struct {
	*Host
	t     *testing.T
	peers *netconn.PipeListener
	stop  func()
}

func newRig(t *testing.T, dir string, services Services) *rig {
	return newRigWithDataDir(t, dir, t.TempDir(), services)
}

func newRigWithDataDir(t *testing.T, dir, dataDir string, services Services) *rig {
	return newRigOfNode(t, "n1", dir, dataDir, services)
}

func newRigOfNode(t *testing.T, nodeID, dir, dataDir string, services Services) *rig {
	// The path is too long for a unix socket.
	sockets := filepath.Join(t.TempDir(), strings.Repeat("long", 30))
	h := New(Config{
		Dir: dir, ClusterID: "c-1", NodeID: nodeID, AllowTmpfs: true,
		DataDir:   dataDir,
		SocketDir: sockets, Node: fakeNode{}, HasKeys: func() bool { return true },
	})
	g := &rig{Host: h, t: t, peers: netconn.NewPipeListener()}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { h.Run(ctx, g.peers, services) })
	g.stop = func() { cancel(); running.Wait() }
	t.Cleanup(g.stop)
	return g
}

func (g *rig) clientOf(id string, byToken bool) *store.Client {
	client := store.NewClient(func(ctx context.Context) (net.Conn, error) {
		near, far := net.Pipe()
		return near, g.peers.Deliver(ctx, authenticated{far, id, byToken})
	})
	g.t.Cleanup(client.Close)
	return client
}

var (
	someFolder = plan.Folder{Tree: "shop", Digest: "sha256:" + strings.Repeat("a", 64)}
	shipped    = &tree.Program{Files: []tree.Files{{Digest: someFolder.Digest}}}
	// planToFetch names a folder that the store cannot get.
	planToFetch = plan.Plan{Version: plan.Version{Seq: 1}, Folders: []plan.Wanted{{Folder: someFolder, Sources: []plan.Peer{{ID: "n2", Name: "n2"}}}}}
)

func (g *rig) sendPlan(p plan.Plan) (report plan.Report) {
	g.t.Helper()
	poll.NoError(g.t, "the store takes the plan", func() (err error) {
		report, err = g.Client().SendPlan(g.t.Context(), p)
		return err
	})
	return report
}

func (g *rig) waitForObstacle(f *claim.Folders, waited time.Duration, outcome claim.Outcome, reason string) {
	g.t.Helper()
	poll.Wait(g.t, reason, func() string {
		if o := g.CheckFolders(f, waited); o == nil || o.Outcome != outcome || !strings.Contains(o.Reason, reason) {
			return fmt.Sprintf("the obstacle is %+v", o)
		}
		return ""
	})
}

func TestUnusedStoreCostsNothing(t *testing.T) {
	services := new(subprocesses)
	g := newRig(t, filepath.Join(t.TempDir(), "store"), services)
	report, err := g.clientOf("n2", false).SendPlan(t.Context(), plan.Plan{Version: plan.Version{Seq: 1}})
	if err != nil || !report.Empty || report.Arch != runtime.GOARCH {
		t.Errorf("got %+v, %v", report, err)
	}
	worker := keys.WorkerID([]byte("key"))
	for name, client := range map[string]*store.Client{"a worker node": g.clientOf(worker, false), "the join token": g.clientOf("n3", true)} {
		if _, err := client.SendPlan(t.Context(), planToFetch); !errors.Is(err, store.ErrForbidden) {
			t.Errorf("a plan from %s: %v", name, err)
		}
	}
	for _, dir := range []string{g.cfg.Dir, g.cfg.SocketDir} {
		if _, err := os.Stat(dir); err == nil || len(services.pids()) > 0 {
			t.Errorf("%s exists, or processes run: %v", dir, services.pids())
		}
	}
}

// The notices of a store are in its report.
func TestWorkerNodeReadsTheReportOfItsOwnStore(t *testing.T) {
	g := newRigOfNode(t, keys.WorkerID([]byte("key")), filepath.Join(t.TempDir(), "store"), t.TempDir(), nil)
	sent := g.sendPlan(planToFetch)
	if report, err := g.client.WaitReport(t.Context(), plan.Report{}); err != nil || report.Run != sent.Run {
		t.Errorf("got %+v, %v", report, err)
	}
	if _, err := g.clientOf(keys.WorkerID([]byte("other")), false).WaitReport(t.Context(), plan.Report{}); !errors.Is(err, store.ErrForbidden) {
		t.Errorf("another worker node: %v", err)
	}
}

// priority is the nice value and the I/O priority of a thread.
type priority struct{ nice, io int }

func priorityOf(thread int) priority {
	inverse, _ := unix.Getpriority(unix.PRIO_PROCESS, thread)
	class, _, _ := unix.Syscall(unix.SYS_IOPRIO_GET, ioprioOfThread, uintptr(thread), 0)
	return priority{nice: 20 - inverse, io: int(class)}
}

func TestOnlyBackgroundWorkHasALowPriority(t *testing.T) {
	normal := priorityOf(0)
	newBackgroundRunner(slog.Default())(func() {
		if got, want := priorityOf(0), (priority{max(normal.nice, niceness), ioPriority}); got != want {
			t.Errorf("background work has the priority %+v, want %+v", got, want)
		}
		var others sync.WaitGroup
		for range 8 {
			others.Go(func() {
				runtime.LockOSThread() // uses up the idle threads, so that new ones are created
				if got := priorityOf(0); got != normal {
					t.Errorf("other work has the priority %+v, want %+v", got, normal)
				}
			})
		}
		others.Wait()
	})
}

func TestProcessRunsOnDemand(t *testing.T) {
	services := &subprocesses{ignoresKill: true}
	g := newRig(t, filepath.Join(t.TempDir(), "store"), services)
	first := g.sendPlan(planToFetch)
	pid := services.pids()[0]
	if got, want := priorityOf(pid), priorityOf(0); got != want {
		t.Errorf("the process has the priority %+v, want %+v", got, want)
	}
	// The reason has travelled from the node through the process and its report.
	g.waitForObstacle(g.FoldersOf("shop", "", shipped), time.Hour, claim.Wait, "no route to n2")
	if _, err := g.clientOf(keys.WorkerID([]byte("key")), false).SendPlan(t.Context(), planToFetch); !errors.Is(err, store.ErrForbidden) {
		t.Errorf("a plan from a worker node: %v", err)
	}

	if err := unix.Kill(pid, unix.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if second := g.sendPlan(planToFetch); second.Run == first.Run {
		t.Error("the killed store has answered")
	}
	g.stop()
	poll.Until(t, "the process exits by itself when its agent is gone", func() bool { return len(services.pids()) == 0 })
}

func TestVolumeInAnEmbeddedStore(t *testing.T) {
	g := newRig(t, filepath.Join(t.TempDir(), "store"), nil)
	program := &tree.Program{Volumes: []tree.Volume{{Name: "db", Generation: 5, Opened: 5}}}
	folders := g.FoldersOf("shop", "2", program)
	g.waitForObstacle(folders, time.Hour, claim.Wait, "volume shop/db/2 is missing")
	g.waitForObstacle(g.FoldersOf("shop", "2", &tree.Program{Volumes: []tree.Volume{{Name: "db"}}}), 0, claim.Fail, "no current generation")

	v := plan.Volume{Name: "shop/db/2", ID: 5}
	create := plan.Volumes{LastGeneration: 5, Incoming: []plan.Transfer{{Generation: 5, Kind: plan.Create, Volumes: []plan.Volume{v}}}}
	poll.Until(t, "the volume is ready", func() bool {
		report := g.sendPlan(plan.Plan{Version: plan.Version{Seq: 1}, Volumes: create})
		return len(report.Transfers) == 1 && report.Transfers[0].Ready
	})
	v.Generation, v.Here = 5, true
	g.sendPlan(plan.Plan{Version: plan.Version{Seq: 2}, Volumes: plan.Volumes{LastGeneration: 5, All: []plan.Volume{v}}})
	poll.Until(t, "the volume is in place", func() bool { return g.CheckFolders(folders, 0) == nil })
	g.stop()
	if o := g.CheckFolders(folders, 0); o != nil || !HasVolumes(g.cfg.Dir) {
		t.Errorf("without a running store: %+v, has volumes: %v", o, HasVolumes(g.cfg.Dir))
	}
}

func TestUnusableFolder(t *testing.T) {
	newer := t.TempDir()
	if err := os.WriteFile(filepath.Join(newer, "format"), []byte("999\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for dir, want := range map[string]string{filepath.Join(newer, "format", "store"): "--store", newer: "format 999"} {
		g := newRig(t, dir, new(subprocesses))
		if _, err := g.Client().SendPlan(t.Context(), planToFetch); !errors.Is(err, store.ErrUnusable) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", dir, err, want)
		}
		folders := g.FoldersOf("shop", "", shipped)
		g.waitForObstacle(folders, 0, claim.Wait, want)
		g.waitForObstacle(folders, unfitPatience, claim.Unfit, want)
	}
}

func TestFaultEndsWhenTheFolderIsFixed(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "store")
	if err := os.WriteFile(dir, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	g := newRig(t, dir, nil)
	if _, err := g.Client().SendPlan(t.Context(), planToFetch); err == nil || g.Fault() != err.Error() {
		t.Fatalf("the request got %v, and the fault is %q", err, g.Fault())
	}
	if err := os.Remove(dir); err != nil || g.Fault() != "" {
		t.Errorf("after the fix: %q, %v", g.Fault(), err)
	}
}

func TestWhatAStartLearnsAboutItsFiles(t *testing.T) {
	h := New(Config{Dir: t.TempDir()})
	folders := h.FoldersOf("shop", "", shipped)
	for _, tt := range []struct {
		fetch plan.Fetch
		age   time.Duration
		want  claim.Obstacle
	}{
		{plan.Fetch{Done: 40e6, Total: 100e6}, 0, claim.Obstacle{Reason: "fetching its files: 40 of 100 MB"}},
		{plan.Fetch{NoSpace: true, Failed: "full"}, 0, claim.Obstacle{Outcome: claim.Unfit, Reason: "no room for its files: full"}},
		{plan.Fetch{NoSpace: true, Failed: "full"}, time.Minute, claim.Obstacle{Reason: "its files are not on this node yet"}},
	} {
		tt.fetch.Folder = someFolder
		h.report.Store(&timedReport{plan.Report{Fetches: []plan.Fetch{tt.fetch}}, time.Now().Add(-tt.age)})
		if got := h.CheckFolders(folders, time.Minute); got == nil || *got != tt.want {
			t.Errorf("%+v: got %+v, want %+v", tt.fetch, got, tt.want)
		}
	}
	if err := os.MkdirAll(folders.Files, 0o755); err != nil {
		t.Fatal(err)
	}
	if got := h.CheckFolders(folders, 0); got != nil {
		t.Errorf("with the folder in place: %+v", got)
	}
	foreign := h.FoldersOf("shop", "", &tree.Program{Files: []tree.Files{{Arch: "sparc", Digest: someFolder.Digest}}})
	if got := h.CheckFolders(foreign, 0); got == nil || *got != (claim.Obstacle{Outcome: claim.Unfit, Reason: "it has files for sparc, but this node is " + runtime.GOARCH}) {
		t.Errorf("with files for another architecture: %+v", got)
	}
}

func TestStartWaitsForTheImageAndEachMount(t *testing.T) {
	h := New(Config{Dir: t.TempDir()})
	digest := func(digit string) string { return "sha256:" + strings.Repeat(digit, 64) }
	container := &tree.Container{
		Folders: []tree.Files{{Arch: "sparc", Digest: digest("0")}, {Arch: runtime.GOARCH, Digest: digest("a")}},
		Mounts:  []tree.Mount{{Files: tree.Files{Digest: digest("b")}}, {Host: "/srv"}, {Files: tree.Files{Digest: digest("c")}}},
	}
	folders := h.FoldersOf("shop", "", &tree.Program{Container: container})
	if folders.Digest != digest("a") || len(folders.Mounts) != 2 || folders.Mounts[0].Digest != digest("b") || folders.Mounts[1].Digest != digest("c") {
		t.Fatalf("got %+v", folders)
	}
	for _, path := range folders.ShippedPaths() {
		if got := h.CheckFolders(folders, time.Minute); got == nil || got.Outcome != claim.Wait {
			t.Errorf("without %s: %+v", path, got)
		}
		if err := os.MkdirAll(path, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if got := h.CheckFolders(folders, 0); got != nil {
		t.Errorf("with all folders in place: %+v", got)
	}
	for count, want := range []string{"never uploaded", "it has an image for sparc"} {
		container := tree.Container{Folders: container.Folders[:count], Mounts: container.Mounts}
		if got := h.FoldersOf("shop", "", &tree.Program{Container: &container}); !strings.Contains(got.Unfit, want) || got.Files != "" {
			t.Errorf("got %+v, want %q", got, want)
		}
	}
}

func TestCallsReachTheNode(t *testing.T) {
	p := &process{host: New(Config{SocketDir: filepath.Join(t.TempDir(), "run"), Node: fakeNode{}}), services: new(subprocesses), id: "x"}
	if err := p.listenForCalls(); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	p.cancel = cancel
	p.goroutines.Go(func() { p.acceptCalls(ctx) })
	node := remoteNode(filepath.Join(p.host.cfg.SocketDir, p.id+nodeSocket))

	if paths, err := node.FoldersInUse(ctx); err != nil || !slices.Equal(paths, []string{"/a", "/b"}) {
		t.Errorf("in use: %q, %v", paths, err)
	}
	if err := node.CanStart(ctx, &tree.Program{Argv: []string{"postgres"}}); err == nil || err.Error() != "there is no postgres" {
		t.Errorf("can start: %v", err)
	}
	conn, err := node.DialStore(ctx, plan.Peer{ID: "echo"})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	sent := bytes.Repeat([]byte("block"), 100_000)
	go func() { _, _ = conn.Write(sent) }()
	got := make([]byte, len(sent))
	if _, err := io.ReadFull(conn, got); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("the bytes did not come back: %v", err)
	}

	p.stop()
	if _, err := conn.Read(got); err == nil {
		t.Error("a connection has outlived the agent")
	}
	if paths, err := node.FoldersInUse(t.Context()); err == nil {
		t.Errorf("without an agent, the folders in use are %q", paths)
	}
}
