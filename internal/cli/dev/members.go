package dev

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/storage/store/host"
)

// member is one node of the cluster and its process.
type member struct {
	name, dir, log string
	bind           string
	port           int
	client         *client.Client

	process   *os.Process
	pid       int // 0 while it does not run
	started   time.Time
	restartAt time.Time // when to restart it; zero for never
	dirty     bool      // its last exit may have left processes behind
}

// prepareDataDirs creates the data dirs of all nodes, or uses existing ones.
func (d *devCluster) prepareDataDirs() error {
	names := make([]string, d.cfg.Nodes)
	for i := range names {
		names[i] = "n" + strconv.Itoa(i+1)
	}
	if extra := "n" + strconv.Itoa(d.cfg.Nodes+1); pathExists(filepath.Join(d.dir, extra)) {
		return fmt.Errorf("cannot run %d nodes in %s: it also contains %s; raise --nodes, or choose another --data", d.cfg.Nodes, d.dir, extra)
	}
	first, err := d.chooseFirstAddress(filepath.Join(d.dir, names[0]))
	if err != nil {
		return err
	}
	var token, door string
	for i, name := range names {
		m := &member{name: name, dir: filepath.Join(d.dir, name), log: filepath.Join(d.dir, name+".log")}
		o := node.Options{Name: name, Bind: addToIP(first, i).String(), Profile: d.cfg.Profile}
		var s node.Settings
		if i == 0 {
			if s, err = node.Init(m.dir, o); err == nil {
				door = net.JoinHostPort(s.Bind, strconv.Itoa(s.Port+1))
				token, err = node.Token(m.dir)
			}
		} else {
			s, err = node.Join(m.dir, door, token, o)
		}
		if err != nil {
			return err
		}
		m.bind, m.port = s.Bind, s.Port
		m.client, err = client.New(client.Config{Socket: node.Socket(m.dir), Timeout: requestTimeout, By: "dev"})
		if err != nil {
			return err
		}
		d.members = append(d.members, m)
	}
	return nil
}

// Living returns the data dir of a running node, if dir contains the data dirs of a cluster that dev
// runs. This makes the commands that dev prints work whichever node is killed. Any other dir is returned
// unchanged.
func Living(dir string) (string, error) {
	if pathExists(filepath.Join(dir, "node.json")) || !pathExists(filepath.Join(dir, "n1", "node.json")) {
		return dir, nil
	}
	for i := 1; i <= maxNodes; i++ {
		data := filepath.Join(dir, "n"+strconv.Itoa(i))
		if !pathExists(data) {
			break
		}
		if conn, err := net.Dial("unix", node.Socket(data)); err == nil {
			conn.Close()
			return data, nil
		}
	}
	return "", fmt.Errorf("none of the nodes in %s is running", dir)
}

func pathExists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// chooseFirstAddress returns the address of the first node. It comes from an existing data dir, or else
// from a block of free addresses.
func (d *devCluster) chooseFirstAddress(dir string) (net.IP, error) {
	s, err := node.Load(dir)
	if err == nil {
		d.resumed = true
		first := net.ParseIP(s.Bind)
		return first, checkPortsFree(first, s.Port, d.cfg.Nodes)
	}
	if !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	first, busy := findFreeAddressBlock(d.cfg.Nodes, func(first net.IP) error { return checkPortsFree(first, node.GossipPort, d.cfg.Nodes) })
	if first == nil {
		return nil, fmt.Errorf("cannot find free loopback addresses for %d nodes: %w", d.cfg.Nodes, busy)
	}
	if busy != nil {
		d.printf("%v: using %v and up instead\n", busy, first)
	}
	return first, nil
}

// findFreeAddressBlock finds a block of free addresses. It tries the blocks that start at 127.0.0.11,
// 127.0.1.11 and so on. busy is the reason why the first block cannot be used, if any.
func findFreeAddressBlock(n int, check func(first net.IP) error) (first net.IP, busy error) {
	for block := range 250 {
		first := net.IPv4(127, 0, byte(block), 11)
		err := check(first)
		if err == nil {
			return first, busy
		}
		if busy == nil {
			busy = err
		}
	}
	return nil, busy
}

