package local

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/storage/mirror/tunnel"
	"github.com/selfware/selfware/internal/storage/volume"
)

const (
	// watchInterval is how often the states of the devices are read. It adds to the pause after the loss of a standby.
	watchInterval = 100 * time.Millisecond
	// retryInterval is the delay after a request to the leader has failed.
	retryInterval = 200 * time.Millisecond
)

// Config is what a Node needs.
type Config struct {
	Place   volume.Place
	DataDir string
	// IsEmbedded is set for a node that runs no processes.
	IsEmbedded bool
	// Endpoint is the node's address and UDP port for WireGuard.
	Endpoint string
	// PingSeconds is how long a peer may take to answer a ping.
	PingSeconds int
	// LeaseEnd returns the argument for drbd.ExtendLease.
	LeaseEnd func() time.Duration
	// Send sends a request to the leader.
	Send func(context.Context, steps.Request) (steps.Plan, error)
	// InUse is volume.Config.InUse.
	InUse func(context.Context) ([]string, error)
	// VolumesOfCommands returns the names of the volumes that commands of `exec --new` use.
	VolumesOfCommands func() []string
	Log               *slog.Logger
}

// Node keeps the mirrors of one node. Its methods may be called concurrently.
type Node struct {
	cfg     Config
	kernel  kernel
	folders volume.ImageHelper
	key     tunnel.Key // set before the first imageLoop starts
	// plan is the newest plan, or nil. A value is never modified.
	plan atomic.Pointer[steps.Plan]
	// wake makes superviseLoops look at the plan.
	wake chan struct{}
	// stopping ends when Stop is called. running is held while Run may change a device.
	stopping context.Context
	stop     context.CancelFunc
	running  sync.Mutex
	// hasMachine is set while this node holds the machine's lock.
	hasMachine atomic.Bool
	tunnelMu   sync.Mutex
	disk       diskWatch

	mu    sync.Mutex
	loops map[uint64]*imageLoop // by the id of the mirror
}

// New returns a Node. It touches no disk.
func New(cfg Config) *Node {
	n := &Node{
		cfg: cfg, kernel: realKernel, folders: volume.NewImageHelper(cfg.Place, cfg.InUse, cfg.Log),
		wake: make(chan struct{}, 1), loops: make(map[uint64]*imageLoop),
	}
	n.stopping, n.stop = context.WithCancel(context.Background())
	return n
}

// Run follows the leader's plans until ctx ends or Stop is called. It leaves the devices as they are.
func (n *Node) Run(ctx context.Context) {
	n.running.Lock()
	defer n.running.Unlock()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(n.stopping, cancel)()
	lock := n.waitUntilAble(ctx)
	if lock == nil {
		return
	}
	defer lock.Close()
	var all sync.WaitGroup
	defer all.Wait()
	all.Go(func() { n.shareLeaseWithGuard(ctx) })
	all.Go(func() { n.keepFirewallOpen(ctx) })
	all.Go(func() { n.disk.run(ctx, n.probeStore) })
	n.keepImages(ctx)
}

// keepImages runs the loops until ctx ends.
func (n *Node) keepImages(ctx context.Context) {
	var all sync.WaitGroup
	defer all.Wait()
	for _, image := range n.listImages() {
		n.startLoop(ctx, &all, newImageLoop(n, image, true))
	}
	all.Go(func() { n.followPlans(ctx) })
	n.superviseLoops(ctx, &all)
}

// Stop unmounts and removes all devices, because the node stops together with its children.
func (n *Node) Stop() {
	n.stop()
	n.running.Lock()
	defer n.running.Unlock()
	if !n.hasMachine.Swap(false) || n.disk.isHung() {
		return
	}
	var all sync.WaitGroup
	for _, w := range n.listLoops() {
		all.Go(w.shutDown)
	}
	all.Wait()
	if err := errors.Join(tunnel.Remove(), newFirewallOpening().Remove()); err != nil {
		n.cfg.Log.Warn("cannot remove the tunnel of mirrored volumes", "why", err)
	}
}

func (n *Node) listLoops() []*imageLoop {
	n.mu.Lock()
	defer n.mu.Unlock()
	var all []*imageLoop
	for _, id := range slices.Sorted(maps.Keys(n.loops)) {
		all = append(all, n.loops[id])
	}
	return all
}

// Reports describes the node's images.
func (n *Node) Reports() (all []steps.Report) {
	for _, w := range n.listLoops() {
		r := *w.report.Load()
		if fault := n.disk.fault.Load(); fault != nil { // the imageLoop may be waiting for the disk
			r.Fault, r.FaultSince = (*fault).Error(), n.disk.workedAt.Load()
		}
		all = append(all, r)
	}
	return all
}

// errRefused means that the record has changed since the node read it. The node has a newer plan now.
var errRefused = errors.New("the mirror has changed meanwhile")

