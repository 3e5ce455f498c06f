package runner

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/keeper/wire"
	"github.com/selfware/selfware/runner/logs"
)

var (
	// ErrClosed: the runner has ended or is ending, so it starts nothing more.
	ErrClosed = errors.New("runner is closed")
	// ErrKeyInUse: a process of this key has not ended yet.
	ErrKeyInUse = errors.New("key is in use")
)

// maxWait bounds how long Run waits for killed children before it returns.
const maxWait = 5 * time.Second

// Config says where a Runner keeps its files. Dir and Keeper are required.
type Config struct {
	Dir         string       // data folder of the node; logs/ below it is used
	Keeper      *Keeper      // the parent of the processes; the Runner closes it
	Logger      *slog.Logger // nil = discard
	LogMaxBytes int64        // a log file is rotated at the first line end beyond this; 0 = 8 MiB
	LogKeep     int          // rotated files kept of each stream, besides the current one; 0 = 3
}

// Validate returns the first fault of c.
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

func (c *Config) fill() {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.LogMaxBytes == 0 {
		c.LogMaxBytes = 8 << 20
	}
	if c.LogKeep == 0 {
		c.LogKeep = 3
	}
}

// Runner owns the processes of one node. See the package comment.
type Runner struct {
	cfg       Config
	log       *slog.Logger
	baseEnv   []string
	leftovers int

	keeper  *Keeper
	lost    chan struct{} // closed when the connection to the keeper has ended
	yield   chan struct{} // closed when the keeper wants this process to end
	helpers *logs.Poller  // pipes on which helpers report that exec failed
	notices *logs.Poller  // NOTIFY_SOCKETs
	events  *eventQueue
	logs    *logs.Store
	probing chan struct{} // holds a token for each check that is being made

	steps       []startStep     // startSteps, except in tests
	stepContext context.Context // the parent of the contexts of backgroundWork; ends just before quit is closed
	cancelSteps func()
	wakeSpawner chan struct{}
	quit        chan struct{} // closed when no child is left, or Run does not wait for them any more
	owners      sync.WaitGroup

	mu                sync.Mutex
	queue             []*proc                 // accepted, not forked; in order
	slowInspections   map[string][]*proc      // by inspectionKey: the starts that wait behind a slow inspection
	byKey             map[string]*proc        // all that have not ended, exec probes too
	byID              map[uint64]*proc        // those that were forked, by their id in the pollers
	unsettled         map[string]bool         // ended, and Settle was not called yet
	lacking           []lacking               // could not be started, the oldest first
	stored            map[string][]storedFile // by the names of children
	wrappers          map[string]watchdogPID  // see noteWrapper
	forking           int                     // starts that the keeper has not answered yet
	nextID            uint64
	until             time.Duration // of Hold
	overdue           *time.Timer   // calls killOverdue; nil before the first Hold
	closed            bool
	ran               bool
	yielded, detached bool
	idle              chan struct{} // closed when closed and byKey is empty
}

// New takes over the children that the keeper has. They keep their pids and start times, and what
// was under way goes on: output, min_uptime, probes and stops. Liveness checks start over. For
// those that ended meanwhile, and those whose end was reported but not settled (see Settle), there
// will be an Exited. New also kills processes that an earlier keeper on the same folder left
// behind.
func New(c Config) (*Runner, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	c.fill()
	r := &Runner{
		cfg: c, log: c.Logger, baseEnv: baseEnv(), events: newEventQueue(), probing: make(chan struct{}, maxProbes),
		keeper: c.Keeper, lost: make(chan struct{}), yield: make(chan struct{}),
		wakeSpawner: make(chan struct{}, 1), quit: make(chan struct{}), idle: make(chan struct{}),
		byKey: make(map[string]*proc), byID: make(map[uint64]*proc), unsettled: make(map[string]bool),
		slowInspections: make(map[string][]*proc), steps: startSteps,
	}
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
	if r.helpers, err = logs.NewPoller("helpers"); err != nil {
		return err
	}
	if r.notices, err = logs.NewPoller("notices"); err != nil {
		return err
	}
	r.adopt()
	r.adoptStored()
	r.send(&wire.Message{Op: wire.Sweep})
	swept, err := r.keeper.until(wire.Swept)
	if err == nil {
		r.leftovers = int(swept.Number)
	}
	return err
}