func addToIP(first net.IP, offset int) net.IP {
	ip := first.To4()
	return net.IPv4(ip[0], ip[1], ip[2], ip[3]+byte(offset))
}

// checkPortsFree returns an error if a port of one of the nodes is in use. The error names the process
// that uses the port.
func checkPortsFree(first net.IP, port, nodes int) error {
	for i := range nodes {
		for p := port; p < port+3; p++ {
			addr := net.JoinHostPort(addToIP(first, i).String(), strconv.Itoa(p))
			lis, err := net.Listen("tcp", addr)
			if errors.Is(err, syscall.EADDRINUSE) {
				return fmt.Errorf("%s is in use%s", addr, describeListener(addToIP(first, i), p))
			}
			if err != nil {
				return fmt.Errorf("cannot listen on %s: %w", addr, err)
			}
			lis.Close()
		}
	}
	return nil
}

// describeListener returns " by NAME, pid PID" for the process that listens at an address, or "" if the
// kernel does not show it.
func describeListener(ip net.IP, port int) string {
	b := ip.To4()
	want := fmt.Sprintf("%02X%02X%02X%02X:%04X", b[3], b[2], b[1], b[0], port)
	any := fmt.Sprintf("00000000:%04X", port)
	data, err := os.ReadFile("/proc/net/tcp")
	if err != nil {
		return ""
	}
	for line := range strings.Lines(string(data)) {
		f := strings.Fields(line)
		if len(f) > 9 && (f[1] == want || f[1] == any) && f[3] == "0A" { // listening
			return describeSocketOwner("socket:[" + f[9] + "]")
		}
	}
	return ""
}

func describeSocketOwner(socket string) string {
	fds, _ := filepath.Glob("/proc/[0-9]*/fd/*")
	for _, fd := range fds {
		if link, err := os.Readlink(fd); err == nil && link == socket {
			pid := strings.Split(fd, "/")[2]
			comm, _ := os.ReadFile("/proc/" + pid + "/comm")
			return fmt.Sprintf(" by %s, pid %s", strings.TrimSpace(string(comm)), pid)
		}
	}
	return ""
}

// startNode starts a member's process. It must be called on the locked thread, because the kernel
// signals the process when the thread that forked it exits.
func (d *devCluster) startNode(m *member) error {
	out, err := os.OpenFile(m.log, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return fmt.Errorf("cannot open the log of %s: %w", m.name, err)
	}
	defer out.Close()
	cmd := exec.Command(d.cfg.Binary, "run", "--data", m.dir, "--log-level", d.cfg.LogLevel)
	cmd.Stdout, cmd.Stderr = out, out
	cmd.Env = append(os.Environ(), host.EnvTemporary+"=1")
	// In its own process group, the node gets no signal when the user presses Ctrl-C.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGTERM}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("cannot start %s: %w", m.name, err)
	}
	m.process, m.pid = cmd.Process, cmd.Process.Pid
	m.started, m.restartAt, m.dirty = time.Now(), time.Time{}, true
	d.wg.Go(func() {
		err := cmd.Wait()
		d.exits <- nodeExit{m, err}
	})
	return nil
}

// logTail returns the last lines of a member's log.
func (m *member) logTail() string {
	f, err := os.Open(m.log)
	if err != nil {
		return err.Error()
	}
	defer f.Close()
	if end, err := f.Seek(0, io.SeekEnd); err == nil {
		_, _ = f.Seek(max(0, end-2000), io.SeekStart)
	}
	data, _ := io.ReadAll(io.LimitReader(f, 2000))
	lines := strings.Split(strings.TrimSpace(string(data)), "\n")
	return strings.Join(lines[max(0, len(lines)-5):], "\n")
}
