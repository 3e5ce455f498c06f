package lab

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// Node is one node process.
type Node struct {
	Name, Dir, IP string
	Bin           string   // that it is started with; empty is that of the cluster
	Env           []string // besides the test's

	cmd  *exec.Cmd // nil: it does not run
	done chan struct{}
	log  *os.File
}

// Runs tells whether the node was started and has not been stopped.
func (p *Node) Runs() bool { return p.cmd != nil }

// PID is that of the node's keeper.
func (p *Node) PID() int { return p.cmd.Process.Pid }

// API is the URL of the node's API.
func (p *Node) API() string { return "http://" + p.IP + ":7402" }

// Start starts a node.
func (c *Cluster) Start(p *Node) {
	c.T.Helper()
	log, err := os.OpenFile(c.LogFile(p), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		c.T.Fatal(err)
	}
	p.log = log
	p.cmd = exec.Command(cmp.Or(p.Bin, c.Bin), "run", "--data", p.Dir, "--log-level", "debug")
	p.cmd.Env = append(os.Environ(), p.Env...)
	p.cmd.Dir = Root()
	p.cmd.Stdout, p.cmd.Stderr = log, log
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := p.cmd.Start(); err != nil {
		c.T.Fatal(err)
	}
	p.done = make(chan struct{})
	go func(cmd *exec.Cmd, done chan struct{}) {
		_ = cmd.Wait()
		close(done)
	}(p.cmd, p.done)
}

// LogFile is where a node's log is.
func (c *Cluster) LogFile(p *Node) string { return filepath.Join(c.logs, p.Name+".log") }

// AgentOf is the pid of a node's agent.
func (c *Cluster) AgentOf(p *Node) int {
	c.T.Helper()
	text, err := os.ReadFile(filepath.Join(p.Dir, "run", "agent.pid"))
	if err != nil {
		c.T.Fatal(err)
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil {
		c.T.Fatal(err)
	}
	return pid
}

// Kill9 ends a node as a power cut of its machine would: its keeper, with which the
// agent and all children end.
func (c *Cluster) Kill9(p *Node) {
	c.T.Helper()
	if err := p.cmd.Process.Kill(); err != nil {
		c.T.Fatal(err)
	}
	<-p.done
	p.over()
}

// Ended waits for a node that ends by itself, and gives its exit code. late: it has
// not, and runs on.
func (p *Node) Ended(limit time.Duration) (code int, late bool) {
	select {
	case <-p.done:
	case <-time.After(limit):
		return 0, true
	}
	code = p.cmd.ProcessState.ExitCode()
	p.over()
	return code, false
}

func (p *Node) over() {
	p.log.Close()
	p.cmd = nil
}

// Stop ends a node in peace.
func (c *Cluster) Stop(p *Node) {
	_ = p.cmd.Process.Signal(syscall.SIGTERM)
	if _, late := p.Ended(20 * time.Second); late {
		c.T.Errorf("node %s did not stop within 20 s of SIGTERM", p.Name)
		_ = p.cmd.Process.Kill()
		<-p.done
		p.over()
	}
}
