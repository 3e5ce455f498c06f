package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

const (
	// reviewInterval is how often an imageLoop looks at its image when nothing has woken it.
	reviewInterval = time.Second
	// maxFailures is how often the same step may fail on a standby before the node refuses that role.
	maxFailures = 5
	// renewInterval is the shortest time between two attempts to replace a copy that DRBD rejects.
	renewInterval = 10 * time.Minute
)

// imageLoop keeps one image. Except for the first group of fields, its fields belong to its goroutine.
type imageLoop struct {
	node   *Node
	id     uint64
	device device
	// folder is where the volume is mounted on its home.
	folder string
	log    *slog.Logger
	wake   chan struct{}
	report atomic.Pointer[steps.Report]
	// isRestoringSettings is set while the goroutine of restoreSettings runs.
	isRestoringSettings atomic.Bool
	// converter is set while an operation converts the volume.
	converter atomic.Pointer[converter]

	state     imageState
	hasFolder bool
	// local is the last observation, and waitsFor is the last steps.Step.WaitsFor.
	local    steps.Local
	waitsFor string
	// stepRetry and operationRetry delay the step and the operation that have failed last.
	stepRetry, operationRetry retry
	operation                 *operation // nil if none runs
	link                      linkState
	progress                  progress
	care                      fileSystemCare
	writeback                 writeback
	// announced is 1 plus the epoch in which the mounted volume was announced. fileSystemSize is how far it has been grown.
	announced      uint64
	fileSystemSize int64
	// release lets workers start on the copy that a conversion reads. It is nil unless that copy is held.
	release func()
}

// linkState is what an imageLoop knows about its connections.
type linkState struct {
	// isOpen is set from Connect until the device is found StandAlone.
	isOpen     bool
	rejections int
	renewedAt  time.Time
	// peer is the peer for which the tunnel was last set up.
	peer record.Host
}

// retry delays the repetition of something that has failed.
type retry struct {
	what      string
	err       error
	failures  int
	notBefore time.Time
}

func (r *retry) isDelayed(what string) bool { return r.what == what && time.Now().Before(r.notBefore) }

// noteResult records the result of an attempt, and reports whether it is a new error.
func (r *retry) noteResult(what string, err error) (isNews bool) {
	isNews = err != nil && (r.err == nil || r.err.Error() != err.Error())
	if err == nil || r.what != what {
		*r = retry{what: what}
	}
	if err != nil {
		r.err, r.failures = err, r.failures+1
		r.notBefore = time.Now().Add(min(retryInterval<<min(r.failures-1, 8), 10*time.Second))
	}
	return isNews
}

func newImageLoop(n *Node, image imageState, isStored bool) *imageLoop {
	w := &imageLoop{
		node: n, id: image.ID, device: n.kernel.newDevice(image.Minor, n.imageDir(image.ID)), folder: n.folders.Folder(image.Volume),
		log: n.cfg.Log.With("volume", image.Volume), wake: make(chan struct{}, 1), state: image,
	}
	w.care.repairs = make(chan chan repairResult)
	w.writeback.turn = make(chan struct{}, 1)
	w.hasFolder = isStored
	w.publishReport()
	return w
}

// run returns true when the image has been deleted, and false when ctx ends.
func (w *imageLoop) run(ctx context.Context) (isDeleted bool) {
	defer w.releaseCopy()
	defer w.cancelOperation()
	for ctx.Err() == nil {
		if w.node.disk.isHung() {
			wait.Sleep(ctx, reviewInterval)
			continue
		}
		w.collectOperation()
		w.device.MarkAttended()
		plan, hasActed := w.node.plan.Load(), false
		if task, found := findTask(plan, w.id); found {
			hasActed = w.followTask(ctx, plan.Self, task)
		} else if plan != nil && w.clearLeftover(ctx, plan) {
			return true
		}
		w.publishReport()
		switch {
		case hasActed:
		case w.stepRetry.err != nil || w.operationRetry.err != nil:
			wait.SleepUntilWoken(ctx, w.wake, retryInterval)
		default:
			wait.SleepUntilWoken(ctx, w.wake, reviewInterval)
		}
	}
	return false
}

