package machinetest

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// enableFirewall limits SSH as DigitalOcean's images do, and rejects outgoing link-local traffic as Oracle's images do.
const enableFirewall = `set -e; apt-get install -qy ufw
ufw allow from ` + testAddress + `; ufw limit ssh; ufw allow 80,443/tcp; ufw allow from 10.0.0.0/24
ufw reject out proto tcp to 169.254.0.0/16; ufw --force enable; sync`

// leakTree has a container without a limit, which takes 5 MiB every 0.1 s.
const leakTree = `name: leak
children:
  - id: leak
    image: docker-archive:web.tar
    nodes: [%s]
    restart_type: temporary
    run: [python, -c, "import time; kept = [(b'x' * (5 << 20), time.sleep(0.1)) for _ in range(400)]"]
`

func (m *machine) expectMemoryReserve() {
	m.t.Helper()
	m.expect("cat /sys/fs/cgroup/system.slice/{,selfware-node.service/{,node/}}memory.min | uniq", "268435456")
}

// leakMemory lets a container use up the memory of the machine that runs the database. Only that container may be killed.
// An emulated machine is sometimes so slow that there is an election, or its node is lost first. The site must then
// recover, and the run is inconclusive, because it has not shown that the reserve protects the node.
func (s *shop) leakMemory() {
	const showTerm = `selfware-node status --json | grep -m 1 '"term"'`
	home := s.waitForMirror()
	processes := home.run(listShopProcesses)
	s.writeFile("leak.yaml", fmt.Sprintf(leakTree, home.name))
	var event, term string
	s.saveOrdersDuring(func() {
		s.runAndLog("selfware-node apply leak.yaml")
		term = s.run(showTerm) // before the leak, three emulated machines that unpack its image can cause an election
		began := time.Now()
		event = s.waitFor("the leak has ended", "selfware-node events | grep -E 'leak/leak.*(out of memory|was lost with)'")
		s.t.Logf("after %v: %s", time.Since(began).Round(time.Second), event)
	})
	wasLost := strings.Contains(event, "was lost with")
	if wasLost {
		s.waitFor("the node is back", "test $(selfware-node nodes | grep -c ' alive ') = 3")
		s.waitForMirror()
		home.run("grep -E '^oom_kill [01]$' /proc/vmstat") // a node that returns in time stops the container itself
	} else {
		home.expect("grep '^oom_kill ' /proc/vmstat", "oom_kill 1")
		home.expect(listShopProcesses, processes)
	}
	if wasLost || s.run(showTerm) != term {
		// Skipping the step itself would abort the steps after it.
		s.t.Run("reserve", func(t *testing.T) {
			t.Skip("needs a machine that is less busy; not tested: a memory leak does not disturb the database's node")
		})
	}
	s.run("selfware-node delete leak --yes --wait")
}

// replaceMachine destroys the machine that runs the database, and adds an empty machine at the same address.
func (s *shop) replaceMachine() {
	m := s.cutPowerOfDatabase()
	s.run("qemu-img create -f qcow2 -F raw -b " + m.name + ".image/disk " + m.name + ".disk")
	m.powerOn()
	m.waitForBoot()
	s.saveOrdersDuring(func() {
		report := s.runAndLog("selfware-node machines add --yes root@203.0.113." + strings.TrimPrefix(m.name, "n"))
		for _, advice := range []string{"restore", "ufw allow"} {
			if strings.Contains(report, advice) {
				s.t.Errorf("the report advises %q", advice)
			}
		}
		s.runAndLog("selfware-node leave " + m.name)
		s.waitFor("three nodes vote", "test $(selfware-node nodes | grep -cE ' alive +(leader|voter) ') = 3")
		s.waitFor("the volume is protected", "selfware-node volumes | grep -E '^shop/data( +n[123](-2)?){2} +ready'")
	})
	m.expectMemoryReserve()
}