// close frees what open has taken. Any part of it may be missing.
func (r *Runner) close() {
	if r.helpers != nil {
		r.helpers.Close()
	}
	if r.notices != nil {
		r.notices.Close()
	}
	if r.logs != nil {
		r.logs.Close()
	}
	r.closeStored()
	r.keeper.Close()
}

// Leftovers returns how many processes of an earlier keeper New has killed.
func (r *Runner) Leftovers() int { return r.leftovers }

// Events is the one stream of events, for one reader. It is closed when Run
// returns. Nothing is dropped while Run runs; when it ends, the reader has one
// second to take the rest.
func (r *Runner) Events() <-chan Event { return r.events.out }

// Running tells the keeper that the node has begun its work. If this process ends from now on,
// the keeper starts it again.
func (r *Runner) Running() { r.send(&wire.Message{Op: wire.Running}) }

// Yield is closed when the keeper wants this process to end without its children, to upgrade it.
// See Detach.
func (r *Runner) Yield() <-chan struct{} { return r.yield }

// Detach makes Run leave the children as they are when it ends. The next runner takes them over.
func (r *Runner) Detach() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.detached = true
}

// Run does the work until ctx ends. Then it kills all process groups, unless Detach was called, and
// waits at most five seconds until they are gone; an error says how many are not. If the keeper
// ends, Run returns an error as well. Run can be called once; Start may be called before it.
func (r *Runner) Run(ctx context.Context) error {
	r.mu.Lock()
	if r.ran {
		r.mu.Unlock()
		return errors.New("cannot run the runner: it has run already")
	}
	r.ran = true
	r.mu.Unlock()
	r.owners.Go(r.spawnLoop)
	r.owners.Go(r.lookAgain)
	r.owners.Go(func() { r.helpers.Wait(r.onHelper) })
	r.owners.Go(func() { r.notices.Wait(r.onNotifySocket) })
	r.owners.Go(r.logs.Run)
	r.owners.Go(func() { r.events.run(r.quit) })
	r.resume()
	r.owners.Go(r.receive)
	select {
	case <-ctx.Done():
		return r.shutdown()
	case <-r.lost:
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
	case <-r.lost:
	case <-time.After(maxWait):
		r.mu.Lock()
		err = fmt.Errorf("cannot end %d processes: still there %s after SIGKILL", len(r.byKey), maxWait)
		r.mu.Unlock()
	}
	r.cancelSteps()
	close(r.quit)
	r.endProbes()
	r.helpers.Close()
	r.notices.Close()
	r.logs.Stop()
	r.keeper.conn.Shut()
	r.owners.Wait()
	r.close()
	return err
}

// endProbes ends all checks, and saves the status texts that the keeper does not have yet.
func (r *Runner) endProbes() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, p := range r.byKey {
		p.health.stopChecks()
		r.closeNotify(p)
		r.saveStatus(p)
	}
}

// Start queues s and returns at once; events tell what becomes of it. It returns ErrClosed,
// ErrKeyInUse, or an error for an impossible key. If s cannot be started, that is a Failed event.
func (r *Runner) Start(s Spec) error {
	if s.Key == "" || isProbe(s.Key) || len(s.Key) > wire.MaxKey/2 {
		return errors.New("cannot start: the key is empty or too long")
	}
	p := newProc(s.Key, s.Name, &s)
	p.memo = s.Memo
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
	r.admit(p)
	return nil
}

// admit queues p, whose key is free. Under mu.
func (r *Runner) admit(p *proc) {
	r.nextID++
	p.id = r.nextID
	p.output.config = logConfig(p.start.spec)
	r.byKey[p.key] = p
	r.pushToQueue(p)
}

// Logs calls emit for each line that the child called name wrote, whether it runs or not: see
// logs.Store.Read. With Follow it goes on over restarts of the child, until the runner ends.
func (r *Runner) Logs(ctx context.Context, name string, opt logs.Options, emit func(logs.Line) error) error {
	return r.logs.Read(ctx, name, opt, emit)
}

// Live returns all processes that have not ended, and those that wait to be forked, sorted by key.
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
			Key: p.key, Name: p.name, PID: p.pid, StartTime: p.startTime, Since: p.start.forkedAt, Up: p.hasReached(phaseUp), Stopping: p.stop.requested,
			Status: p.notify.describeStatus(), Memo: p.memo,
		}
		if p.stop.signalledAt != 0 {
			one.KillAt = time.Now().Add(p.stop.graceDeadline() - BootTime())
		}
		p.fillHealth(&one)
		p.fillHooks(&one)
		list = append(list, one)
	}
	return list
}
