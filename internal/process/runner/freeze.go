package runner

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/supervisor/health"
)

// This file freezes all processes that use some volumes, so that a backup sees the volumes at one instant (P28).
//
// Nothing waits for a freeze. A start, a signal or an exit of a user of the volumes ends the freeze at once, and the
// backup then tries again. Health checks stop during the freeze and start over after it.

const (
	// maxFreezeWait is how long FreezeVolumes waits for a moment at which no user of the volumes starts or stops.
	maxFreezeWait = 2 * time.Minute
	freezeRetry   = 20 * time.Millisecond
	frozenPoll    = 200 * time.Microsecond
)

// volumeFreeze is one call of FreezeVolumes. Runner.mu guards it.
type volumeFreeze struct {
	volumes []string
	procs   []*proc
	cgroups []string      // of procs
	until   time.Duration // a BootTime
	timer   *time.Timer
	ended   bool
}

// notQuietError says that the volumes cannot be frozen at this moment.
type notQuietError struct{ error }

var errNoCgroups = errors.New("the node has no cgroups, without which it cannot freeze every process of a child; " +
	"it needs Linux 5.14 with cgroup v2, and must run as root or in a delegated cgroup")

// CheckCanFreeze returns why this node can never freeze a child, or nil.
func (r *Runner) CheckCanFreeze() error {
	if r.keeper.cgroups == "" {
		return errNoCgroups
	}
	return nil
}

// FreezeVolumes freezes all processes that use the volumes at paths, for limit at most. With a limit of 0, it fails if there
// are any. thaw ends the freeze, and reports whether the volumes were left alone all the time. It must be called.
func (r *Runner) FreezeVolumes(ctx context.Context, paths []string, limit time.Duration) (thaw func() (held bool), err error) {
	ctx, cancel := context.WithTimeout(ctx, maxFreezeWait)
	defer cancel()
	for {
		f, err := r.beginFreeze(paths, limit)
		if err == nil {
			err = r.waitUntilFrozen(ctx, f, limit)
		}
		if err == nil {
			return func() bool { return r.thaw(f) }, nil
		}
		if _, mayPass := errors.AsType[notQuietError](err); !mayPass || !wait.Sleep(ctx, freezeRetry) {
			return nil, err
		}
	}
}

func (r *Runner) beginFreeze(paths []string, limit time.Duration) (_ *volumeFreeze, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f := &volumeFreeze{volumes: paths, until: BootTime() + limit}
	r.visitFolderUsers(func(p *proc) {
		if err == nil && f.concerns(p) {
			err = r.checkFreezable(p, limit)
			f.procs, f.cgroups = append(f.procs, p), append(f.cgroups, p.family.Cgroup)
		}
	})
	if err != nil {
		return nil, err
	}
	if r.closed {
		return nil, ErrClosed
	}
	for _, p := range f.procs {
		p.health.stopChecks()
		r.sendToKeeper(&wire.Message{Op: wire.Freeze, Key: p.key, Number: int64(f.until)})
	}
	if len(f.procs) > 0 {
		f.timer = time.AfterFunc(limit, func() { r.thaw(f) })
	}
	r.freezes = append(r.freezes, f)
	return f, nil
}

func (f *volumeFreeze) concerns(p *proc) bool {
	return slices.ContainsFunc(p.folders.volumes, func(path string) bool { return slices.Contains(f.volumes, path) })
}

// checkFreezable returns nil if p may be frozen now. Hooks and health checks have time limits, so a freeze waits for their
// end. Under mu.
func (r *Runner) checkFreezable(p *proc, limit time.Duration) error {
	isCommand := p.output.exec != nil
	isSettled := p.hasReached(phaseStarted) && p.kind == kindChild || p.pid != 0 && !p.container.runtimeRuns && isCommand
	switch {
	case limit == 0:
		return fmt.Errorf("%s is using the volume", p.name)
	case r.keeper.cgroups == "" || p.pid != 0 && p.family.Cgroup == "":
		return fmt.Errorf("cannot freeze %s: %w", p.name, errNoCgroups)
	case p.isProbeOrHook() && !isCommand:
		return notQuietError{errors.New("a hook or a health check on the volume has not ended")}
	case !isSettled || p.isStoppingOrEnded() || p.end.failure != "" || r.changingOwners[p]:
		return notQuietError{errors.New(p.name + " is still starting or stopping")}
	case slices.ContainsFunc(r.freezes, func(other *volumeFreeze) bool { return other.concerns(p) }), !cgroupHas(p.family.Cgroup, "cgroup.freeze", "0"):
		return notQuietError{errors.New(p.name + " is frozen already")}
	}
	return nil
}

func cgroupHas(cgroup, file, line string) bool {
	text, _ := os.ReadFile(cgroup + "/" + file)
	return slices.Contains(strings.Split(string(text), "\n"), line)
}

// isFrozen reports whether the kernel has stopped all processes.
func (f *volumeFreeze) isFrozen() bool {
	return !slices.ContainsFunc(f.cgroups, func(cgroup string) bool { return !cgroupHas(cgroup, "cgroup.events", "frozen 1") })
}

// waitUntilFrozen ends the freeze if it returns an error. A process in a system call freezes only when the call returns.
func (r *Runner) waitUntilFrozen(ctx context.Context, f *volumeFreeze, limit time.Duration) error {
	for !f.isFrozen() {
		r.mu.Lock()
		ended := f.ended
		r.mu.Unlock()
		switch {
		case BootTime() >= f.until || !wait.Sleep(ctx, frozenPoll):
			r.thaw(f)
			return fmt.Errorf("the processes of %s did not freeze within max_pause (%s); they may be waiting for a slow disk", f.procs[0].name, limit)
		case ended:
			return notQuietError{errors.New(f.procs[0].name + " keeps starting or stopping")}
		}
	}
	return nil
}

// thaw ends a freeze, and reports whether it has held until now. The keeper thaws by itself only after the deadline, or
// when it has lost this runner.
func (r *Runner) thaw(f *volumeFreeze) (held bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	held = !f.ended && !r.closed && f.isFrozen() && (len(f.procs) == 0 || BootTime() < f.until)
	r.endFreeze(f)
	return held
}

// endFreeze thaws the processes, and starts their health checks again. Under mu.
func (r *Runner) endFreeze(f *volumeFreeze) {
	if f.ended {
		return
	}
	f.ended = true
	r.freezes = slices.DeleteFunc(slices.Clone(r.freezes), func(other *volumeFreeze) bool { return other == f })
	if f.timer != nil {
		f.timer.Stop()
	}
	for _, p := range f.procs {
		r.sendToKeeper(&wire.Message{Op: wire.Thaw, Key: p.key})
	}
	for _, p := range f.procs {
		if p.kind == kindChild && !p.isStoppingOrEnded() {
			p.health.liveness = health.HealthStatus{} // the new check reports only what differs from healthy
			r.startHealthChecks(p)
		}
	}
}

// interruptFreezes ends the freezes of the volumes of p, which is about to start, to get a signal or to end. Under mu.
func (r *Runner) interruptFreezes(p *proc) {
	for _, f := range r.freezes {
		if f.concerns(p) {
			r.endFreeze(f)
		}
	}
}
