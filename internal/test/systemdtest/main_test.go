package systemdtest

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/bug"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// binary is the selfware-node that the machines get.
var binary string

func TestMain(m *testing.M) {
	if !need.IsLab() {
		fmt.Println("needs make test-systemd")
		return
	}
	dir, err := os.MkdirTemp("", "selfware-systemd-")
	if err == nil {
		binary = filepath.Join(dir, "selfware-node")
		err = build()
	}
	if err == nil {
		err = script("image")
	}
	if err == nil {
		err = all.guard()
	}
	code := 2
	if err == nil {
		code = m.Run()
		err = all.remove()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 2
	}
	os.RemoveAll(dir)
	os.Exit(code)
}

// build builds the binary, with all seeded bugs if some are hunted.
func build() error {
	if os.Getenv(bug.OfTests) == "" {
		return lab.Install(lab.Root(), binary)
	}
	overlay, err := bug.Overlay(lab.Root(), filepath.Dir(binary))
	if err != nil {
		return err
	}
	return lab.Build(lab.Root(), binary, "-trimpath", "-overlay", overlay)
}

// script runs scripts/systemd-machine.sh.
func script(command string, env ...string) error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, filepath.Join(lab.Root(), "scripts", "systemd-machine.sh"), command)
	cmd.Env = append(append(os.Environ(), "SELFWARE_BINARY="+binary), env...)
	if all.names != nil {
		cmd.ExtraFiles = []*os.File{all.names}
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("systemd-machine.sh %s: %w\n%s", command, err, out)
	}
	return nil
}

// pool holds the clusters of this run.
type pool struct {
	names   *os.File // the guard reads them
	removes *exec.Cmd

	mu    sync.Mutex
	count int
	idle  []*cluster
}

var all pool

// guard starts a process that removes all machines when this one and its scripts have ended, however
// that came: it reads the names of clusters until nobody can write any more.
func (p *pool) guard() error {
	read, write, err := os.Pipe()
	if err != nil {
		return err
	}
	defer read.Close()
	p.removes = exec.Command("bash", "-c", `for name in $(cat); do SELFWARE_MACHINES=$name "$0" down || exit; done`,
		filepath.Join(lab.Root(), "scripts", "systemd-machine.sh"))
	p.removes.Stdin, p.removes.Stderr = read, os.Stderr
	p.removes.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C is not for it
	p.names = write
	return p.removes.Start()
}

func (p *pool) remove() error {
	p.names.Close()
	if err := p.removes.Wait(); err != nil {
		return fmt.Errorf("cannot remove the machines: %w", err)
	}
	return nil
}

// boot makes a new cluster. Its second machine has the unit of the first release.
func (p *pool) boot() (*cluster, error) {
	p.mu.Lock()
	c := &cluster{name: fmt.Sprintf("t%d%c", os.Getpid(), 'a'+rune(p.count))}
	p.count++
	p.mu.Unlock()
	if _, err := io.WriteString(p.names, c.name+"\n"); err != nil {
		return nil, err
	}
	if err := script("up", "SELFWARE_MACHINES="+c.name); err != nil {
		return nil, err
	}
	for i := range clusterSize {
		c.machines = append(c.machines, &machine{name: fmt.Sprint(c.name, i+1)})
	}
	unit, err := os.ReadFile("testdata/released.service")
	if err == nil {
		_, err = c.machines[1].input(string(unit), "cat >deploy/selfware-node.service")
	}
	if err != nil {
		return nil, err
	}
	// Where the tests have few processors, a node may be silent for long; only one that is down is lost.
	return c, script("cluster", "SELFWARE_MACHINES="+c.name, "SELFWARE_PROFILE=wan")
}

// take gives an idle cluster, or boots one.
func (p *pool) take() (*cluster, error) {
	p.mu.Lock()
	if len(p.idle) == 0 {
		p.mu.Unlock()
		return p.boot()
	}
	defer p.mu.Unlock()
	c := p.idle[0]
	p.idle = p.idle[1:]
	return c, nil
}

func (p *pool) give(c *cluster) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, c)
}
