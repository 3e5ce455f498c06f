package lab

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"time"
)

// composeNode is one container of a composeLab.
type composeNode struct {
	lab       *composeLab
	name, log string
	id        string // of the container
	http      *http.Client
	disk      *disk
	clock     *pageClock // nil without CanClock

	mu     sync.Mutex
	keeper Proc
	ip     string
	boot   int
}

// Name implements Node.
func (n *composeNode) Name() string { return n.name }

// HTTP implements Node.
func (n *composeNode) HTTP() *http.Client { return n.http }

// DataDir implements Node.
func (n *composeNode) DataDir() string { return filepath.Join(n.disk.mountPoint(), "data") }

// Log implements Node.
func (n *composeNode) Log() string { return n.log }

// Boot implements Node.
func (n *composeNode) Boot() int { n.mu.Lock(); defer n.mu.Unlock(); return n.boot }

// Left implements Node.
func (n *composeNode) Left() bool { return false }

// Disk implements Node.
func (n *composeNode) Disk() Disk { return n.disk }

// Clock implements Node.
func (n *composeNode) Clock() Clock {
	if n.clock == nil {
		return nil
	}
	return n.clock
}

// IP implements Node. Docker may assign a different address at each start.
func (n *composeNode) IP() string {
	if _, err := n.Keeper(); err != nil {
		return ""
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.ip
}

// Keeper implements Node. It returns process 1 of the container, with the pid that the tester sees.
// Docker restarts a container when its process exits, so the pid may change at any time. The container
// then has a new network namespace, and Keeper reapplies the cuts.
func (n *composeNode) Keeper() (Proc, error) {
	n.mu.Lock()
	last := n.keeper
	n.mu.Unlock()
	if last.PID != 0 {
		if _, err := State(last); err == nil {
			return last, nil
		}
	}
	c, err := n.lab.docker.inspectContainer(n.id)
	if err != nil {
		return Proc{}, err
	}
	if !c.State.Running || c.State.PID == 0 {
		return Proc{}, errDown
	}
	k, err := procOf(c.State.PID)
	if err != nil {
		return Proc{}, errDown
	}
	n.mu.Lock()
	n.keeper = k
	for _, net := range c.NetworkSettings.Networks {
		n.ip = net.IPAddress
	}
	n.mu.Unlock()
	if last.PID != 0 && n.lab.net != nil {
		return k, n.lab.net.rewriteAllRules()
	}
	return k, nil
}

// Agent implements Node.
func (n *composeNode) Agent() (Proc, error) {
	k, err := n.Keeper()
	if err != nil {
		return Proc{}, err
	}
	return findAgent(k)
}

// Children implements Node.
func (n *composeNode) Children() ([]Proc, error) {
	k, err := n.Keeper()
	if err != nil {
		return nil, err
	}
	return findChildren(k)
}

// Start implements Node.
func (n *composeNode) Start(context.Context) error {
	if err := n.lab.docker.postContainerAction(n.id, "start"); err != nil {
		return fmt.Errorf("cannot start %s: %w", n.name, err)
	}
	n.mu.Lock()
	n.boot++
	n.mu.Unlock()
	_, err := n.Keeper()
	return err
}

// Kill implements Node.
func (n *composeNode) Kill() error {
	k, err := n.Keeper()
	if err != nil {
		return nil
	}
	if err := n.lab.docker.postContainerAction(n.id, "kill"); err != nil {
		return fmt.Errorf("cannot kill %s: %w", n.name, err)
	}
	if err := Await(k, "", killLimit); err != nil {
		return err
	}
	// Docker marks a container as stopped shortly after its process has exited.
	return pollUntil(context.Background(), killLimit, n.name+" is down", func() string {
		c, err := n.lab.docker.inspectContainer(n.id)
		if err != nil || c.State.Running {
			return fmt.Sprintf("it runs (%v)", err)
		}
		return ""
	})
}

// Stop implements Node.
func (n *composeNode) Stop(context.Context) error {
	return n.lab.docker.postContainerAction(n.id, "stop?t="+strconv.Itoa(int(stopLimit/time.Second)))
}

// Freeze implements Node. Docker freezes the container's cgroup.
func (n *composeNode) Freeze() error {
	if err := n.lab.docker.postContainerAction(n.id, "pause"); err != nil {
		return fmt.Errorf("cannot freeze %s: %w", n.name, err)
	}
	c, err := n.lab.docker.inspectContainer(n.id)
	if err == nil && !c.State.Paused {
		err = fmt.Errorf("cannot freeze %s: it still runs", n.name)
	}
	return err
}

// Thaw implements Node.
func (n *composeNode) Thaw() error {
	c, err := n.lab.docker.inspectContainer(n.id)
	if err != nil {
		return err
	}
	if c.State.Paused {
		if err := n.lab.docker.postContainerAction(n.id, "unpause"); err != nil {
			return err
		}
	}
	if k, err := n.Keeper(); err == nil {
		return thawProcessTree(k) // for processes that were stopped individually
	}
	return nil
}

// saveLog writes the container's output from all its starts to the node's log file.
func (n *composeNode) saveLog() error {
	f, err := os.Create(n.log)
	if err != nil {
		return fmt.Errorf("cannot keep the log of %s: %w", n.name, err)
	}
	defer f.Close()
	cmd := exec.Command("docker", "logs", n.id)
	cmd.Stdout, cmd.Stderr = f, f
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("cannot keep the log of %s: %w", n.name, err)
	}
	return nil
}
