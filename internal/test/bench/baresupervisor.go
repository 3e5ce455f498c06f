package bench

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"syscall"

	"github.com/selfware/selfware/internal/base/wait"
)

// superConfig is the configuration of a bare supervisor.
type superConfig struct {
	Argv   []string // command line of a child; the child's name is appended
	Prefix string   // prefix of the children's names
	// Hosts are the addresses of the bare cluster. The supervisor commits an entry there before each
	// start, and another entry after each restart. If Hosts is empty, nothing is committed.
	Hosts []string
	// Loop selects the loop that most Go programs would begin with: os/exec and one goroutine for each
	// child. Restarts are not committed.
	Loop bool
}

// bareSupervisor is the simplest possible supervisor: it forks, waits for any child to exit, and forks
// again.
type bareSupervisor struct {
	cfg    superConfig
	client *bareClient

	mu       sync.Mutex
	names    map[int]string // by pid
	stopping bool
	idle     chan struct{} // signaled when the last child has exited
	forked   chan struct{} // signaled when there are children to wait for
}

// runBareSupervisor reads the commands "start N" and "stop" from stdin, and answers each with "ok". Its
// children are killed when it exits.
func runBareSupervisor(cfg superConfig) error {
	s := &bareSupervisor{cfg: cfg, names: make(map[int]string), idle: make(chan struct{}, 1), forked: make(chan struct{}, 1)}
	if len(cfg.Hosts) > 0 {
		s.client = newBareClient(cfg.Hosts)
	}
	// The parent-death signal is sent when the forking thread exits, so that thread must stay alive.
	runtime.LockOSThread()
	if !cfg.Loop {
		go s.reapChildren() // ends with the process
	}
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var n int
		if _, err := fmt.Sscanf(in.Text(), "start %d", &n); err != nil {
			s.killChildren()
		} else if err := s.startChildren(n); err != nil {
			return err
		}
		fmt.Println("ok")
	}
	return nil
}

func (s *bareSupervisor) startChildren(n int) error {
	s.mu.Lock()
	s.stopping = false
	s.mu.Unlock()
	if err := s.commitIfClustered(); err != nil {
		return err
	}
	for i := range n {
		name := fmt.Sprintf("%s%d", s.cfg.Prefix, i)
		if s.cfg.Loop {
			go s.runExecLoop(name) // ends with the process
		} else if err := s.forkChild(name); err != nil {
			return err
		}
	}
	return nil
}

// runExecLoop runs a child with os/exec and restarts it whenever it exits.
func (s *bareSupervisor) runExecLoop(name string) {
	runtime.LockOSThread()
	for {
		cmd := exec.Command(s.cfg.Argv[0], append(s.cfg.Argv[1:len(s.cfg.Argv):len(s.cfg.Argv)], name)...)
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
		if cmd.Start() != nil {
			return // the row fails because the child does not start
		}
		_ = cmd.Wait() // it was killed
	}
}

// commitIfClustered commits one entry to the bare cluster, if there is one.
func (s *bareSupervisor) commitIfClustered() error {
	if s.client == nil {
		return nil
	}
	return s.client.commitEntry()
}

func (s *bareSupervisor) forkChild(name string) error {
	argv := append(s.cfg.Argv[:len(s.cfg.Argv):len(s.cfg.Argv)], name)
	s.mu.Lock() // so that reapChildren finds the name even if the child exits at once
	defer s.mu.Unlock()
	pid, err := syscall.ForkExec(argv[0], argv, &syscall.ProcAttr{
		Env: os.Environ(), Files: []uintptr{0, 2, 2},
		Sys: &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL},
	})
	if err != nil {
		return fmt.Errorf("cannot start %s: %w", strings.Join(argv, " "), err)
	}
	s.names[pid] = name
	wait.Wake(s.forked)
	return nil
}

func (s *bareSupervisor) reapChildren() {
	runtime.LockOSThread()
	for {
		var ws syscall.WaitStatus
		pid, err := syscall.Wait4(-1, &ws, 0, nil)
		switch {
		case errors.Is(err, syscall.ECHILD):
			<-s.forked
			continue
		case err != nil:
			continue
		}
		s.mu.Lock()
		name, again := s.names[pid], !s.stopping
		delete(s.names, pid)
		if len(s.names) == 0 && s.stopping {
			wait.Wake(s.idle)
		}
		s.mu.Unlock()
		if again {
			s.restartChild(name)
		}
	}
}

func (s *bareSupervisor) restartChild(name string) {
	err := s.commitIfClustered()
	if err == nil {
		err = s.forkChild(name)
	}
	if err == nil {
		err = s.commitIfClustered() // like a real node, also commit that the child runs; this is not timed
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err) // the row fails because the child does not start
	}
}

func (s *bareSupervisor) killChildren() {
	s.mu.Lock()
	s.stopping = true
	n := len(s.names)
	for pid := range s.names {
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
	s.mu.Unlock()
	if n > 0 {
		<-s.idle
	}
}
