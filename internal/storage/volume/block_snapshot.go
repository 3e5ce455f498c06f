package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/storage/mirror/drbd"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file has the last pass of a backup of mirrored volumes. Their users are frozen only while the kernel takes a snapshot of
// each device. The source lists and reads those snapshots after the thaw, so the pause depends on neither the size nor the number of
// the files. The target checks each block against the manifest, so a snapshot that fails later cannot spoil the backup.

// blockSnapshot is a drbd.Snapshot.
type blockSnapshot interface {
	Take(context.Context) error
	Mount() (dir string, err error)
	Check(context.Context) error
	Close()
}

func prepareMirrorSnapshot(ctx context.Context, folder, scratch string, free int64) (blockSnapshot, error) {
	return drbd.PrepareSnapshot(ctx, folder, scratch, free)
}

// captureVolumes makes one attempt to take a snapshot: of the devices if all volumes allow that, and otherwise of the files.
// fromDevice, if it is not nil, gets the files of a device that are not settled, instead of the hashers.
func (m *Manager) captureVolumes(ctx context.Context, t plan.Transfer, earlier map[string]*scanResult, fromDevice captureFunc) (*snapshot, error) {
	s := &snapshot{volumes: make(map[string]*scanResult)}
	if whyNot := m.prepareDevices(ctx, t, s); whyNot != nil {
		s.remove()
		s, err := m.captureFrozen(ctx, t, earlier)
		if err != nil && !errors.Is(whyNot, drbd.ErrNotMirrored) {
			err = fmt.Errorf("no snapshot of the mirror can be taken (%v), and %w", whyNot, err)
		}
		return s, err
	}
	instant, err := m.takeDevicesFrozen(ctx, t, s.devices)
	for i, v := range t.Volumes {
		if err == nil {
			s.volumes[v.Name] = &scanResult{final: true, settled: earlier[v.Name].settled, device: s.devices[i]}
			err = m.scanDevice(ctx, s.volumes[v.Name], fromDevice)
			err = cmp.Or(s.devices[i].Check(ctx), err)
		}
	}
	if err != nil {
		s.remove()
		return nil, err
	}
	s.setInstant(instant)
	return s, nil
}

// prepareDevices gives s a device for each volume of a transfer, in the same order.
func (m *Manager) prepareDevices(ctx context.Context, t plan.Transfer, s *snapshot) error {
	free, _ := m.cfg.Free() // without free space, no snapshot is prepared
	for _, v := range t.Volumes {
		device, err := m.prepareSnapshot(ctx, homeDir(m.cfg.Place.Store, v.Name), m.cfg.Place.Store, free/int64(len(t.Volumes)))
		if err != nil {
			return err
		}
		s.devices = append(s.devices, device)
	}
	return nil
}

// takeDevicesFrozen takes all snapshots during one freeze.
func (m *Manager) takeDevicesFrozen(ctx context.Context, t plan.Transfer, devices []blockSnapshot) (plan.Instant, error) {
	paths, err := m.pathsInUse(ctx, t.Volumes)
	if err != nil {
		return plan.Instant{}, err
	}
	isUnused := len(paths) == 0
	for _, v := range t.Volumes {
		paths = append(paths, Path(m.cfg.Place.Store, v.Name))
	}
	pause, patience := t.MaxPause, t.MaxPause
	if isUnused {
		pause, patience = 0, processTimeout
	}
	thaw, err := m.cfg.Freeze(ctx, paths, pause)
	if err != nil && isUnused {
		err = errInterrupted
	}
	if err != nil {
		return plan.Instant{}, err
	}
	frozenAt := time.Now()
	err = takeDevices(ctx, devices, patience)
	held, paused := thaw(), time.Since(frozenAt)
	switch {
	case !isUnused && (!held && paused >= pause*rehearsalPercent/100 || errors.Is(err, context.DeadlineExceeded)):
		err = fmt.Errorf("its latest writes were not saved within max_pause (%s); raise max_pause", pause)
	case !held:
		err = errInterrupted
	}
	return plan.Instant{At: tree.WallTimeOf(frozenAt), Paused: min(paused, pause)}, err
}

func takeDevices(ctx context.Context, devices []blockSnapshot, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	errs := make([]error, len(devices))
	var all sync.WaitGroup
	for i, device := range devices {
		all.Go(func() { errs[i] = device.Take(ctx) })
	}
	all.Wait()
	return cmp.Or(errs...)
}

// scanDevice completes result from its device. It does not read the settled files, which have the same inodes and ctimes there.
func (m *Manager) scanDevice(ctx context.Context, result *scanResult, capture captureFunc) error {
	dir, err := result.device.Mount()
	if err != nil {
		return fmt.Errorf("cannot mount its snapshot: %w", err)
	}
	data := filepath.Join(dir, dataFolder)
	var st unix.Stat_t
	result.root, err = os.OpenRoot(data)
	if err := cmp.Or(err, unix.Stat(data, &st)); err != nil {
		return err
	}
	walk := &scanner{inBackground: m.cfg.InBackground, capture: capture, earlier: make(map[inode]settledFile, len(result.settled))}
	for file, settled := range result.settled {
		walk.earlier[inode{st.Dev, file.number}] = settled
	}
	if result.manifest, err = walk.scan(ctx, data); err == nil {
		result.header.ownerRecord, err = readRecord(data)
	}
	return err
}

// sendBlocksOfDevice is sendBlocks for a result that has a device.
func sendBlocksOfDevice(ctx context.Context, result *scanResult, wanted folder.BlockSet, out io.Writer) error {
	if err := sendBlocks(result.root, result, wanted, out); err != nil {
		return cmp.Or(result.device.Check(ctx), err)
	}
	return nil
}

func (s *snapshot) closeDevices() {
	for _, result := range s.volumes {
		if result.root != nil {
			result.root.Close()
		}
	}
	for _, device := range s.devices {
		device.Close()
	}
	s.devices = nil
}
