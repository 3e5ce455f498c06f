package local

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/storage/volume"
)

// converter is the operation that builds one generation of a volume. If the record has an early copy, it copies the volume while the
// workers run, and waits for them to stop. It then holds the volume, and copies the rest.
type converter struct {
	w *imageLoop
	// task is the task with which the operation began.
	task   steps.Task
	copier *volume.Copier
	// release ends the hold on the volume.
	release func()
	// holdError is set while the volume cannot be held.
	holdError atomic.Pointer[error]
}

func newConverter(w *imageLoop, t steps.Task) *converter {
	return &converter{w: w, task: t, copier: volume.NewCopier(w.folder), release: func() {}}
}

// addToReport may be called while the operation runs.
func (c *converter) addToReport(r *steps.Report) {
	r.Conversion = c.copier.Progress()
	if err := c.holdError.Load(); err != nil {
		r.Fault = "cannot begin the conversion: " + (*err).Error()
	}
}

// run returns when the new generation is complete, with the function that lets workers start again. It reports a failure to the leader.
func (c *converter) run(ctx context.Context, direction conversion) (release func(), err error) {
	c.w.converter.Store(c)
	defer c.w.converter.Store(nil)
	failure := direction.build(ctx, func(dir string) error { return c.fillFolder(ctx, dir) })
	if failure == nil && ctx.Err() == nil {
		return c.release, nil
	}
	c.release()
	t, err := c.endEarlyCopy(ctx)
	if err != nil {
		return nil, err
	}
	// If this fails, the conversion is tried again.
	_ = c.w.proposeChange(ctx, t, record.Change{Op: record.Converted, Number: t.GenerationBeingBuilt(), Why: failure.Error()})
	return nil, failure
}

func (c *converter) fillFolder(ctx context.Context, dir string) error {
	defer c.copier.Close()
	if c.task.HasEarlyCopy() {
		switch err := c.copier.CopyEarly(ctx, dir); {
		case folder.IsNoSpace(err):
			return err
		case err != nil && ctx.Err() == nil:
			c.w.log.Warn("cannot copy a volume while it is in use, so its children stop for the whole conversion", "why", err)
		}
	}
	if err := c.holdVolume(ctx); err != nil {
		return err
	}
	if err := c.copier.Finish(ctx, dir); err != nil {
		return err
	}
	return c.w.node.folders.Stamp(dir, c.task.VolumeID, c.task.GenerationBeingBuilt())
}

// endEarlyCopy lets the workers stop, and returns the newest task once the conversion itself has begun.
func (c *converter) endEarlyCopy(ctx context.Context) (steps.Task, error) {
	for generation := c.task.GenerationBeingBuilt(); ctx.Err() == nil; wait.Sleep(ctx, watchInterval) {
		switch t, _ := findTask(c.w.node.plan.Load(), c.w.id); {
		case t.GenerationBeingBuilt() != generation:
			return t, errRefused
		case t.IsConverting():
			return t, nil
		case slices.Contains(c.w.node.cfg.VolumesOfCommands(), t.Volume): // the workers would be down until it exits
		case t.Early == record.EarlyCopyRunning:
			_ = c.w.proposeChange(ctx, t, record.Change{Op: record.EndEarlyCopy, Number: generation}) // the next plan shows the result
		}
	}
	return steps.Task{}, ctx.Err()
}

// holdVolume waits until no process uses the volume, and keeps workers from starting on it.
func (c *converter) holdVolume(ctx context.Context) error {
	defer c.holdError.Store(nil)
	for {
		t, err := c.endEarlyCopy(ctx)
		if err != nil {
			return err
		}
		release, err := c.w.node.folders.Hold(ctx, t.Volume, t.Generation, t.Mark)
		if err == nil {
			c.release = release
			return nil
		}
		c.holdError.Store(&err)
		wait.Sleep(ctx, retryInterval)
	}
}
