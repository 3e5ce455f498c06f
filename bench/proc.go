package bench

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// hidden is the command with which this binary runs a part of the benchmark.
const hidden = "bench-part"

// Roles for Part.
const (
	roleChild      = "child"
	roleBareNode   = "node"
	roleSupervisor = "supervisor"
	rolePort       = "port"
	roleServer     = "server"
	roleCopier     = "copier"
)

// proc is a process that the benchmark started.
type proc struct {
	cmd  *exec.Cmd
	in   io.WriteCloser // of a part
	out  io.Reader      // of a part
	done chan struct{}
}

// start starts a process that dies with this one and gets no signals from the terminal. Its
// output goes to the file log, if there is one.
func start(log string, args ...string) (*proc, error) {
	p := &proc{cmd: exec.Command(args[0], args[1:]...), done: make(chan struct{})}
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if log != "" {
		f, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err != nil {
			return nil, fmt.Errorf("cannot open a log: %w", err)
		}
		defer f.Close()
		p.cmd.Stdout, p.cmd.Stderr = f, f
	}
	return p, p.run()
}

// startPart starts this binary in one of the roles, with pipes to its stdin and from its
// stdout.
func startPart(self, role string, config any) (*proc, error) {
	return startLoggedPart(os.Stderr, self, role, config)
}

// startLoggedPart is startPart with a file for its stderr.
func startLoggedPart(log *os.File, self, role string, config any) (*proc, error) {
	arg, err := json.Marshal(config)
	if err != nil {
		return nil, err
	}
	p := &proc{cmd: exec.Command(self, hidden, role, string(arg)), done: make(chan struct{})}
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	p.cmd.Stderr = log
	if p.in, err = p.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	// Use our own pipe: Wait would close that of cmd before everything is read.
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer w.Close()
	p.cmd.Stdout, p.out = w, r
	return p, p.run()
}

// run starts p and waits for its end in the background.
func (p *proc) run() error {
	if err := p.cmd.Start(); err != nil {
		return fmt.Errorf("cannot start a process: %w", err)
	}
	go func() {
		defer close(p.done)
		_ = p.cmd.Wait() // the caller knows how it ends
	}()
	return nil
}

func (p *proc) pid() int { return p.cmd.Process.Pid }

// kill kills p and waits for its end.
func (p *proc) kill() {
	_ = p.cmd.Process.Kill()
	<-p.done
}

func (p *proc) signal(sig syscall.Signal) error { return p.cmd.Process.Signal(sig) }

// ended is true if p has ended.
func (p *proc) ended() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// leftovers returns the processes whose program is in dir.
func leftovers(dir string) []int {
	var pids []int
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil || !bytes.HasPrefix(text, []byte(dir+"/")) {
			continue
		}
		if pid, err := strconv.Atoi(strings.Split(file, "/")[2]); err == nil {
			pids = append(pids, pid)
		}
	}
	return pids
}

// memory returns the anonymous memory of a process in KiB. Unlike RSS, it leaves out the pages of the
// binary, which are in memory only once however many processes have mapped them.
func memory(pid int) (float64, error) {
	const which = "RssAnon:"
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, fmt.Errorf("cannot read the memory of a process: %w", err)
	}
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, which); ok {
			return strconv.ParseFloat(strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(rest), "kB")), 64)
		}
	}
	return 0, fmt.Errorf("cannot read the memory of process %d: no %s", pid, which)
}
