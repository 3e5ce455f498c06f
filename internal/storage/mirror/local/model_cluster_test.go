package local

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/mirror/drbd"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/storage/mirror/tunnel"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/test/drbdmodel"
)

// This file runs two real Nodes with one volume, on the model of DRBD, under a small leader.

const (
	modelVolume  = "shop/data"
	modelImageID = 2
)

// kill says at which of its saves a node's agent is killed, counted from 1.
type kill struct {
	node        string
	save        int
	isAfterSave bool
}

type modelCluster struct {
	t    *testing.T
	kill kill
	a, b *modelNode

	sync.Mutex // also protects the nodes
	home       *modelNode
	mirror     record.Mirror
	generation uint64
	index      uint64
	isFenced   bool
	// leftover is what the plans say about the image once there is no mirror.
	leftover steps.Leftover
	// confirmed is what the program has last written to its file.
	confirmed string
}

type modelNode struct {
	hasConsole atomic.Bool // a command of `exec --new` uses the volume

	drbdmodel.Copy
	cluster  *modelCluster
	peer     *modelNode
	place    volume.Place
	key      tunnel.Key
	saves    int
	isCutOff bool
	agent    *Node
	// stop ends the agent for good, and waits for it.
	stop func()
}

func (c *modelCluster) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatalf("with %+v: %v", c.kill, err)
	}
}

// newModelCluster returns a cluster with a plain volume on the node a.
func newModelCluster(t *testing.T, k kill) *modelCluster {
	c := &modelCluster{t: t, kill: k, generation: 1, confirmed: "first"}
	c.a, c.b = c.newNode("a"), c.newNode("b")
	c.a.peer, c.b.peer, c.home = c.b, c.a, c.a
	c.check(os.MkdirAll(filepath.Dir(c.a.file()), 0o700))
	c.check(errors.Join(os.WriteFile(c.a.file(), []byte(c.confirmed), 0o600), volume.NewImageHelper(c.a.place, nil, nil).Stamp(c.a.folder(), 1, 1)))
	return c
}

func (c *modelCluster) newNode(name string) *modelNode {
	store, err := os.MkdirTemp("/dev/shm", "selfware-test-") // the many syncs would take long on a disk
	if err != nil {
		store = c.t.TempDir()
	}
	n := &modelNode{cluster: c, place: volume.Place{Store: store, Cluster: "c", Node: name}, stop: func() {}}
	c.t.Cleanup(func() { n.stop(); os.RemoveAll(store) })
	n.key, err = tunnel.LoadKey(filepath.Join(store, "key"))
	c.check(errors.Join(err, os.WriteFile(filepath.Join(store, "format"), nil, 0o600)))
	return n
}

func (n *modelNode) folder() string { return filepath.Dir(volume.Path(n.place.Store, modelVolume)) }
func (n *modelNode) file() string   { return filepath.Join(n.folder(), "data", "file") }
func (n *modelNode) image() modelDevice {
	return modelDevice{node: n, dir: n.agent.imageDir(modelImageID)}
}
func (n *modelNode) host() record.Host { return record.Host{Node: n.place.Node, Key: n.key.Public()} }

func (n *modelNode) readCopy() drbdmodel.Copy {
	n.cluster.Lock()
	defer n.cluster.Unlock()
	return n.Copy
}

// start runs an agent, and another after a kill.
func (n *modelNode) start() {
	ctx, cancel := context.WithCancel(context.Background())
	var agents sync.WaitGroup
	n.stop = func() { cancel(); agents.Wait() }
	agents.Go(func() {
		for ctx.Err() == nil {
			alive, killAgent := context.WithCancel(ctx)
			agent := New(Config{
				Place: n.place, Send: n.askLeader, Log: slog.New(slog.DiscardHandler), InUse: func(context.Context) ([]string, error) { return nil, nil },
				VolumesOfCommands: n.listVolumesOfCommands,
			})
			agent.key, agent.kernel = n.key, n.newKernel(killAgent)
			n.cluster.change(func() { n.agent = agent })
			agent.keepImages(alive)
			wait.Sleep(ctx, watchInterval) // until its operations have ended
		}
	})
}

func (n *modelNode) listVolumesOfCommands() []string {
	if n.hasConsole.Load() {
		return []string{modelVolume}
	}
	return nil
}

