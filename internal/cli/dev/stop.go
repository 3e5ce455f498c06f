package dev

import (
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/storage/folder"
)

// stopAndCleanUp stops all nodes, kills those that do not stop and any processes they leave behind, and
// removes temporary data.
func (d *devCluster) stopAndCleanUp() error {
	stopping := d.signalNodes(syscall.SIGTERM)
	if stopping > 0 {
		d.printf("\nstopping %d nodes and their children\n", stopping)
	}
	patience := time.NewTimer(stopTimeout)
	defer patience.Stop()
	atOnce := d.cfg.AtOnce
	for d.countRunningNodes() > 0 {
		select {
		case x := <-d.exits:
			x.m.pid, x.m.dirty = 0, x.err != nil
		case <-d.events: // keep reading, so that the senders can return
		case <-patience.C:
			d.printf("%d nodes did not stop within %v: killing them\n", d.signalNodes(syscall.SIGKILL), stopTimeout)
		case <-atOnce:
			atOnce = nil
			d.signalNodes(syscall.SIGKILL)
		}
	}
	d.wg.Wait()
	err := d.killLeftovers()
	for _, m := range d.members {
		m.client.Close()
	}
	if d.temp {
		return errors.Join(err, folder.RemoveAll(d.dir)) // shipped files are read-only
	}
	return err
}

func (d *devCluster) signalNodes(sig syscall.Signal) (n int) {
	for _, m := range d.members {
		if m.pid != 0 {
			_ = m.process.Signal(sig) // an error means that it has already exited
			n++
		}
	}
	return n
}

// killLeftovers kills the processes that killed nodes have left behind, as the next start of those nodes
// would.
func (d *devCluster) killLeftovers() error {
	var errs []error
	for _, m := range d.members {
		if !m.dirty {
			continue
		}
		if err := leftover.Sweep(filepath.Join(m.dir, "run"), slog.New(slog.DiscardHandler)); err != nil {
			errs = append(errs, fmt.Errorf("cannot look for what %s left behind: %w", m.name, err))
		}
	}
	return errors.Join(errs...)
}