// attemptStep calls act, unless the same step has failed a moment ago. It reports whether the imageLoop should look again at once.
func (w *imageLoop) attemptStep(ctx context.Context, what string, act func() error) bool {
	if w.stepRetry.isDelayed(what) {
		return false
	}
	err := act()
	if errors.Is(err, errRefused) {
		return false // the new plan wakes the imageLoop
	}
	if w.stepRetry.noteResult(what, err) && ctx.Err() == nil && !errors.Is(err, errNoStore) {
		w.log.Warn("cannot update a mirrored volume; trying again", "step", what, "why", err)
	}
	if errors.As(err, new(leaderError)) { // writes may be frozen until the next attempt
		w.stepRetry.failures, w.stepRetry.notBefore = 0, time.Now().Add(retryInterval/2)
	}
	return err == nil
}

// followTask takes the next step of a task, and reports whether it has taken one.
func (w *imageLoop) followTask(ctx context.Context, self record.Host, t steps.Task) bool {
	if !w.hasFolder {
		return w.attemptStep(ctx, "create its folder", func() error {
			if err := w.claimFolder(); err != nil {
				return w.giveUpTask(ctx, t, err)
			}
			return nil
		})
	}
	if !t.HasImage() {
		return w.fillImage(ctx, t)
	}
	if w.mustRestoreAside(t) {
		return w.attemptStep(ctx, "put the promoted copy in place", func() error { return w.restoreAside(ctx, t) })
	}
	if err := w.observeDevice(t); err != nil {
		return w.attemptStep(ctx, "read its state", func() error { return err })
	}
	w.progress.observe(t, w.local, w.device.UnsyncedBytes(), time.Now())
	w.restoreSettings()
	w.syncIfWritten(ctx)
	w.repairIfRequested(ctx, t)
	w.mountIfDue(ctx, t)
	step := steps.Next(t, w.local)
	w.waitsFor = step.WaitsFor
	if step.Op == "" && len(step.Commands) == 0 {
		return w.maintainVolume(ctx, t)
	}
	return w.attemptStep(ctx, fmt.Sprint(step.Op, step.Commands), func() error { return w.takeStep(ctx, self, t, step) }) && w.operation == nil
}

// giveUpTask returns err. If the same step has failed too often, it first tells the leader that this node cannot convert
// the volume, has no store for it, or cannot be its standby.
func (w *imageLoop) giveUpTask(ctx context.Context, t steps.Task, err error) error {
	if w.stepRetry.failures+1 < maxFailures || errors.Is(err, errNoStore) && w.stepRetry.failures < 2*maxFailures {
		return err
	}
	switch {
	case t.Phase == record.Plain:
		_ = w.proposeChange(ctx, t, record.Change{Op: record.EndEarlyCopy, Number: t.ID})
	case t.Phase == record.Filling:
		_ = w.proposeChange(ctx, t, record.Change{Op: record.Converted, Number: t.ID, Why: err.Error()}) // the next failure tries again
	case t.IsHome && !w.hasFolder && t.Sync == record.InSync && !t.Yielded:
		_ = w.proposeChange(ctx, t, record.Change{Op: record.Yield})
	case !t.IsHome:
		t, _ = findTask(w.node.plan.Load(), w.id) // its own Rejoin has changed the version
		_ = w.proposeChange(ctx, t, record.Change{Op: record.Refuse, Why: err.Error()})
	}
	return err
}

// leaderError is an error of a request to the leader.
type leaderError struct{ error }

