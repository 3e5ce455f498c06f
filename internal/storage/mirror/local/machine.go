package local

import (
	"cmp"
	"context"
	"errors"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/mirror/drbd"
	"github.com/selfware/selfware/internal/storage/mirror/tunnel"
	"github.com/selfware/selfware/internal/storage/store/host"
)

// This file finds out whether the node can keep mirrors.

const (
	// lockPath is locked by the one node of a machine that keeps mirrors.
	lockPath = "/run/selfware-mirror.lock"
	// recheckInterval is how often a node that cannot keep mirrors checks whether that has changed.
	recheckInterval = 30 * time.Second
)

// Check returns what the node lacks to keep mirrors, and what to do about it.
func (n *Node) Check(ctx context.Context) error {
	if n.hasMachine.Load() {
		return nil
	}
	lock, err := n.lockMachine(ctx)
	if err == nil {
		lock.Close()
	}
	return err
}

// lockMachine returns the locked file that reserves DRBD for this node, if the node can keep mirrors.
func (n *Node) lockMachine(ctx context.Context) (*os.File, error) {
	if n.cfg.IsEmbedded {
		return nil, errors.New("the node is embedded in a program")
	}
	if err := drbd.CheckMachine(ctx); err != nil {
		return nil, err
	}
	if err := cmp.Or(tunnel.Check(), drbd.CheckFileSystem(host.NearestExisting(n.cfg.Place.Store))); err != nil {
		return nil, err
	}
	devices, err := drbd.ReadDevices()
	if err != nil {
		return nil, err
	}
	if len(devices) > 0 && len(n.listImages()) == 0 {
		return nil, errors.New("another node or program uses DRBD on this machine")
	}
	lock, err := os.OpenFile(lockPath, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	if unix.Flock(int(lock.Fd()), unix.LOCK_EX|unix.LOCK_NB) != nil {
		lock.Close()
		return nil, errors.New("another node on this machine keeps mirrors, and a machine can have only one such node")
	}
	return lock, nil
}

// waitUntilAble returns the result of lockMachine once that succeeds, or nil if ctx ends first. A node that has been able
// before removes its registration meanwhile.
func (n *Node) waitUntilAble(ctx context.Context) *os.File {
	isRegistered := n.hasKey()
	for tries := 1; ctx.Err() == nil; tries++ {
		lock, err := n.lockMachine(ctx)
		if err == nil {
			if n.key, err = tunnel.LoadKey(n.keyPath()); err == nil {
				n.hasMachine.Store(true)
				return lock
			}
			lock.Close()
		}
		if isRegistered && tries < 10 { // the previous agent may still hold the lock
			wait.Sleep(ctx, retryInterval)
			continue
		}
		if isRegistered {
			n.cfg.Log.Warn("this node can no longer keep mirrored volumes", "why", err)
			err := n.askLeader(ctx, &record.Change{Op: record.Register, Host: &record.Host{}})
			isRegistered = err != nil && !errors.Is(err, errRefused)
		}
		wait.Sleep(ctx, recheckInterval)
	}
	return nil
}
