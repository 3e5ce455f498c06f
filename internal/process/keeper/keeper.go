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
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/priority"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/watcher"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

const (
	// agentFDEnv is the environment variable that gives the agent the descriptor of its connection.
	agentFDEnv = "SELFWARE_KEEPER_FD"
	// When an agent has exited, the next agent starts after a pause. The pause doubles each time, from
	// minRestartPause to maxRestartPause, until an agent has run for stableAgentTime.
	minRestartPause = 100 * time.Millisecond
	maxRestartPause = 5 * time.Second
	stableAgentTime = 10 * time.Second
	// killTimeout limits the wait for processes that were killed.
	killTimeout = 5 * time.Second
)

// Config says which agent to run, and where.
type Config struct {
	// Dir is the data dir of the node; run/ below it is used. Required.
	Dir string
	// Agent is the command line of the agent, which is this same binary. If it is empty, the keeper
	// starts no agents. Instead it serves Conns, one connection after the other, and exits after the
	// last. Tests use that.
	Agent []string
	Conns []int
	// Version of this binary, for people.
	Version string
	// Words are passed to the new binary in an upgrade, which builds its Config from them.
	Words []string
	// CheckDowngrade returns an error if the node must not go back to a binary of the previous release, whose level it gets.
	// It may take a few seconds, and may be nil.
	CheckDowngrade func(binary string, level int) error
	// StopTime is how long children may take to exit when the node stops, whatever their grace. If it is
	// 0, the time depends on what runs the node: see Keeper.stopTime.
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

func (c *Config) runPath(name string) string { return filepath.Join(c.Dir, "run", name) }

// Keeper is the parent of the processes of a node. Only the main thread uses the fields below the dashed
// line.
type Keeper struct {
	cfg     Config
	log     *slog.Logger
	manager *manager
	procs   *processTable
	wake    chan struct{} // wakes the main thread
	forked  chan struct{} // wakes the reaper
	threads sync.WaitGroup
	// forking is held from a fork until the child is in the process table. Otherwise the reaper could
	// mistake the child for an orphan.
	forking sync.Mutex
	// reaping is held while a process is reaped, and during an upgrade: a process that was reaped
	// after the state was written would be unknown to the new binary.
	reaping  sync.Mutex
	work     []*wire.Message // guarded by procs.mu
	requests chan *upgradeRequest
	answers  chan struct{} // capacity 1; signals that the agent has answered a check
	// busyReaders is how many messages of agents are being handled. That can take long, since closing a file may hang.
	busyReaders atomic.Int32

	// ---
	swept  bool // the leftovers of an earlier keeper have been killed
	record *leftover.Record
	groups *cgroups
	score  oomScore
	clock  startClock
	null   *os.File

	hidden   []int // see hideInheritedFDs
	terminal bool  // see HasTerminal

	watcherStarted time.Time // the last attempt to start a watcher
	watcherFailed  bool      // that attempt failed, and this was logged

	agentStarted  time.Time // when the agent was started
	agentRestarts int
	checks        checkCounter
	due           *time.Timer     // triggers onTimer
	stopRequested <-chan struct{} // closed when the node must stop
	ending        bool
	stop          stopProgress
	upgrade       *upgradeRequest

	heap     heap
	lastWork time.Time // when the main thread was last woken; zero if it has been idle since
	locked   memoryLock
	ipcLock  lockCapability
}

// Run runs the keeper until the node has stopped, and returns its exit code. The end of ctx asks the
// node to stop. The main goroutine must call Run, and an init function must lock that goroutine to the
// main thread: the parent-death signal of the children belongs to the thread that forks, and an exec
// keeps only the main thread.
func Run(ctx context.Context, c Config) (code int, err error) {
	if err := c.Validate(); err != nil {
		return 1, err
	}
	if unix.Gettid() != unix.Getpid() {
		return 1, errors.New("cannot run a keeper: this is not the main thread")
	}
	priority.RaiseKeeper()
	score := protectFromOOM()
	watcher.HideMemory()
	resetSignals()
	k, err := newKeeper(c)
	if err != nil {
		return 1, err
	}
	k.score = score
	return k.mainLoop(ctx), nil
}

// Connection returns the descriptor of the connection to the keeper, if a keeper has started this
// process as its agent. Only the first call returns it. That call also raises the priority of the process.
func Connection() (fd int, ok bool) {
	fd, err := strconv.Atoi(os.Getenv(agentFDEnv))
	os.Unsetenv(agentFDEnv)
	if err != nil {
		return -1, false
	}
	unix.CloseOnExec(fd)
	priority.RaiseAgent() // before HideMemory, after which only root can write to /proc/self
	watcher.TakeName()
	watcher.HideMemory()
	return fd, true
}

func newKeeper(c Config) (*Keeper, error) {
	k := &Keeper{
		cfg: c, log: c.Logger, wake: make(chan struct{}, 1), forked: make(chan struct{}, 1),
		requests: make(chan *upgradeRequest), due: time.NewTimer(0), hidden: hideInheritedFDs(), terminal: HasTerminal(),
		answers: make(chan struct{}, 1), ipcLock: withholdLockCapability(),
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
	k.heap.disableRuntimeGC()
	k.threads.Go(k.procs.enforceDeadlines)
	var live map[int]uint64
	if inherited != nil {
		live = k.inheritChildren(inherited)
	}
	k.lockMemory()
	if err := os.MkdirAll(c.runPath(""), 0o750); err != nil {
		return nil, fmt.Errorf("cannot create the run folder: %v", err)
	}
	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		k.log.Warn("cannot adopt orphaned processes: a child counts as exited when its first process exits", "err", err)
	}
	k.manager = newServiceManager(k.log)
	if inherited != nil {
		k.manager.notifyReloading()
		k.inheritRecord(inherited, live)
		return k, nil
	}
	if k.record, err = leftover.Open(c.runPath(""), c.BootID, k.log); err != nil {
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

// mainLoop is the loop of the main thread.
func (k *Keeper) mainLoop(ctx context.Context) int {
	k.threads.Go(k.reapAll)
	k.threads.Go(k.manager.sendLoop)
	k.groups.protectNode()
	if err := k.procs.shareLeases(k.groups.base); err != nil {
		k.log.Warn("cannot share the lease with the agent and the watcher: if the keeper is frozen, an exclusive child may run twice", "err", err)
	}
	k.relockMemory()
	k.startWatcher()
	k.writePIDFile("keeper.pid", os.Getpid())
	if len(k.cfg.Agent) > 0 {
		k.acceptUpgrades()
	}
	k.stopRequested = ctx.Done()
	asked := k.stopRequested
	look := time.NewTimer(idleTime)
	defer look.Stop()
	check := time.NewTicker(checkInterval)
	defer check.Stop()
	select {
	case <-watcher.Early:
		k.beginStop()
	default:
	}
	for {
		k.doWork()
		k.ensureWatcher()
		if k.heap.collectIfLarge() {
			k.relockMemory()
		}
		if code, over := k.checkAgent(); over {
			k.killAllAndClose()
			return code
		}
		select {
		case <-k.wake:
			if k.lastWork.IsZero() {
				look.Reset(idleTime)
			}
			k.lastWork = time.Now()
		case <-look.C:
			look.Reset(k.shrinkIfIdle())
		case <-k.due.C:
			k.onTimer()
		case <-check.C:
			k.killUnresponsiveAgent()
		case <-k.answerThatEndsTrial():
			k.finishUpgrade(nil)
			wait.Wake(k.answers) // killUnresponsiveAgent must see the answer too
		case r := <-k.requests:
			k.beginUpgrade(r)
		case <-asked:
			asked = nil
			k.beginStop()
		}
	}
}

// doWork records the processes that have exited, and then forks the processes that the agent has asked
// for.
func (k *Keeper) doWork() {
	ended, handovers := k.procs.takeEnded()
	for _, h := range handovers {
		k.record.Died(h.from)
		k.record.Born(h.to, h.start)
	}
	for _, c := range ended {
		k.record.Died(c.pid)
		if k.ending && c.fenced {
			k.warnOfKill("the lease of the node ran out before an exclusive child had ended", parseStopSettings(c.key, c.note))
		}
	}
	k.procs.lock()
	work := k.work
	k.work = nil
	k.procs.mu.Unlock()
	for _, m := range work {
		if m.Op == wire.Sweep {
			k.killLeftovers()
		} else {
			k.handleSpawn(m)
			k.parkFiles()
		}
	}
	k.procs.files.closeDropped()
	k.parkFiles()
	for _, c := range ended { // after the forks, which are more urgent
		k.groups.markUnused(c.group)
		k.groups.removeSomeUnused() // each call removes only a few
	}
	k.groups.removeSomeUnused()
	k.groups.prepareSpare()
}

func (k *Keeper) parkFiles() {
	if err := k.procs.files.parkIfNeeded(); err != nil {
		k.log.Info("with thousands of children, starts will be slower on this node", "err", err)
	}
}

// killLeftovers kills the processes that an earlier keeper left behind, once. The agent asks for that
// when it has bound the ports of the node. Until then, this data dir may be a copy, and the processes
// may belong to a running node.
func (k *Keeper) killLeftovers() {
	killed := 0
	if !k.swept {
		var err error
		if killed, err = k.record.Sweep(); err != nil {
			k.log.Error("cannot create the record of processes", "err", err)
		}
		k.swept = true
	}
	k.procs.lock()
	defer k.procs.mu.Unlock()
	k.procs.sendToAgent(&wire.Message{Op: wire.Swept, Number: int64(killed)})
}

// Over is the exit code of an agent that must not be started again, and whose children must not keep
// running, because its node has left the cluster.
const Over = 44

// checkAgent checks whether the agent has reported Running or has exited, and reacts to that. If the
// node has stopped, over is true and code is its exit code.
func (k *Keeper) checkAgent() (code int, over bool) {
	k.procs.lock()
	status, ran, ever := k.procs.agentStatus, k.procs.agentRan, k.procs.anyAgentRan
	linked := k.procs.conn != nil
	alive := k.procs.agent != 0 || linked
	if linked {
		status = nil // first read what the agent has sent
	} else {
		k.procs.agentStatus = nil
	}
	k.procs.mu.Unlock()
	if len(k.cfg.Agent) == 0 {
		if linked {
			return 0, false
		}
		return 0, !k.serveNextConn()
	}
	if ran {
		k.onAgentRunning()
	}
	if status == nil {
		return 0, k.ending && !alive && (k.stop.over || k.procs.signalAll(0) == 0)
	}
	return k.onAgentExit(*status, ran, ever)
}

// onAgentExit decides what follows when an agent has exited. ran is true if this agent had sent Running,
// and ever is true if any agent had. The results are those of checkAgent.
func (k *Keeper) onAgentExit(status unix.WaitStatus, ran, ever bool) (code int, over bool) {
	code = exitCodeOf(status)
	switch {
	case k.upgrade != nil && k.upgrade.yielding && !k.ending:
		k.performUpgrade()
		k.due.Reset(0) // the exec has failed, so this binary needs an agent
	case k.isOnTrial() && code != Over && (code != 0 || !ran):
		k.rollBack("the new agent " + k.describeAgentExit(status))
		k.scheduleAgentRestart(status) // the rollback has failed
	case k.ending && code != Over && k.procs.signalAll(0) > 0:
		k.advanceStop() // the agent has not stopped all children
	case k.ending && status.Signaled():
		return 0, true // perhaps it got SIGTERM before it could handle it
	case k.ending, code == 0, code == Over:
		return code, true
	case !ever && !k.checks.isHung && k.procs.isEmpty():
		return code, true // the node never worked, so another try would not help
	default:
		k.scheduleAgentRestart(status)
	}
	return 0, false
}

// scheduleAgentRestart sets the timer for the next agent, and reports why the last agent exited.
func (k *Keeper) scheduleAgentRestart(status unix.WaitStatus) {
	if time.Since(k.agentStarted) > stableAgentTime {
		k.agentRestarts = 0
	}
	pause := min(minRestartPause<<min(k.agentRestarts, 10), maxRestartPause)
	k.agentRestarts++
	k.due.Reset(pause)
	why := "the agent " + k.describeAgentExit(status)
	k.finishUpgrade(errors.New(why))
	k.manager.setStatus("the children keep running, but " + why)
	k.log.Error("the agent has exited; its children keep running", "how", describeWaitStatus(status), "next", pause)
}

func describeWaitStatus(s unix.WaitStatus) string {
	if s.Signaled() {
		return "killed by " + wire.SignalName(s.Signal())
	}
	return fmt.Sprintf("exit code %d", s.ExitStatus())
}

func exitCodeOf(s unix.WaitStatus) int {
	if s.Signaled() {
		return 1
	}
	return s.ExitStatus()
}

// onTimer is called when the timer fires: either to start an agent, or because an agent's time to start
// or to exit is over.
func (k *Keeper) onTimer() {
	alive := k.procs.signalAgent(0)
	switch {
	case k.procs.hasUnhandledAgentExit(): // checkAgent decides what is next
	case k.ending:
		k.advanceStop()
	case alive && k.upgrade != nil && k.upgrade.yielding:
		k.log.Warn("the agent did not exit in time; killing it")
		k.procs.signalAgent(unix.SIGKILL)
	case alive && k.upgrade != nil:
		k.onTrialTimeout()
	case !alive && len(k.cfg.Agent) > 0:
		k.startAgent()
	}
}

func (k *Keeper) startAgent() {
	k.rollBackIfFormerIsTooOld()
	k.agentStarted = time.Now()
	k.checks.startOver()
	k.takeAnswer() // of the previous agent
	err := k.forkAgent()
	if err != nil {
		k.log.Error("cannot start the agent", "err", err)
		k.due.Reset(maxRestartPause)
	} else if k.upgrade != nil {
		k.due.Reset(trialTime)
	}
	if err != nil && k.isOnTrial() {
		k.rollBack(fmt.Sprintf("the new agent cannot be started: %v", err))
	}
}

// killAllAndClose kills the remaining processes, and frees all resources.
func (k *Keeper) killAllAndClose() {
	for deadline := time.Now().Add(killTimeout); k.procs.signalAll(unix.SIGKILL) > 0 && time.Now().Before(deadline); {
		select {
		case <-k.wake:
		case <-time.After(10 * time.Millisecond):
		}
		k.doWork()
	}
	k.doWork()
	k.killWatcherAndWait()
	k.record.KillRest()
	k.removeNetworkLeftovers()
	k.finishUpgrade(errors.New("the node has stopped"))
	k.groups.close()
	k.record.Close()
}