// askLeader sends a request with a change, which may be nil, and stores the plan that it returns.
func (n *Node) askLeader(ctx context.Context, change *record.Change) error {
	req := steps.Request{Change: change, Reports: n.Reports(), Fault: n.disk.describeFault()}
	if known := n.plan.Load(); known != nil {
		req.Known = known.Digest
	}
	plan, err := n.cfg.Send(ctx, req)
	if err != nil {
		return err
	}
	n.mu.Lock()
	if known := n.plan.Load(); known == nil || !plan.IsOlderThan(known) {
		n.plan.Store(&plan)
	}
	n.mu.Unlock()
	if plan.Digest != req.Known {
		wait.Wake(n.wake)
	}
	if plan.IsRefused {
		return errRefused
	}
	return nil
}

// followPlans keeps the node registered, and its plan current.
func (n *Node) followPlans(ctx context.Context) {
	self := record.Host{Key: n.key.Public(), Endpoint: n.cfg.Endpoint}
	for pause := retryInterval; ctx.Err() == nil; {
		var change *record.Change
		if p := n.plan.Load(); p != nil && (p.Self.Key != self.Key || p.Self.Endpoint != self.Endpoint) {
			change = &record.Change{Op: record.Register, Host: &self}
		}
		if p := n.plan.Load(); p != nil && len(p.Tasks) > 0 && len(n.listLoops()) == 0 {
			wait.Sleep(ctx, retryInterval) // lets the first imageLoop start, because the leader holds a request without reports for a minute
		}
		if n.askLeader(ctx, change) == nil {
			pause = retryInterval
			continue
		}
		wait.Sleep(ctx, pause)
		if len(n.listLoops()) == 0 { // no volume waits for the answer
			pause = min(2*pause, 3*time.Second)
		}
	}
}

// superviseLoops starts an imageLoop for each new task, and wakes the loops whose plan or device has changed.
func (n *Node) superviseLoops(ctx context.Context, all *sync.WaitGroup) {
	var seenPlan string
	var seenDevices map[int]steps.Device
	for ctx.Err() == nil {
		plan := n.plan.Load()
		hasNewPlan := plan != nil && plan.Digest != seenPlan
		if hasNewPlan {
			seenPlan = plan.Digest
			n.startLoopsFor(ctx, all, plan)
		}
		devices, _ := n.kernel.readDevices() // each imageLoop reports that error
		loops := n.listLoops()
		for _, w := range loops {
			if hasNewPlan || devices[w.device.Minor] != seenDevices[w.device.Minor] {
				wait.Wake(w.wake)
			}
		}
		seenDevices = devices
		if len(loops) == 0 {
			wait.SleepUntilWoken(ctx, n.wake, 0)
		} else {
			wait.SleepUntilWoken(ctx, n.wake, watchInterval)
		}
	}
}

func (n *Node) startLoopsFor(ctx context.Context, all *sync.WaitGroup, plan *steps.Plan) {
	for _, t := range plan.Tasks {
		loops := n.listLoops()
		if slices.ContainsFunc(loops, func(w *imageLoop) bool { return w.id == t.ID }) {
			continue
		}
		devices, _ := n.kernel.readDevices()
		taken, minor := slices.Collect(maps.Keys(devices)), 0
		for _, w := range loops {
			taken = append(taken, w.device.Minor)
		}
		for slices.Contains(taken, minor) {
			minor++
		}
		n.startLoop(ctx, all, newImageLoop(n, imageState{
			Cluster: n.cfg.Place.Cluster, Node: n.cfg.Place.Node, ID: t.ID, Volume: t.Volume, VolumeID: t.VolumeID, Minor: minor,
		}, false))
	}
}

func (n *Node) startLoop(ctx context.Context, all *sync.WaitGroup, w *imageLoop) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.loops[w.id] = w
	all.Go(func() {
		for w.run(ctx) {
			n.mu.Lock()
			_, isWanted := findTask(n.plan.Load(), w.id) // it may have come back while the image was being deleted
			if !isWanted {
				delete(n.loops, w.id)
			}
			n.mu.Unlock()
			if !isWanted {
				return
			}
		}
	})
}

// findTask returns the task for a mirror. plan may be nil.
func findTask(plan *steps.Plan, id uint64) (steps.Task, bool) {
	if plan == nil {
		return steps.Task{}, false
	}
	if i := slices.IndexFunc(plan.Tasks, func(t steps.Task) bool { return t.ID == id }); i >= 0 {
		return plan.Tasks[i], true
	}
	return steps.Task{}, false
}

// applyTunnel gives the tunnel the peers of the newest plan.
func (n *Node) applyTunnel() error {
	n.tunnelMu.Lock()
	defer n.tunnelMu.Unlock()
	plan := n.plan.Load()
	if plan.Self.Key != n.key.Public() {
		return errors.New("the node is not registered for mirrors yet")
	}
	return n.kernel.applyTunnel(n.key, plan.Self, listPeers(plan))
}

func listPeers(plan *steps.Plan) (peers []record.Host) {
	for _, t := range plan.Tasks {
		if t.Peer.Key != "" && !slices.Contains(peers, t.Peer) {
			peers = append(peers, t.Peer)
		}
	}
	return peers
}

func (n *Node) keyPath() string { return filepath.Join(n.cfg.DataDir, "mirror.key") }

// hasKey reports whether the node has ever been able to keep mirrors.
func (n *Node) hasKey() bool {
	_, err := os.Stat(n.keyPath())
	return err == nil
}
