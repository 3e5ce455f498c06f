package lab

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/test/poll"
)

// Node is one node of a cluster. It can be started and stopped many times.
type Node struct {
	Name, Dir, IP string
	Bin           string   // the binary that starts the node; the default is the cluster's
	Env           []string // environment variables in addition to the test's

	cmd    *exec.Cmd     // nil if the node does not run
	exited chan struct{} // closed when the process of cmd has exited
}

// IsRunning reports whether the node was started, and the test has not yet stopped it or waited for its exit.
func (n *Node) IsRunning() bool { return n.cmd != nil }

// PID returns the pid of the node's keeper.
func (n *Node) PID() int { return n.cmd.Process.Pid }

// API returns the URL of the node's API. Without a credential, a test has the role view there.
func (n *Node) API() string { return "http://" + n.IP + ":7402" }

// Socket returns the path of the node's unix socket, where a test has all rights.
func (n *Node) Socket() string { return filepath.Join(n.Dir, "api.sock") }

// AdminClient returns a client that sends each request to the node's socket, whatever the host of its URL is.
func (n *Node) AdminClient() *http.Client {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", n.Socket())
	}
	return &http.Client{Timeout: 20 * time.Second, Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
}

// LogFile returns the path of a node's log.
func (c *Cluster) LogFile(n *Node) string { return filepath.Join(c.logDir, n.Name+".log") }

// Start starts a node whose data dir is prepared. It does not wait until the node answers: Settled does.
func (c *Cluster) Start(n *Node) {
	c.T.Helper()
	c.StartCommand(n, exec.Command(cmp.Or(n.Bin, c.Bin), "run", "--data", n.Dir, "--log-level", "debug"))
}

// StartCommand is Start with a command that the test has made, and whose process must become the
// node's keeper. Unless cmd says otherwise, the output goes to the node's log, and the node gets a
// process group of its own.
func (c *Cluster) StartCommand(n *Node, cmd *exec.Cmd) {
	c.T.Helper()
	if cmd.Stderr == nil {
		log, err := os.OpenFile(c.LogFile(n), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
		if err != nil {
			c.T.Fatal(err)
		}
		defer log.Close()
		cmd.Stdout, cmd.Stderr = log, log
	}
	cmd.Env = append(os.Environ(), n.Env...)
	cmd.Dir = Root()
	cmd.SysProcAttr = cmp.Or(cmd.SysProcAttr, &syscall.SysProcAttr{Setpgid: true})
	// If the test process dies, its block of addresses becomes free, so its nodes must die too.
	cmd.SysProcAttr.Pdeathsig = syscall.SIGKILL
	started, exited := make(chan error), make(chan struct{})
	go func() {
		defer close(exited)
		// The kernel sends Pdeathsig when the thread that forked exits, so keep that thread.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		err := cmd.Start()
		started <- err
		if err == nil {
			_ = cmd.Wait() // WaitForExit reads the exit code
		}
	}()
	if err := <-started; err != nil {
		c.T.Fatal(err)
	}
	n.cmd, n.exited = cmd, exited
	c.starvation.watch(n.Dir)
}

// AgentPID returns the pid of a node's agent.
func (c *Cluster) AgentPID(n *Node) (pid int) {
	c.T.Helper()
	poll.NoError(c.T, "the agent of "+n.Name, func() (err error) {
		pid, err = readAgentPID(n.Dir)
		return err
	})
	return pid
}

func readAgentPID(dataDir string) (int, error) {
	text, err := os.ReadFile(filepath.Join(dataDir, "run", "agent.pid"))
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(strings.TrimSpace(string(text)))
}

// KillAgent kills a node's agent, and waits until the keeper has started another one. The children go on.
func (c *Cluster) KillAgent(n *Node) {
	c.T.Helper()
	old := c.AgentPID(n)
	if err := syscall.Kill(old, syscall.SIGKILL); err != nil {
		c.T.Fatalf("cannot kill the agent of %s: %v", n.Name, err)
	}
	poll.Until(c.T, "another agent on "+n.Name, func() bool { return c.AgentPID(n) != old })
}

// Kill ends a node as a power cut would. It kills the keeper, and the agent and all children die with it.
func (c *Cluster) Kill(n *Node) {
	c.T.Helper()
	c.wasKilled = true
	agent, _ := readAgentPID(n.Dir) // 0 if the node has not got so far
	if err := n.cmd.Process.Kill(); err != nil {
		c.T.Fatal(err)
	}
	c.WaitForExit(n)
	// The agent dies a moment later. Until then it has the node's ports and data dir.
	poll.Until(c.T, "the death of the agent of "+n.Name, func() bool { return !isAlive(agent) })
}

// Stop stops a node with SIGTERM, and waits until it has exited.
func (c *Cluster) Stop(n *Node) {
	c.T.Helper()
	_ = n.cmd.Process.Signal(syscall.SIGTERM) // it may have exited by itself
	c.waitForStop(n)
}

// waitForStop waits for the exit of a node that has received SIGTERM, and kills the node if it is late.
func (c *Cluster) waitForStop(n *Node) {
	c.T.Helper()
	if !n.exitsInTime() {
		c.T.Errorf("node %s did not stop within %v of SIGTERM", n.Name, poll.Deadline)
		_ = n.cmd.Process.Kill()
		<-n.exited
	}
	n.cmd = nil
}

// WaitForExit waits until a node has exited, and returns its exit code. The test fails if the node goes on.
func (c *Cluster) WaitForExit(n *Node) int {
	c.T.Helper()
	if !n.exitsInTime() {
		c.T.Fatalf("node %s did not exit within %v", n.Name, poll.Deadline)
	}
	code := n.cmd.ProcessState.ExitCode()
	n.cmd = nil
	return code
}

func (n *Node) exitsInTime() bool {
	select {
	case <-n.exited:
		return true
	case <-time.After(poll.Deadline):
		return false
	}
}
