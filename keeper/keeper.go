package keeper

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/leftover"
	"github.com/selfware/selfware/keeper/watcher"
	"github.com/selfware/selfware/keeper/wire"
)

const (
	// agentKey names the descriptor of the connection in the agent's environment.
	agentKey = "SELFWARE_KEEPER_FD"
	// When an agent has ended, the next one starts after a pause. The pause doubles each time,
	// until an agent has run for calm.
	firstPause = 100 * time.Millisecond
	lastPause  = 5 * time.Second
	calm       = 10 * time.Second
	// killTime bounds the wait for processes that were killed.
	killTime = 5 * time.Second
)

// Config says which agent to run, and where.
type Config struct {
	// Dir is the data dir of the node; run/ below it is used. Required.
	Dir string
	// Agent is the command line of the agent, which is this same binary. If it is empty, the keeper
	// starts no agents. It serves Conns, one connection after the other, and ends with the last.
	// Tests do that.
	Agent []string
	Conns []int
	// Version of this binary, for people.
	Version string
	// Words are passed to the new binary in an upgrade. It makes its Config of them.
	Words []string
	// StopTime is how long children may take to end when the node stops, whatever their grace. If it
	// is 0, that depends on who runs the node: see stopTime.
	StopTime time.Duration
	// GroupsOnly uses only process groups, even if there is a cgroup v2 tree.
	GroupsOnly bool
	// BootID names this boot of the machine; "" = ask the kernel.
	BootID string
	// Logger; nil = discard.
	Logger *slog.Logger
}

// Validate returns the first fault of c.
func (c *Config) Validate() error {
	switch {
	case c.Dir == "":
		return errors.New("cannot use keeper config: Dir is empty")
	case len(c.Agent) == 0 && len(c.Conns) == 0:
		return errors.New("cannot use keeper config: there is no agent")
	}
	return nil
}

func (c *Config) run(name string) string { return filepath.Join(c.Dir, "run", name) }

// Keeper is the parent of the processes of a node. Only the main thread uses the fields below the
// line.
type Keeper struct {
	cfg     Config
	log     *slog.Logger
	manager *manager
	procs   *procs
	wake    chan struct{} // wakes the main thread
	forked  chan struct{} // wakes the reaper
	threads sync.WaitGroup
	// forking is held from the fork until the child is in procs. Else the reaper could take it for
	// an orphan.
	forking sync.Mutex
	// reaping is held while a process is reaped, and during an upgrade: a process that was reaped
	// after the state was written would be unknown to the new binary.
	reaping  sync.Mutex
	work     []*wire.Message // under procs.mu
	requests chan *request

	// ---
	swept  bool // what an earlier keeper left behind is killed
	record *leftover.Record
	groups *cgroups
	score  oomScore
	clock  startClock
	null   *os.File

	hidden   []int // see hideFiles
	terminal bool  // see HasTerminal

	watching  time.Time // when a watcher was started last, or should have been
	unwatched bool      // that has failed, and the log says so

	started time.Time // of the agent
	tries   int
	due     *time.Timer     // calls onTime
	asked   <-chan struct{} // closed when the node is to end
	ending  bool
	stop    stop
	upgrade *request

	heap    heap
	worked  time.Time // when the main thread was last woken; zero: it has rested since
	relock  bool      // memory is locked, but new mappings are not: see relockMemory
	ipcLock lockCapability
}

// Run runs the keeper until the node has ended, and returns its exit code. The end of ctx asks the
// node to end. The main goroutine must call Run, and an init function must lock it to the main
// thread: the death signal of the children belongs to the thread that forks, and an exec
// keeps only the main thread.
func Run(ctx context.Context, c Config) (code int, err error) {
	if err := c.Validate(); err != nil {
		return 1, err
	}
	if unix.Gettid() != unix.Getpid() {
		return 1, errors.New("cannot run a keeper: this is not the main thread")
	}
	score := protectFromOOM()
	watcher.HideMemory()
	resetSignals()
	k, err := open(c)
	if err != nil {
		return 1, err
	}
	k.score = score
	return k.run(ctx), nil
}

// Connection returns the descriptor of the connection to the keeper, if a keeper has started this
// process as its agent. It does so once.
func Connection() (fd int, ok bool) {
	fd, err := strconv.Atoi(os.Getenv(agentKey))
	os.Unsetenv(agentKey)
	if err != nil {
		return -1, false
	}
	unix.CloseOnExec(fd)
	watcher.TakeName()
	watcher.HideMemory()
	return fd, true
}

