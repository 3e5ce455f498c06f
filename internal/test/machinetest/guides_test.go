package machinetest

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/guide"
)

// followGuide types the commands under a heading of a page in docs/guides. It leaves out the commands for machines that
// the test does not have, and answers yes to apt's question.
func followGuide(t *testing.T, page, heading string, machines ...*machine) {
	t.Helper()
	for _, c := range guide.Read(t, page, heading).Commands("package") {
		if c.Machine >= len(machines) {
			continue
		}
		m, line, began := machines[c.Machine], c.Line, time.Now()
		if strings.Contains(line, "sw1-…") {
			line = strings.ReplaceAll(line, "sw1-…", machines[0].run("selfware-node token"))
		}
		out, err := m.try(strings.NewReader("y\n"), line)
		check(t, err)
		t.Logf("%s$ %s (%v)\n%s", m.name, c.Line, time.Since(began).Round(time.Second), out)
	}
}

// installCluster boots one or two machines, and follows the installation guide until they are a cluster.
func installCluster(t *testing.T, systems ...system) []*machine {
	t.Helper()
	deb, err := buildDeb()
	check(t, err)
	machines := bootMachines(t, systems...)
	for i, m := range machines {
		m.expect(". /etc/os-release && echo $ID $VERSION_ID", "debian "+systems[i].version)
		m.expect("stat -f -c %T /sys/fs/cgroup", "cgroup2fs")
		m.expect("aa-enabled", "Yes")
		m.upload(deb, "selfware_1.0.0_amd64.deb")
	}
	followGuide(t, "install.md", "Install from packages", machines...)
	machines[0].run("selfware-node delete many --yes --wait") // the guide's example
	return machines
}
