package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

	"github.com/selfware/selfware/jepsen-lite/clock"
	"github.com/selfware/selfware/jepsen-lite/vswitch"
)

// procNode is one node of a procLab.
type procNode struct {
	lab       *procLab
	name, log string
	dir       string
	ns        *vswitch.Namespace // nil on loopback
	http      *http.Client
	disk      *disk
	clock     *pageClock // nil without CanClock
	hang      *hangSetup // nil without CanDiskHang

	startMu sync.Mutex // held while the node is started

	mu             sync.Mutex
	ip             string
	keeper         Proc
	lastAgent      Proc          // saves a scan of all processes, which is slow if there are thousands
	done           chan struct{} // closed when the keeper has exited; nil before the first start
	exitCode       int           // the keeper's exit code; -1 after a signal
	boot           int
	left           bool
	upgradedBinary string // empty if the node runs the lab's binary
}

var errDown = errors.New("it is down")

// Name implements Node.
func (n *procNode) Name() string { return n.name }

// IP implements Node.
func (n *procNode) IP() string { n.mu.Lock(); defer n.mu.Unlock(); return n.ip }

// HTTP implements Node.
func (n *procNode) HTTP() *http.Client { return n.http }

// DataDir implements Node.
func (n *procNode) DataDir() string { return n.dir }

// Log implements Node.
func (n *procNode) Log() string { return n.log }

// Boot implements Node.
func (n *procNode) Boot() int { n.mu.Lock(); defer n.mu.Unlock(); return n.boot }

// Left implements Node.
func (n *procNode) Left() bool { n.mu.Lock(); defer n.mu.Unlock(); return n.left }

// Disk implements Node.
func (n *procNode) Disk() Disk {
	if !n.lab.can.Has(CanDiskFull) {
		return nil
	}
	return n.disk
}

// Clock implements Node.
func (n *procNode) Clock() Clock {
	if n.clock == nil {
		return nil
	}
	return n.clock
}

// binaryPath returns the binary that the node runs.
func (n *procNode) binaryPath() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return cmp.Or(n.upgradedBinary, n.lab.cfg.Binary)
}

// newRunCommand returns the command that runs the node with its output going to log.
func (n *procNode) newRunCommand(log *os.File) *exec.Cmd {
	argv := []string{n.binaryPath()}
	if n.hang != nil {
		argv = n.hang.launcherArgs()
	}
	argv = append(argv, "run", "--data", n.dir, "--log-level", n.lab.cfg.LogLevel)
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Stdout, cmd.Stderr = log, log
	// Linux may divide the processors between sessions first. In the tester's session, hundreds of busy children would
	// delay the tester despite its priority, and with it the packets of all nodes.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
	cmd.Env = os.Environ()
	if n.clock != nil {
		cmd.Env = append(cmd.Env, clock.Variable+"="+n.clock.path)
	}
	return cmd
}

// Start implements Node.
func (n *procNode) Start(context.Context) error {
	n.startMu.Lock()
	defer n.startMu.Unlock()
	if _, err := n.Keeper(); err == nil {
		return nil
	}
	if n.Boot() > 0 {
		if err := n.waitForExit(killLimit); err != nil {
			return err
		}
	}
	log, err := os.OpenFile(n.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return fmt.Errorf("cannot start %s: %w", n.name, err)
	}
	defer log.Close()
	cmd := n.newRunCommand(log)
	if err := n.lab.thread.startCommand(cmd, n.ns); err != nil {
		return fmt.Errorf("cannot start %s: %w", n.name, err)
	}
	p, err := procOf(cmd.Process.Pid)
	if err != nil {
		p = Proc{PID: cmd.Process.Pid} // it has already exited; no process will match this
	}
	done := make(chan struct{})
	n.mu.Lock()
	n.keeper, n.done = p, done
	n.boot++
	n.mu.Unlock()
	go func() {
		_ = cmd.Wait() // the node's log says why it exited
		n.mu.Lock()
		n.exitCode = cmd.ProcessState.ExitCode()
		n.mu.Unlock()
		close(done)
	}()
	return nil
}

// Keeper implements Node.
func (n *procNode) Keeper() (Proc, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.done == nil {
		return Proc{}, errDown
	}
	if _, err := State(n.keeper); err != nil { // fails before done is closed, which waits for the reaping
		return Proc{}, errDown
	}
	return n.keeper, nil
}

// Agent implements Node.
func (n *procNode) Agent() (Proc, error) {
	k, err := n.Keeper()
	if err != nil {
		return Proc{}, err
	}
	n.mu.Lock()
	agent := n.lastAgent
	n.mu.Unlock()
	if s, err := readStat(agent.PID); err == nil && s.Proc == agent && s.looksLikeAgentOf(k) {
		return agent, nil
	}
	agent, err = findAgent(k)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.lastAgent = agent
	return agent, err
}

// Children implements Node.
func (n *procNode) Children() ([]Proc, error) {
	k, err := n.Keeper()
	if err != nil {
		return nil, err
	}
	return findChildren(k)
}

// Kill implements Node.
func (n *procNode) Kill() error {
	k, err := n.Keeper()
	if err != nil {
		return nil // already down
	}
	all, err := listDescendants(k.PID)
	if err != nil {
		return fmt.Errorf("cannot kill %s: %w", n.name, err)
	}
	_ = syscall.Kill(k.PID, syscall.SIGKILL) // the pid is safe to use: it is our child, and is reaped only just before done is closed
	for _, s := range all {
		_ = Signal(s.Proc, syscall.SIGKILL) // most have already died with the keeper
	}
	if err := n.waitForExit(killLimit); err != nil {
		return err
	}
	for _, s := range all {
		if err := Await(s.Proc, "", killLimit); err != nil {
			return fmt.Errorf("cannot kill %s: %w", n.name, err)
		}
	}
	return nil
}

// Stop implements Node.
func (n *procNode) Stop(context.Context) error {
	k, err := n.Keeper()
	if err != nil {
		return nil
	}
	if err := Signal(k, syscall.SIGTERM); err != nil {
		return nil // it has exited by itself
	}
	return n.waitForExit(stopLimit)
}

func (n *procNode) waitForExit(limit time.Duration) error {
	n.mu.Lock()
	done := n.done
	n.mu.Unlock()
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case <-done:
		return nil
	case <-timer.C:
		return fmt.Errorf("node %s has not ended within %v", n.name, limit)
	}
}

// Freeze implements Node.
func (n *procNode) Freeze() error {
	k, err := n.Keeper()
	if err != nil {
		return fmt.Errorf("cannot freeze %s: %w", n.name, err)
	}
	return freezeProcessTree(k)
}

// Thaw implements Node.
func (n *procNode) Thaw() error {
	k, err := n.Keeper()
	if err != nil {
		return nil // killed while frozen
	}
	return thawProcessTree(k)
}