func open(c Config) (*Keeper, error) {
	k := &Keeper{
		cfg: c, log: c.Logger, wake: make(chan struct{}, 1), forked: make(chan struct{}, 1),
		requests: make(chan *request), due: time.NewTimer(0), hidden: hideFiles(), terminal: HasTerminal(),
		ipcLock: withholdLockCapability(),
	}
	if k.log == nil {
		k.log = slog.New(slog.DiscardHandler)
	}
	var err error
	if k.procs, err = newProcs(); err != nil {
		return nil, fmt.Errorf("cannot make a timer: %v", err)
	}
	if k.null, err = os.OpenFile(os.DevNull, os.O_RDWR, 0); err != nil {
		return nil, fmt.Errorf("cannot open %s: %v", os.DevNull, err)
	}
	// After an upgrade, exclusive children are running. Their deadline must be watched before
	// anything is read from a disk or written to the log.
	k.heap.own()
	k.threads.Go(k.procs.watch)
	var live map[int]uint64
	if inherited != nil {
		live = k.inheritChildren(inherited)
	}
	k.lockMemory()
	if err := os.MkdirAll(c.run(""), 0o750); err != nil {
		return nil, fmt.Errorf("cannot create the run folder: %v", err)
	}
	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		k.log.Warn("cannot adopt orphans: children end with their first process", "err", err)
	}
	k.manager = openManager(k.log)
	if inherited != nil {
		k.manager.isReloading()
		k.inheritRecord(inherited, live)
		return k, nil
	}
	if k.record, err = leftover.Open(c.run(""), c.BootID, k.log); err != nil {
		return nil, err
	}
	k.groups = new(cgroups)
	if !c.GroupsOnly {
		k.groups = openCgroups(k.record.Head().Token)
	}
	k.record.Use(k.groups.base)
	k.record.Mark()
	k.procs.marker = k.record.Head().Marker()
	return k, nil
}

// run is the loop of the main thread.
func (k *Keeper) run(ctx context.Context) int {
	k.threads.Go(k.reapAll)
	k.threads.Go(k.manager.run)
	k.groups.countMemory()
	k.note("keeper.pid", os.Getpid())
	k.startWatcher()
	if len(k.cfg.Agent) > 0 {
		k.acceptUpgrades()
	}
	k.asked = ctx.Done()
	asked := k.asked
	look := time.NewTimer(idleTime)
	defer look.Stop()
	select {
	case <-watcher.Early:
		k.quit()
	default:
	}
	for {
		k.doWork()
		k.keepWatcher()
		if k.heap.collect() {
			k.relockMemory()
		}
		if code, over := k.checkAgent(); over {
			k.finish()
			return code
		}
		select {
		case <-k.wake:
			if k.worked.IsZero() {
				look.Reset(idleTime)
			}
			k.worked = time.Now()
		case <-look.C:
			look.Reset(k.rest())
		case <-k.due.C:
			k.onTime()
		case r := <-k.requests:
			k.begin(r)
		case <-asked:
			asked = nil
			k.quit()
		}
	}
}

// doWork records the processes that have ended, then forks those that the agent wants.
func (k *Keeper) doWork() {
	ended, handovers := k.procs.takeEnded()
	for _, h := range handovers {
		k.record.Died(h.from)
		k.record.Born(h.to, h.start)
	}
	for _, c := range ended {
		k.record.Died(c.pid)
		if k.ending && c.fenced {
			k.warnOfKill("the lease of the node ran out before an exclusive child had ended", endingOf(c.key, c.note))
		}
	}
	k.procs.lock()
	work := k.work
	k.work = nil
	k.procs.mu.Unlock()
	for _, m := range work {
		if m.Op == wire.Sweep {
			k.sweep()
		} else {
			k.fork(m)
			k.parkFiles()
		}
	}
	k.procs.files.closeDropped()
	k.parkFiles()
	for _, c := range ended { // after the forks, which are more urgent
		k.groups.give(c.group)
		k.groups.tidy() // it removes only some at a time
	}
	k.groups.tidy()
	k.groups.prepare()
}

func (k *Keeper) parkFiles() {
	if err := k.procs.files.park(); err != nil {
		k.log.Info("with thousands of children, starts will be slower on this node", "err", err)
	}
}

// sweep kills what an earlier keeper left behind, once. The agent asks for it when it has the ports
// of the node. Without them, this data dir may be a copy, and the processes may belong to a node
// that runs.
func (k *Keeper) sweep() {
	killed := 0
	if !k.swept {
		var err error
		if killed, err = k.record.Sweep(); err != nil {
			k.log.Error("cannot begin the record of processes", "err", err)
		}
		k.swept = true
	}
	k.procs.lock()
	defer k.procs.mu.Unlock()
	k.procs.send(&wire.Message{Op: wire.Swept, Number: int64(killed)})
}

