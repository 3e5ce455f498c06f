package machinetest

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/guide"
)

// followGuide types the commands under a heading of a page in docs/guides. It leaves out the commands for machines that
// the test does not have.
func followGuide(t *testing.T, page, heading string, machines ...*machine) {
	t.Helper()
	for _, c := range guide.Read(t, page, heading).Commands("package") {
		if c.Machine >= len(machines) {
			continue
		}
		line := c.Line
		if strings.Contains(line, "sw1-…") {
			line = strings.ReplaceAll(line, "sw1-…", machines[0].run("selfware-node token"))
		}
		machines[c.Machine].runAndLog(line)
	}
}

// installCluster boots one or two machines, and follows the installation guide until they are a cluster.
func installCluster(t *testing.T, systems ...system) []*machine {
	t.Helper()
	deb, err := buildDeb()
	check(t, err)
	machines := openLaptop(t).bootMachines(systems...)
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
