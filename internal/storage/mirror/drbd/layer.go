package drbd

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/wait"
)

// This file has the layer of the device mapper between DRBD and the image's loop device. It passes everything through until a
// Snapshot needs it. A device works without the layer too.
//
// The layer is never suspended by itself, because it would stay so if the process were killed. "resume" suspends it, changes to
// the loaded table and resumes in one system call. The agent and the store both load tables, so they hold a lock from reading a
// table until they have resumed.

const (
	// The targets of the layer: without a snapshot, and with one.
	linearTarget, originTarget = "linear", "snapshot-origin"
	// layerPatience is how long a call waits for a lock, or for udev to close a device that it examines.
	layerPatience = 5 * time.Second
)

// layerTable says what the layer does.
type layerTable struct {
	sectors      int64
	target, loop string
}

func (t layerTable) String() string {
	if t.target == linearTarget {
		return fmt.Sprintf("0 %d %s %s 0", t.sectors, t.target, t.loop)
	}
	return fmt.Sprintf("0 %d %s %s", t.sectors, t.target, t.loop)
}

func runMapper(ctx context.Context, args ...string) (string, error) {
	return runQuickly(ctx, "dmsetup", append(args, "--noudevsync", "--noudevrules")...)
}

// findMapped returns the path of the device mapper's device with a name, or "". It does not depend on udev.
func findMapped(name string) string {
	all, _ := filepath.Glob("/sys/block/dm-*/dm/name")
	for _, path := range all {
		if text, _ := os.ReadFile(path); string(text) == name+"\n" {
			return "/dev/" + strings.Split(path, "/")[3]
		}
	}
	return ""
}

// retryBriefly calls try until it succeeds, or layerPatience is over.
func retryBriefly(ctx context.Context, try func() error) error {
	ctx, cancel := context.WithTimeout(ctx, layerPatience)
	defer cancel()
	for {
		if err := try(); err == nil || !wait.Sleep(ctx, 50*time.Millisecond) {
			return err
		}
	}
}

// removeMapped removes a device of the device mapper, if it exists and is not in use.
func removeMapped(ctx context.Context, name string) error {
	return retryBriefly(ctx, func() (err error) {
		if findMapped(name) != "" {
			_, err = runMapper(ctx, "remove", name)
		}
		return err
	})
}

// lockMapped takes the machine's lock for a device of the device mapper. unlock may be called more than once.
func lockMapped(ctx context.Context, name string) (unlock func(), err error) {
	f, err := os.OpenFile(filepath.Join(handlerDir, name+".lock"), os.O_RDONLY|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if retryBriefly(ctx, func() error { return unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) }) != nil {
		f.Close()
		return nil, fmt.Errorf("a backup or an export is using the device %s", name)
	}
	return func() { f.Close() }, nil
}

// openBackingDevice returns the device to which DRBD attaches: a new layer, or else the loop device of the image.
func (d Device) openBackingDevice(ctx context.Context) (path string, err error) {
	if err := removeMapped(ctx, d.resource()); err != nil {
		return "", err
	}
	loop, err := openLoop(ctx, d.imagePath())
	if err != nil {
		return "", err
	}
	if unlock, err := lockMapped(ctx, d.resource()); err == nil {
		defer unlock()
		// Without the layer, backups only pause for longer.
		_, _ = runMapper(ctx, "create", d.resource(), "--table", layerTable{readSectors(loop), linearTarget, loop}.String())
	}
	if !slices.Contains(findLoops(d.imagePath()), loop) { // only an old snapshot had kept it
		return "", fmt.Errorf("%s has just been removed", loop)
	}
	layer := findMapped(d.resource())
	if layer == "" {
		return loop, nil
	}
	return layer, os.WriteFile("/sys/block/"+filepath.Base(layer)+"/queue/iostats", []byte("1"), 0) // for backingDevice.isIdle
}

// tieLayerToDisk makes the kernel remove the layer when DRBD detaches from it. Version 0.4 could not do that after a downgrade.
func (d Device) tieLayerToDisk(ctx context.Context) {
	if findMapped(d.resource()) != "" {
		_, _ = runMapper(ctx, "remove", "--deferred", d.resource()) // otherwise closeLoops removes it
	}
}

// readSectors returns the size of a block device, or 0.
func readSectors(path string) (sectors int64) {
	text, _ := os.ReadFile("/sys/block/" + filepath.Base(path) + "/size")
	_, _ = fmt.Sscan(string(text), &sectors)
	return sectors
}

func (d Device) readLayer(ctx context.Context) (t layerTable, err error) {
	text, err := runMapper(ctx, "table", d.resource())
	if err == nil {
		_, err = fmt.Sscanf(text, "0 %d %s %s", &t.sectors, &t.target, &t.loop)
	}
	return t, err
}

func (d Device) loadLayer(ctx context.Context, t layerTable) error {
	_, err := runMapper(ctx, "load", d.resource(), "--table", t.String())
	return err
}

// switchLayer makes the layer use the table that was loaded last.
func (d Device) switchLayer(ctx context.Context) error {
	_, err := runMapper(ctx, "resume", "--nolockfs", d.resource())
	if err != nil && ctx.Err() == nil { // the kernel leaves the layer suspended if it rejects the table
		_, _ = runMapper(context.WithoutCancel(ctx), "resume", "--nolockfs", d.resource())
	}
	return err
}

// changeLayer edits the table of the layer, which may be in use.
func (d Device) changeLayer(ctx context.Context, edit func(*layerTable)) error {
	unlock, err := lockMapped(ctx, d.resource())
	if err != nil {
		return err
	}
	defer unlock()
	previous, err := d.readLayer(ctx)
	next := previous
	edit(&next)
	if err != nil || next == previous {
		return err
	}
	if err := d.loadLayer(ctx, next); err != nil {
		return err
	}
	return d.switchLayer(ctx)
}

// growLayer gives the layer, if there is one, the size of its loop device. A snapshot stays valid, and keeps its size.
func (d Device) growLayer(ctx context.Context, loop string) error {
	layer, sectors := findMapped(d.resource()), readSectors(loop)
	if layer == "" || readSectors(layer) >= sectors {
		return nil
	}
	return d.changeLayer(ctx, func(t *layerTable) { t.sectors = sectors })
}