// proposeChange returns nil if the change has been committed.
func (w *imageLoop) proposeChange(ctx context.Context, t steps.Task, c record.Change) error {
	c.Volume, c.ID, c.Epoch, c.Version = t.Volume, t.ID, t.Epoch, t.Version
	err := w.node.askLeader(ctx, &c)
	if err != nil && !errors.Is(err, errRefused) {
		return leaderError{err}
	}
	return err
}

// readSettledDevices returns the states of all devices, unless an earlier command or the guard may still change the imageLoop's device.
func (w *imageLoop) readSettledDevices() (map[int]steps.Device, error) {
	if err := w.device.CheckNoLateCommand(); err != nil {
		return nil, err
	}
	devices, err := w.node.kernel.readDevices()
	return devices, cmp.Or(err, w.device.CheckNoRescue()) // afterwards, so that the mark of a rescue is never missed
}

// observeDevice updates w.local.
func (w *imageLoop) observeDevice(t steps.Task) error {
	devices, err := w.readSettledDevices()
	if err != nil {
		return err
	}
	device, imageSize := devices[w.device.Minor], w.device.ImageSize()
	switch {
	case device.Link == steps.StandAlone && w.link.isOpen:
		w.link.isOpen, w.link.rejections = false, w.link.rejections+1
	case device.Link >= steps.CatchingUp:
		w.link.rejections = 0
	}
	w.local = steps.Local{
		Device: device, HasImage: w.state.IsComplete && imageSize > 0, Pair: w.state.Pair,
		IsTooSmall: imageSize < imageSizeOf(t), MustResize: device.IsPrimary && w.device.Size() < imageSize,
		IsMounted: w.device.IsMountedAt(w.folder), IsAnnounced: w.announced == t.Epoch+1,
		IsMarkedCurrent: device.Disk == steps.Diskless && w.device.IsMarkedCurrent(),
	}
	w.care.errorCount = w.device.CountErrors()
	if time.Since(w.link.renewedAt) > renewInterval {
		w.local.Rejections = w.link.rejections
	}
	if !w.local.IsMounted && w.operation == nil {
		w.announced, w.fileSystemSize = 0, 0
	}
	w.recordComparison()
	if t.IsHome && device.Differs && device.PeerDisk == steps.UpToDate {
		w.log.Warn("the two copies of a volume differ; sending the home's blocks again")
		_ = w.saveState(func(s *imageState) { s.DifferedAt = time.Now().Unix() }) // the repair matters more than its report
	}
	return nil
}

// imageSizeOf returns the size of a mirror's image, which consists of whole mebibytes.
func imageSizeOf(t steps.Task) int64 { return (t.Size + 1<<20 - 1) &^ (1<<20 - 1) }

// publishReport updates what the leader and the list of problems learn about the image.
func (w *imageLoop) publishReport() {
	r := steps.Report{
		ID: w.id, Volume: w.state.Volume, VolumeID: w.state.VolumeID, Disk: w.local.Disk, Percent: w.local.Percent,
		IsConnected: w.local.Link >= steps.CatchingUp, IsMounted: w.local.IsMounted, Fault: w.waitsFor, DifferedAt: w.state.DifferedAt,
	}
	r.Allocated, r.Free = w.device.MeasureSpace()
	r.IsComparing, r.IsComparisonDue = w.local.IsComparing, w.isComparisonDue() && w.stepRetry.err == nil
	if c := w.converter.Load(); c != nil {
		c.addToReport(&r)
	}
	if err := cmp.Or(w.stepRetry.err, w.operationRetry.err); err != nil {
		r.Fault = err.Error()
	} else if w.link.rejections >= maxFailures {
		r.Fault = "DRBD keeps closing the connection; see the kernel's log"
	}
	w.reportCopies(&r)
	w.reportProgress(&r)
	if previous := w.report.Load(); r.Fault != "" {
		r.FaultSince = time.Now().Unix()
		if previous != nil && previous.Fault != "" {
			r.FaultSince = previous.FaultSince
		}
	}
	w.reportFileSystem(&r)
	w.report.Store(&r)
}
