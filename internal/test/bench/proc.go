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

// PartCommand is the first argument with which the benchmark starts itself as a helper process (see Part).
const PartCommand = "bench-part"

// Roles for Part.
const (
	roleChild      = "child"
	roleBareNode   = "node"
	roleSupervisor = "supervisor"
	rolePort       = "port"
	roleServer     = "server"
	roleCopier     = "copier"
	roleWebServer  = "web"
)

// proc is a process that the benchmark started.
type proc struct {
	cmd  *exec.Cmd
	in   io.WriteCloser // stdin; set only by startLoggedPart
	out  io.Reader      // stdout; set only by startLoggedPart
	done chan struct{}
}

// startProcess starts a process that dies with the benchmark and receives no signals from the terminal.
// Its output is appended to logPath, unless logPath is empty.
func startProcess(log string, args ...string) (*proc, error) {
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
	return p, p.start()
}

// startPart starts this binary in the given role (see Part), with pipes to its stdin and from its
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
	p := &proc{cmd: exec.Command(self, PartCommand, role, string(arg)), done: make(chan struct{})}
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	p.cmd.Stderr = log
	if p.in, err = p.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	// Do not use StdoutPipe: Wait would close that pipe before everything is read.
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer w.Close()
	p.cmd.Stdout, p.out = w, r
	return p, p.start()
}

// start starts the process and closes p.done when it has exited.
func (p *proc) start() error {
	if err := p.cmd.Start(); err != nil {
		return fmt.Errorf("cannot start a process: %w", err)
	}
	go func() {
		defer close(p.done)
		_ = p.cmd.Wait() // the exit status stays in cmd.ProcessState
	}()
	return nil
}

func (p *proc) pid() int { return p.cmd.Process.Pid }

// kill kills the process and waits until it has exited.
func (p *proc) kill() {
	_ = p.cmd.Process.Kill()
	<-p.done
}

func (p *proc) signal(sig syscall.Signal) error { return p.cmd.Process.Signal(sig) }

func (p *proc) hasExited() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// findProcessesUnder returns the pids of all processes whose program is in dir.
func findProcessesUnder(dir string) []int {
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

// anonMemoryKiB returns the anonymous memory of a process. Unlike RSS, it leaves out the pages of the
// binary, which all processes that map them share.
func anonMemoryKiB(pid int) (float64, error) {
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
