package machinetest

import (
	"fmt"
	"os"
)

// machine is a virtual machine. The first machine of a test is n1, with the public address 203.0.113.1 and the private
// address 10.0.0.1. The others are n2 and n3.
type machine struct {
	shell
	laptop *laptop
	// alone is true if the test has no other machine.
	alone bool
}

// testAddress is the source of the test's own SSH connections, so that a firewall's limit counts only those of selfware-node.
const testAddress = "203.0.113.101"

// bootMachines boots a machine for each of up to three systems. Its disk is fresh, unless an earlier run has kept it.
func (l *laptop) bootMachines(systems ...system) (machines []*machine) {
	l.t.Helper()
	for i, s := range systems {
		name, address := fmt.Sprint("n", i+1), fmt.Sprint("203.0.113.", i+1)
		image, err := runOnHost("scripts/machine-disk.sh", s.codename)
		check(l.t, err)
		l.run(fmt.Sprintf(`set -e; name=%s address=%s image=%q
			test -e $name.disk || { ln -s "$image" $name.image && qemu-img create -f qcow2 -F raw -b "$image/disk" $name.disk; }
			echo $address $(cat $name.image/host-key.pub) >>known_hosts
			printf '%%s\n' "Host $address" "IdentityFile $HOME/$name.image/key" >>ssh_config`, name, address, image))
		// All commands share one connection, because a handshake takes seconds.
		argv := []string{l.argv[0], "-c", `exec ssh "$@"`, "ssh",
			"-o", "ControlMaster=auto", "-o", "ControlPersist=yes", "-b", testAddress, "-o", "ControlPath=" + name + ".ssh",
			"-o", "BatchMode=yes", "-o", "ConnectTimeout=60", "-o", "ServerAliveInterval=60", "-o", "LogLevel=error", "root@" + address}
		m := &machine{t: l.t, name: name, argv: argv, laptop: l, alone: len(systems) == 1}
		l.t.Cleanup(m.logAfterFailure)
		m.powerOn()
		machines = append(machines, m)
	}
	for _, m := range machines {
		m.waitForBoot()
	}
	return machines
}

// powerOn starts qemu. Call waitForBoot before the first command.
func (m *machine) powerOn() {
	m.t.Helper()
	line := "power on " + m.name
	if m.alone {
		// The machine's clock counts its instructions, so a busy host causes no timeouts in it. Several machines cannot do
		// that, because their clocks must agree.
		line += " -icount shift=0,sleep=on"
	}
	m.laptop.run(line)
}

func (m *machine) waitForBoot() {
	m.t.Helper()
	m.waitFor("SSH answers", "true")
	m.run("systemctl is-system-running --wait || { systemctl --failed; false; }")
}

// cutPower kills qemu, so the machine loses all that it has not written to its disk.
func (m *machine) cutPower() {
	m.t.Helper()
	m.laptop.run("power off " + m.name)
}

func (m *machine) logAfterFailure() {
	if m.t.Failed() {
		console, _ := os.ReadFile(m.laptop.home + "/" + m.name + ".console")
		journal, _ := m.try(nil, "journalctl -q --no-pager -n 100")
		m.t.Logf("the console of %s:\n%s\nits journal:\n%s", m.name, console, journal)
	}
}