// Over is the exit code of an agent that must not be started again, and whose children must not
// stay: its node is not in the cluster any more. Agents of earlier versions also use it when the
// state in their data dir differs from that of others; after a failed upgrade, such an agent may run
// under this keeper.
const Over = 44

// checkAgent looks whether the agent runs, and whether it has ended. If the node has ended, over is
// true, and code is its exit code.
func (k *Keeper) checkAgent() (code int, over bool) {
	k.procs.lock()
	status, ran, ever := k.procs.agentStatus, k.procs.ran, k.procs.ever
	linked := k.procs.conn != nil
	alive := k.procs.agent != 0 || linked
	if linked {
		status = nil // first, read what it has sent
	} else {
		k.procs.agentStatus = nil
	}
	k.procs.mu.Unlock()
	if len(k.cfg.Agent) == 0 {
		if linked {
			return 0, false
		}
		return 0, !k.serveNext()
	}
	if ran {
		k.onAgentRuns()
	}
	if status == nil {
		return 0, k.ending && !alive && (k.stop.over || k.procs.signalAll(0) == 0)
	}
	return k.onAgentEnd(*status, ran, ever)
}

// onAgentEnd decides what follows when an agent has ended. ran tells whether it had said Running,
// and ever whether any agent had. The results are those of checkAgent.
func (k *Keeper) onAgentEnd(status unix.WaitStatus, ran, ever bool) (code int, over bool) {
	code = codeOf(status)
	switch {
	case k.upgrade != nil && k.upgrade.ready && !k.ending:
		k.execute()
		k.due.Reset(0) // it has failed, so this binary needs an agent
	case k.onTrial() && code != Over && (code != 0 || !ran):
		k.rollBack(k.whyAgentEnded(status))
		k.restartAgent(status) // that has failed
	case k.ending && code != Over && k.procs.signalAll(0) > 0:
		k.watchStop() // it has not stopped them
	case k.ending && status.Signaled():
		return 0, true // perhaps it got SIGTERM before it could handle it
	case k.ending, code == 0, code == Over:
		return code, true
	case !ever && k.procs.isEmpty():
		return code, true // the node never worked, so another try would not help
	default:
		k.restartAgent(status)
	}
	return 0, false
}

// restartAgent sets the timer for the next agent.
func (k *Keeper) restartAgent(status unix.WaitStatus) {
	if time.Since(k.started) > calm {
		k.tries = 0
	}
	pause := min(firstPause<<min(k.tries, 10), lastPause)
	k.tries++
	k.due.Reset(pause)
	why := "the agent " + k.whyAgentEnded(status)
	k.finishUpgrade(errors.New(why))
	k.manager.show("the children run, but " + why)
	k.log.Error("the agent has ended; its children stay", "how", howOf(status), "next", pause)
}

func howOf(s unix.WaitStatus) string {
	if s.Signaled() {
		return "killed by " + wire.SignalName(s.Signal())
	}
	return fmt.Sprintf("exit code %d", s.ExitStatus())
}

func codeOf(s unix.WaitStatus) int {
	if s.Signaled() {
		return 1
	}
	return s.ExitStatus()
}

// onTime is called when the timer fires: to start an agent, or because the time that an agent had
// to start or to end is over.
func (k *Keeper) onTime() {
	alive := k.procs.signalAgent(0)
	switch {
	case k.procs.agentEnded(): // checkAgent decides what is next
	case k.ending:
		k.watchStop()
	case alive && k.upgrade != nil && k.upgrade.ready:
		k.log.Warn("the agent does not end in time; killing it")
		k.procs.signalAgent(unix.SIGKILL)
	case alive && k.upgrade != nil:
		k.onTrialTimeout()
	case !alive && len(k.cfg.Agent) > 0:
		k.startAgent()
	}
}

func (k *Keeper) startAgent() {
	k.started = time.Now()
	err := k.forkAgent()
	if err != nil {
		k.log.Error("cannot start the agent", "err", err)
		k.due.Reset(lastPause)
	} else if k.upgrade != nil {
		k.due.Reset(trialTime)
	}
	if err != nil && k.onTrial() {
		k.rollBack(fmt.Sprintf("cannot be started: %v", err))
	}
}

// finish kills the processes that are left, and frees everything.
func (k *Keeper) finish() {
	for deadline := time.Now().Add(killTime); k.procs.signalAll(unix.SIGKILL) > 0 && time.Now().Before(deadline); {
		select {
		case <-k.wake:
		case <-time.After(10 * time.Millisecond):
		}
		k.doWork()
	}
	k.doWork()
	k.endWatcher()
	k.record.KillRest()
	k.finishUpgrade(errors.New("the node has ended"))
	k.groups.close()
	k.record.Close()
}
