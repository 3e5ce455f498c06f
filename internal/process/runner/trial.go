package runner

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/process/cgroupfs"
	"github.com/selfware/selfware/internal/process/oci"
)

// This file starts a trial container for `doctor`. The container is a proc of kindProbe, so it takes the same steps as
// the container of a child, and a runner of any version that adopts it kills it. trial_image.go has its image.

const (
	trialName = ServiceMark + "doctor"
	// storedStartErrorPrefix begins a start error that names no command. See reasonInStoredStartError.
	storedStartErrorPrefix = "cannot start: "
	// noRuntimeReason is the failure of any container whose runtime has failed without writing to its log.
	noRuntimeReason = "the container runtime has failed, and logged no reason"
	// A trial may take minTrialTime, plus trialTimeFactor times the processor time that copying its program has taken.
	// That adds about a second on a real machine, and about a minute on an emulated machine.
	minTrialTime    = 12 * time.Second
	maxTrialTime    = 2 * time.Minute
	trialTimeFactor = 40
	// maxTrialExitTime limits the wait for the processes of a trial after SIGKILL.
	maxTrialExitTime  = 5 * time.Second
	trialPollInterval = 5 * time.Millisecond
)

// TryContainer starts a container with its own network, and returns nil if the program in it has found that network. It
// needs no image, and removes all that it has created before it returns, also if ctx ends. Concurrent calls take turns.
// If the disk has no room for the container's program, the error is ENOSPC.
func (r *Runner) TryContainer(ctx context.Context) error {
	return r.tryContainerWithin(ctx, maxTrialTime)
}

// tryContainerWithin is TryContainer with an upper limit on the time that the container may take.
func (r *Runner) tryContainerWithin(ctx context.Context, maxTime time.Duration) (err error) {
	if err := r.checkContainer(new(oci.Container)); err != nil {
		return err
	}
	select {
	case r.trialTurn <- struct{}{}:
		defer func() { <-r.trialTurn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	place, err := r.containers.place()
	if err != nil {
		return err
	}
	place.Disk = r.chooseTrialFolder()
	bundle := place.NewBundle("")
	defer func() {
		if failed := errors.Join(bundle.Remove(), removeTrialFolder(place.Disk)); failed != nil {
			r.log.Warn("cannot remove the files of doctor's container", "err", failed)
		}
		r.removeIdleLegacyCgroups(place)
	}()
	spec, copyTime, err := writeTrialImage(place.Disk)
	if err != nil {
		return fmt.Errorf("cannot write its image: %w", err)
	}
	p := newProc(probeKeyPrefix+trialName+" "+bundle.ID, trialName, spec)
	p.start.trialBundle, p.output.unlogged = bundle, true
	return r.runTrial(ctx, p, min((minTrialTime+trialTimeFactor*copyTime).Round(time.Second), maxTime))
}

// runTrial runs p for at most the given time, and then ends p and its network.
func (r *Runner) runTrial(ctx context.Context, p *proc, limit time.Duration) error {
	ended := make(chan Event, 1)
	p.end.report = ended
	if err := r.enqueue(p); err != nil {
		return err
	}
	defer r.endTrial(p)
	select {
	case end := <-ended:
		return explainTrialEnd(end)
	case <-time.After(limit):
		return fmt.Errorf("%s within %s", r.describeTrialDelay(p), limit)
	case <-ctx.Done():
		return ctx.Err()
	case <-r.quit:
		return ErrClosed
	}
}

// explainTrialEnd returns why a trial has failed, or nil. The trial has no log, so the error quotes its output if
// nothing else gives the reason.
func explainTrialEnd(end Event) error {
	reason := strings.TrimPrefix(end.Err, storedStartErrorPrefix)
	switch {
	case end.Kind == Failed && !strings.HasSuffix(end.Err, noRuntimeReason):
		return errors.New(reason)
	case end.Kind == Failed:
		reason = "the container runtime has failed"
	case end.Signal != "":
		reason = "its program was killed by " + end.Signal
	case end.Code != 0:
		reason = fmt.Sprintf("its program has exited with code %d", end.Code)
	default:
		return nil
	}
	if output := strings.Join(strings.Fields(end.Tail), " "); output != "" {
		reason += ": " + sanitizeText(output, maxStatusBytes)
	}
	return errors.New(reason)
}

// describeTrialDelay says which step of a trial has not finished.
func (r *Runner) describeTrialDelay(p *proc) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch c := p.container; {
	case c.network != nil && !c.network.addr.IsValid():
		return "the node has not set up its network"
	case p.pid == 0:
		return "the node has not started the container runtime"
	case c.runtimeRuns:
		return "the container runtime has not started its program"
	}
	return "its program has not finished"
}

// endTrial kills p, and waits a limited time until it has exited.
func (r *Runner) endTrial(p *proc) {
	r.Kill(p.key)
	ctx, cancel := context.WithTimeout(r.stepContext, maxTrialExitTime)
	defer cancel()
	for hasEnded := false; !hasEnded && wait.Sleep(ctx, trialPollInterval); {
		r.mu.Lock()
		hasEnded = p.hasEnded()
		r.mu.Unlock()
	}
}

// removeIdleLegacyCgroups removes the copies of the keeper's cgroup that runc has created in the hierarchies of cgroup
// v1, unless a container needs them. No container gets a bundle while mu is held.
func (r *Runner) removeIdleLegacyCgroups(place oci.Place) {
	copies := cgroupfs.LegacyCopies(place.Cgroups)
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, p := range r.byKey {
		if p.container.bundle != nil {
			return
		}
	}
	for _, folder := range copies {
		os.Remove(folder)
	}
}

// removeAbandonedTrial removes the files of a trial during which an earlier agent was killed.
func (r *Runner) removeAbandonedTrial() {
	r.trialTurn <- struct{}{}
	defer func() { <-r.trialTurn }()
	for _, folder := range r.trialFolders() {
		if err := removeTrialFolder(folder); err != nil {
			r.log.Warn("cannot remove the files of doctor's container", "err", err)
		}
	}
}
