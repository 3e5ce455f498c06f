package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/network/portfilter"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/logstream"
)

var (
	// ErrClosed means that the runner has ended or is ending, and starts nothing more.
	ErrClosed = errors.New("runner is closed")
	// ErrKeyInUse means that a process with this key has not ended yet.
	ErrKeyInUse = errors.New("key is in use")
)

// maxShutdownWait is how long Run waits for killed children before it returns.
const maxShutdownWait = 5 * time.Second

// Config says where a Runner keeps its files. Dir and Keeper are required.
type Config struct {
	Dir         string       // data folder of the node; logs/ below it is used
	Keeper      *Keeper      // the parent of the processes; the Runner closes it
	Logger      *slog.Logger // nil = discard
	LogMaxBytes int64        // a log file is rotated at the first line end beyond this; 0 = 8 MiB
	LogKeep     int          // rotated files to keep for each stream, besides the current file; 0 = 3
	Store       claim.Store  // checks the Folders of a Spec; nil = a Spec with Folders cannot start
}

// Validate returns the first problem in c.
func (c *Config) Validate() error {
	if c.Dir == "" {
		return errors.New("cannot use runner config: Dir is empty")
	}
	if c.Keeper == nil {
		return errors.New("cannot use runner config: Keeper is missing")
	}
	if c.LogMaxBytes < 0 || c.LogKeep < 0 || c.LogKeep > 100 {
		return errors.New("cannot use runner config: LogMaxBytes must not be negative, and LogKeep must be within 0 and 100")
	}
	return nil
}

func (c *Config) setDefaults() {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.LogMaxBytes == 0 {
		c.LogMaxBytes = logstream.DefaultFileSize
	}
	c.LogKeep = cmp.Or(c.LogKeep, logstream.DefaultKeep)
}

// Runner owns the processes of one node. See the package comment.
type Runner struct {
	cfg       Config
	log       *slog.Logger
	baseEnv   []string
	leftovers int

	keeper       *Keeper
	portFilter   *portfilter.Filter
	keeperLost   chan struct{} // closed when the connection to the keeper has ended
	yield        chan struct{} // closed when the keeper wants this process to exit
	keeperChecks chan struct{} // capacity 1; see KeeperChecks

	helperPoller *logs.Poller // pipes on which helpers report that exec failed
	notifyPoller *logs.Poller // NOTIFY_SOCKETs
	events       *eventQueue
	logs         *logs.Store
	checkSlots   chan struct{} // holds a token for each health check that is running

	containers containers
	trialTurn  chan struct{} // holds a token while the folder of TryContainer is in use

	steps       []startStep     // startSteps, except in tests
	stepContext context.Context // the parent of the contexts of backgroundWork; ends just before quit is closed
	cancelSteps func()
	wakeSpawner chan struct{}
	quit        chan struct{} // closed when no child is left, or Run stops waiting for them
	goroutines  sync.WaitGroup

	mu                sync.Mutex
	queue             []*proc // the procs in phaseQueued, in order
	pacing            pacing
	slowInspections   map[string][]*proc      // by inspectionKey: the starts that wait behind a slow inspection
	byKey             map[string]*proc        // all procs whose last event has not been sent, of every kind
	byID              map[uint64]*proc        // the procs that were forked, by their id in the pollers
	unsettled         map[string]bool         // keys of procs that have ended, and that the keeper has not been told to forget
	changingOwners    map[*proc]bool          // the procs whose volumes are being given to their user; see folders.go
	adoptedRoots      map[string]int          // by the path of a volume; see volume_users.go
	freezes           []*volumeFreeze         // replaced, never modified
	unfitSpecs        []unfitSpec             // oldest first; see recheck.go
	storedFiles       map[string][]storedFile // by the name of the child
	wrappers          map[string]watchdogPID  // see rememberWatchdogChoice
	forking           int                     // starts that the keeper has not answered yet
	nextID            uint64
	closed            bool
	ran               bool
	yielded, detached bool
	idle              chan struct{} // closed when the field closed is set and byKey is empty
}

