package machinetest

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/poll"
)

// patience limits a boot, a command and a wait. It is longer than poll.Deadline because emulation is slow.
const patience = 10 * time.Minute

// machine is a virtual machine. The first machine of a test is n1 at 10.0.0.1, and the second is n2 at 10.0.0.2.
type machine struct {
	t      *testing.T
	number int
	name   string
	image  string // the folder from scripts/machine-disk.sh
	folder string // for the disks and sockets of all machines of the test
	sshIP  string // the loopback address at which qemu forwards sshPort to the machine
	// alone is true if the test has no other machine.
	alone bool
	qemu  *exec.Cmd
}

const sshPort = "2222"

// bootMachines boots a fresh machine for each of one or two systems.
func bootMachines(t *testing.T, systems ...system) (machines []*machine) {
	t.Helper()
	folder, addresses := t.TempDir(), loopback.Reserve(t)
	for i, s := range systems {
		image, err := runOnHost("scripts/machine-disk.sh", s.codename)
		check(t, err)
		m := &machine{t: t, number: i + 1, name: fmt.Sprint("n", i+1), image: image, folder: folder, sshIP: addresses.IP(i + 1)}
		m.alone = len(systems) == 1
		_, err = runOnHost("qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", image+"/disk", m.hostPath("disk"))
		check(t, err)
		t.Cleanup(m.cleanUp)
		m.powerOn()
		machines = append(machines, m)
	}
	for _, m := range machines {
		m.waitForBoot()
	}
	return machines
}

func (m *machine) hostPath(name string) string { return filepath.Join(m.folder, m.name+"."+name) }

// powerOn starts qemu. Call waitForBoot before the first command.
func (m *machine) powerOn() {
	m.t.Helper()
	peer := filepath.Join(m.folder, fmt.Sprintf("n%d.link", 3-m.number))
	m.qemu = exec.Command("qemu-system-x86_64", "-accel", "tcg", "-cpu", "max", "-m", "1024", "-nodefaults", "-display", "none",
		"-serial", "stdio", "-kernel", m.image+"/kernel", "-initrd", m.image+"/initrd",
		"-append", "root=/dev/vda ro console=ttyS0 quiet mitigations=off systemd.default_timeout_start_sec=600 systemd.hostname="+m.name,
		"-device", "virtio-rng",
		// What the machine has flushed survives a kill of qemu. It need not survive a crash of the host.
		"-drive", "if=virtio,format=qcow2,cache=unsafe,file="+m.hostPath("disk"),
		// With "restrict", qemu forwards no packet to the host or beyond it, except for the SSH connection.
		"-netdev", fmt.Sprintf("user,id=outside,restrict=on,ipv6=off,hostfwd=tcp:%s:%s-:22", m.sshIP, sshPort),
		"-device", "virtio-net,netdev=outside,mac=52:54:00:00:00:10",
		// Datagrams need no connection, so the link works again as soon as both machines run.
		"-netdev", fmt.Sprintf("dgram,id=link,local.type=unix,local.path=%s,remote.type=unix,remote.path=%s", m.hostPath("link"), peer),
		"-device", fmt.Sprintf("virtio-net,netdev=link,mac=52:54:00:00:00:%02d", m.number))
	if m.alone {
		// The machine's clock counts its instructions, so a busy host causes no timeouts in it. Two machines cannot do
		// that, because their clocks must agree.
		m.qemu.Args = append(m.qemu.Args, "-icount", "shift=0,sleep=on")
	}
	console, err := os.Create(m.hostPath("console"))
	check(m.t, err)
	defer console.Close()
	m.qemu.Stdout, m.qemu.Stderr = console, console
	m.qemu.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	check(m.t, m.qemu.Start())
}

func (m *machine) waitForBoot() {
	m.t.Helper()
	m.waitFor("SSH answers", "true")
	m.run("systemctl is-system-running --wait || { systemctl --failed; false; }")
}

// cutPower kills qemu, so the machine loses all that it has not written to its disk.
func (m *machine) cutPower() {
	if m.qemu != nil && m.qemu.Process != nil {
		_ = m.qemu.Process.Kill()
		_ = m.qemu.Wait() // it reports the kill
	}
	m.qemu = nil
}

func (m *machine) cleanUp() {
	if m.t.Failed() {
		console, _ := os.ReadFile(m.hostPath("console"))
		journal, _ := m.try(nil, "journalctl -q --no-pager -n 100")
		m.t.Logf("the console of %s:\n%s\nits journal:\n%s", m.name, console, journal)
	}
	m.cutPower()
}

// try runs a command line as root, in root's home folder. input may be nil.
func (m *machine) try(input io.Reader, line string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	// All commands share one connection, which ends with qemu, because a handshake takes seconds.
	cmd := exec.CommandContext(ctx, "ssh", "-F", "none", "-i", m.image+"/key", "-p", sshPort,
		"-o", "ControlMaster=auto", "-o", "ControlPersist=yes", "-o", "ControlPath="+m.hostPath("ssh"),
		"-o", "BatchMode=yes", "-o", "IdentityAgent=none", "-o", "ConnectTimeout=60", "-o", "LogLevel=error",
		"-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null", "root@"+m.sshIP, line)
	cmd.Stdin = input
	out, err := captureOutput(cmd)
	if err != nil {
		err = fmt.Errorf("%s$ %s\n%w", m.name, line, err)
	}
	return out, err
}

// run runs a command line that must succeed, and returns its output.
func (m *machine) run(line string) string {
	m.t.Helper()
	out, err := m.try(nil, line)
	check(m.t, err)
	return out
}

// expect runs a command line that must succeed and print the wanted text.
func (m *machine) expect(line, want string) {
	m.t.Helper()
	if got := m.run(line); got != want {
		m.t.Errorf("%s$ %s\nprinted %q, want %q", m.name, line, got, want)
	}
}

// waitFor repeats a command line until it succeeds.
func (m *machine) waitFor(what, line string) {
	m.t.Helper()
	var err error
	for began := time.Now(); time.Since(began) < patience; {
		missing := poll.Try(func() string {
			if _, err = m.try(nil, line); err != nil {
				return what
			}
			return ""
		})
		if missing == "" {
			return
		}
	}
	m.t.Fatalf("waited %v until %s: %v", patience, what, err)
}

func (m *machine) writeFile(name, text string) {
	m.t.Helper()
	_, err := m.try(strings.NewReader(text), "cat >"+name)
	check(m.t, err)
}

// upload copies a file of the host into root's home folder.
func (m *machine) upload(path, name string) {
	m.t.Helper()
	content, err := os.ReadFile(path)
	check(m.t, err)
	m.writeFile(name, string(content))
}