func (n *modelNode) newKernel(killAgent func()) kernel {
	return kernel{
		commandsFor:    func(d drbd.Device) deviceCommands { return modelDevice{node: n, dir: d.Dir} },
		loadModule:     func(context.Context) error { return nil },
		isGuardRunning: func() bool { return true },
		applyTunnel:    func(tunnel.Key, record.Host, []record.Host) error { return nil },
		readDevices: func() (map[int]steps.Device, error) {
			if d := n.readCopy().Device; d != (steps.Device{}) {
				return map[int]steps.Device{0: d}, nil
			}
			return nil, nil
		},
		writeState: func(dir string, s imageState) error {
			n.saves++
			if k := n.cluster.kill; k.node == n.place.Node && k.save == n.saves {
				if k.isAfterSave {
					_ = writeState(dir, s)
				}
				killAgent()
				runtime.Goexit()
			}
			return writeState(dir, s)
		},
	}
}

func (n *modelNode) askLeader(ctx context.Context, req steps.Request) (p steps.Plan, err error) {
	if req.Change == nil {
		wait.Sleep(ctx, time.Second/2)
	}
	c := n.cluster
	c.Lock()
	defer c.Unlock()
	if n.isCutOff || ctx.Err() != nil {
		return p, errors.New("no answer")
	}
	isRefused := req.Change != nil && !c.applyChange(n, *req.Change)
	t := steps.Task{Mirror: c.mirror, Volume: modelVolume, VolumeID: 1, Generation: c.generation, IsHome: n == c.home, IsFailoverDue: c.isFenced}
	if t.Standby != "" {
		t.Peer = n.peer.host()
	}
	if t.ID == 0 {
		p.Leftovers = []steps.Leftover{c.leftover}
	} else if t.IsHome || t.Standby != "" {
		p.Tasks = []steps.Task{t}
	}
	c.index++
	p.Digest = fmt.Sprint(p)
	p.Self, p.Index, p.IsRefused = n.host(), c.index, isRefused
	return p, nil
}

func (c *modelCluster) applyChange(from *modelNode, change record.Change) bool {
	change.Node = from.place.Node
	m, ok := c.mirror.Apply(c.home.place.Node, change)
	switch {
	case !ok || change.Why != "" || change.Op == record.Converted && !m.IsConverting():
		return false
	case change.Op == record.Offer:
		m, c.home, c.isFenced = m.AfterFailover(c.home.place.Node), from, false
	case change.Op == record.Converted && m.Phase == record.Filling:
		m.Phase, c.generation = record.Active, change.Number
		m, _ = m.WithStandby(from.peer.place.Node)
	case change.Op == record.Converted:
		m, c.generation = record.Mirror{}, change.Number
		c.leftover = steps.Leftover{ID: modelImageID, IsOutdated: true, IsSuperseded: true, IsReleased: true, Generation: c.generation}
	}
	c.mirror = m
	return true
}

func (c *modelCluster) change(do func()) {
	c.Lock()
	defer c.Unlock()
	do()
}

// runUntil lets time pass until the home's program can use the volume, and holds returns true.
func (c *modelCluster) runUntil(what string, holds func() bool) {
	c.t.Helper()
	for range 100 {
		wait.Sleep(c.t.Context(), time.Second/2)
		synctest.Wait()
		isDone := false
		c.change(func() {
			c.advanceDevices()
			isDone = c.useVolume() && holds()
		})
		if isDone {
			return
		}
	}
	c.check(fmt.Errorf("gave up waiting until %s: %+v\n%+v\n%+v", what, c.mirror, c.a.agent.Reports(), c.b.agent.Reports()))
}

func (c *modelCluster) advanceDevices() {
	home, standby := c.home, c.home.peer
	if !home.isCutOff && !standby.isCutOff && home.IsMounted {
		wasPartial := standby.IsPartial
		drbdmodel.CatchUp(&home.Copy, &standby.Copy)
		if content := standby.image().content(); wasPartial && !standby.IsPartial {
			c.check(errors.Join(os.RemoveAll(content), os.CopyFS(content, os.DirFS(home.folder()))))
		}
		drbdmodel.ShakeHands(&home.Copy, &standby.Copy)
	}
}

// useVolume reports whether a program can run on the home. It checks that the program finds its last write, and writes again.
func (c *modelCluster) useVolume() bool {
	home, standby := c.home, c.home.peer
	if c.mirror.IsConverting() || home.place.Check(modelVolume, c.generation, c.generation, 0) != nil {
		return false
	}
	if isConfirmed, _ := home.ConfirmWrite(&standby.Copy); c.mirror.HasImage() && !isConfirmed {
		return false
	}
	if found, _ := os.ReadFile(home.file()); string(found) != c.confirmed {
		c.check(fmt.Errorf("the volume has %q, want %q", found, c.confirmed))
	}
	c.confirmed = fmt.Sprint(c.index)
	c.check(os.WriteFile(home.file(), []byte(c.confirmed), 0o600))
	if c.mirror.HasImage() && standby.HasAll {
		c.check(os.WriteFile(filepath.Join(standby.image().content(), "data", "file"), []byte(c.confirmed), 0o600))
	}
	return true
}