// New returns a Runner that takes over the keeper's children. They keep their pids and start times, and
// whatever was in progress continues: output, min_uptime, startup checks and stops. Liveness checks
// start over. There will be an Exited event for each child that has exited meanwhile, and for each exit
// that was reported but not settled (see Settle). New also kills processes that an earlier keeper with
// the same folder left behind.
func New(c Config) (*Runner, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	c.setDefaults()
	r := &Runner{
		cfg: c, log: c.Logger, baseEnv: baseEnv(), events: newEventQueue(), checkSlots: make(chan struct{}, maxConcurrentChecks),
		keeper: c.Keeper, keeperLost: make(chan struct{}), yield: make(chan struct{}), keeperChecks: make(chan struct{}, 1),
		wakeSpawner: make(chan struct{}, 1), quit: make(chan struct{}), idle: make(chan struct{}),
		byKey: make(map[string]*proc), byID: make(map[uint64]*proc), unsettled: make(map[string]bool),
		slowInspections: make(map[string][]*proc), changingOwners: make(map[*proc]bool), steps: startSteps, pacing: newPacing(),
	}
	r.containers.networks, r.containers.place = make(map[*network]bool), sync.OnceValues(r.findContainerPlace)
	r.adoptedRoots = make(map[string]int)
	r.trialTurn = make(chan struct{}, 1)
	r.stepContext, r.cancelSteps = context.WithCancel(context.Background())
	if err := r.open(); err != nil {
		r.close()
		return nil, err
	}
	return r, nil
}

func (r *Runner) open() error {
	var err error
	if r.logs, err = logs.Open(filepath.Join(r.cfg.Dir, "logs"), r.cfg.LogMaxBytes, r.cfg.LogKeep, r.log); err != nil {
		return err
	}
	if r.helperPoller, err = logs.NewPoller("helpers"); err != nil {
		return err
	}
	if r.notifyPoller, err = logs.NewPoller("notices"); err != nil {
		return err
	}
	r.adoptProcs()
	r.openNodeNetwork()
	r.portFilter = portfilter.New(networkKeeper{r.keeper})
	r.adoptStoredFiles()
	r.openWaitlist()
	r.sendToKeeper(&wire.Message{Op: wire.Sweep})
	swept, err := r.keeper.receiveUntil(wire.Swept)
	if err == nil {
		r.leftovers = int(swept.Number)
	}
	return err
}

// close releases what open has acquired, even if open failed halfway.
func (r *Runner) close() {
	if r.helperPoller != nil {
		r.helperPoller.Close()
	}
	if r.notifyPoller != nil {
		r.notifyPoller.Close()
	}
	if r.logs != nil {
		r.logs.Close()
	}
	if r.containers.nodeNetwork != nil {
		r.containers.nodeNetwork.Close()
	}
	if r.portFilter != nil {
		r.portFilter.Close()
	}
	r.closeStoredFiles()
	r.keeper.Close()
	r.pacing.unforked.Close()
}

// Leftovers returns how many processes of an earlier keeper New has killed.
func (r *Runner) Leftovers() int { return r.leftovers }

// Events returns the stream of events, which must have only one reader. It is closed when Run returns.
// No event is dropped while Run runs. When Run ends, the reader has one second to take the rest.
func (r *Runner) Events() <-chan Event { return r.events.out }

// Running tells the keeper that the node has begun its work. From now on, the keeper restarts this
// process if it exits.
func (r *Runner) Running() { r.sendToKeeper(&wire.Message{Op: wire.Running}) }

// KeeperChecks returns a channel that signals each check of the keeper. The main loop of this process must then call
// AnswerKeeper. The keeper kills a process that misses too many checks.
func (r *Runner) KeeperChecks() <-chan struct{} { return r.keeperChecks }

// AnswerKeeper answers a check from KeeperChecks.
func (r *Runner) AnswerKeeper() { r.sendToKeeper(&wire.Message{Op: wire.Answer}) }

// Exiting tells the keeper that the main loop has ended, and answers no more checks. The keeper then allows this process
// more time.
func (r *Runner) Exiting() { r.sendToKeeper(&wire.Message{Op: wire.Exiting}) }

// Yield returns a channel that is closed when the keeper wants this process to exit for an upgrade, and
// to leave its children running. See Detach.
func (r *Runner) Yield() <-chan struct{} { return r.yield }

// Detach makes Run leave the children as they are when it ends. The next runner takes them over.
func (r *Runner) Detach() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.detached = true
}

// Run does the work until ctx ends. Then it kills all process groups, unless Detach was called, and
// waits at most five seconds for them to exit. It returns an error if some are left, or if the keeper
// has exited. Run can be called only once. Start may be called before Run.
func (r *Runner) Run(ctx context.Context) error {
	r.mu.Lock()
	if r.ran {
		r.mu.Unlock()
		return errors.New("cannot run the runner: it has run already")
	}
	r.ran = true
	r.mu.Unlock()
	r.goroutines.Go(r.spawnLoop)
	r.goroutines.Go(r.pacingLoop)
	r.goroutines.Go(r.recheckLoop)
	r.goroutines.Go(func() { r.containers.nodeNetwork.Run(r.stepContext) })
	r.goroutines.Go(func() { r.portFilter.Run(r.stepContext) })
	r.goroutines.Go(r.logGuardKills)
	r.goroutines.Go(func() { r.helperPoller.Wait(r.onHelperPipeReadable) })
	r.goroutines.Go(func() { r.notifyPoller.Wait(r.onNotifySocketReadable) })
	r.goroutines.Go(r.logs.Run)
	r.goroutines.Go(func() { r.events.run(r.quit) })
	r.resumeAdopted()
	r.containers.startDiskWork(r.removeAbandonedTrial)
	r.goroutines.Go(r.receiveFromKeeper)
	select {
	case <-ctx.Done():
		return r.shutdown()
	case <-r.keeperLost:
		return errors.Join(errors.New("cannot go on: the keeper has ended"), r.shutdown())
	}
}

func (r *Runner) shutdown() error {
	r.mu.Lock()
	r.closed = true
	keys := slices.Collect(maps.Keys(r.byKey))
	if r.detached {
		keys = nil
	}
	if len(keys) == 0 {
		close(r.idle)
	}
	r.mu.Unlock()
	for _, key := range keys {
		r.Kill(key)
	}
	var err error
	select {
	case <-r.idle:
	case <-r.keeperLost:
	case <-time.After(maxShutdownWait):
		r.mu.Lock()
		err = fmt.Errorf("cannot end %d processes: still there %s after SIGKILL", len(r.byKey), maxShutdownWait)
		r.mu.Unlock()
	}
	r.cancelSteps()
	close(r.quit)
	r.stopChecksAndNotifications()
	r.helperPoller.Close()
	r.notifyPoller.Close()
	r.logs.Stop()
	r.keeper.conn.Shut()
	r.goroutines.Wait()
	r.closeContainers()
	r.close()
	return err
}

// stopChecksAndNotifications stops all health checks, closes the NOTIFY_SOCKETs, and saves the status
// texts that the keeper does not have yet.
func (r *Runner) stopChecksAndNotifications() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, p := range r.byKey {
		p.health.stopChecks()
		r.closeNotifySocket(p)
		r.saveStatus(p)
	}
}

// Start queues s and returns at once. Events report what happens next; if s cannot be started, that is a
// Failed event. Start itself only returns ErrClosed, ErrKeyInUse, or an error for an invalid key.
func (r *Runner) Start(s Spec) error {
	if s.Key == "" || isProbeKey(s.Key) || len(s.Key) > wire.MaxKey/2 {
		return errors.New("cannot start: the key is empty or too long")
	}
	p := newProc(s.Key, s.Name, &s)
	p.memo, p.health.pause.IsPaused = s.Memo, s.Paused
	return r.enqueue(p)
}

func (r *Runner) enqueue(p *proc) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return fmt.Errorf("cannot start %s: %w", p.key, ErrClosed)
	}
	if r.byKey[p.key] != nil {
		return fmt.Errorf("cannot start %s: %w", p.key, ErrKeyInUse)
	}
	r.registerAndQueue(p)
	return nil
}

// registerAndQueue adds p, whose key must be free, to the runner and to the queue. Under mu.
func (r *Runner) registerAndQueue(p *proc) {
	r.nextID++
	p.id = r.nextID
	p.output.config = newLogConfig(p.start.spec)
	p.secrets.env = p.start.spec.Secrets.Env
	p.listFolders(p.start.spec.Folders)
	r.interruptFreezes(p)
	r.byKey[p.key] = p
	r.pushToQueue(p)
}

// Logs calls emit for each line that the child called name has written, whether the child is running or
// not: see logs.Store.Read. With Follow it continues across restarts of the child, until the runner
// ends.
func (r *Runner) Logs(ctx context.Context, name string, opt logs.Options, emit func(logs.Line) error) error {
	return r.logs.Read(ctx, name, opt, emit)
}

// Live returns all children that have not ended, including those that wait to be forked, sorted by key.
func (r *Runner) Live() []Process {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := make([]Process, 0, len(r.byKey))
	for _, key := range slices.Sorted(maps.Keys(r.byKey)) {
		p := r.byKey[key]
		if p.kind != kindChild {
			continue
		}
		one := Process{
			Key: p.key, Name: p.name, Memo: p.memo, PID: p.pid, StartTime: p.startTime, Since: p.start.forkedAt,
			Up: p.hasReached(phaseUp), Stopping: p.stop.requested, Status: p.notify.describeStatus(),
			Waiting: p.folders.waitsFor, WaitingSince: p.folders.waitingSince,
		}
		if p.stop.signalledAt != 0 {
			one.KillAt = time.Now().Add(p.stop.graceDeadline() - BootTime())
		}
		p.fillHealthStatus(&one)
		p.fillHookStatus(&one)
		list = append(list, one)
	}
	return list
}
